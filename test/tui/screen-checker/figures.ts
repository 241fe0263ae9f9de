/** Reads the figures off a painted frame, and says what each should be according to the recount. */
import type { NodeId } from '../../../src/paxos/ballot.js';
import { labelOf } from '../../../src/paxos/configuration.js';
import { chartFigures, chartKinds } from './chart-figures.js';
import { decidedFigures, decidedKind } from './decided.js';
import { type Figure, type Frame, type Readings, read, rule, sliceColumns } from './reading.js';
import {
  answered,
  clockMs,
  clockText,
  countText,
  durationText,
  givenUp,
  growingWaitText,
  hasSteps,
  isNewestOutcomeGivenUp,
  isUserKeptWaiting,
  percentile,
  type Recount,
  type Request,
  rateText,
  recently,
  recount,
  waiting,
} from './recount.js';

type Truth = Recount & { readonly nowMs: number; readonly eventMs: number };

type Requests = { readonly requests: readonly Request[]; readonly nowMs: number };
const askedCount = ({ requests }: Requests): string => countText(requests.length);
const answeredCount = ({ requests }: Requests): string => countText(answered(requests).length);
const waitingCount = ({ requests }: Requests): string => countText(waiting(requests).length);
const givenUpCount = ({ requests }: Requests): string => countText(givenUp(requests).length);
const answeredShare = (subject: Requests): string => `${answeredCount(subject)} of ${askedCount(subject)}`;
const answeredFraction = ({ requests }: Requests): string => `${answered(requests).length}/${requests.length}`;
const waitSoFar = (request: Request | undefined, nowMs: number): string =>
  request === undefined ? 'no wait' : growingWaitText(nowMs - request.askedAtMs);

const recentRate = (truth: Truth): string => rateText(recently(truth, truth.nowMs).answersPerSecond);
const recentWait =
  (share: number) =>
  (truth: Truth): string => {
    const waitMs = percentile(recently(truth, truth.nowMs).waitsMs, share);
    return waitMs === undefined ? 'no wait' : durationText(waitMs);
  };

/** The badge names the one request that waits, or the one that was typed. */
export function namedRequest({ requests }: Pick<Requests, 'requests'>): Request | undefined {
  const all = waiting(requests);
  const typed = all.filter(({ isTyped }) => isTyped);
  return [typed, all].find((some) => some.length === 1 && some[0]?.text !== null)?.[0];
}

const firstRow: Readings<Truth> = {
  'first row: nodes': [
    /(\d+ of \d+) (?:\w+ )?up/,
    ({ nodes }) => `${nodes.filter(({ isUp }) => isUp).length} of ${nodes.length}`,
  ],
  'first row: viewed event': [/ at (\d+:\d\d\.\d{3})/, ({ eventMs }) => clockText(Math.round(eventMs), 3)],
  'first row: exact clock': [/ (\d+:\d\d\.\d{3})$/, ({ nowMs }) => clockText(Math.round(nowMs), 3)],
  'first row: clock': [/ (\d+:\d\d)$/, ({ nowMs }) => clockText(nowMs, 0)],
};

export function learnedShare({ requests, plannedCount }: Recount): string {
  const reportedCount = requests.filter(({ client }) => client !== null).length;
  const total = Math.max(requests.length, reportedCount + plannedCount);
  return `${countText(answered(requests).length)} of ${countText(total)}`;
}

const secondRow: Readings<Truth> = {
  'badge: count of WAITING': [/WAITING ([\d,]+) requests? /, waitingCount],
  'badge: count of BLOCKED': [/BLOCKED ([\d,]+) requests? /, waitingCount],
  'badge: wait': [
    /WAITING .*? {2}for (\S+ m?s)\b/,
    (truth) => waitSoFar(namedRequest(truth) ?? waiting(truth.requests)[0], truth.nowMs),
  ],
  'badge: others': [/([\d,]+) more waits?/, ({ requests }) => countText(waiting(requests).length - 1)],
  'badge: given up': [/([\d,]+) given up/, givenUpCount],
  'badge: answered': [/ANSWERED ([\d,]+ of [\d,]+)(?= |$)/i, answeredShare],
  'badge: requests answered': [/([\d,]+ of [\d,]+) requests? answered/, answeredShare],
  'badge: learned': [/LEARNED ([\d,]+ of [\d,]+)(?= |$)/i, learnedShare],
  'badge: acknowledged': [/ACKNOWLEDGED ([\d,]+ of [\d,]+)(?= |$)/i, learnedShare],
  'badge: rate': [/([\d,.]+) answers a second/, recentRate],
};

const rates: Readings<Truth> = {
  'caption: rate': [/answers\/s ([\d,.]+)/, recentRate],
  'caption: median': [/answers\/s .* latency (\S+ m?s)/, recentWait(0.5)],
  'pane: rate': [/throughput +([\d,.]+) operations\/s/, recentRate],
  'pane: values a second': [/([\d,.]+) values\/s/, recentRate],
  'pane: median': [/p50 (\S+ m?s)/, recentWait(0.5)],
  'pane: 99th percentile': [/p99 (\S+ m?s)/, recentWait(0.99)],
  'pane: pending': [/─ ([\d,]+) pending ─/, waitingCount],
  'pane: given up': [/─ ([\d,]+) given up ─/, givenUpCount],
  'pane: answered': [/─ ([\d,]+) answered ─/, answeredCount],
  'pane: submitted': [/([\d,]+ of [\d,]+) values submitted/, submittedShare],
};

function submittedShare({ requests, plannedCount }: Truth): string {
  const sent = requests.filter(({ number, text }) => number !== null || text === null);
  return `${countText(sent.length)} of ${countText(sent.length + plannedCount)}`;
}

/** A node's card, or its row of the table. */
const cards: Readings<Requests> = {
  'card: wait': [/waits (\d\S* m?s)\b/, ({ requests, nowMs }) => waitSoFar(waiting(requests)[0], nowMs)],
  'card: done': [/done ([\d,]+)(?=\s|$)/, answeredCount],
  'card: open': [/open ([\d,]+)(?=\s|$)/, waitingCount],
  'card: given up': [/([\d,]+) given up/, givenUpCount],
  'card: sent': [/sent ([\d,]+) values?/, askedCount],
  'card: done of all': [/(?<![\d,])(\d+\/\d+)(?=\s|$)/, answeredFraction],
  'card: answered': [/(?<![\d,])([\d,]+ of [\d,]+)(?=\s|$)/, answeredShare],
  'nodes: done': [/([\d,]+) requests? done/, answeredCount],
  'nodes: pending': [/([\d,]+)(?: requests?)? pending/, waitingCount],
};

const otherKinds = ['badge: word', 'badge: request', 'badge: colour', 'card: state', 'caption: presence', 'log: wait'];
export const figureKinds = [
  ...[firstRow, secondRow, rates, cards].flatMap(Object.keys),
  ...otherKinds,
  decidedKind,
  ...chartKinds,
];

/** A smaller screen may leave the rates out. */
const roomyRowsMin = 48;

export function figuresOf(frame: Frame): readonly Figure[] {
  const { sorted, atMs } = frame;
  const eventMs = clockMs(sorted, sorted.at(-1)?.atMs ?? 0);
  const truth = { ...recount(sorted), nowMs: clockMs(sorted, atMs), eventMs };
  const [first = '', second = '', ...below] = frame.rows;
  const upperPane = below.slice(0, below.findIndex((row) => row.startsWith('╰')) + 1);
  // On a wide screen, a list of the nodes stands beside the charts.
  const chartsX = frame.showsCharts ? (upperPane[0]?.lastIndexOf('╭') ?? 0) : Number.POSITIVE_INFINITY;
  const nodes = upperPane.map((row) => sliceColumns(row, 0, chartsX));
  const charts = upperPane.map((row) => sliceColumns(row, chartsX));
  return [
    ...read(firstRow, first, truth),
    ...read(secondRow, second, truth),
    ...leaderFigures(second),
    ...badgeFigures(frame.badge, truth),
    ...read(rates, nodes.join('\n'), truth),
    ...cardFigures(nodes, truth),
    ...(isDecree(truth) ? decidedFigures(nodes, frame, truth.preset) : []),
    ...(frame.rows.length < roomyRowsMin ? [] : captionFigures(nodes, truth)),
    ...(frame.showsCharts ? chartFigures(charts, frame) : []),
    ...logFigures(below, frame),
  ];
}

const isDecree = ({ preset: { configuration } }: Recount): boolean =>
  configuration.log === undefined && configuration.guests === undefined;

/** A step may tell that one node "hears no leader". That is no claim about the cluster. */
export function leaderFigures(row: string): readonly Figure[] {
  const [named] = /\bleader [a-z]\d+|\bleads\b|\bwins ballot\b/.exec(row) ?? [];
  return named === undefined ? [] : [rule('badge: leader', named, !/(?: {2}|· )no leader\b/.test(row), 'no leader')];
}

function badgeFigures({ text, colour }: Frame['badge'], truth: Truth): readonly Figure[] {
  const { requests, nowMs, preset } = truth;
  const word = text.split(' ')[0] ?? '';
  if (isDecree(truth)) return [rule('badge: word', word, word !== 'WAITING', 'no WAITING in a single decree')];
  const isWaiting = isUserKeptWaiting(requests, nowMs);
  const isRight = word === 'BLOCKED' ? waiting(requests).length > 0 : (word === 'WAITING') === isWaiting;
  const figures = [rule('badge: word', word, isRight, isWaiting ? 'WAITING' : 'no request that keeps a user waiting')];
  if (isWaiting || isNewestOutcomeGivenUp(requests))
    figures.push(rule('badge: colour', colour, colour === 'amber', 'amber'));
  const named = namedRequest(truth)?.text;
  if (['WAITING', 'BLOCKED'].includes(word) && hasSteps(preset) && !text.includes('…')) {
    const request = text.slice(word.length + 1);
    const isNamed = named == null ? /^[\d,]+ requests$/.test(request) : sameWords(request, named);
    figures.push(rule('badge: request', request, isNamed, named ?? 'a count'));
  }
  return figures;
}

/** A hosted program's request is JSON, and is shown without its keys and punctuation. A broadcast's is bytes. */
const sameWords = (shown: string, text: string): boolean =>
  text.startsWith('{')
    ? shown.split(/\W+/).every((word) => text.includes(word))
    : [text, Buffer.from(text, 'latin1').toString()].includes(shown);

/** The picture says nothing of rates while nothing is answered. */
function captionFigures(pane: readonly string[], truth: Truth): readonly Figure[] {
  const hasCaption = !isDecree(truth) && truth.preset.configuration.multicast === undefined;
  if (!hasCaption || !pane[0]?.includes('[0 Cluster]') || recentRate(truth) === '0') return [];
  const isShown = pane.some((row) => row.includes('answers/s'));
  return [rule('caption: presence', isShown ? 'answers/s' : '', isShown, 'answers/s')];
}

function cardFigures(pane: readonly string[], { preset, requests, nowMs }: Truth): readonly Figure[] {
  const { configuration } = preset;
  const { clients, guests } = configuration;
  const isHosted = (guests?.services.length ?? 0) > 0;
  const figuresOfNode = (node: NodeId, own: readonly Request[]): readonly Figure[] => {
    const text = textOfNode(pane, labelOf(configuration, node));
    return [...read(cards, text, { requests: own, nowMs }), ...stateFigures(text, own)];
  };
  return [
    ...clients.flatMap((node) =>
      figuresOfNode(
        node,
        requests.filter(({ client }) => client === node),
      ),
    ),
    ...(isHosted ? (guests?.nodes ?? []) : []).flatMap((node) =>
      figuresOfNode(
        node,
        requests.filter(({ program }) => program === node),
      ),
    ),
  ];
}

/** The words of a card that shows one request and no count. */
function stateFigures(text: string, own: readonly Request[]): readonly Figure[] {
  const [word] = /\bwaits\b|\bgot +\S|\bno requests?\b|(?<![\d] )\bgiven up\b|\bgave up\b/.exec(text) ?? [];
  if (word === undefined) return [];
  const endMs = ({ answeredAtMs, givenUpAtMs }: Request): number => answeredAtMs ?? givenUpAtMs ?? 0;
  const last = own.toSorted((one, other) => endMs(one) - endMs(other)).at(-1);
  let state = 'no request';
  if (waiting(own).length > 0) state = 'waits';
  else if (last !== undefined) state = last.answeredAtMs === undefined ? 'g(?:iven|ave) up' : 'got';
  return [rule('card: state', word, new RegExp(`^${state}`).test(word), state)];
}

/** The inside of a node's frame, or else the rest of the line that begins with its name. */
export function textOfNode(pane: readonly string[], label: string): string {
  for (const [top, row] of pane.entries()) {
    const frame = new RegExp(`[╭┏] ${label} .*?[╮┓]`).exec(row);
    if (frame !== null) {
      const inside = pane.slice(top + 1).map((each) => sliceColumns(each, frame.index, frame.index + frame[0].length));
      const height = inside.findIndex((each) => /^[╰┗]/.test(each));
      return inside
        .slice(0, height)
        .map((each) => each.slice(1, -1))
        .join('\n');
    }
  }
  const line = new RegExp(`^│[ ›LE]{1,4}${label} ([^│─┄┊╭┏┃●]*)`, 'm').exec(pane.join('\n'));
  return line?.[1]?.replace(/[ ›]c\d+ .*/, '') ?? '';
}

function logFigures(rows: readonly string[], { sorted }: Frame): readonly Figure[] {
  return rows.flatMap((row) => {
    const [source, text, shown] = /gets an answer to "([^"…]+)" after (\S+ m?s):/.exec(row) ?? [];
    if (source === undefined || shown === undefined) return [];
    const waits = answered(recount(sorted).requests)
      .filter((request) => request.isTyped && request.text === text)
      .map(({ askedAtMs, answeredAtMs = 0 }) => durationText(answeredAtMs - askedAtMs));
    return { kind: 'log: wait', shown, expected: waits.includes(shown) ? shown : waits.join(' or '), source };
  });
}
