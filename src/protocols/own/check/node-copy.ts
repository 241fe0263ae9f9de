/**
 * A copy of a running node, on which invariants can be evaluated. It takes the node's steps again, with the inputs,
 * times and random numbers of the trace, and must produce the same effects.
 */
import type { NodeId } from '../../../paxos/ballot.js';
import type { Effect } from '../../../paxos/effect.js';
import type { MessageKey } from '../../../paxos/node-runner.js';
import type { ProtocolFinding, StepPlace } from '../../../schema/protocol-finding.js';
import type { StepRecord } from '../../../schema/trace.js';
import { ProtocolMachine } from '../core/protocol-machine.js';
import { writtenText } from '../core/saved-data.js';
import type { UserProtocol } from '../core/user-protocol.js';

export const placeOf = ({ node, incarnation, sequence, atMs }: StepRecord): StepPlace => ({
  node,
  incarnation,
  sequence,
  atMs,
});

export class NodeCopy {
  readonly machine: ProtocolMachine;
  /** The node's state as JSON, and the step that led to it. Null while the node has no state. */
  latestChange: { readonly step: StepPlace; readonly state: string } | null = null;
  #latestStep: StepRecord | null = null;
  #clockMs = 0;
  #randoms: Iterator<number, undefined> = [].values();

  constructor(protocol: UserProtocol, self: NodeId) {
    // A copy that reads more than its node did gets zeros. Its `read` effect then differs from the node's.
    this.machine = new ProtocolMachine(protocol, self, {
      now: () => this.#clockMs,
      random: () => this.#randoms.next().value ?? 0,
    });
  }

  /** Whether this start of the node sent the message in a step that the copy has not taken. */
  lacks({ incarnation, step }: MessageKey): boolean {
    return incarnation === this.#latestStep?.incarnation && step > this.#latestStep.sequence;
  }

  /** Returns a finding if the copy does not do what the node did. */
  repeat(record: StepRecord): ProtocolFinding | null {
    this.#latestStep = record;
    const read = record.effects.find((effect) => effect.type === 'read');
    this.#clockMs = read?.clockMs ?? 0;
    this.#randoms = (read?.randoms ?? []).values();
    const ofCopy = this.machine.step(record.input).flatMap(comparedText);
    const ofNode = record.effects.flatMap(comparedText);
    const changed = record.effects.find((effect) => effect.type === 'state');
    if (changed !== undefined) this.latestChange = { step: placeOf(record), state: changed.text };
    const longer = ofNode.length > ofCopy.length ? ofNode : ofCopy;
    const index = longer.findIndex((_, at) => ofNode[at] !== ofCopy[at]);
    if (index < 0) return null;
    const node = ofNode[index];
    const copy = ofCopy[index];
    return { type: 'not-deterministic', step: placeOf(record), node: excerpt(node, copy), copy: excerpt(copy, node) };
  }
}

/** Writes an effect much as the user did. Lines and warnings are left out, since nothing depends on them. */
function comparedText(effect: Effect): readonly string[] {
  switch (effect.type) {
    case 'send':
      return [`{send: ${effect.message.type === 'json' ? effect.message.body : ''}, to: [${effect.to.join(',')}]}`];
    case 'persist':
      return [`{save: ${writtenText(effect)}}`];
    case 'set-timer':
      return [`a timer of ${effect.maxMs} ms`];
    case 'timer-named':
      return [`{timer: "${effect.name}"}`];
    case 'timer-cancelled':
      return [`{cancel: "${effect.name}"}`];
    case 'decide':
      return [`{decide: ${effect.proposal.value}, slot: ${effect.decree}}`];
    case 'state':
      return [`the state ${effect.text}`];
    case 'read':
      return [`${effect.randoms.length} calls of random()${effect.clockMs === null ? '' : ' and a call of now()'}`];
    default:
      return [];
  }
}

const excerptLengthMax = 100;

/** Cuts a long text down to its beginning and the place where it first differs from `other`. */
function excerpt(text: string | undefined, other = ''): string | null {
  if (text === undefined || text.length <= excerptLengthMax) return text ?? null;
  let same = 0;
  while (same < text.length && text[same] === other[same]) same++;
  const head = excerptLengthMax / 5;
  const from = same - excerptLengthMax / 4;
  if (from <= head) return `${text.slice(0, excerptLengthMax)}...`;
  const end = from + excerptLengthMax - head;
  return `${text.slice(0, head)}...${text.slice(from, end)}${end < text.length ? '...' : ''}`;
}
