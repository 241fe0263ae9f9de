/**
 * Pages that open on top of the panes. A page is plain data: a title and a list of (name, text) rows. The screen and
 * the clipboard both format this data, so they get the same text.
 */
import { branchMilestones } from '../../timeline/branch.js';
import { chosenProposalIn } from '../../views/cluster/outcome.js';
import { formatBallotIn } from '../../views/cluster/node-cells.js';
import { formatCount, formatOrdinal, formatSeconds, formatThousands, formatList } from '../../views/words/words.js';
import type { Evidence } from '../../checker/verdict/verdict.js';
import { paces } from '../../faults/pace.js';
import { faultsInForce, affectsNode, faultSentence } from '../state/faults-in-force.js';
import { type RunFacts, decreeOfViolation, nodeLabelIn, nodeOf, nodesOf, type BranchOutcome } from '../state/facts.js';
import { headerSentence } from '../panes/header.js';
import { protocolScreenOf } from '../../protocols/screens.js';
import { type Page, pageRow, type PageRow, type State } from '../state/state.js';
import type { NodeView } from '../../views/trace/node-view.js';
import type { Fault } from '../../faults/grammar/fault.js';
import { messageWords } from '../../views/words/message-words.js';
import { releasedMessageType } from '../../schema/released-names.js';
import type { MessageView } from '../../views/trace/messages.js';
import { deliveryText } from '../panes/diagram-pane.js';
import type { NodeId, Slot } from '../../paxos/ballot.js';
import { commandsOf, noOp } from '../../paxos/encoding/command.js';
import { formatDigest } from '../../views/words/log-words.js';
import { leaderOfBallot, type SlotProposal, type SlotView, currentProposal } from '../../views/trace/slots.js';
import { configurationAtSlot, memberLabels, nodeLabels, slotState } from '../panes/slot-pane.js';
import { wrapText, sideBySide } from '../terminal/width.js';
import { certificateLines, decidedText } from '../../checker/certificate/certificate-sentences.js';
import { printable } from '../../views/words/printable.js';

/** The open page, or null if none is open. */
export function currentPage(state: State, facts: RunFacts): Page | null {
  const { overlay } = state;
  switch (overlay?.type) {
    case 'node': {
      const node = nodeOf(facts, state.selected);
      return node === null ? null : { ...nodePage(node, facts), offset: overlay.offset ?? 0 };
    }
    case 'line':
      return { ...expandedLinePage(facts), offset: overlay.offset ?? 0 };
    case 'page':
      return { ...overlay.content(state, facts), offset: overlay.offset };
    case 'violation':
      return { ...violationPage(facts, overlay.index), offset: overlay.offset ?? 0 };
    case 'slot':
      return { ...slotPage(state, facts, overlay), rows: [], offset: overlay.offset };
    case 'ways':
      return branchesPage(state, facts, overlay.offset);
    case 'certificate':
      return certificatePage(state, facts, overlay.offset);
    default:
      return null;
  }
}

/** The page about the run itself: its seed, its faults, and the address for a second dashboard. */
export function runPage(state: State, facts: RunFacts): Page {
  const { cluster, mayControl, kind } = facts;
  const { preset, url } = cluster;
  const rights = accessRightsText(kind, mayControl);
  const attach =
    kind === 'simulated'
      ? [
          pageRow(
            'to repeat',
            `paxos-tui ${preset?.name ?? ''} --sim --seed ${preset?.seed ?? ''} --pace ${preset?.pace ?? ''}`,
          ),
        ]
      : url === null
        ? [pageRow('address', 'none: other terminals cannot connect to this run')]
        : [
            pageRow('to watch', 'run this command in another terminal (read-only):'),
            pageRow(null, `paxos-tui attach '${url}'`),
          ];
  if (preset === null) return { title: 'This run', rows: [pageRow('your access', rights), ...attach] };
  const { expect } = preset;
  const { text: now, isUrgent } = headerSentence(state, facts);
  return {
    title: `This run: ${preset.name}`,
    rows: [
      ...(isUrgent ? [pageRow('now', now)] : []),
      pageRow('title', preset.title),
      pageRow('teaches', preset.teaches),
      pageRow('your access', rights),
      ...attach,
      pageRow('cluster', cluster.clusterId),
      pageRow('seed', String(preset.seed)),
      pageRow('storage', preset.storage),
      pageRow('events', eventCountText(facts)),
      pageRow('expected', `${expectedOutcomeTexts[expect.outcome]} within ${limitText(expect.withinMs, facts)}`),
      ...facts.verdict.unknown.map((reason, index) => pageRow(index === 0 ? 'unknown' : '', reason)),
      ...checkedPropertyRows(facts),
      ...faultRows(faultsInForce(facts), facts),
    ],
  };
}

/** Lists which safety properties were checked and which were not. Returns no rows if all were checked. */
function checkedPropertyRows({ verdict: { checked, notChecked }, cluster: { preset } }: RunFacts): Page['rows'] {
  if (notChecked.length === 0) return [];
  const level = preset?.trace ?? 'steps';
  const names = notChecked.map((name) => (name === 'bank-total' ? `${name} (only for the application "bank")` : name));
  const why =
    level !== 'steps'
      ? '. These checks need a record of every step of every node. To record that, start the run with --set ' +
        'trace=steps.'
      : notChecked.some((name) => name !== 'bank-total')
        ? '. The replicas run a custom application, so the checker cannot tell which results are correct.'
        : '';
  return [
    pageRow(
      'checked',
      checked.length === 0
        ? level === 'counters'
          ? `no properties: the setting "trace=${level}" records too few details of this run`
          : 'nothing yet'
        : `${checked.length} properties; press ? to read what they mean`,
    ),
    pageRow('not checked', `${names.join(', ')}${why}`),
  ];
}

function eventCountText({ events }: RunFacts): string {
  if (events.discarded === 0) return `${formatThousands(events.total)} in total; you can go back to any event`;
  const discarded = formatThousands(events.discarded);
  return (
    `${formatThousands(events.total)} in total. The first ${discarded} events are no longer in memory, so you ` +
    'cannot go back to them'
  );
}

function accessRightsText(kind: RunFacts['kind'], mayControl: boolean): string {
  if (kind === 'recorded') return 'you are watching a recording';
  if (kind === 'simulated') return 'you can watch and control this simulation';
  return mayControl ? 'you can watch and control the run' : 'you can watch the run, but not control it';
}

function violationPage(facts: RunFacts, index: number): Page {
  const { violations, violationCount } = facts.verdict;
  const violation = violations[Math.min(index, violations.length - 1)];
  if (violation === undefined) return { title: 'No property was violated', rows: [] };
  return {
    title: `Violated: ${violation.property} (${Math.min(index, violations.length - 1) + 1} of ${violations.length})`,
    rows: [
      pageRow('what', violation.text),
      pageRow('', ''),
      ...violation.evidence.flatMap((each, place) => [
        pageRow(`evidence ${place + 1}`, each.text),
        pageRow('', evidenceSourceText(each, facts)),
        pageRow('', ''),
      ]),
      pageRow('diagram', 'press Enter to see these events in the diagram'),
      ...(protocolScreenOf(facts).unavailableReasons.whyNoCertificate === null &&
      decreeOfViolation(violation, facts) !== null
        ? [pageRow('votes', 'press y to see the promises and votes behind each decision')]
        : []),
      ...(violationCount > violations.length
        ? [pageRow('not listed', `${formatThousands(violationCount - violations.length)} more (no details were kept)`)]
        : []),
    ],
  };
}

function evidenceSourceText(evidence: Evidence, facts: RunFacts): string {
  const who = evidence.node === null ? 'the supervisor' : nodeLabelIn(facts, evidence.node);
  const seconds = formatSeconds(evidence.atMs);
  const restart = evidence.incarnation > 1 ? `, after its ${formatOrdinal(evidence.incarnation - 1)} restart` : '';
  return `reported by ${who} at ${seconds} s${restart}`;
}

/** The page as plain text, for the clipboard. */
export function plainPageText(page: Page): string {
  if (page.lines !== undefined) return [page.title, '', ...page.lines].join('\n');
  const rows = page.rows.map(({ name, text }) => `${name === null ? '' : name.padEnd(15)}${text}`.trimEnd());
  return [page.title, ...rows].join('\n');
}

// The page about one node: the rows that all nodes have, and the rows of its protocol.

function nodePage(node: NodeView, facts: RunFacts): Page {
  const { isHosted, nodeRows } = protocolScreenOf(facts);
  const { roleRows, stateRows, messageCountNote = '' } = nodeRows(node, facts);
  return {
    title: `Node ${node.label}`,
    rows: [
      ...roleRows,
      pageRow('process', `${node.processState}${node.pid === null ? '' : `, pid ${node.pid}`}`),
      pageRow('incarnation', node.incarnation === 0 ? 'not started yet' : String(node.incarnation)),
      ...(node.exitReason === null ? [] : [pageRow('how it ended', node.exitReason)]),
      pageRow('', ''),
      ...stateRows,
      pageRow('', ''),
      pageRow(
        'messages',
        `${formatThousands(node.receivedMessages)} in, ${formatThousands(node.sentMessages)} ` +
          `out${messageCountNote}`,
      ),
      pageRow('lost', `${formatCount(node.lostMessages, 'message')} lost on the way to this node`),
      ...(isHosted
        ? []
        : [pageRow('refused', `${formatThousands(node.refusedDatagrams)} invalid or misaddressed messages`)]),
      ...faultRows(
        faultsInForce(facts).filter((fault) => affectsNode(fault, node)),
        facts,
      ),
    ],
  };
}

function faultRows(faults: readonly Fault[], facts: RunFacts): readonly PageRow[] {
  if (faults.length === 0) return [pageRow('faults', 'none')];
  return faults.map((fault, index) =>
    pageRow(index === 0 ? 'faults' : '', faultSentence(fault, nodesOf(facts), facts.cluster.pace)),
  );
}

// The page about a log line or a message. It shows the full text, the node, the time, whether a message was delivered,
// and an explanation.

function expandedLinePage(facts: RunFacts): Page {
  const { expandedLine: shown } = facts;
  if (shown === null) return { title: 'No line is selected', rows: [pageRow(null, 'This pane has no lines yet.')] };
  const { event, explanation } = shown;
  const rows = shown.type === 'eventLog' ? logLineRows(shown.line) : messageRows(shown.message, facts);
  return {
    title: shown.type === 'eventLog' ? `Event ${event}` : `Message sent at event ${event}`,
    rows: [
      ...rows,
      ...explanation.map((text, index) => pageRow(index === 0 ? 'that is' : '', text)),
      pageRow('', ''),
      pageRow('Enter', 'shows the run as it was at this event'),
      pageRow('Up, Down', 'show the details of the previous or next line'),
    ],
  };
}

type ShownLine = NonNullable<RunFacts['expandedLine']>;

const logLineRows = ({ label, atMs, text }: Extract<ShownLine, { type: 'eventLog' }>['line']): readonly PageRow[] => [
  pageRow('when', `${formatSeconds(atMs)} s`),
  ...(label === '' ? [] : [pageRow('who', label)]),
  pageRow('what', text),
];

function messageRows(message: Extract<ShownLine, { type: 'message' }>['message'], facts: RunFacts): readonly PageRow[] {
  const { key, to, sentAtMs } = message;
  const { type } = message.message;
  const recorded = releasedMessageType(type);
  const words = messageWords(message.message, (ballot) => formatBallotIn(facts, ballot));
  return [
    pageRow('sent', `${formatSeconds(sentAtMs)} s`),
    pageRow('from, to', `${nodeLabelIn(facts, key.from)} to ${nodeLabelIn(facts, to)}`),
    pageRow('message', recorded === type ? words : `${words}; "${recorded}" in recordings`),
    pageRow('outcome', deliveryOutcomeText(message)),
  ];
}

/** The fate of a message, such as "delivered after 3.0 ms" or "lost". */
function deliveryOutcomeText(message: MessageView): string {
  const text = deliveryText(message).trim();
  return text.startsWith('after') ? `delivered ${text}` : text.slice(1, -1);
}

// The code below builds the page about one slot: its ballots, the votes in each ballot, and its commands.

const nameColumnWidth = 12;

type SlotPage = { readonly title: string; readonly lines: readonly string[] };

function slotPage(state: State, facts: RunFacts, { slot }: { readonly slot: Slot }): SlotPage {
  const view = facts.slots.slotAt(slot);
  const lines = view === null ? unknownSlotLines(slot, facts) : slotLines(view, facts);
  return { title: `Slot ${slot}`, lines: lines.flatMap((line) => wrapIndented(line, state.columns - 2)) };
}

/** Wraps a line, and indents the continuation rows by the width of the name column. */
function wrapIndented(line: string, width: number): readonly string[] {
  const margin = Math.min(nameColumnWidth, width - 10);
  const [first = '', ...rest] = wrapText(line, width);
  if (rest.length === 0) return [first];
  const more = wrapText(line.slice(first.length).trimStart(), width - margin);
  return [first, ...more.map((text) => ' '.repeat(margin) + text)];
}

const slotPageRow = (name: string, text: string): string => `${name.padEnd(nameColumnWidth)}${text}`;

function unknownSlotLines(slot: Slot, { slots }: RunFacts): readonly string[] {
  if (slot < slots.firstSlot) {
    const where =
      slots.droppedSlots > 0
        ? 'no longer in memory; see the recording of the run'
        : 'unknown: this dashboard connected too late to see this slot';
    return [slotPageRow('state', `${where}`)];
  }
  return [
    slotPageRow('state', 'a gap: later slots are in use, but no node has reported anything about this slot'),
    slotPageRow(
      '',
      'replicas cannot execute later slots until this gap is filled. A leader may fill it with a no-op (a command ' +
        'that does nothing)',
    ),
  ];
}

function slotLines(view: SlotView, facts: RunFacts): readonly string[] {
  const { decision, appliedBy, nodesWithSnapshot } = view;
  const { votersTitle, executedTitles } = protocolScreenOf(facts).slotPane;
  const configuration = configurationAtSlot(view.slot, facts);
  const from = view.configuration === null ? '' : ', from this slot on';
  const standing = currentProposal(view);
  return [
    slotPageRow('state', slotStateText(view, facts)),
    ...(configuration === null
      ? []
      : [
          slotPageRow(
            votersTitle,
            `${memberLabels(configuration, facts)} (configuration ${configuration.number}${from})`,
          ),
          slotPageRow(
            'quorums',
            `${configuration.quorums.phase1} for phase 1 (promises), ${configuration.quorums.phase2} for phase 2 ` +
              '(votes)',
          ),
        ]),
    slotPageRow(executedTitles[0], appliedBy.length === 0 ? 'not yet' : `by ${nodeLabels(appliedBy, facts)}`),
    ...(nodesWithSnapshot.length === 0
      ? []
      : [
          slotPageRow(
            'snapshot',
            'covers the log up to this slot, on ' +
              formatList(nodesWithSnapshot.map((node) => nodeLabelIn(facts, node))),
          ),
        ]),
    ...(decision === null || standing !== null ? [] : ['', slotPageRow('value', unknownValueText(decision.digest))]),
    ...[...view.proposals].reverse().flatMap((proposal) => ['', ...proposalLines(proposal, facts)]),
  ];
}

const unknownValueText = (digest: number): string =>
  `unknown: only a hash of the value (${formatDigest(digest)}) was recorded`;

function slotStateText(view: SlotView, facts: RunFacts): string {
  const { decision, firstSeenAtMs } = view;
  const word = slotState(view, facts);
  if (word === 'chosen') return 'chosen: a quorum has accepted the value, but no node knows that yet';
  if (word === 'proposed') return 'a value is proposed, but no node has accepted it yet';
  if (word === 'accepted') return 'a value is accepted, but not yet by a quorum';
  if (word === 'decided' && decision === null)
    return 'decided before this dashboard connected. A snapshot has replaced the slot, so its details are unknown';
  if (decision === null) return 'a gap: nothing was proposed here yet';
  const ballot = decision.ballot === null ? '' : ` in ballot ${formatBallotIn(facts, decision.ballot)}`;
  const took = (decision.atMs - firstSeenAtMs).toFixed(1);
  const at = formatSeconds(decision.atMs);
  return `decided${ballot} at time ${at} s (${took} ms after this slot was first seen)`;
}

function proposalLines(proposal: SlotProposal, facts: RunFacts): readonly string[] {
  const { ballot, value, digest, adoptedFrom, acceptedBy } = proposal;
  const accepted =
    acceptedBy.length === 0 ? 'not accepted by any node yet' : `accepted by ${nodeLabels(acceptedBy, facts)}`;
  return [
    slotPageRow(
      `ballot ${formatBallotIn(facts, ballot)}`,
      `proposed by ${nodeLabelIn(facts, leaderOfBallot(ballot))}, ${accepted}`,
    ),
    ...(adoptedFrom === null
      ? []
      : [
          slotPageRow(
            '',
            `reuses the value that was accepted in ballot ${formatBallotIn(facts, adoptedFrom)}, because that ` +
              'value may already be chosen',
          ),
        ]),
    ...valueLines(value, digest, facts),
  ];
}

function valueLines(value: string | null, digest: number, facts: RunFacts): readonly string[] {
  if (value === null) return [slotPageRow('value', unknownValueText(digest))];
  if (value === noOp) return [slotPageRow('value', 'a no-op: a command that does nothing, and only fills the slot')];
  const commands = commandsOf(value);
  if (commands === null) return [slotPageRow('value', 'cannot be shown: the value could not be decoded into commands')];
  const [one, several] = protocolScreenOf(facts).slotPane.commandNouns;
  const whose = (client: NodeId | null, session: number): string =>
    client === null ? `session ${session.toString(36)}` : nodeLabelIn(facts, client);
  return commands.map(({ session, sequence, operation }, index) =>
    slotPageRow(
      index === 0 ? (commands.length === 1 ? one : several) : '',
      `${whose(facts.slots.clientOf(session), session)} number ${sequence}: ` +
        `${protocolScreenOf(facts).slotPane.operationText(operation)}`,
    ),
  );
}

// The page that explains in plain sentences why a value was decided. If two values were decided, the two explanations
// are shown side by side.

type CertificatePage = {
  readonly title: string;
  readonly rows: readonly never[];
  readonly lines: readonly string[];
  readonly offset: number;
};

const missingRecordsTexts = {
  gone:
    'The first events of this run are no longer in memory. To see the whole explanation, run "paxos-tui why FILE", ' +
    'where FILE is the recording of this run.',
  unread: 'This run is too long to search in the dashboard. Use "paxos-tui why FILE" on its recording.',
} as const;

function certificatePage({ columns, overlay }: State, facts: RunFacts, offset: number): CertificatePage {
  const { decisionReasons, viewedEvent } = facts;
  const certificates = decisionReasons?.certificates ?? [];
  const { preset } = facts.cluster;
  if (decisionReasons === null || preset === null || certificates.length === 0) {
    const decree =
      decisionReasons === null ? '' : ` of ${protocolScreenOf(facts).decisionUnit} ${decisionReasons.decree}`;
    return { title: 'Why', rows: [], lines: [`No decision${decree} was found.`], offset };
  }
  const [, commandsNoun] = protocolScreenOf(facts).slotPane.commandNouns;
  const values = formatList(
    certificates.map((certificate) => {
      const count = certificate.commands?.length ?? 1;
      return count > 1 ? `a batch of ${count} ${commandsNoun}` : decidedText(certificate, preset.configuration);
    }),
  );
  // A deliberately broken node can decide a value that no quorum has accepted. Such a value is decided but not "chosen"
  // in the Paxos sense.
  const isChosen = certificates.every(({ votes, quorum }) => votes.length >= quorum.phase2);
  const verb = certificates.length === 1 ? 'was' : 'were both';
  const isOfWholeRun = overlay?.type === 'certificate' && overlay.isOfWholeRun === true;
  const then = viewedEvent === null || isOfWholeRun ? '' : `, as of event ${viewedEvent.event}`;
  const blocks = certificates.map((certificate) => certificateLines(certificate, preset.configuration));
  const gap =
    decisionReasons.missingRecordsReason === null
      ? []
      : [missingRecordsTexts[decisionReasons.missingRecordsReason], ''];
  const lines = [...gap, ...sideBySide(blocks, columns - 2)].map(printable);
  const place = `${protocolScreenOf(facts).decisionUnit} ${decisionReasons.decree}`;
  return {
    title: `Why ${values} ${verb} ${isChosen ? 'chosen' : 'decided'} in ${place}${then}`,
    rows: [],
    lines,
    offset,
  };
}

// The page that compares two branches of a simulation. For each branch, it shows the result and the important events
// since the branching point.

/** Maximum number of important events listed for each branch of a simulation. Nobody would read more. */
const branchMilestonesMax = 200;

function branchesPage({ columns }: State, facts: RunFacts, offset: number): Page {
  const { branchComparison } = facts;
  if (branchComparison === null)
    return {
      title: 'Comparison',
      rows: [],
      lines: ['There is no second version (branch) of this run to compare with.'],
      offset,
    };
  const { event, atMs, thisBranch, otherBranch } = branchComparison;
  const blocks = [
    ['This branch', ...branchLines(thisBranch, event, facts)],
    ['Other branch (press V to switch)', ...branchLines(otherBranch, event, facts)],
  ];
  return {
    title: `Two branches of the run, which split at event ${event} (${formatSeconds(atMs)} s)`,
    rows: [],
    lines: sideBySide(blocks, columns - 2).map(printable),
    offset,
  };
}

function branchLines(way: BranchOutcome, since: number, facts: RunFacts): readonly string[] {
  // The leading space makes the wrapping code indent the continuation rows.
  const moments = branchMilestones(way, since).map((text) => ` ${text}`);
  const shown = moments.slice(0, branchMilestonesMax);
  const more = moments.length - shown.length;
  return [
    branchOutcomeText(way, facts),
    '',
    ...(shown.length === 0 ? [`No leader change, decision or fault since event ${since}.`] : shown),
    ...(more === 0 ? [] : [`... and ${more} more`]),
  ];
}

/** Describes the outcome of one branch of a simulation, in the same words as the dashboard's header. */
function branchOutcomeText(way: BranchOutcome, facts: RunFacts): string {
  const { cluster, slots, traffic, timeline, judge, turns } = way;
  const verdict = judge.verdict();
  const [violation] = verdict.violations;
  const ofWay = {
    ...facts,
    cluster,
    slots,
    traffic,
    verdict,
    chosenProposal: chosenProposalIn(turns.turningPoints, cluster),
    viewedEvent: null,
  };
  const outcome = protocolScreenOf(facts)
    .outcomeSegments(ofWay, true)
    .map(({ text }) => text.trim())
    .filter((text) => text !== '');
  const safety = violation === undefined ? 'safe' : `VIOLATED ${violation.property}`;
  return [`${formatSeconds(timeline.timeOf(timeline.total))} s: ${safety}`, ...outcome].join(', ');
}

const expectedOutcomeTexts = {
  decided: 'a value is decided',
  undecided: 'nothing is decided',
  answered: 'every request is answered',
  learned: 'every value is learned',
};

/** Formats a time limit in seconds. In slow motion, the limit grows by the slow-motion factor. */
function limitText(limitMs: number, { cluster: { pace } }: RunFacts): string {
  return `${(limitMs * paces[pace].timeScale) / 1_000} s`;
}
