/** The header: the name of the run, its decisions, the verdict about safety, and a status sentence. */
import { isObstacle, lacksQuorum } from '../../checker/verdict/obstacle.js';
import { tableOrder } from '../../views/cluster/node-cells.js';
import { typedOutcome } from '../../views/cluster/typed-outcome.js';
import { Box } from 'ink';
import { type RunFacts, nodesOf } from '../state/facts.js';
import type { State } from '../state/state.js';
import { type Glyphs, looks, outcomeSegment } from '../terminal/look.js';
import { Backdrop, Paragraph, SegmentRow, type Segment, segmentGapWidth } from '../parts/rows.js';
import { formatQuantity, formatSeconds } from '../../views/words/words.js';
import { faultsInForce } from '../state/faults-in-force.js';
import { targetName } from '../state/menu.js';
import { protocolScreenOf } from '../protocols/protocols.js';
import { formatRatio } from '../../views/faults/fault-grammar.js';
import { widthOf } from '../terminal/width.js';
import { paces } from '../../faults/pace.js';
import { printable } from '../../views/words/printable.js';

type Props = {
  readonly state: State;
  readonly facts: RunFacts;
  /** Number of rows: three on a screen with at least 18 rows, else one. A long status text may add a row. */
  readonly rows: number;
  readonly glyphs: Glyphs;
};

export function Header({ state, facts, rows, glyphs }: Props) {
  const isViolated = facts.verdict.state === 'violated';
  const sentence = headerSentence(state, facts);
  const isOneRow = rows === 1 || (rows === 2 && (sentence.isUrgent || isViolated));
  const lines = isOneRow
    ? [tightenedToFit(oneRowHeaderSegments(state, facts), state.columns)]
    : [runSegments(state, facts), resultSegments(facts, state.columns)];
  const alarm = isViolated ? looks.alarm : null;
  const sentenceSize = { columns: state.columns - 1, rowsMax: rows - lines.length };
  return (
    <Box flexDirection="column" height={rows}>
      {alarm !== null && <Backdrop columns={state.columns} rows={rows} {...alarm} />}
      {lines.map((segments, index) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: lines have no id; the position identifies a line.
        <SegmentRow key={index} segments={segments} columns={state.columns} glyphs={glyphs} look={alarm} />
      ))}
      {rows > lines.length && (
        <Box paddingLeft={1}>
          <Paragraph text={sentence.text} {...sentenceSize} {...(alarm ?? sentence.look)} />
        </Box>
      )}
    </Box>
  );
}

/** The name with which the user opened the run, or else the name of its preset. */
const runName = ({ openedTarget }: State, { cluster }: RunFacts): string =>
  openedTarget === null || openedTarget.type === 'step' ? (cluster.preset?.name ?? '') : targetName(openedTarget);

function runSegments(state: State, facts: RunFacts): readonly Segment[] {
  const { cluster } = facts;
  const name = runName(state, facts);
  const decree = protocolScreenOf(facts).openDecree(facts);
  // Processes, pace and time are unknown before the first record. So only the name is shown.
  if (cluster.preset === null) return [{ text: name, look: looks.bold }];
  return [
    { text: name, look: looks.bold },
    ...sessionKindSegments(facts),
    ...fastForwardSegments(facts, 'only timers: clock '),
    ...viewedEventSegments(state, facts),
    ...(facts.branchComparison === null
      ? []
      : [{ text: `branched at event ${facts.branchComparison.event}`, look: looks.accent }]),
    {
      text: runningNodesText(facts, state.columns >= 100),
      look: cluster.upNodesCount === cluster.nodes.size ? looks.plain : looks.warn,
    },
    ...(protocolScreenOf(facts).unavailableReasons.whyNoPaceChange === null && facts.kind !== 'recorded'
      ? [{ text: `${facts.pace} pace`, look: looks.plain }]
      : []),
    ...(decree === null || decree === 0 ? [] : [{ text: `decree ${decree}`, look: looks.plain }]),
    ...(facts.viewedEvent === null ? [{ text: timeText(facts), look: looks.plain }] : []),
    // Omit a title that only repeats the name. The deliberately broken versions of Paxos have such titles.
    { text: cluster.preset.title.endsWith(`: ${name}`) ? '' : cluster.preset.title, look: looks.dim },
  ];
}

function resultSegments(facts: RunFacts, width: number): readonly Segment[] {
  const whole = verdictFaultsAndOutcome(facts, false);
  return fitsInRow(whole, width) ? whole : tightenedToFit(verdictFaultsAndOutcome(facts, true), width);
}

const fitsInRow = (segments: readonly Segment[], width: number): boolean =>
  segments.reduce((sum, { text }) => sum + (text === '' ? 0 : widthOf(text) + segmentGapWidth), 0) - 2 <= width;

const tightenedToFit = (segments: readonly Segment[], width: number): readonly Segment[] =>
  fitsInRow(segments, width)
    ? segments
    : segments.map(({ text, tightText, look }) => ({ text: tightText ?? text, look }));

/** The faults come before the outcome, so that a narrow screen never hides them. */
function verdictFaultsAndOutcome(facts: RunFacts, isShort: boolean): readonly Segment[] {
  const { pendingRecordCount } = facts;
  return [
    verdictSegment(facts),
    ...readProgressSegments(facts),
    ...faultSegments(facts, isShort),
    ...protocolScreenOf(facts).outcomeSegments(facts, isShort),
    ...(pendingRecordCount > 0
      ? [{ text: `loading ${formatQuantity(pendingRecordCount, 'more event')}`, look: looks.dim }]
      : []),
  ];
}

/** Shows how much of a recording has been read so far. The safety verdict in the header covers only that part. */
function readProgressSegments({ readShare }: RunFacts): readonly Segment[] {
  const percent = Math.floor(100 * (readShare?.() ?? 1));
  return percent < 100 ? [{ text: `${percent} % read`, look: looks.warn }] : [];
}

/** Segments for a screen with few rows, where the header has only one row. */
function oneRowHeaderSegments(state: State, facts: RunFacts): readonly Segment[] {
  const name = { text: runName(state, facts), look: looks.bold };
  if (facts.cluster.preset === null) return [name, verdictSegment(facts), ...readProgressSegments(facts)];
  return [
    verdictSegment(facts),
    ...readProgressSegments(facts),
    ...viewedEventSegments(state, facts),
    name,
    ...fastForwardSegments(facts, ''),
    ...stuckSegments(facts),
    ...faultSegments(facts, true),
    ...(facts.kind === 'simulated' ? [{ text: 'simulation', look: looks.accent }] : []),
    ...protocolScreenOf(facts).outcomeSegments(facts, true),
    { text: runningNodesText(facts, false), look: looks.plain },
    ...(protocolScreenOf(facts).unavailableReasons.whyNoPaceChange === null
      ? [{ text: facts.pace, look: looks.plain }]
      : []),
    { text: timeText(facts), look: looks.plain },
  ];
}

/** Says briefly that nothing can be decided, and names the key that shows the whole reason. */
function stuckSegments(facts: RunFacts): readonly Segment[] {
  const { obstacle } = facts.verdict;
  if (obstacle === null || isElecting(facts)) return [];
  return [{ text: `${lacksQuorum(obstacle) ? 'no quorum' : 'stuck'}: i`, look: looks.warn }];
}

const fastForwardSegments = ({ clockSpeed, endReason }: RunFacts, reason: string): readonly Segment[] =>
  clockSpeed > 1 && endReason === null ? [{ text: `>> ${reason}${clockSpeed}x`, look: looks.warnChip }] : [];

function sessionKindSegments({ kind, mayControl, cluster }: RunFacts): readonly Segment[] {
  if (kind === 'recorded') return [{ text: 'replay', look: looks.accent }];
  if (kind === 'simulated') return [{ text: `simulation, seed ${cluster.preset?.seed}`, look: looks.accent }];
  return kind === 'live' && !mayControl ? [{ text: 'view only', look: looks.accent }] : [];
}

/** Header segments that say which past event is shown, and which key returns to the present. */
function viewedEventSegments({ playbackSpeed }: State, { viewedEvent, events, kind }: RunFacts): readonly Segment[] {
  if (viewedEvent === null) return [];
  const kept = events.discarded === 0 ? '' : ` (kept from ${events.first} on)`;
  const time = viewedEvent.atMs === 0 ? '' : ` at ${formatSeconds(viewedEvent.atMs)} s`;
  const place = `event ${viewedEvent.event} of ${events.total}${kept}${time}`;
  if (playbackSpeed !== null) {
    const pace = playbackSpeed >= 1 ? `${playbackSpeed}x` : `1/${1 / playbackSpeed}x`;
    return [{ text: ` ${place}, playing at ${pace} (m: pause) `, look: looks.warnChip }];
  }
  if (viewedEvent.isPast)
    return [{ text: ` ${place} (E: go to ${kind === 'recorded' ? 'the end' : 'the present'}) `, look: looks.warnChip }];
  return [{ text: ` ${place} (s: resume) `, look: looks.warnChip }];
}

/**
 * Header segments about faults: the loss ratio on all links, the number of other faults, and the number of held
 * messages. Each segment names the key that opens the details.
 */
function faultSegments(facts: RunFacts, isShort: boolean): readonly Segment[] {
  const { lossRatio } = facts.cluster;
  const loss = lossRatio > 0 ? [`loss ${formatRatio(lossRatio)}${isShort ? '' : ' on all links'}`] : [];
  const others = faultsInForce(facts).length - loss.length;
  const faults = others > 0 ? [...loss, formatQuantity(others, loss.length > 0 ? 'other fault' : 'fault')] : loss;
  const held = facts.heldMessages.length;
  return [
    ...(faults.length > 0
      ? [{ text: `${faults.join(', ')} (${isShort ? 'press B' : 'press B for details'})`, look: looks.warn }]
      : []),
    ...(held > 0 ? [{ text: `${held} held (h)`, look: looks.warn }] : []),
  ];
}

function runningNodesText({ cluster }: RunFacts, isWide: boolean): string {
  const nodes = tableOrder(cluster.nodes.values());
  const running = nodes.filter(({ processState }) => processState === 'up');
  return `${running.length}/${nodes.length} ${isWide ? 'nodes up' : 'up'}`;
}

function verdictSegment(facts: RunFacts): Segment {
  const { verdict, cluster } = facts;
  const isHeard = [...cluster.nodes.values()].some(({ processState }) => processState !== 'unheard');
  if (!isHeard && verdict.state === 'holds') return { text: 'nothing to check yet', look: looks.dim };
  if (verdict.state === 'violated') {
    const shows = verdict.violationCount > 1 ? `${verdict.violationCount} violations` : 'details';
    return { text: `VIOLATED ${verdict.violations[0]?.property ?? ''} (v: ${shows})`, look: looks.alarm };
  }
  if (verdict.isOnlyUnwatched) return { text: ' no violation seen ', look: looks.warnChip };
  if (verdict.state === 'unknown') return { text: ' unknown ', look: looks.warnChip };
  if (verdict.checked.length === 0) return { text: ' safety not checked ', look: looks.warnChip };
  return isVerdictLate(facts)
    ? { text: ' safe so far ', look: looks.warnChip }
    : { text: ' safe ', look: looks.goodChip };
}

/** Formats the time of the run. Virtual time is shown exactly. */
const timeText = ({ kind, elapsedMs }: RunFacts): string =>
  kind === 'simulated' ? `time ${formatSeconds(elapsedMs)} s` : elapsedText(elapsedMs);

function elapsedText(elapsedMs: number): string {
  const seconds = Math.floor(elapsedMs / 1_000);
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
}

/**
 * The header warns if a node's trace records are delayed by more than this. A healthy node sends records at least every
 * 50 ms, so such a delay means that the node is paused or broken.
 */
const verdictDelayMaxMs = 1_500;

/**
 * For this long after a run starts, having no leader is normal, and the header just says that an election is in
 * progress. The period is longer in slow motion.
 */
const electionGraceMs = 10_000;

/**
 * Whether a node's trace records are so overdue that the header should say so. The checker cannot check later events
 * until these records arrive.
 */
function isVerdictLate({ verdict, elapsedMs }: RunFacts): boolean {
  return verdict.pendingSinceMs !== null && elapsedMs - verdict.pendingSinceMs > verdictDelayMaxMs;
}

/** Minimum width of the screen at which the description of an event usually fits into one row. */
const wideHeaderColumnsMin = 120;

/** Returns 1 if the header's status sentence gets a second row, else 0. */
export function extraHeaderRows(state: State, facts: RunFacts): 0 | 1 {
  const { text, isUrgent } = headerSentence(state, facts);
  // When the user steps through events on a narrow screen, some descriptions need two rows and others only one. We
  // always reserve two, so that the panes below do not jump up and down.
  const isStepping = facts.viewedEvent !== null && state.columns < wideHeaderColumnsMin;
  return isStepping || ((isUrgent || facts.viewedEvent !== null) && widthOf(text) > state.columns - 1) ? 1 : 0;
}

/**
 * Shortens a sentence by dropping clauses from the end. If even the first clause is too long, the sentence is returned
 * unchanged.
 */
function fitWholeClauses(text: string, width: number): string {
  if (widthOf(text) <= width) return text;
  const ends = [...text.matchAll(/[;,.] /g)].map(({ index }) => index).filter((index) => index <= width);
  return text.slice(0, ends.at(-1) ?? text.length);
}

/** Whether the first election is still in progress: there is no leader yet, although all nodes are up. */
function isElecting(facts: RunFacts): boolean {
  const { cluster, verdict, elapsedMs } = facts;
  // The checker may hear of a new leader late. The election counts as unfinished until then. Otherwise the header would
  // briefly warn that there is no leader.
  const hasLeader = cluster.leader !== null && !isObstacle(verdict.obstacle, 'no-leader', 'no-winner');
  if (hasLeader || elapsedMs > electionGraceMs * Math.max(1, paces[cluster.pace].timeScale / 4)) return false;
  return nodesOf(facts).every(
    ({ processState, lossRatio, mustAbstain }) =>
      (processState === 'up' || processState === 'starting') && lossRatio < 1 && !mustAbstain,
  );
}

/** Describes the past event that the screen shows. The header's sentence starts with this text. */
function viewedEventText({ viewedEvent }: RunFacts): string {
  const text = `${viewedEvent?.nodeLabel ?? ''} ${viewedEvent?.text ?? ''}`.trim();
  return text === '' ? '' : `${text}. `;
}

type HeaderSentence = Segment & { readonly isUrgent: boolean };

/**
 * The sentence of the header. Values may contain any characters, so the text is made printable before it is measured
 * and cut.
 */
export function headerSentence(state: State, facts: RunFacts): HeaderSentence {
  const sentence = rawHeaderSentence(state, facts);
  return { ...sentence, text: printable(sentence.text) };
}

function rawHeaderSentence(state: State, facts: RunFacts): HeaderSentence {
  const { verdict, endReason, cluster } = facts;
  const violation = verdict.violations[state.evidence?.index ?? 0];
  if (violation !== undefined) {
    // While the user steps through events, add a label such as "First violation: ". Otherwise `violation.text` would
    // seem to describe the event on the screen.
    const isStepping = facts.viewedEvent !== null && state.evidence === null;
    // An agreement violation may not be the earliest one, because `verdict.violations` always lists agreement first.
    const mayBeLater = violation.property === 'agreement' && verdict.violationCount > 1;
    const label = mayBeLater ? 'Worst violation: ' : 'First violation: ';
    return { text: `${isStepping ? label : ''}${violation.text}`, look: looks.bad, isUrgent: true };
  }
  if (state.screen === 'opening') return { text: 'Starting the run...', look: looks.dim, isUrgent: false };
  if (state.screen === 'closing') {
    return {
      text: facts.kind === 'live' ? 'Ending the processes...' : 'Ending the run...',
      look: looks.warn,
      isUrgent: true,
    };
  }
  // Warn "Stopped: ..." when the session has ended, unless we simply reached the end of a recording.
  const isReadWhole = (facts.readShare?.() ?? 1) >= 1;
  if (endReason !== null && (facts.kind !== 'recorded' || !isReadWhole))
    return { text: `Stopped: ${endReason}`, look: looks.warn, isUrgent: true };
  if (verdict.stuck !== null && cluster.lossRatio < 1 && isElecting(facts)) {
    const activity =
      protocolScreenOf(facts).decisionUnit === 'decree'
        ? 'Starting up: assigning the Paxos roles'
        : 'Electing a leader';
    return { text: `${viewedEventText(facts)}${activity} ...`, look: looks.dim, isUrgent: false };
  }
  // While a guide is open, the user cannot propose a value. So leave out the advice to propose one.
  const isUselessAdvice = state.guide !== null && isObstacle(verdict.obstacle, 'no-value');
  if (verdict.stuck !== null && !isUselessAdvice) {
    return { text: `${viewedEventText(facts)}Not decided: ${verdict.stuck}`, look: looks.warn, isUrgent: true };
  }
  if (verdict.isOnlyUnwatched && typedOutcome(facts) === null) {
    const text = 'No violation seen, but earlier events are unknown. Press i for details';
    return { text, look: looks.dim, isUrgent: false };
  }
  if (verdict.state === 'unknown' && !verdict.isOnlyUnwatched && verdict.unknown[0] !== undefined) {
    return { text: `Unknown: ${verdict.unknown[0]}`, look: looks.warn, isUrgent: true };
  }
  if (verdict.state === 'holds' && isVerdictLate(facts)) {
    const text = `${verdict.pending} events are not checked yet: some nodes have not reported what they did`;
    return { text, look: looks.warn, isUrgent: true };
  }
  if (facts.viewedEvent !== null) {
    const { nodeLabel, text } = facts.viewedEvent;
    return { text: `${nodeLabel} ${text}`.trimStart(), look: looks.accent, isUrgent: false };
  }
  const typed = typedOutcome(facts);
  if (typed !== null) return { ...outcomeSegment(typed), isUrgent: true };
  const text = cluster.preset === null ? 'Starting the run...' : (cluster.preset.teaches ?? '');
  return { text: fitWholeClauses(text, state.columns - 1), look: looks.dim, isUrgent: false };
}
