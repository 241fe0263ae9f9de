/** How the runs of a user's protocol are shown. All of it comes from the trace, so the user's file is not needed. */
import { plainChangeOf, plainNews } from '../../../views/sentences/plain-news.js';
import { maxOf } from '../../../collections/long-lists.js';
import { jsonBytesMax } from '../../../schema/wire/datagram.js';
import { answeredShareText, type NodeCell, type ShownRun } from '../../../views/cluster/node-cells.js';
import {
  answeredState,
  conflictState,
  type DecidingRun,
  decidedState,
  labelIn,
  type Outcome,
  type RunOutcome,
  undecidedState,
  quotedValue,
  type TypedOutcome,
} from '../../../views/cluster/outcome.js';
import { type Awaited, plainAwaited } from '../../../views/cluster/awaited.js';
import type { ClientRequest } from '../../../views/requests/request.js';
import { roleHeadings } from '../../../views/cluster/role-headings.js';
import type { Mark } from '../../../views/diagram/event-marks.js';
import { plainView, type ProtocolView } from '../../../views/protocol-view.js';
import { type ClusterView, isAlive, type NodeView } from '../../../views/trace/node-view.js';
import type { StepEvent } from '../../../views/trace/step-events.js';
import { shortOperation } from '../../../views/words/log-words.js';
import { formatCount, formatThousands } from '../../../views/words/words.js';
import { OwnNarrator } from './narrator.js';
import { briefValueText, type StateField, standingField } from './state-fields.js';
import { OwnTracker } from './tracker.js';
import { answerWords } from '../../../views/words/json-words.js';

export const decidedCell: NodeCell = ['decided', decidedText];

export const ownView: ProtocolView = {
  ...plainView,
  news: {
    ...plainNews,
    createReader: () => ({
      changeOfInput: ({ input }) =>
        input.type === 'timer' && input.timer.type === 'lane-due' ? { type: 'wakes' } : null,
      changeOfEffect: plainChangeOf,
    }),
    words: { ...plainNews.words, wakes: (_, { who }) => [who('wakes on a timer', 'wake on their timers')] },
  },
  createNarrator: ({ configuration }) => new OwnNarrator(configuration.clients),
  createTracker: () => new OwnTracker(),
  shortNodeText: shortText,
  outcome,
  typedOutcome,
  awaited,
  requestWords: briefValueText,
  clientRequests: {
    ...plainView.clientRequests,
    findProblem: problemOfRequest,
    workloadProblem: 'the client of your protocol generates no load; propose single requests instead',
  },
  markOf,
};

/** The field that says what the node is has a place of its own on the screen, and is not among these. */
export function bodyFields({ userNode }: NodeView): readonly StateField[] {
  const { fields = [] } = userNode ?? {};
  const standing = standingField(fields);
  return fields.filter((field) => field !== standing);
}

export function requestText(node: NodeView, run: ShownRun): string | null {
  const { client } = node;
  if (client === null) return null;
  if (run.cluster.requests.countsOf(node.node).asked === 0) return '';
  const [request, answer] = [client.lastOperation, client.lastResult].map(briefValueText);
  return `${request}: ${answer || 'no answer yet'} (${answeredShareText(node, run)})`;
}

function decidedText({ userNode }: NodeView): string {
  const last = userNode?.decisions.at(-1);
  if (last === undefined) return '';
  return last.slot === 0 ? shortOperation(last.brief) : `slot ${last.slot}: ${shortOperation(last.brief)}`;
}

function shortText(node: NodeView, run: ShownRun): string {
  if (node.client !== null) return answeredShareText(node, run);
  const { fields = [], decisions = [] } = node.userNode ?? {};
  return standingField(fields)?.text ?? decisions.at(-1)?.brief ?? fields[0]?.text ?? '';
}

/** One above the highest slot that any node has decided. */
export const decidedEnd = ({ nodes }: ClusterView): number =>
  maxOf(
    [...nodes.values()].map(({ userNode }) => (userNode?.decisions.at(-1)?.slot ?? -1) + 1),
    0,
  );

/** Whether the protocol seems to decide a sequence, rather than one value or nothing. */
export const decidesSlots = (cluster: ClusterView): boolean =>
  decidedEnd(cluster) > 1 ||
  [...cluster.nodes.values()].some(
    ({ node, client, userNode }) =>
      client !== null &&
      userNode?.isIdleClient !== true &&
      (cluster.requests.countsOf(node).answered === 0 || decidedEnd(cluster) > 0),
  );

/** We know none of the protocol's votes, only the decisions and answers that it reports. */
function outcome(run: DecidingRun): RunOutcome {
  const { cluster } = run;
  const nodes = [...cluster.nodes.values()].filter(({ client }) => client === null);
  const [answered, asked] = [cluster.requests.answered, cluster.requests.asked].map(formatThousands);
  const hasRequests = cluster.requests.asked > 0;
  const slot = decidedEnd(cluster) - 1;
  const values = nodes.flatMap(({ userNode }) => userNode?.decisions.find((each) => each.slot === slot)?.value ?? []);
  const different = [...new Set(values)];
  if (values.length === 0) return { state: hasRequests ? answeredState(run) : undecidedState(false), notes: [] };
  const notes: readonly Outcome[] = [
    { text: different.length > 1 ? '' : whoKnowsText(values.length, nodes), tone: 'plain' },
    { text: hasRequests ? `${answered} of ${asked} requests answered` : '', tone: 'plain' },
  ];
  const state = different.length > 1 ? conflictState(different) : decidedState(different.map(briefValueText));
  return decidesSlots(cluster) ? { state, slot, notes } : { state, notes };
}

/** If all nodes that have decided something have one role, only the nodes of that role count: "2 of 2 replicas know". */
function whoKnowsText(count: number, nodes: readonly NodeView[]): string {
  const [only, other] = roleHeadings(nodes).filter((group) =>
    group.nodes.some(({ userNode }) => userNode?.decisions.length),
  );
  const knows = count === 1 ? 'knows' : 'know';
  // The dead are counted too, and know nothing.
  const verb = nodes.some(({ processState }) => processState === 'killed' || processState === 'crashed')
    ? 'decided it'
    : knows;
  return only === undefined || other !== undefined
    ? `${count} of ${formatCount(nodes.length, 'node')} ${verb}`
    : `${count} of ${only.nodes.length} ${only.heading} ${verb}`;
}

const quotedBrief = (text: string): string => quotedValue(briefValueText(text));

function typedOutcome(run: ShownRun): TypedOutcome | null {
  const typed = run.cluster.typedCommand;
  if (typed === null) return null;
  const request = quotedBrief(typed.operation);
  const client = labelIn(run, typed.client);
  if (typed.answer !== null) return { text: `${request} is answered: ${quotedBrief(typed.answer)}`, tone: 'good' };
  const node = run.cluster.nodes.get(typed.client);
  if (typed.isForgotten || node === undefined || !isAlive(node))
    return { text: `${client} went down before ${request} was answered. It may still take effect`, tone: 'warn' };
  return null;
}

/** A client sends one request at a time. */
function awaited(request: ClientRequest | null, run: ShownRun): Awaited {
  const first = request && run.cluster.requests.oldestWaiting(request.client);
  const remark = first === null || first.id === request?.id ? '' : `queued behind ${quotedBrief(first.text)}`;
  return { ...plainAwaited(request, run), remark };
}

/** JSON may take six bytes for a character, and the request needs room around it. */
const requestLengthMax = Math.floor(jsonBytesMax / 6_000) * 1_000;

function problemOfRequest(request: string): string | null {
  if (request === '') return 'an empty request cannot be sent';
  if (request.length <= requestLengthMax) return null;
  return `the request is too long: ${request.length} characters, the limit is ${requestLengthMax}`;
}

function markOf(event: StepEvent): Mark | null {
  if (event.type === 'learned') return { type: 'decide', text: `decides ${briefValueText(event.proposal.value)}` };
  if (event.type === 'invoke')
    return { type: 'submit', text: `wants ${shortOperation(briefValueText(event.operation))}` };
  return event.type === 'respond'
    ? { type: 'submit', text: `gets ${shortOperation(briefValueText(answerWords(event.result)))}` }
    : null;
}
