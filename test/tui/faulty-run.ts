/** A dashboard on a hand-written trace. Its supervisor accepts every request about faults and records it. */
import type { NodeId } from '../../src/paxos/ballot.js';
import type { MessageKey } from '../../src/paxos/node-runner.js';
import { withLossRatio } from '../../src/faults/rules.js';
import type { FaultRule } from '../../src/faults/settings.js';
import { eventOfFault, isNodeFault } from '../../src/schema/node-faults.js';
import type { SessionRequest } from '../../src/schema/session.js';
import type { RunFacts } from '../../src/tui/state/facts.js';
import { RecordFeed } from '../../src/timeline/feed.js';
import { networkFaultSettings } from '../../src/tui/state/faults-in-force.js';
import { reduce } from '../../src/tui/reduce.js';
import { actionForKey } from '../../src/tui/keys/keymap.js';
import type { Action, ScreenCommand, State } from '../../src/tui/state/state.js';
import { TraceScript } from '../checker/trace-script.js';
import { factsOf, stateAt } from './scene.js';

export class FaultyRun {
  readonly script: TraceScript;
  readonly feed = new RecordFeed(
    () => {},
    (error) => {
      throw error;
    },
  );
  state: State = stateAt(80, 24);
  /** The requests that this dashboard sent, in order. */
  readonly requests: SessionRequest[] = [];
  /** If true, requests are accepted, but their records are delayed. */
  recordsAreLate = false;
  /** If not null, every request is refused with this reason. */
  refuses: string | null = null;
  #folded = 0;
  #fates = 1_000;
  #late: SessionRequest[] = [];

  constructor(script: TraceScript = new TraceScript()) {
    this.script = script;
    for (const { node } of this.facts.cluster.nodes.values()) {
      script.process(node, { type: 'spawned', pid: 100 + node });
      script.process(node, { type: 'ready', port: 9_000 + node, disk: '0123456789abcdef', canVote: true });
    }
  }

  get facts(): RunFacts {
    const { records } = this.script;
    this.feed.addRecords(records.slice(this.#folded));
    this.feed.flushReorderBuffer();
    this.#folded = records.length;
    return factsOf(this.feed);
  }

  /** Presses keys by name. */
  press(...names: readonly string[]): this {
    for (const name of names) {
      const text = name === 'space' ? ' ' : [...name].length === 1 ? name : null;
      const action = actionForKey({ type: 'key', name, text }, this.state, this.facts);
      if (action !== null) this.#apply(action);
    }
    return this;
  }

  type(text: string): this {
    this.#apply({ type: 'type-text', text });
    return this;
  }

  command(text: string): this {
    return this.press(':').type(text).press('enter');
  }

  /** Applies a request as if another dashboard had sent it. */
  fromElsewhere(request: SessionRequest): void {
    this.#record(request);
  }

  /** Records that the receiver held or lost a copy of a message. */
  fate(node: NodeId, message: MessageKey, fate: 'held' | 'lost'): void {
    const sequence = this.#fates++;
    this.script.records.push({ kind: 'fate', node, incarnation: 1, sequence, atMs: 500, message, fate, delayMs: 0 });
  }

  /** Returns the notice that the key would show with the given facts. */
  refusalOf(name: string, facts: RunFacts): string {
    const action = actionForKey({ type: 'key', name, text: null }, this.state, facts);
    return action?.type === 'say' ? action.text : '';
  }

  /** Delivers the record of the oldest delayed request. */
  oneRecordComes(): void {
    const request = this.#late.shift();
    if (request !== undefined) this.#record(request);
  }

  recordsCome(): void {
    this.recordsAreLate = false;
    for (const request of this.#late.splice(0)) this.#record(request);
  }

  get rules(): readonly FaultRule[] {
    return networkFaultSettings(this.facts).rules;
  }

  get notice(): string {
    return this.state.notice?.text ?? '';
  }

  #apply(action: Action): void {
    const { state, commands } = reduce(this.state, action, this.facts);
    this.state = state;
    for (const command of commands) this.#take(command);
  }

  #take(command: ScreenCommand): void {
    if (command.type === 'requests') this.requests.push(...command.requests);
    if (command.type !== 'request') return;
    this.requests.push(command.request);
    if (this.refuses !== null) {
      this.#apply({ type: 'refused', text: this.refuses, requests: [command.request] });
      return;
    }
    if (this.recordsAreLate) this.#late.push(command.request);
    else this.#record(command.request);
    this.#apply({ type: 'taken', text: command.doneText, undoableChange: command.undoableChange ?? null });
  }

  #record(request: SessionRequest): void {
    const { rules, groups } = networkFaultSettings(this.facts);
    const set = (change: { rules?: readonly FaultRule[]; groups?: typeof groups }) =>
      this.script.supervisor({ kind: 'faults', settings: { seed: 1, rules, groups, ...change } });
    if (request.type === 'faults') set({ rules: request.rules, groups: request.groups });
    else if (request.type === 'loss') set({ rules: withLossRatio(rules, request.node, request.lossRatio) });
    else if (isNodeFault(request)) {
      const { node, ...fault } = request;
      this.script.process(node, eventOfFault(fault));
    } else if (request.type === 'kill') this.script.exits(request.node);
    else if (request.type === 'restart') this.script.process(request.node, { type: 'spawned', pid: 1 });
    else if (request.type === 'pause') this.script.process(request.node, { type: 'paused' });
    else if (request.type === 'resume') this.script.process(request.node, { type: 'resumed' });
  }
}
