/** The picture of single decrees: clients, proposers, acceptors and learners, and the phase that the decree is in. */
import { singleDecreeQuorums } from '../../../paxos/configuration.js';
import type { Role } from '../../../paxos/layout.js';
import { ballotText } from '../../../views/cluster/node-cells.js';
import { countDecidedNodes } from '../../../views/cluster/outcome.js';
import type { NodeView } from '../../../views/trace/node-view.js';
import {
  type CardContent,
  cardOf,
  decreeLabel,
  meterRow,
  minor,
  nothing,
  phaseStandings,
  progressOf,
  textRow,
  timerRow,
  withTopic,
} from '../../../tui/picture/cards.js';
import {
  type Card,
  type CardGroup,
  type CardRow,
  type Picture,
  type Span,
  span,
  decisionSpan,
  valueSpan,
} from '../../../tui/picture/model.js';
import { nodesOf, type RunFacts } from '../../../tui/state/facts.js';
import { requestedValueOf } from '../view/cells.js';

type RoleShape = Omit<CardGroup, 'cards'> & {
  readonly role: Role;
  content(node: NodeView, facts: RunFacts): CardContent;
};

const shapes: readonly RoleShape[] = [
  {
    role: 'client',
    title: 'CLIENTS',
    content: clientContent,
    bodyRows: 0,
    textWidth: 11,
    briefWidth: 3,
    column: 'left',
    isMinor: true,
  },
  {
    role: 'proposer',
    title: 'PROPOSERS',
    content: proposerContent,
    bodyRows: 5,
    textWidth: 16,
    briefWidth: 5,
    column: 'left',
    isMinor: false,
  },
  {
    role: 'acceptor',
    title: 'ACCEPTORS',
    content: acceptorContent,
    bodyRows: 3,
    textWidth: 17,
    briefWidth: 5,
    column: 'right',
    isMinor: false,
  },
  {
    role: 'learner',
    title: 'LEARNERS',
    content: learnerContent,
    bodyRows: 3,
    textWidth: 11,
    briefWidth: 3,
    column: 'right',
    isMinor: true,
  },
];

export function decreePicture(facts: RunFacts): Picture {
  const nodes = nodesOf(facts);
  const groups = shapes.map(({ role, content, ...shape }): CardGroup => {
    const own = nodes.filter(({ roles }) => roles.length === 1 && roles[0] === role);
    return { ...shape, cards: own.map((node) => cardWithElection(node, facts, content(node, facts))) };
  });
  const cards = nodes.filter(({ roles }) => roles.length !== 1).map((node) => manyRolesCard(node, facts));
  const mixed = {
    title: 'NODES',
    cards,
    bodyRows: 6,
    textWidth: 24,
    briefWidth: 5,
    column: 'right',
    isMinor: false,
  } as const;
  return {
    groups: [...groups, mixed].filter((group) => group.cards.length > 0),
    log: null,
    earlierDecisions:
      facts.cluster.activity?.decrees
        .decisionsBefore(facts.cluster.decree)
        .map(({ decree, value }) => decisionSpan(value, `decree ${decree}`)) ?? [],
    otherDecisions: decisionsOfDecree(facts),
    quorums: {
      voters: quorumOf(facts, 'phase1').voters,
      phase1: quorumOf(facts, 'phase1').needed,
      phase2: quorumOf(facts, 'phase2').needed,
    },
    captions: phaseCaptions(facts),
    cornerText: `decree ${facts.cluster.decree}`,
    labelOf: (message) => decreeLabel(message, (ballot) => ballotText(ballot, facts)),
  };
}

/** Until a node has its role, its card shows its part in the ring election. */
function cardWithElection(node: NodeView, facts: RunFacts, content: CardContent): Card {
  if (node.hasAssignedRole || node.roles.includes('client') || node.decidedProposal !== null)
    return cardOf(node, facts, content);
  const isElecting = facts.cluster.leader === null && node.passedToken !== null;
  const word = node.isLeader ? 'elected' : isElecting ? `token ${node.passedToken}` : 'no role';
  const standing = span(word, node.isLeader ? 'accent' : 'dim');
  return cardOf(node, facts, { ...content, standing });
}

function manyRolesCard(node: NodeView, facts: RunFacts): Card {
  const contents = shapes.filter(({ role }) => node.roles.includes(role)).map(({ content }) => content(node, facts));
  const byLabel = new Map(contents.flatMap(({ rows }) => rows).map((row) => [row.label, row]));
  const main = (node.ballot === null ? contents.find((each) => each.brief !== nothing) : undefined) ?? contents[0];
  const summary = decidedRow(node, facts) ?? main?.summary ?? textRow('');
  const rows = [textRow('roles', span(node.roles.map((role) => role.slice(0, 4)).join(' '))), ...byLabel.values()];
  const standing = contents.find((each) => each.standing != null)?.standing ?? null;
  return cardWithElection(node, facts, {
    rows,
    summary,
    brief: decidedSpan(node, facts) ?? main?.brief ?? nothing,
    standing,
  });
}

const decidedSpan = ({ decidedProposal }: NodeView, { cluster }: RunFacts): Span | null =>
  decidedProposal === null ? null : decisionSpan(decidedProposal.value, `decree ${cluster.decree}`);

const undecidedSpan = (text: string, { cluster }: RunFacts): Span =>
  withTopic(`decree ${cluster.decree}`, valueSpan(text, 'voted'));

/** The values that any node has decided in the current decree, or that a quorum has chosen. */
function decisionsOfDecree({ cluster, chosenProposal }: RunFacts): readonly Span[] {
  const decided = cluster.activity?.decrees.summaryOf(cluster.decree).decidedValues ?? [];
  const values = chosenProposal === null ? decided : [...decided, chosenProposal.value];
  return values.map((value) => decisionSpan(value, `decree ${cluster.decree}`));
}

function decidedRow(node: NodeView, facts: RunFacts): CardRow | null {
  const value = decidedSpan(node, facts);
  return value === null ? null : textRow('decided', value);
}

/** The value that the node has proposed in the current decree; empty if there is none. */
function offeredValue(node: NodeView, facts: RunFacts): string {
  const { offer } = progressOf(node, facts);
  return offer?.decree === facts.cluster.decree ? offer.value : '';
}

function clientContent(node: NodeView, facts: RunFacts): CardContent {
  const value = requestedValueOf(node, facts) ?? '';
  const wish = value === '' ? textRow('', span('no value', 'dim')) : textRow('wants', valueSpan(value));
  const summary = decidedRow(node, facts) ?? wish;
  return { rows: [summary], summary, brief: decidedSpan(node, facts) ?? nothing };
}

function quorumOf({ cluster: { preset } }: RunFacts, phase: 'phase1' | 'phase2') {
  if (preset === null) return { voters: [], needed: 1 };
  return { voters: preset.configuration.acceptors, needed: singleDecreeQuorums(preset.configuration)[phase] };
}

function proposerContent(node: NodeView, facts: RunFacts): CardContent {
  const { ballot, ballotPhase } = node;
  const progress = progressOf(node, facts);
  const about = { decree: facts.cluster.decree, ballot };
  const promises = meterRow('promises', progress.promises, about, quorumOf(facts, 'phase1'));
  const votes = meterRow('votes', progress.votes, about, quorumOf(facts, 'phase2'));
  const value = ballotPhase === 'preparing' || ballot === null ? '' : offeredValue(node, facts);
  const last = decidedRow(node, facts) ?? timerRow(node, facts);
  const meter = { preparing: promises, accepting: votes }[ballotPhase];
  return {
    // A proposer that stops because it has learned the decision has not failed.
    standing:
      ballotPhase === 'given up' && node.decidedProposal !== null
        ? span('done', 'dim')
        : (phaseStandings[ballotPhase] ?? null),
    tag: ballotText(ballot, facts),
    rows: [
      textRow('ballot', span(ballotText(ballot, facts))),
      minor(textRow('value', undecidedSpan(value, facts))),
      meter === promises ? promises : minor(promises),
      meter === votes ? votes : minor(votes),
      ...(last === null ? [] : [last]),
    ],
    summary: decidedRow(node, facts) ?? meter ?? last ?? textRow('', span('idle', 'dim')),
    brief: decidedSpan(node, facts) ?? (ballot === null ? nothing : span(ballotText(ballot, facts), 'accent')),
  };
}

function acceptorContent(node: NodeView, facts: RunFacts): CardContent {
  const { promisedBallot, acceptedProposal: vote } = node;
  const promised = textRow('promised', withTopic('promise', span(ballotText(promisedBallot, facts))));
  const voted =
    vote === null
      ? textRow('voted')
      : textRow('voted', undecidedSpan(vote.value, facts), span(` in ${ballotText(vote.ballot, facts)}`));
  const decided = decidedRow(node, facts);
  const hasMovedOn = vote !== null && ballotText(vote.ballot, facts) !== ballotText(promisedBallot, facts);
  const promise = promisedBallot === null ? nothing : span(ballotText(promisedBallot, facts), 'accent');
  return {
    standing: hasMovedOn ? span(`promised ${promise.text}`, 'accent') : null,
    rows: [promised, voted, ...(decided === null ? [] : [decided])],
    summary: decided ?? (vote === null ? promised : voted),
    brief: decidedSpan(node, facts) ?? (vote === null ? promise : undecidedSpan(`(${vote.value})`, facts)),
  };
}

function learnerContent(node: NodeView, facts: RunFacts): CardContent {
  const tally = progressOf(node, facts).votes;
  const about = { decree: facts.cluster.decree, ballot: tally?.ballot ?? null };
  const votes = meterRow('votes', tally, about, quorumOf(facts, 'phase2'));
  const timer = timerRow(node, facts);
  return {
    rows: [minor(votes), decidedRow(node, facts) ?? textRow('decided'), ...(timer === null ? [] : [minor(timer)])],
    summary: decidedRow(node, facts) ?? votes,
    brief: decidedSpan(node, facts) ?? nothing,
  };
}

/** How far the decree has come. A step is ticked only if some node has taken it: a broken Paxos may skip one. */
function phaseCaptions(facts: RunFacts): readonly (readonly Span[])[] {
  const nodes = nodesOf(facts);
  const { cluster } = facts;
  const { sentTypes = [], decidedValues = [] } = cluster.activity?.decrees.summaryOf(cluster.decree) ?? {};
  const { decidedCount, totalCount } = countDecidedNodes(cluster);
  const reached: readonly (readonly [name: string, isDone: boolean])[] = [
    ['roles', sentTypes.length > 0 || nodes.some(({ hasAssignedRole }) => hasAssignedRole)],
    ['request', sentTypes.includes('request')],
    ['prepare', sentTypes.includes('prepare')],
    // One promise does not end the first phase. A proposer that has enough of them asks for votes.
    ['promise', sentTypes.includes('promise') && sentTypes.includes('accept')],
    ['accept', sentTypes.includes('accept')],
    ['chosen', facts.chosenProposal !== null || decidedValues.length > 0],
    ['learned', decidedCount > 0 && decidedCount === totalCount],
  ];
  const next = reached.findLastIndex(([, isDone]) => isDone) + 1;
  const steps = reached.map(([name, isDone], index) => {
    if (index >= next) return index === next ? span(`▶ ${name}`, 'key') : span(name, 'dim');
    return isDone ? span(`✓ ${name}`, 'good') : span(`no ${name}`, 'warn');
  });
  const joined = (shown: readonly Span[], gap: string): readonly Span[] =>
    shown.flatMap((step, index) => (index === 0 ? [step] : [span(gap, 'faint'), step]));
  const near = Math.max(0, Math.min(steps.length - 3, next - 1));
  return [
    [span('Phases  ', 'dim'), ...joined(steps, ' ─ ')],
    joined(steps, '  '),
    joined(steps.slice(near, near + 3), '  '),
  ];
}
