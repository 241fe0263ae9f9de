/** How `sim` prints the steps of a user's protocol. */
import type { NodeId } from '../../../paxos/ballot.js';
import { labelOf } from '../../../paxos/configuration.js';
import type { ClusterLayout } from '../../../paxos/layout.js';
import type { Effect } from '../../../paxos/effect.js';
import type { StepRecord, TraceRecord } from '../../../schema/trace.js';
import { secondsOf, type StepTexts, type TrafficWords } from '../../../sim/traffic-words.js';
import { loopbackPace } from '../../../sim/world/world.js';
import { messageKeyText } from '../../../views/trace/step.js';
import { hostedMessageParts } from '../../../views/words/json-words.js';
import { decisionWords } from '../../../views/words/words.js';
import { dataAfter, writtenRecord } from '../core/saved-data.js';
import { changeWords, stateWords } from '../view/own-protocol-words.js';
import { TimerNames } from '../view/timer-names.js';
import type { ProtocolRun } from './run-protocol.js';
import { clientTimerName } from './steps.js';

/** A longer state or disk is printed by the fields that change. */
const wholeLengthMax = 90;
/** Saved data may hold a whole log, which grows at its end. */
const diskLengthMax = 400;
const diskStartLength = 80;

/** `isByHand`: the run has only the steps that its failure needs. A shrunk run repeats short states whole. */
export type Shrinking = { readonly isByHand: boolean } | null;

export class OwnTrafficWords implements TrafficWords {
  readonly showsOnlyArrivals: boolean;
  readonly #layout: ClusterLayout;
  readonly #timerNames = new TimerNames();
  readonly #states = new Map<NodeId, string>();
  readonly #disks = new Map<NodeId, string>();
  /** A step is recorded after its disk write. This is when it began, by its effects. */
  readonly #takenAtMs: ReadonlyMap<readonly Effect[], number>;
  /** When the messages of each step left, by its node, incarnation and sequence number. */
  readonly #stepTimes = new Map<string, number>();
  readonly #changedAtMs = new Map<NodeId, number>();
  readonly #arrived = new Set<string>();
  /** The exits that a restart follows at once, and the nodes whose line for it is still to come. */
  readonly #briefExits: ReadonlySet<TraceRecord>;
  readonly #restarting = new Set<NodeId>();

  constructor(
    { records, history, configuration }: Pick<ProtocolRun, 'records' | 'history' | 'configuration'>,
    private readonly shrunk: Shrinking,
    /** A step with a number gets a line, even if nothing else shows it. */
    private readonly numbers: ReadonlyMap<TraceRecord, number> = new Map(),
  ) {
    this.#layout = configuration;
    this.showsOnlyArrivals = shrunk?.isByHand === true;
    this.#takenAtMs = new Map(history.flatMap((each) => (each.kind === 'step' ? [[each.effects, each.atMs]] : [])));
    this.#briefExits = new Set(records.filter((record, index) => isRestartOf(record, records[index + 1])));
  }

  ofProcess(record: TraceRecord & { readonly kind: 'process' }): readonly string[] | null {
    const { event, subject } = record;
    if (event.type === 'ending' || event.type === 'ready') return [];
    if (event.type !== 'exited' || !event.expected) return null;
    if (!this.#briefExits.has(record)) return [event.signal === null ? 'stops' : 'crashes'];
    this.#restarting.add(subject);
    return [];
  }

  ofStep(step: StepRecord): StepTexts {
    const { node, incarnation, sequence, atMs, effects } = step;
    const cause = this.#causeOf(step);
    const arrival = this.#arrivalOf(step);
    this.#stepTimes.set(`${node} ${incarnation} ${sequence}`, atMs);
    if (effects.some(({ type }) => type === 'state')) this.#changedAtMs.set(node, atMs);
    const texts = effects.map((effect) => this.#effectText(node, effect));
    // All saves of a step are one write.
    const lastSave = effects.findLastIndex(({ type }) => type === 'persist');
    if (lastSave >= 0) texts[lastSave] = this.#saveText(step);
    return { cause, arrival, effects: texts };
  }

  #causeOf(step: StepRecord): string | null {
    const { node, input, effects } = step;
    const timer = this.#timerNames.fold(step);
    if (input.type === 'timer' && this.numbers.has(step)) return `timer "${timer ?? clientTimerName}"`;
    if (input.type === 'message' && this.numbers.has(step)) return this.#unchangedText(step);
    if (input.type !== 'boot') return timer === null || effects.length === 0 ? null : `timer "${timer}"`;
    const disk = input.recovered.reduce(dataAfter, '');
    this.#states.delete(node);
    this.#disks.set(node, disk);
    if (input.incarnation === 1) return null;
    const nothing = input.canVote ? 'is empty: it had saved nothing' : 'is lost';
    const held = disk === '' ? nothing : `holds ${shortenedDisk(stateWords(disk) || disk)}`;
    return `${this.#restarting.delete(node) ? 'crashes and restarts' : 'restarts'}; its disk ${held}`;
  }

  /** A bug is often what a step fails to do, so a message that changes nothing says what it does instead. */
  #unchangedText({ effects }: StepRecord): string | null {
    if (effects.some(({ type }) => ['state', 'persist', 'decide', 'respond'].includes(type))) return null;
    const sends = effects.flatMap((effect) => {
      if (effect.type !== 'send' || effect.message.type !== 'json' || effect.to.length === 0) return [];
      const receivers = effect.to.map((node) => labelOf(this.#layout, node)).join(' ');
      return `${hostedMessageParts(effect.message.body).type || 'a message'} to ${receivers}`;
    });
    return sends.length === 0 ? 'shows no change' : `shows no change, and sends ${sends.join(', ')}`;
  }

  /** A message is late if a sound network would have been quicker, or if the steps let its sender move on first. */
  #arrivalOf({ cause, node, effects, atMs: recordedAtMs }: StepRecord): string {
    if (cause === null) return '';
    const atMs = this.#takenAtMs.get(effects) ?? recordedAtMs;
    const copy = `${messageKeyText(cause)} ${node}`;
    const again = this.#arrived.has(copy) ? ', again' : '';
    this.#arrived.add(copy);
    const sentAtMs = this.#stepTimes.get(`${cause.from} ${cause.incarnation} ${cause.step}`) ?? atMs;
    const hasMovedOn = this.showsOnlyArrivals && (this.#changedAtMs.get(cause.from) ?? 0) > sentAtMs;
    const isLate = hasMovedOn || atMs - sentAtMs > loopbackPace.baseDelayMaxMs;
    return isLate ? `${again}  (sent at ${secondsOf(sentAtMs)})` : again;
  }

  #effectText(node: NodeId, effect: Effect): string | null {
    if (effect.type === 'decide') return decisionWords(effect);
    if (effect.type === 'invoke') return `asks ${effect.operation}`;
    if (effect.type === 'respond') return `gets the answer ${effect.result}`;
    if (effect.type === 'print') return effect.text;
    if (effect.type !== 'state') return null;
    const text = `state: ${this.#wholeOrChanges(effect.text, this.#states.get(node))}`;
    this.#states.set(node, effect.text);
    return text;
  }

  #saveText({ node, effects }: StepRecord): string {
    const before = this.#disks.get(node) ?? '';
    const after = effects.flatMap((effect) => writtenRecord(effect) ?? []).reduce(dataAfter, before);
    this.#disks.set(node, after);
    if (after === before) return 'saves the same data again';
    const words = this.#wholeOrChanges(after, before) || after;
    const isWhole = words === after || words === stateWords(after);
    return `saves ${isWhole ? '' : 'a change: '}${shortenedDisk(words)}`;
  }

  #wholeOrChanges(json: string, earlierJson: string | undefined): string {
    const whole = stateWords(json);
    const isWhole = earlierJson === undefined || (this.shrunk !== null && whole.length <= wholeLengthMax);
    return isWhole ? whole : changeWords(json, earlierJson);
  }
}

const isRestartOf = (exit: TraceRecord, next: TraceRecord | undefined): boolean =>
  exit.kind === 'process' &&
  next?.kind === 'process' &&
  exit.event.type === 'exited' &&
  next.event.type === 'spawned' &&
  next.subject === exit.subject &&
  next.atMs === exit.atMs;

function shortenedDisk(text: string): string {
  if (text.length <= diskLengthMax) return text;
  const start = text.slice(0, diskStartLength);
  const end = text.slice(diskStartLength - diskLengthMax);
  return `${start.toWellFormed()} ... ${end.toWellFormed()}`;
}
