/** The state that the screen shows: the present state, or the state after a past event. */
import { chosenProposalIn } from '../../views/cluster/outcome.js';
import type { Verdict } from '../../checker/verdict/verdict.js';
import { decreeNumber, type NodeId, type Proposal } from '../../paxos/ballot.js';
import { decisionUnitOf } from '../../paxos/configuration.js';
import { coversEvent, type RowSources } from '../../views/diagram/rows.js';
import { unloggedEventText } from '../../views/sentences/event-log.js';
import { comesLaterThan, decreeOfMessage, messagesKnownAt } from '../../views/trace/messages.js';
import { diagramNamesOf, rowSentence, turningPointWords } from '../../views/diagram/row-text.js';
import type { ClusterView } from '../../views/trace/node-view.js';
import type { SlotsView } from '../../views/trace/slots.js';
import type { TrafficView } from '../../views/trace/traffic.js';
import type { RunFacts, SelectedRow, ViewedEvent, ExpandedLine } from '../state/facts.js';
import type { RecordFeed } from '../../timeline/feed.js';
import { type LivePanes, createLivePanes } from './live-panes.js';
import { isEventOfMessage } from './message-pane.js';
import { guideEventBefore } from '../state/guide.js';
import { filterOf, focusedList, type State } from '../state/state.js';
import { shownPane, topPane } from '../state/view.js';
import { type DecisionReasons, whyDecided } from '../../timeline/why-decided.js';
import { nextLineId, type PastMoment } from '../../timeline/timeline.js';
import { firstDecreeOf, type EventLogLine } from '../../views/sentences/sentence.js';
import { decreeNamedBy } from '../../views/words/text-filter.js';
import { explainLastRecord } from '../../views/sentences/explanations.js';

type ShownState = Pick<RunFacts, 'comesLater'> & {
  readonly cluster: ClusterView;
  readonly verdict: Verdict;
  readonly viewedEvent: ViewedEvent | null;
  readonly decisionReasons: DecisionReasons | null;
  readonly slots: SlotsView;
  readonly traffic: TrafficView;
  readonly chosenProposal: Proposal | null;
};

export class PastView {
  readonly #feed: RecordFeed;
  /** The panes for the present. They are set aside while a past event is shown, so their scroll positions survive. */
  readonly #live: LivePanes;
  panes: LivePanes;
  /**
   * The state at the past event on the screen; null while the screen shows the present. If `requestedEvent` is
   * unavailable, this is the nearest available state.
   */
  #moment: (PastMoment & { readonly requestedEvent: number }) | null = null;
  #comesLater: RunFacts['comesLater'];
  #row: SelectedRow | null = null;
  #line: ExpandedLine | null = null;
  #why: { readonly key: string; readonly why: DecisionReasons } | null = null;

  /** `told` is the event log that supplies the text beside each diagram row. */
  constructor(feed: RecordFeed, told: RowSources['log'] = feed.eventLog) {
    this.#feed = feed;
    this.#live = createLivePanes(feed.eventLog, feed.messages, {
      turningPoints: feed.turns,
      log: told,
      shown: feed.shownEvents,
    });
    this.panes = this.#live;
  }

  /**
   * Returns the data for the screen. Pass `isStill` if a simulation is paused; its newest event is then highlighted.
   */
  shownState(state: State, isStill: boolean): ShownState {
    const { cluster, judge, timeline, slots, traffic } = this.#feed;
    const decisionReasons = this.#whyFor(state);
    if (state.atEvent === null) {
      this.#moment = null;
      this.panes = this.#live;
      const newest = isStill && timeline.total > 0 ? timeline.newestMoment() : null;
      this.#live.highlightedEvent = newest;
      const { messages, turns } = this.#feed;
      const viewedEvent = newest === null ? null : describeMoment({ ...newest, messages, turns }, cluster, false);
      return {
        cluster,
        verdict: this.#feed.judge.verdict(),
        viewedEvent,
        decisionReasons,
        slots,
        traffic,
        chosenProposal: chosenProposalIn(this.#feed.turns.turningPoints, cluster),
      };
    }
    // The user may have asked for an event of a recording that had not loaded yet. Move closer to it as more events
    // load.
    const isEarlier = this.#moment !== null && this.#moment.event < Math.min(state.atEvent, timeline.total);
    if (this.#moment === null || isEarlier || this.#moment.requestedEvent !== state.atEvent) {
      this.#moment = { ...timeline.momentAt(state.atEvent), requestedEvent: state.atEvent };
      this.#comesLater = comesLaterThan(this.#moment.event, this.#feed.messages);
      const { eventLog, messages, turns } = this.#moment;
      const { shownEvents } = this.#feed;
      const shown = {
        ...shownEvents,
        messages: messagesKnownAt(shownEvents.messages, this.#moment.event),
        lines: [...shownEvents.lines],
      };
      // The slot view keeps its cursor while the user steps through past events.
      this.panes = {
        ...createLivePanes(eventLog, messages, { turningPoints: turns, shown }),
        slots: this.#live.slots,
      };
      this.panes.highlightedEvent = this.#moment;
    }
    const moment = this.#moment;
    const beforeStep = guideEventBefore(state, moment.event) ?? timeline.steps.endBefore(moment.event);
    const earlierViolations = timeline.violationsAt(beforeStep);
    const viewedEvent = { ...describeMoment(moment, moment.cluster, true), earlierViolations };
    return {
      ...moment,
      // While a violation is open, use the verdict for the whole run. The verdict at a past event lacks the later
      // violations, so "violation 2" could change its meaning from event to event.
      ...(state.evidence !== null || state.overlay?.type === 'violation'
        ? { verdict: { ...judge.verdict(), obstacle: moment.verdict.obstacle, stuck: moment.verdict.stuck } }
        : {}),
      viewedEvent,
      decisionReasons,
      chosenProposal: chosenProposalIn(moment.turns.turningPoints, moment.cluster),
      comesLater: this.#comesLater,
    };
  }

  /** What the cursors of the panes are at. */
  selection(state: State): Pick<RunFacts, 'selectedRow' | 'selectedSlot' | 'selectedLine' | 'isListEmpty'> {
    return {
      selectedRow: this.#selectedRow(),
      selectedSlot: this.panes.slots.pointed?.id ?? null,
      selectedLine: this.#selectedLine(state),
      isListEmpty: this.panes[focusedList(state)].pointed === null,
    };
  }

  #selectedLine(state: State): NonNullable<RunFacts['selectedLine']> | null {
    if (shownPane(state.view) === 'charts') return null;
    const filter = filterOf(state, focusedList(state));
    const lines = this.#highlightedLines(state, filter !== '');
    if (lines.length > 0) return { decree: firstDecreeOf(lines) ?? decreeNamedBy(filter.toLowerCase()) };
    return filter !== '' ? { decree: null, isFilteredOut: true } : null;
  }

  #highlightedLines(state: State, hasFilter: boolean): readonly Pick<EventLogLine, 'decree'>[] {
    const { eventLog, eventLogFold, messages, slots, diagram } = this.panes;
    // The picture has its second row to say what the viewed event is about.
    const viewed = topPane(state.view) === null ? null : this.panes.highlightedEvent;
    const record = viewed?.record ?? null;
    switch (shownPane(state.view)) {
      case 'slots':
        return slots.highlighted(hasFilter, null).map(({ id }) => ({ decree: decreeNumber(id) }));
      case 'messages':
        return messages
          .highlighted(hasFilter, record && ((each) => isEventOfMessage(record, each)))
          .map(({ message }) => ({ decree: decreeOfMessage(message) }));
      case 'diagram':
        return diagram.window
          .highlighted(hasFilter, viewed && ((row) => coversEvent(row, viewed.event)))
          .map((row) => ({ decree: diagram.decreeOf(row, state) ?? undefined }));
      default: {
        // An event without a line gets a row of its own, which names the step's input. A filter hides that row.
        const isUnlogged =
          !hasFilter && viewed !== null && eventLog.chosen === null && viewed.firstLineId === nextLineId(eventLogFold);
        if (!isUnlogged) return eventLog.highlighted(hasFilter, viewed && (({ id }) => id >= viewed.firstLineId));
        const input = record?.kind === 'step' ? record.input : null;
        return [{ decree: input?.type === 'message' ? decreeOfMessage(input.message) : null }];
      }
    }
  }

  /** The row at the cursor of the diagram, with its explanation. The explanation is computed once for each row. */
  #selectedRow(): SelectedRow | null {
    const { chosen } = this.panes.diagram.window;
    if (chosen === null) return null;
    if (this.#row?.row !== chosen) {
      this.#row = { row: chosen, explanation: this.#lessonOf(chosen.event) };
    }
    return this.#row;
  }

  /** The log line or message that the user has opened to read in full; null if no such page is open. */
  expandedLine({ overlay }: State): ExpandedLine | null {
    if (overlay?.type !== 'line') return null;
    const line = this.panes.eventLog.chosen;
    const message = this.panes.messages.chosen;
    const shown =
      overlay.pane === 'eventLog'
        ? line && ({ type: 'eventLog', event: line.event, line } as const)
        : message && ({ type: 'message', event: message.event, message } as const);
    if (shown === null) return null;
    const isSame = this.#line?.event === shown.event;
    const explanation = isSame && this.#line !== null ? this.#line.explanation : this.#lessonOf(shown.event);
    this.#line = { ...shown, explanation };
    return this.#line;
  }

  #lessonOf(event: number): readonly string[] {
    return explainLastRecord(this.#feed.timeline.explanationRecords(event));
  }

  /** The explanation of why a value was decided. The result is cached by event and decree. */
  #whyFor({ overlay, atEvent }: State): DecisionReasons | null {
    if (overlay?.type !== 'certificate') {
      this.#why = null;
      return null;
    }
    const until = overlay.isOfWholeRun === true ? null : atEvent;
    const key = `${until} ${overlay.decree}`;
    const { timeline } = this.#feed;
    if (this.#why?.key !== key) {
      this.#why = { key, why: whyDecided(timeline, until ?? timeline.total, overlay.decree) };
    }
    return this.#why.why;
  }
}

type ShownMoment = Pick<PastMoment, 'event' | 'record' | 'firstLineId' | 'eventLog' | 'messages' | 'turns'>;

function describeMoment(place: ShownMoment, cluster: ClusterView, isPast: boolean): ViewedEvent {
  const { event, record, firstLineId, eventLog } = place;
  if (record === null) {
    return { event, atMs: 0, nodeLabel: '', text: 'nothing has happened yet', hasNoLogLine: true, isPast };
  }
  // The lines that this event added to the event log: all lines from `firstLineId` on.
  const lines = eventLog.lines.slice(Math.min(eventLog.lines.length, firstLineId - eventLog.dropped));
  const label = (node: NodeId): string => cluster.nodes.get(node)?.label ?? `n${node}`;
  const { atMs } = record;
  const [line] = lines;
  if (line !== undefined)
    return { event, atMs, nodeLabel: line.label, text: momentText(place, cluster, lines), hasNoLogLine: false, isPast };
  const subject = record.kind === 'process' ? record.subject : record.node;
  const who = subject === null ? '' : label(subject);
  return { event, atMs, nodeLabel: who, text: unloggedEventText(record, label), hasNoLogLine: true, isPast };
}

/**
 * Describes the event in the same words as the diagram. In single-decree Paxos, the text does not mention that a value
 * was chosen, because the header already says so.
 */
function momentText(
  { event, messages, turns }: ShownMoment,
  { preset }: ClusterView,
  lines: readonly EventLogLine[],
): string {
  const [first] = lines;
  if (preset === null || first === undefined) return first?.text ?? '';
  const { configuration } = preset;
  const diagramNames = diagramNamesOf(configuration);
  const sent = messages.messages.filter((message) => message.event === event);
  const row = {
    id: 0,
    event,
    mergedEvents: [],
    atMs: first.atMs,
    nodes: first.node === null ? [] : [first.node],
    lines,
    turningPoint: null,
    presence: new Map(),
  };
  const turn = turns.turningPoints.findLast((each) => each.event === event)?.change;
  const isTurned = turn?.type === 'chosen' && decisionUnitOf(configuration) === 'slot';
  return [
    rowSentence({ ...row, messages: sent }, diagramNames),
    ...(isTurned ? [turningPointWords(turn, diagramNames)] : []),
  ].join('. ');
}
