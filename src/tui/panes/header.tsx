/** The header. One row has the verdict, the name of the run and its clock. The next says how the run stands. */
import { unclaimedFaults } from '../../checker/verdict/verdict.js';
import { verdictDelayMaxMs } from '../../checker/verdict/verdict.js';
import { isObstacle, lacksQuorum, obstacleHeading } from '../../checker/verdict/obstacle.js';
import { tableOrder } from '../../views/cluster/node-cells.js';
import { typedOutcome } from '../../views/cluster/typed-outcome.js';
import { Box, Text } from 'ink';
import { decisionUnitIn, type RunFacts, nodesOf } from '../state/facts.js';
import type { State } from '../state/state.js';
import { type Glyphs, type Look, looks, outcomeSegment } from '../terminal/look.js';
import { Backdrop, SegmentRow, type Segment, segmentGapWidth } from '../parts/rows.js';
import { asSentence } from '../../faults/grammar/fault-command.js';
import { formatClock, formatQuantity, formatSeconds } from '../../views/words/words.js';
import { faultsInForce } from '../state/faults-in-force.js';
import { targetName } from '../state/menu.js';
import { protocolScreenOf } from '../../protocols/screens.js';
import { formatRatio } from '../../faults/grammar/fault-grammar.js';
import { truncate, widthOf, wrapText } from '../terminal/width.js';
import { paces } from '../../faults/pace.js';
import { printable } from '../../views/words/printable.js';
import { countWaitingMessages } from '../../views/trace/flights.js';

type Props = {
  readonly state: State;
  readonly facts: RunFacts;
  /** Number of rows, from one to three. It depends only on the size of the screen. */
  readonly rows: number;
  readonly glyphs: Glyphs;
};

export function Header({ state, facts, rows, glyphs }: Props) {
  const { columns } = state;
  const sentence = headerSentence(state, facts);
  const alarm = facts.verdict.state === 'violated' ? looks.alarm : null;
  const row = { columns, glyphs, look: alarm };
  // A sentence that matters takes the place of the outcome, unless there are rows for both.
  const isStepping = facts.viewedEvent !== null && !isToldByGuide(state);
  const needsRow = sentence.isUrgent || isStepping;
  const hasOutcome = rows === 2 ? !needsRow : rows > 2 && (isStepping || widthOf(sentence.text) < columns);
  const sentenceRows = rows - (hasOutcome ? 2 : 1);
  const outcome = hasOutcome ? resultSegments(facts, columns) : [];
  // A short sentence is followed by as much of the outcome as fits. A past event makes room: the log has it.
  const outcomeSegments = !hasOutcome && sentenceRows === 1 ? protocolScreenOf(facts).outcomeSegments(facts, true) : [];
  const outcomeWidth = segmentsWidth(outcomeSegments.slice(0, 1)) + segmentGapWidth;
  const makesRoom = isStepping && !sentence.isUrgent && outcomeWidth < 0.4 * columns;
  const text = makesRoom ? truncate(sentence.text, columns - 1 - outcomeWidth) : sentence.text;
  const isFollowed = !hasOutcome && sentenceRows === 1 && widthOf(text) < columns;
  const followed = { ...sentence, text: text.replace(/(?<!\.)\.$/, '') };
  const room = columns - 1 - segmentsWidth(outcome) - segmentGapWidth;
  const aside = { ...sentence, text: fitWholeClauses(sentence.text, room) };
  return (
    <Box flexDirection="column" height={rows}>
      {alarm !== null && <Backdrop columns={columns} rows={rows} {...alarm} />}
      {rows === 1 ? (
        <SegmentRow segments={tightenedToFit(oneRowHeaderSegments(state, facts), columns)} {...row} />
      ) : (
        <TitleRow state={state} facts={facts} hasFaults={!hasOutcome} {...row} />
      )}
      {hasOutcome && (
        <SegmentRow
          segments={sentenceRows === 0 && widthOf(aside.text) <= room ? [...outcome, aside] : outcome}
          {...row}
        />
      )}
      {isFollowed && <SegmentRow segments={[followed, ...outcomeSegments]} {...row} />}
      {sentenceRows > 0 && !isFollowed && (
        <Box paddingLeft={1}>
          <Text {...(alarm ?? sentence.look)}>{sentenceRowsOf(sentence, columns - 1, sentenceRows).join('\n')}</Text>
        </Box>
      )}
    </Box>
  );
}

/** Whether the story under the picture tells of the event on the screen, so that the header need not. */
const isToldByGuide = ({ guide, atEvent }: State): boolean =>
  atEvent !== null && guide?.steps[guide.index]?.event === atEvent;

/** An urgent sentence that does not fit names the key of the page that has all of it. */
function sentenceRowsOf({ text, isUrgent }: HeaderSentence, columns: number, rowsMax: number): readonly string[] {
  const whole = wrapText(text, columns);
  if (whole.length <= rowsMax) return whole;
  const more = isUrgent ? '… (i)' : '…';
  const rows = wrapText(text, columns - more.length).slice(0, rowsMax);
  return [...rows.slice(0, -1), `${rows.at(-1)?.replace(/[.,;:]$/, '')}${more}`];
}

type TitleRowProps = Omit<Props, 'rows'> & {
  readonly columns: number;
  readonly look: Look | null;
  /** Whether this row names the faults, because the row of the outcome is not shown. */
  readonly hasFaults: boolean;
};

/** The verdict and the run on the left; nodes, pace and clock on the right, as far as there is room for them. */
function TitleRow({ state, facts, hasFaults, columns, glyphs, look }: TitleRowProps) {
  const verdict = verdictSegment(facts);
  const run = [
    ...readProgressSegments(facts),
    ...runSegments(state, facts),
    ...(hasFaults ? faultSegments(facts, true) : []),
  ];
  const verdictWidth = Math.min(columns - 1, widthOf(verdict.text));
  const room = columns - 3 - verdictWidth;
  const [up, pace, time] = clockSegments(facts);
  const right =
    [[up, pace, time], [up, time], [up]].find((each) => segmentsWidth(run) + segmentsWidth(each) + 4 <= room) ?? [];
  const rightWidth = right.length === 0 ? 0 : segmentsWidth(right) + 2;
  // Omit a title that only repeats the name. The deliberately broken versions of Paxos have such titles.
  const { title = '' } = facts.cluster.preset ?? {};
  const titleText = title.endsWith(`: ${runName(state, facts)}`) ? '' : title;
  const left = [...run, { text: titleText, look: looks.dim }];
  return (
    <Box height={1}>
      <Box width={verdictWidth + 2} flexShrink={0}>
        <SegmentRow segments={[verdict]} columns={columns} glyphs={glyphs} look={look} />
      </Box>
      <Box flexGrow={1} flexBasis={0} overflow="hidden">
        <SegmentRow segments={left} columns={room + 1 - rightWidth} glyphs={glyphs} look={look} />
      </Box>
      {right.length > 0 && (
        <Box width={rightWidth} flexShrink={0}>
          <SegmentRow segments={right} columns={rightWidth} glyphs={glyphs} look={look} />
        </Box>
      )}
    </Box>
  );
}

/** The number of running nodes, the pace and the time. Before the first record, their texts are empty. */
function clockSegments(facts: RunFacts): readonly [Segment, Segment, Segment] {
  const { cluster, pace, kind, viewedEvent } = facts;
  const segment = (isShown: boolean, text: string, look: Look): Segment => ({
    text: isShown && cluster.preset !== null ? text : '',
    look,
  });
  const hasPace = protocolScreenOf(facts).unavailableReasons.whyNoPaceChange === null && kind !== 'recorded';
  const { timeScale } = paces[pace];
  return [
    segment(true, runningNodesText(facts), cluster.upNodesCount === cluster.nodes.size ? looks.plain : looks.warn),
    segment(hasPace, timeScale === 1 ? 'full speed' : `${timeScale}x slow motion`, looks.dim),
    segment(viewedEvent === null, timeText(facts), looks.dim),
  ];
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
    ...pauseSegments(facts),
    ...sessionKindSegments(facts),
    ...fastForwardSegments(facts, 'only timers: clock '),
    ...viewedEventSegments(state, facts),
    ...(facts.branchComparison === null
      ? []
      : [{ text: `branched at event ${facts.branchComparison.event}`, look: looks.accent }]),
    ...(decree === null || decree === 0 ? [] : [{ text: `decree ${decree}`, look: looks.plain }]),
  ];
}

function resultSegments(facts: RunFacts, width: number): readonly Segment[] {
  const whole = faultsAndOutcome(facts, false);
  return fitsInRow(whole, width) ? whole : tightenedToFit(faultsAndOutcome(facts, true), width);
}

const segmentsWidth = (segments: readonly Segment[]): number =>
  segments.reduce((sum, { text }) => sum + (text === '' ? 0 : widthOf(text) + segmentGapWidth), -segmentGapWidth);

const fitsInRow = (segments: readonly Segment[], width: number): boolean => segmentsWidth(segments) < width;

const tightenedToFit = (segments: readonly Segment[], width: number): readonly Segment[] =>
  fitsInRow(segments, width)
    ? segments
    : segments.map(({ text, tightText, look }) => ({ text: tightText ?? text, look }));

/** The faults come before the outcome, so that a narrow screen never hides them. */
function faultsAndOutcome(facts: RunFacts, isShort: boolean): readonly Segment[] {
  const { pendingRecordCount } = facts;
  return [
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
    ...pauseSegments(facts),
    ...fastForwardSegments(facts, ''),
    ...stuckSegments(facts),
    ...faultSegments(facts, true),
    ...(facts.kind === 'simulated' ? [{ text: 'simulation', look: looks.accent }] : []),
    ...protocolScreenOf(facts).outcomeSegments(facts, true),
    { text: runningNodesText(facts), look: looks.plain },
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

function pauseSegments({ cluster, endReason }: RunFacts): readonly Segment[] {
  if (!cluster.isPaused || endReason !== null) return [];
  const badge = { text: ' PAUSED ', look: looks.warnChip };
  if ((cluster.preset?.trace ?? 'steps') !== 'steps') return [badge];
  const count = countWaitingMessages(cluster.activity?.flights() ?? []);
  const text =
    count === 0 ? 'no message waits' : `${formatQuantity(count, 'message')} ${count === 1 ? 'waits' : 'wait'}`;
  return [badge, { text, look: looks.warn }];
}

const fastForwardSegments = ({ clockSpeed, endReason }: RunFacts, reason: string): readonly Segment[] =>
  clockSpeed > 1 && endReason === null ? [{ text: `>> ${reason}${clockSpeed}x`, look: looks.warnChip }] : [];

function sessionKindSegments({ kind, mayControl, cluster }: RunFacts): readonly Segment[] {
  if (kind === 'recorded') return [{ text: 'replay', look: looks.accent }];
  if (kind === 'simulated') return [{ text: `simulation, seed ${cluster.preset?.seed}`, look: looks.accent }];
  return kind === 'live' && !mayControl ? [{ text: 'view only', look: looks.accent }] : [];
}

/** Header segments that say which past event is shown, and which key returns to the present. */
function viewedEventSegments(
  { playbackSpeed }: State,
  { viewedEvent, events, kind, cluster }: RunFacts,
): readonly Segment[] {
  if (viewedEvent === null || (cluster.isPaused && kind === 'simulated' && !viewedEvent.isPast)) return [];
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

function runningNodesText({ cluster }: RunFacts): string {
  const nodes = tableOrder(cluster.nodes.values());
  const running = nodes.filter(({ processState }) => processState === 'up');
  return `${running.length} of ${nodes.length} up`;
}

function verdictSegment(facts: RunFacts): Segment {
  const { verdict, cluster } = facts;
  if (verdict.checked.length === 0) {
    return cluster.preset?.trace === 'counters'
      ? { text: ' safety not checked ', look: looks.warnChip }
      : { text: 'nothing to check yet', look: looks.dim };
  }
  if (verdict.state === 'violated') {
    const shows = verdict.violationCount > 1 ? `${verdict.violationCount} violations` : 'details';
    return { text: `VIOLATED ${verdict.violations[0]?.property ?? ''} (v: ${shows})`, look: looks.alarm };
  }
  if (verdict.isOnlyUnwatched) return { text: ' no violation seen ', look: looks.warnChip };
  if (verdict.state === 'unknown') return { text: ' unknown ', look: looks.warnChip };
  return isVerdictLate(facts)
    ? { text: ' safe so far ', look: looks.warnChip }
    : { text: ' SAFE ', look: looks.goodChip };
}

/** Formats the time of the run. Virtual time is shown exactly. In a pause, the time stands still. */
const timeText = ({ kind, cluster, elapsedMs }: RunFacts): string =>
  kind === 'simulated' ? `time ${formatSeconds(elapsedMs)} s` : formatClock(cluster.runningTime.msAt(elapsedMs));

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

/**
 * Shortens a text by dropping whole statements from the end. If even the first one is too long, the text is returned
 * unchanged, and an ellipsis marks where it is cut.
 */
function fitWholeClauses(text: string, width: number): string {
  if (widthOf(text) <= width) return text;
  const ends = [...text.matchAll(/[;.] /g)].map(({ index }) => index).filter((index) => index <= width);
  return text.slice(0, ends.at(-1) ?? text.length);
}

/** Whether the first election is still in progress: there is no leader yet, although all nodes are up. */
function isElecting(facts: RunFacts): boolean {
  const { cluster, verdict, elapsedMs } = facts;
  // The checker may hear of a new leader late. The election counts as unfinished until then. Otherwise the header would
  // briefly warn that there is no leader.
  const hasLeader = cluster.leader !== null && !isObstacle(verdict.obstacle, 'no-leader', 'no-winner');
  if (
    hasLeader ||
    cluster.runningTime.msAt(elapsedMs) > electionGraceMs * Math.max(1, paces[cluster.pace].timeScale / 4)
  )
    return false;
  return nodesOf(facts).every(
    ({ processState, lossRatio, mustAbstain }) =>
      (processState === 'up' || processState === 'starting') && lossRatio < 1 && !mustAbstain,
  );
}

/** Describes the past event that the screen shows. The header's sentence starts with this text. */
function viewedEventText(state: State, { viewedEvent }: RunFacts): string {
  const text = `${viewedEvent?.nodeLabel ?? ''} ${viewedEvent?.text ?? ''}`.trim();
  return text === '' || isToldByGuide(state) ? '' : `${text}. `;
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
    const [cause] = unclaimedFaults(verdict);
    if (cause !== undefined && state.evidence === null)
      return { text: asSentence(cause), look: looks.bad, isUrgent: true };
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
      decisionUnitIn(facts) === 'decree' ? 'Starting up: assigning the Paxos roles' : 'Electing a leader';
    return { text: `${viewedEventText(state, facts)}${activity} ...`, look: looks.dim, isUrgent: false };
  }
  // While a guide is open, the user cannot propose a value. So leave out the advice to propose one.
  const isUselessAdvice = state.guide !== null && isObstacle(verdict.obstacle, 'no-value');
  const typed = state.isProposalDismissed ? null : typedOutcome(facts);
  // "No client has a value" would hide the value that the user has just given to a client that is cut off.
  const isOfTypedValue = typed?.isStuck === true && isObstacle(verdict.obstacle, 'no-value');
  if (verdict.stuck !== null && !isUselessAdvice && !isOfTypedValue) {
    return {
      text: `${viewedEventText(state, facts)}${obstacleHeading(verdict.obstacle)}: ${verdict.stuck}`,
      look: looks.warn,
      isUrgent: true,
    };
  }
  if (verdict.isOnlyUnwatched && typed === null) {
    const text = 'No violation seen, but earlier events are unknown. Press i for details';
    return { text, look: looks.dim, isUrgent: false };
  }
  if (verdict.checked.length > 0 && !verdict.isOnlyUnwatched && verdict.unknown[0] !== undefined) {
    return { text: `Unknown: ${verdict.unknown[0]}`, look: looks.warn, isUrgent: true };
  }
  if (verdict.state === 'holds' && isVerdictLate(facts)) {
    const text = `${verdict.pending} events are not checked yet: some nodes have not reported what they did`;
    return { text, look: looks.warn, isUrgent: true };
  }
  if (isToldByGuide(state)) return { text: '', look: looks.dim, isUrgent: false };
  if (facts.viewedEvent !== null) {
    const { nodeLabel, text } = facts.viewedEvent;
    return { text: `${nodeLabel} ${text}`.trimStart(), look: looks.accent, isUrgent: false };
  }
  if (typed !== null) return { ...outcomeSegment(typed), isUrgent: true };
  if (verdict.leftAssumptions !== undefined)
    return { text: asSentence(verdict.leftAssumptions), look: looks.warn, isUrgent: true };
  const text = cluster.preset === null ? 'Starting the run...' : (cluster.preset.teaches ?? '');
  return { text: fitWholeClauses(text, state.columns - 1), look: looks.dim, isUrgent: false };
}
