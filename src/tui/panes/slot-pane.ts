/** The slot view: the slots of a replicated log, one in each row. This view replaces the event log. */
import { formatBallotIn, wordingIn } from '../../views/cluster/node-cells.js';
import { lacksRule } from '../../views/cluster/lacks-rule.js';
import { containsWords, decreeNamedBy, textMatcher } from '../../views/words/text-filter.js';
import {
  acceptedBy,
  currentProposal,
  shortageOfDecision,
  type SlotProposal,
  type SlotView,
  voteShortage,
} from '../../views/trace/slots.js';
import type { NodeView } from '../../views/trace/node-view.js';
import { type RunFacts, nodesOf, nodeLabelIn, nodeOf } from '../state/facts.js';
import { type Glyphs, accent, bold, dim, good, inverse, type Paint, warn } from '../terminal/look.js';
import {
  emptyListReason,
  listCountText,
  listPaneRows,
  listSettingsOf,
  listTitleParts,
  type ListView,
  type PaneOptions,
  unrecordedText,
} from '../parts/list-pane.js';
import { matchPatternOf, withMatches } from '../parts/matches.js';
import { protocolScreenOf } from '../../protocols/screens.js';
import type { ListWindow } from '../state/list-window.js';
import { filterOf, type State } from '../state/state.js';
import { alignLeft, alignRight, truncate, widthOf } from '../terminal/width.js';
import type { NodeId } from '../../paxos/ballot.js';
import { commandsOf, noOp } from '../../paxos/encoding/command.js';
import type { MemberConfiguration } from '../../paxos/members.js';
import { formatBatch, formatDigest, shortOperation } from '../../views/words/log-words.js';
import { headlineOf, seesAllVotes } from '../picture/headline.js';
import { shownPane } from '../state/view.js';

/** Widths of the columns. The command takes the remaining width. */
type SlotColumnWidths = {
  readonly slotWidth: number;
  readonly ballotWidth: number;
  readonly nodesWidth: number;
  readonly hasExecutedColumn: boolean;
};

const stateColumnWidth = 9;
const pointerWidth = 2;

/** Number of rows for the column titles. A very short pane has none. */
export const columnTitleRows = (rows: number): number => (rows >= 5 ? 1 : 0);

/** Paints the column titles and then the slots, oldest first. */
export function paintSlots(options: PaneOptions & { readonly window: ListWindow<ListedSlot> }): readonly string[] {
  const { state, facts, window, width, rows, glyphs, tabs } = options;
  const head = columnTitleRows(rows - 1);
  const room = Math.max(1, rows - 1 - head);
  const columns = slotColumnsFor(width, facts);
  const page = window.page(room);
  const pointedId = window.pointed?.id;
  const pattern = matchPatternOf(state, 'eventLog');
  const lines = window.paint(page, room, ({ id }) => [
    withMatches(paintSlot(id, id === pointedId, state, facts, columns, width, glyphs), pattern),
  ]);
  const view: ListView = {
    itemNoun: 'slot',
    canSearchOlder: false,
    ...listSettingsOf(state, 'eventLog', facts),
    onlyNode: null,
    level: 'info',
    hiddenItems: null,
    newerCount: window.follows ? null : window.newer,
    matchCount: page.matchCount,
    droppedCount: facts.slots.droppedSlots,
    olderItems: null,
  };
  return listPaneRows({
    name: 'Slots',
    tabs,
    isFocused: state.view.focus === 'pane',
    parts: listTitleParts(view, {}),
    countText: listCountText(view, facts),
    headRows: head === 1 ? [columnTitlesRow(columns, width, facts)] : [],
    lines,
    emptyReason: unrecordedText('values', facts) ?? emptyListReason(view, facts, 'no proposal was reported yet'),
    width,
    rows,
    glyphs,
  });
}

const votersOf = (facts: RunFacts): readonly NodeView[] =>
  nodesOf(facts).filter(protocolScreenOf(facts).slotPane.isVoter);
const executorsOf = (facts: RunFacts): readonly NodeView[] =>
  nodesOf(facts).filter(protocolScreenOf(facts).slotPane.isExecutor);

const labelsWidth = (nodes: readonly NodeView[]): number => nodes.reduce((sum, { label }) => sum + label.length + 1, 0);

function slotColumnsFor(width: number, facts: RunFacts): SlotColumnWidths {
  const whole = Math.max(labelsWidth(votersOf(facts)), labelsWidth(executorsOf(facts)));
  // Two columns list the nodes that accepted a slot and the nodes that executed the slot. If these lists would leave
  // too little room for the slot's command, the columns show counts instead.
  const nodesWidth = width >= 46 + 2 * whole ? Math.max(9, whole) : 6;
  const slotWidth = Math.max(5, String(facts.slots.lastSlot ?? 0).length + 1);
  return { slotWidth, ballotWidth: 7, nodesWidth, hasExecutedColumn: width >= 50 };
}

function commandColumnWidth(
  { slotWidth, ballotWidth, nodesWidth, hasExecutedColumn }: SlotColumnWidths,
  width: number,
): number {
  return Math.max(
    0,
    width -
      pointerWidth -
      slotWidth -
      1 -
      ballotWidth -
      nodesWidth -
      stateColumnWidth -
      (hasExecutedColumn ? nodesWidth : 0) -
      1,
  );
}

function columnTitlesRow(columns: SlotColumnWidths, width: number, facts: RunFacts): string {
  const { slotWidth, ballotWidth, nodesWidth, hasExecutedColumn } = columns;
  const { commandTitle, executedTitles } = protocolScreenOf(facts).slotPane;
  const [whole, short] = executedTitles;
  const text =
    ' '.repeat(pointerWidth) +
    `${alignRight('slot', slotWidth)} ${alignLeft('ballot', ballotWidth)}` +
    alignLeft(commandTitle, commandColumnWidth(columns, width)) +
    ` ${alignLeft(nodesWidth > 6 ? 'accepted' : 'acc', nodesWidth)}` +
    alignLeft('state', stateColumnWidth) +
    (hasExecutedColumn ? alignLeft(nodesWidth > 6 ? whole : short, nodesWidth) : '');
  return dim(alignLeft(text, width));
}

/**
 * The cell for the command of a slot. The command is cut to make room for the slot's notes. If the cell is very narrow,
 * the notes are left out instead.
 */
function commandCell({ value, notes }: ReturnType<typeof slotValueAndNotes>, width: number): string {
  if (value === '') return alignLeft(notes, width);
  const room = width - widthOf(notes) - 3;
  return notes === '' || room < Math.min(12, widthOf(value))
    ? alignLeft(value, width)
    : alignLeft(`${truncate(value, room)} · ${notes}`, width);
}

const slotStatePaint: { readonly [state in SlotStatus]: Paint } = {
  hole: warn,
  proposed: dim,
  accepted: accent,
  chosen: accent,
  claimed: warn,
  decided: good,
};

function paintSlot(
  slot: number,
  isChosen: boolean,
  state: State,
  facts: RunFacts,
  columns: SlotColumnWidths,
  width: number,
  glyphs: Glyphs,
): string {
  const view = facts.slots.slotAt(slot);
  const proposal = view === null ? null : currentProposal(view);
  const word = slotState(view, facts);
  const nodesText = (nodes: Parameters<typeof nodeLabels>[0], all: readonly NodeView[]): string =>
    columns.nodesWidth > 6 ? nodeLabels(nodes, facts) : nodes.length === 0 ? '' : `${nodes.length}/${all.length}`;
  const ballot = proposal?.ballot ?? view?.decision?.ballot ?? null;
  const number = `${alignRight(String(slot), columns.slotWidth)} `;
  const ballotCell = alignLeft(ballot === null ? '' : formatBallotIn(facts, ballot), columns.ballotWidth);
  const command = `${commandCell(slotValueAndNotes(view, facts), commandColumnWidth(columns, width))} `;
  const accepted = alignLeft(nodesText(proposal ? acceptedBy(proposal) : [], votersOf(facts)), columns.nodesWidth);
  const stateCell = alignLeft(word, stateColumnWidth);
  const applied = columns.hasExecutedColumn
    ? alignLeft(nodesText(view?.appliedBy ?? [], executorsOf(facts)), columns.nodesWidth)
    : '';
  const pointer = alignLeft(isChosen ? glyphs.pointer : '', pointerWidth);
  if (isChosen && state.view.focus === 'pane') {
    return inverse(alignLeft(`${pointer}${number}${ballotCell}${command}${accepted}${stateCell}${applied}`, width));
  }
  const isQuiet = word === 'hole' || (proposal?.value ?? view?.decision?.value) === noOp;
  const row = `${bold(pointer)}${number}${accent(ballotCell)}${isQuiet ? dim(command) : command}${accepted}`;
  const used = pointer.length + columns.slotWidth + 1 + columns.ballotWidth + commandColumnWidth(columns, width) + 1;
  const rest =
    width - used - columns.nodesWidth - stateColumnWidth - (columns.hasExecutedColumn ? columns.nodesWidth : 0);
  return `${row}${slotStatePaint[word](stateCell)}${applied}${' '.repeat(Math.max(0, rest))}`;
}

export const isSlotPaneFocused = (state: State, facts: RunFacts): boolean =>
  state.view.focus === 'pane' && areSlotsShown(state, facts) && state.screen === 'run';

export const areSlotsShown = (state: State, facts: RunFacts): boolean =>
  shownPane(state.view) === 'slots' && protocolScreenOf(facts).unavailableReasons.whyNoSlots === null;

/** A slot in the list of the slot view. Its id is its number. */
export type ListedSlot = { readonly id: number };

/**
 * Adds new slots to the list, including holes (slots about which nothing is known). With a filter, only slots whose
 * number or text matches are shown.
 */
export function updateSlots(window: ListWindow<ListedSlot>, state: State, facts: RunFacts): void {
  const { firstSlot, lastSlot } = facts.slots;
  const length = lastSlot === null ? 0 : lastSlot - firstSlot + 1;
  const slots = Array.from({ length }, (_, index) => ({ id: firstSlot + index }));
  const words = filterOf(state, 'eventLog').toLowerCase();
  // The `ListWindow` caches the filter's results under this key. Any new event can change the results, so the key
  // includes the event count.
  const key = words === '' ? '' : `${facts.events.total} ${words}`;
  const hasText = textMatcher(words, ({ id }: ListedSlot, each) => slotHasWords(id, each, facts));
  window.update(slots, `${state.atEvent} ${key}`, hasText);
}

/** A filter reads all slots in each frame. A slot that changes gets a new view. */
const searchedTexts = new WeakMap<SlotView, string>();

export function slotHasWords(slot: number, words: string, facts: RunFacts): boolean {
  const view = facts.slots.slotAt(slot);
  const text = (view && searchedTexts.get(view)) ?? `${slot} ${slotText(view, facts)}`.toLowerCase();
  if (view !== null) searchedTexts.set(view, text);
  return containsWords(text, words) || decreeNamedBy(words) === slot;
}

/** Why the list of slots has no selected one. */
export const noSlotText = ({ slots }: RunFacts): string =>
  slots.lastSlot === null ? 'No proposal was reported yet.' : 'Nothing passes the filter. Esc clears it.';

/** `laggard` is set if the slot is the last that this node has applied, and a later one is decided. */
type SlotToExplain = { readonly slot: number | null; readonly laggard?: NodeId };

/**
 * Returns the slot whose decision to explain when the user presses `y` ("why"). The first case that applies wins:
 * 1. A slot page is open, or the slot pane has the focus: the selected slot.
 * 2. The selected node runs, applies slots, and lacks a decided one: its last applied slot.
 * 3. The second row names a chosen slot: that one.
 * 4. The selected node applies slots: its last applied slot.
 * 5. The selected node is a proposer or acceptor: the cluster's last decided slot.
 */
export function slotToExplain(state: State, facts: RunFacts): SlotToExplain {
  if (state.overlay?.type === 'slot') return { slot: state.overlay.slot };
  if (isSlotPaneFocused(state, facts)) return { slot: facts.selectedSlot };
  const node = nodeOf(facts, state.selected);
  const own = node === null ? { slot: null } : newestSlotOf(node, facts);
  if (own.laggard !== undefined && node?.processState === 'up') return own;
  const { slot = null } = headlineOf(facts);
  return slot !== null && isSlotChosen(slot, facts) ? { slot } : own;
}

function newestSlotOf(node: NodeView, facts: RunFacts): SlotToExplain {
  if (node.replica === null) return { slot: null };
  const lastDecided = facts.cluster.logView?.lastDecidedSlot ?? null;
  if (!protocolScreenOf(facts).slotPane.isExecutor(node)) return { slot: lastDecided };
  const slot = node.replica.lastAppliedSlot;
  return (slot ?? -1) < (lastDecided ?? -1) ? { slot, laggard: node.node } : { slot };
}

/** Whether a quorum has accepted a value, or a node has decided one. Only decided slots leave memory. */
export const isSlotChosen = (slot: number, facts: RunFacts): boolean =>
  slot < facts.slots.firstSlot || ['chosen', 'claimed', 'decided'].includes(slotState(facts.slots.slotAt(slot), facts));

/**
 * The state of a slot. 'hole' means that nothing is known about the slot, although a higher slot is in use. 'chosen'
 * means that a quorum has accepted a value, even if no node has learned this yet. 'claimed' is a broken node's decision
 * that lacks its votes.
 */
type SlotStatus = 'hole' | 'proposed' | 'accepted' | 'chosen' | 'claimed' | 'decided';

export function slotState(slot: SlotView | null, facts: RunFacts): SlotStatus {
  // A slot that is covered by a snapshot must be decided, even if no proposal or decision is known for it.
  if (slot !== null && slot.nodesWithSnapshot.length > 0) return 'decided';
  if (slot === null || (slot.proposals.length === 0 && slot.decision === null)) return 'hole';
  if (slot.decision !== null) return lacksVotes(slot, facts) ? 'claimed' : 'decided';
  if (slot.proposals.some((proposal) => isProposalChosen(slot, proposal, facts))) return 'chosen';
  return slot.proposals.some(({ voters }) => voters.length > 0) ? 'accepted' : 'proposed';
}

const lacksVotes = (slot: SlotView, facts: RunFacts): boolean =>
  lacksRule(facts.cluster.preset) &&
  seesAllVotes(facts) &&
  shortageOfDecision(slot, configurationAtSlot(slot.slot, facts) ?? undefined) !== null;

function isProposalChosen({ slot }: SlotView, { voters }: SlotProposal, facts: RunFacts): boolean {
  const configuration = configurationAtSlot(slot, facts);
  if (configuration !== null) return voteShortage(voters, configuration) === null;
  return voters.length >= (facts.cluster.logView?.settings.quorums.phase2 ?? 1);
}

/** The configuration that is active at the slot; null if the configuration is unknown. */
export const configurationAtSlot = (slot: number, { cluster }: RunFacts): MemberConfiguration | null =>
  cluster.logView?.configurationAt(slot) ?? null;

/** What a filter looks at: the row's value and notes, and all commands of a batch. */
function slotText(slot: SlotView | null, facts: RunFacts): string {
  const { value, notes } = slotValueAndNotes(slot, facts);
  const batch = slot === null ? noOp : (currentProposal(slot)?.value ?? noOp);
  const { textOf } = wordingIn(facts);
  const commands = (commandsOf(batch) ?? []).map(({ session, operation }) =>
    withClient(session, textOf(operation), facts),
  );
  return [notes === '' ? value : `${value} · ${notes}`, ...commands].join('\n');
}

function slotValueAndNotes(slot: SlotView | null, facts: RunFacts): { readonly value: string; readonly notes: string } {
  if (slot === null) return { value: 'unknown', notes: '' };
  const marks: string[] = [];
  if (slot.configuration !== null) marks.push(`members from here on: ${memberLabels(slot.configuration, facts)}`);
  if (slot.nodesWithSnapshot.length > 0) marks.push(`snapshot ${nodeLabels(slot.nodesWithSnapshot, facts)}`);
  const proposal = currentProposal(slot);
  if (proposal?.adoptedFrom != null) marks.push(`from ${formatBallotIn(facts, proposal.adoptedFrom)}`);
  return { value: valueText(slot, proposal, facts), notes: marks.join(' · ') };
}

function valueText(slot: SlotView, proposal: SlotProposal | null, facts: RunFacts): string {
  const value = proposal?.value ?? slot.decision?.value ?? null;
  if (value === null) {
    const digest = proposal?.digest ?? slot.decision?.digest ?? null;
    return digest === null ? '' : `value ${formatDigest(digest)}`;
  }
  if (value === noOp) return 'no-op';
  const count = commandsOf(value)?.length ?? 0;
  if (count > 1) return `batch of ${count}`;
  return formatBatch(value, wordingIn(facts).textOf, ({ session, operation }) =>
    withClient(session, shortOperation(operation), facts),
  );
}

function withClient(session: number, command: string, facts: RunFacts): string {
  const client = facts.slots.clientOf(session);
  return client === null ? command : `${nodeLabelIn(facts, client)} ${command}`;
}

export const nodeLabels = (nodes: readonly NodeId[], facts: RunFacts): string =>
  nodes.map((node) => nodeLabelIn(facts, node)).join(' ');

export const memberLabels = ({ members }: MemberConfiguration, facts: RunFacts): string =>
  nodeLabels(
    members.map(({ node }) => node),
    facts,
  );
