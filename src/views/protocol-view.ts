/**
 * What a protocol supplies so that its runs can be shown: in the dashboard, on a web page, and as text. A protocol
 * spreads `plainView` and replaces what it can say better. The registry is src/protocols/views.ts.
 */
import {
  type DecidingRun,
  type RunOutcome,
  answeredState,
  decreeOutcome,
  type TypedOutcome,
} from './cluster/outcome.js';
import { type Awaited, plainAwaited, type Prospects } from './cluster/awaited.js';
import type { ClientRequest } from './requests/request.js';
import { type DiagramWords, plainDiagramWords } from './diagram/diagram-words.js';
import type { Effect, Timer } from '../paxos/effect.js';
import type { EventLogLine, Narrator } from './sentences/sentence.js';
import { type MarkOfEvent, plainMark } from './diagram/event-marks.js';
import type { CellText, ShownRun } from './cluster/node-cells.js';
import type { NodeTracker } from './cluster/node-steps.js';
import type { Preset } from '../schema/preset.js';
import type { TraceRecord } from '../schema/trace.js';
import { plainNews, type ProtocolNews } from './sentences/plain-news.js';
import { hostedCellText } from './cluster/plain-cells.js';
import { plainTracker } from './cluster/plain-tracker.js';
import { valueBytesMax } from '../schema/wire/messages.js';
import { protocolLayouts } from '../protocols/layouts.js';
import type { ClusterLayout } from '../paxos/layout.js';
import type { SituationReader } from './quiz/situation.js';
import type { MemberConfiguration } from '../paxos/members.js';
import type { NodeId } from '../paxos/ballot.js';
import type { ClusterView } from './trace/node-view.js';

export type ProtocolView = {
  /** Writes the protocol's own lines of the event log. Without it, a step says what was sent, printed and decided. */
  createNarrator?(preset: Preset): Narrator;
  /** The sentence about the newest step, in the header's second row. */
  readonly news: ProtocolNews;
  /** Keeps the protocol's fields of the nodes and of the cluster up to date. */
  createTracker(preset: Preset): NodeTracker;
  /** A node's state in a few characters, for a table that has no room for a full row per node. */
  readonly shortNodeText: CellText;
  /** What has been decided so far, for a header. `seesAllVotes` is false if the trace has gaps, or lacks steps. */
  outcome(run: DecidingRun, seesAllVotes: boolean): RunOutcome;
  /** What has become of the newest typed request; null if there is none, or if it is under way. */
  typedOutcome?(run: ShownRun): TypedOutcome | null;
  /** What a request without an answer waits for. `request` is null if the trace has only counts. */
  awaited(request: ClientRequest | null, run: DecidingRun): Awaited;
  /** Absent if we do not know which messages the protocol needs. */
  readonly prospects?: Prospects;
  /** Whether to count the messages and the time that each request costs. */
  readonly measuresCost?: boolean;
  /** Makes the text of a request readable, if that takes more than for an operation of a log. */
  requestWords?(text: string): string;
  readonly clientRequests: ClientRequestRules;
  /** Why a decision could be overwritten once this node forgets its data; else null. */
  unsafeWipeReason?(cluster: ClusterView, node: NodeId): string | null;
  /** Without these rules, a run fast-forwards only while a request is open or a node has just restarted. */
  readonly silence?: SilenceRules;
  readonly diagramWords: DiagramWords;
  /** The short text that an event leaves on its node's lifeline in an exported diagram. */
  readonly markOf: MarkOfEvent;
  readonly explanations?: Explanations;
  /** Reads one process for the questions of Q. One that is read from the middle has missed the `known` members. */
  readSituations?(layout: ClusterLayout, known: readonly MemberConfiguration[]): SituationReader;
};

export type ReadProposal =
  | { readonly ok: true; readonly value: string; readonly proposer: NodeId | null }
  | { readonly ok: false; readonly reason: string };

type ClientRequestRules = {
  /** Reads the text after `propose`. Without it, that text is the value. */
  read?(text: string, layout: ClusterLayout): ReadProposal;
  /** Returns why a client cannot submit this value, or null if it can. */
  findProblem(value: string): string | null;
  /** Converts typed text to the form that the client's machine expects. */
  toInput(typed: string): string;
  /** Why the clients cannot generate load; null if they can. */
  readonly workloadProblem: string | null;
};

export type SilenceRules = {
  /** Whether a node that sets this timer lacks something. Periodic timers and the pauses of a workload do not count. */
  isAwaited(timer: Timer): boolean;
  /** Whether the effect shows that the node has got what it set the timer for. */
  isSettledBy(timer: Timer, effect: Effect): boolean;
  /** Whether only the user can end the wait, by submitting a value for a decree above `latestSubmittedDecree`. */
  waitsForUser?(timer: Timer, latestSubmittedDecree: number): boolean;
  /** For a protocol with heartbeats: a leader that nobody has heard for so long, at full speed, counts as missing. */
  readonly leaderMissingAfterMs?: number;
};

/** Sentences that say why an event happened. They may use the global state, which no single node can see. */
type Explanations = {
  /** Explains the last record. The first record is the start of the run. */
  ofLastRecord(records: readonly TraceRecord[]): readonly string[];
  /** Returns an event log with a line for each record that has an explanation. */
  lines(records: readonly TraceRecord[]): readonly EventLogLine[];
};

export const plainView: ProtocolView = {
  news: plainNews,
  createTracker: () => plainTracker,
  shortNodeText: hostedCellText,
  outcome: (run, seesAllVotes) =>
    protocolLayouts[run.cluster.protocol].unit === 'decree'
      ? decreeOutcome(run, seesAllVotes)
      : { state: answeredState(run), notes: [] },
  awaited: plainAwaited,
  clientRequests: {
    findProblem: problemOfValue,
    toInput: (typed) => typed,
    workloadProblem: 'only clients of a replicated log can generate load, and this cluster has no log',
  },
  diagramWords: plainDiagramWords,
  markOf: plainMark,
};

const utf8Encoder = new TextEncoder();

function problemOfValue(value: string): string | null {
  if (value === '') return 'an empty value cannot be proposed';
  const bytes = utf8Encoder.encode(value).length;
  return bytes > valueBytesMax ? `the value is too long: ${bytes} bytes, the limit is ${valueBytesMax}` : null;
}
