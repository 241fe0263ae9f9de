/**
 * Two lists over the panes: the faults, and the held messages. The list of faults contains the current faults,
 * followed by the kinds of faults that can be added.
 */
import { tableOrder, wordingIn } from '../../views/cluster/node-cells.js';
import { type Fault, canonicalJson } from '../../faults/grammar/fault.js';
import {
  faultSentence,
  countMessagesHeldBy,
  faultsInForce,
  type FaultExample,
  haltedNodes,
  describeHaltedNode,
  type FaultDescription,
  networkFaultSettings,
} from '../state/faults-in-force.js';
import { nodeFaultPanelLines } from '../../faults/grammar/node-fault-kinds.js';
import { faultCommandText } from '../../faults/grammar/parse-fault.js';
import { lostDiskAdvice } from '../state/lost-disks.js';
import { clockText, runningMsBetween } from '../state/clock.js';
import { isHostedRun, nodeOf, nodesOf, type RunFacts, nodeLabelIn } from '../state/facts.js';
import { expectedHeldMessages } from '../state/pending-requests.js';
import { bold, dim, inverse, type Paint, plainPaint, warn } from '../terminal/look.js';
import { listPaneRows, type PaneOptions, visibleRangeText } from '../parts/list-pane.js';
import { currentListPage, type ListPage, type RequestCommand, type State, type ScreenCommand } from '../state/state.js';
import { alignLeft, truncate, widthOf, wrapText } from '../terminal/width.js';
import type { NodeView } from '../../views/trace/node-view.js';
import { protocolScreenOf } from '../../protocols/screens.js';
import { formatQuantity } from '../../views/words/words.js';
import type { HeldMessageCopy } from '../../views/trace/message-index.js';
import type { SessionRequest } from '../../schema/session.js';
import { messageWords } from '../../views/words/message-words.js';
import { firstVisibleLine } from '../state/list-window.js';
import { formatGrowingWait } from '../../views/words/figures.js';
import { plannedEntries } from '../state/narration-text.js';

const faultNameColumnWidth = 18;
/**
 * On screens with at least this width, each kind of fault has its description beside its name. On narrower screens,
 * only the description of the selected kind is shown, below the list.
 */
const wideScreenColumns = 72;

/** The open list: faults or held messages. */
export function paintList(page: ListPage, options: PaneOptions, isFramed: boolean): readonly string[] {
  const [name, paint] = page.type === 'held' ? ['Held messages', paintHeldMessages] : ['Faults', paintFaults];
  return paint(page, { ...options, tabs: isFramed ? [{ key: '', name, isShown: true }] : undefined });
}

/** The index of the item in a row of the open list, whose title is row 0. Null for a heading or an empty row. */
export function listItemAt(page: ListPage, facts: RunFacts, size: ListSize, row: number): number | null {
  if (row < 1 || row >= size.rows) return null;
  if (page.type === 'faults') return visibleFaultLines(page, facts, size, ' ')[row - 1]?.index ?? null;
  const index = firstVisibleHeldMessage(page, facts, size.rows) + row - heldHeadRows;
  return row >= heldHeadRows && index < facts.heldMessages.length ? index : null;
}

type ListSize = Pick<PaneOptions, 'width' | 'rows'>;
/** `index` is that of the line's item; null for a heading. */
type FaultLine = { readonly text: string; readonly index: number | null };

function paintFaults(page: ListPage, { facts, width, rows, glyphs, tabs }: PaneOptions): readonly string[] {
  const lines = visibleFaultLines(page, facts, { width, rows }, glyphs.pointer).map(({ text }) => text);
  return listPaneRows({ name: 'Faults', tabs, isFocused: true, lines, width, rows, glyphs });
}

function visibleFaultLines(
  page: ListPage,
  facts: RunFacts,
  { width, rows }: ListSize,
  pointerGlyph: string,
): readonly FaultLine[] {
  const items = faultItems(facts);
  const chosen = chosenItemIndex(items, page);
  const itemRows = items.map((item, index) => {
    const pointer = index === chosen ? pointerGlyph : null;
    const texts =
      item.type === 'kind'
        ? faultKindRows(item.kind, width, pointer)
        : faultInForceRows(describeItem(item, facts), width, pointer);
    return texts.map((text): FaultLine => ({ text, index }));
  });
  const inForce = items.filter((item) => item.type !== 'kind').length;
  const plan = planRows(facts, { width, rows: Math.max(2, rows - itemRows.slice(0, inForce).flat().length - 6) });
  const gap = rows >= itemRows.flat().length + plan.length + 5 ? [''] : [];
  const headings = (texts: readonly string[]): FaultLine[] => texts.map((text) => ({ text, index: null }));
  const lines = [
    ...headings(wrapText(faultsInForceHeading(inForce, facts), width - 1).map(headingRow)),
    ...itemRows.slice(0, inForce).flat(),
    ...headings(plan.length === 0 ? [] : [...gap, ...plan]),
    ...headings([...gap, headingRow('Faults to add')]),
    ...itemRows.slice(inForce).flat(),
  ];
  const isChosen = ({ index }: FaultLine): boolean => index === chosen;
  return lines.slice(
    firstVisibleLine(lines.length, rows - 1, lines.findIndex(isChosen), lines.findLastIndex(isChosen)),
  );
}

/** The rest of the preset's plan under its heading, in at most `rows` rows. It cannot be selected. */
function planRows(facts: RunFacts, { width, rows }: ListSize): readonly string[] {
  const entries = plannedEntries(facts);
  if (entries.length === 0) return [];
  const shown = entries.slice(0, rows - 1);
  const rest = shown.length < entries.length ? `, ${shown.length} of ${entries.length}: Esc and i list all` : '';
  const commandWidth = itemColumns(width) - faultNameColumnWidth;
  return [
    headingRow(truncate(`Planned${rest}`, width - 2)),
    ...shown.map(({ when, command }) =>
      itemRow(null, [alignLeft(when, faultNameColumnWidth), dim], [truncate(command, commandWidth), plainPaint]),
    ),
  ];
}

function faultsInForceHeading(count: number, facts: RunFacts): string {
  const { viewedEvent } = facts;
  const then = viewedEvent?.isPast === true ? ` at event ${viewedEvent.event}` : null;
  if (count > 0) return `In force${then ?? ' now'}`;
  return lostDiskAdvice(facts) ?? `No fault is in force${then ?? ''}`;
}

function describeItem(item: ItemInForce, facts: RunFacts): FaultDescription {
  if (item.type === 'halted') return describeHaltedNode(item.node);
  if (item.type === 'still-held')
    return { sentence: `${formatQuantity(facts.heldMessages.length, 'message')} still held`, command: '' };
  const { fault } = item;
  const names = nodesOf(facts);
  const waiting =
    fault.type === 'links' && fault.effect.kind === 'hold' ? countMessagesHeldBy(fault, facts.heldMessages) : 0;
  const sentence = `${faultSentence(fault, names, facts.cluster.pace)}${waiting === 0 ? '' : ` (${waiting} waiting)`}`;
  return { sentence, command: faultCommandText(fault, names) };
}

/** Rows for a current fault: a sentence, and its command if there is room. */
function faultInForceRows(
  { sentence, command }: FaultDescription,
  screenColumns: number,
  pointer: string | null,
): readonly string[] {
  // For a partition, the description and the command are the same text, which is shown only once.
  const words = command === sentence ? '' : command;
  const columns = itemColumns(screenColumns);
  const room = columns - widthOf(words);
  if (widthOf(sentence) + 3 <= room) return [itemRow(pointer, [alignLeft(sentence, room), warn], [words, dim])];
  return wrapText(sentence, columns).map((text, index) =>
    itemRow(pointer !== null && index > 0 ? ' ' : pointer, [alignLeft(text, columns), warn]),
  );
}

function faultKindRows(
  { name, sentence }: FaultKindRow,
  screenColumns: number,
  pointer: string | null,
): readonly string[] {
  const columns = itemColumns(screenColumns);
  const isWide = screenColumns >= wideScreenColumns;
  const description = alignLeft(isWide ? sentence : '', columns - faultNameColumnWidth);
  const first = itemRow(pointer, [alignLeft(name, faultNameColumnWidth), bold], [description, dim]);
  if (isWide || pointer === null) return [first];
  return [first, ...wrapText(sentence, columns - 2).map((text) => dim(`     ${text}`))];
}

// Lines of the faults panel: the current faults, followed by the kinds of faults that can be added.

type ItemInForce =
  | { readonly type: 'halted'; readonly key: string; readonly node: NodeView }
  | { readonly type: 'in-force'; readonly key: string; readonly fault: Fault }
  /** Held messages outlast the fault that held them. */
  | { readonly type: 'still-held'; readonly key: string };

type FaultItem = ItemInForce | { readonly type: 'kind'; readonly key: string; readonly kind: FaultKindRow };

function itemsInForce(facts: RunFacts): readonly ItemInForce[] {
  const isStillHeld = facts.heldMessages.length > 0 && !networkFaultSettings(facts).rules.some(({ isHeld }) => isHeld);
  return [
    ...haltedNodes(facts).map((node): ItemInForce => ({ type: 'halted', key: `node ${node.node}`, node })),
    ...faultsInForce(facts).map((fault): ItemInForce => ({ type: 'in-force', key: canonicalJson(fault), fault })),
    ...(isStillHeld ? [{ type: 'still-held', key: 'still held' } as const] : []),
  ];
}

export function faultItems(facts: RunFacts): readonly FaultItem[] {
  return [
    ...itemsInForce(facts),
    ...availableFaultKinds(facts).map((kind): FaultItem => ({ type: 'kind', key: kind.name, kind })),
  ];
}

// The kinds of faults that the panel offers. Each has a description, and an example about the selected node.

type FaultKindRow = {
  readonly name: string;
  readonly sentence: string;
  /** Returns the command that the input line suggests. */
  example(scene: FaultExample): string;
  readonly needsArguments: boolean;
};

const faultKindRow = (
  name: string,
  sentence: string,
  example: FaultKindRow['example'],
  needsArguments = true,
): FaultKindRow => ({
  name,
  sentence,
  example,
  needsArguments,
});

const [crashKinds = [], ...otherKinds] = nodeFaultPanelLines.map((rows) => rows.map((row) => faultKindRow(...row)));

export const faultKinds: readonly FaultKindRow[] = [
  faultKindRow(
    'loss',
    'Each message is lost with a probability that you set.',
    ({ linkText }) => `loss 20% ${linkText}`,
  ),
  faultKindRow(
    'burst loss',
    'From time to time, a link loses many messages in a row.',
    ({ linkText }) => `burst 5% leave 25% lose 100% ${linkText}`,
  ),
  faultKindRow('delay', 'Messages arrive later.', ({ linkText }) => `delay 80-120ms ${linkText}`),
  faultKindRow('duplication', 'Some messages arrive twice.', ({ linkText }) => `duplicate 20% ${linkText}`),
  faultKindRow('reordering', 'Later messages overtake earlier ones.', ({ linkText }) => `reorder 30% ${linkText}`),
  faultKindRow('one-way cut', 'All messages in one direction are lost.', ({ linkText }) => `cut ${linkText}`),
  faultKindRow(
    'partition',
    'Messages between groups of nodes are lost.',
    ({ partitionSides }) => `partition ${partitionSides}`,
  ),
  faultKindRow(
    'hold',
    'Messages wait until you release them. Press h to see them.',
    ({ replyText }) => `hold ${replyText}`,
  ),
  ...crashKinds,
  faultKindRow(
    'wiped disk',
    "The node forgets its promises. For safety, it won't vote.",
    ({ nodeLabel }) => `wipe ${nodeLabel}`,
  ),
  ...otherKinds.flat(),
  faultKindRow('heal the network', 'Ends only the network faults. H ends all faults.', () => 'heal', false),
];

/**
 * Faults inside a node, such as a crash at a given step. We cannot inject them into a hosted (external) program, since
 * we control neither its steps nor its disk writes.
 */
const nodeFaultKindNames: ReadonlySet<string> = new Set(nodeFaultPanelLines.flat().map(([name]) => name));
const hostedFaultKinds = faultKinds
  .filter(({ name }) => !nodeFaultKindNames.has(name))
  .map((each) =>
    each.name === 'wiped disk' ? { ...each, sentence: 'The program restarts with an empty folder.' } : each,
  );

const networkFaultKinds = hostedFaultKinds.filter(({ name }) => name !== 'wiped disk');

function availableFaultKinds(facts: RunFacts): readonly FaultKindRow[] {
  if (facts.cluster.isManuallyStarted) return networkFaultKinds;
  return isHostedRun(facts) ? hostedFaultKinds : faultKinds;
}

/** Returns a currently valid example of this kind of fault. */
export function faultCommandExample(
  { example }: FaultKindRow,
  selected: NodeView['node'] | null,
  facts: RunFacts,
): string {
  const nodes = tableOrder(nodesOf(facts).values());
  const node = nodeOf(facts, selected) ?? nodes.find(({ roles }) => roles.includes('acceptor')) ?? nodes[0];
  return node === undefined ? '' : example(protocolScreenOf(facts).faultExample(node, nodes));
}

/** Text for the clipboard: the held messages, or the commands that set the current faults. */
export function listClipboardText(state: State, facts: RunFacts): string {
  if (currentListPage(state)?.type === 'held') return plainHeldMessages(facts);
  return itemsInForce(facts)
    .map((item) => describeItem(item, facts).command)
    .filter((command) => command !== '')
    .join('\n');
}

// The code below paints the list of held messages.

/** On screens at least this wide, a held message's line also shows the time at which the wait began. */
const sinceColumnsMin = 60;

export const heldItems = ({ heldMessages }: RunFacts) => heldMessages.map((copy) => ({ key: String(copy.id), copy }));

/** The title and the heading take a row each. */
const heldHeadRows = 2;

const firstVisibleHeldMessage = (page: ListPage, facts: RunFacts, rows: number): number =>
  firstVisibleLine(facts.heldMessages.length, rows - heldHeadRows, chosenItemIndex(heldItems(facts), page));

function paintHeldMessages(page: ListPage, options: PaneOptions): readonly string[] {
  const { state, facts, width, rows, glyphs } = options;
  const items = heldItems(facts);
  const chosen = chosenItemIndex(items, page);
  const room = rows - heldHeadRows;
  const first = firstVisibleHeldMessage(page, facts, rows);
  return listPaneRows({
    name: 'Held messages',
    tabs: options.tabs,
    isFocused: true,
    countText: `${visibleRangeText(first, room, items.length)}${formatQuantity(items.length, 'message')} waiting`,
    headRows: items.length === 0 ? [] : [headingRow(heldMessagesHeading(width, facts))],
    lines: items
      .slice(first, first + room)
      .map(({ copy }, row) =>
        itemRow(first + row === chosen ? glyphs.pointer : null, [heldMessageLine(copy, options), plainPaint]),
      ),
    emptyReason: noHeldMessagesText(state, facts),
    width,
    rows,
    glyphs,
  });
}

/**
 * The heading of the list of held messages. At a past event, it does not invite the user to release them, because that
 * works only in the present.
 */
function heldMessagesHeading(columns: number, { viewedEvent }: RunFacts): string {
  const what = viewedEvent?.isPast === true ? `Held at event ${viewedEvent.event}` : 'Held until you release them';
  if (columns >= sinceColumnsMin) return `${what}, the oldest first`;
  return viewedEvent?.isPast === true ? what : 'Oldest first';
}

/** The line of a held message, such as "a3 → p0 promise 1.p0 since 0:34.318, for 2 s". */
function heldMessageLine(copy: HeldMessageCopy, { facts, width, glyphs }: PaneOptions): string {
  const from = nodeLabelIn(facts, copy.key.from);
  const to = nodeLabelIn(facts, copy.node);
  const message = `${alignLeft(from, 4)}${glyphs.arrow} ${alignLeft(to, 5)}${heldMessageText(copy, facts)}`;
  const age = formatGrowingWait(Math.max(0, runningMsBetween(facts, copy.heldSinceMs, facts.elapsedMs)));
  const since =
    width >= sinceColumnsMin
      ? alignLeft(` since ${clockText(facts, copy.heldSinceMs)}, for ${age}`, 29)
      : alignLeft(` ${age}`, 9);
  return alignLeft(message, itemColumns(width) - since.length) + since;
}

/** Explains how to hold messages, with an example for the selected node. */
function noHeldMessagesText({ selected }: State, facts: RunFacts): string {
  if (facts.viewedEvent?.isPast === true)
    return `No messages were being held at the time of event ${facts.viewedEvent.event}.`;
  const hold = faultKinds.find(({ name }) => name === 'hold');
  return [
    'Nothing is held.',
    '',
    'To hold messages, press B and choose "hold", or type a command such as',
    `    :${hold === undefined ? 'hold' : faultCommandExample(hold, selected, facts)}`,
    'Held messages wait here, in order, until you release, drop or duplicate them.',
  ].join('\n');
}

/** The held messages as plain text, for the clipboard. */
const plainHeldMessages = (facts: RunFacts): string =>
  facts.heldMessages
    .map(
      (copy) =>
        `${nodeLabelIn(facts, copy.key.from)} -> ${nodeLabelIn(facts, copy.node)} ${heldMessageText(copy, facts)}`,
    )
    .join('\n');

// Requests that release held messages.

type HeldMessageAction = Extract<SessionRequest, { type: 'held' }>['how'];

export const heldMessageRequest = ({ node, key }: HeldMessageCopy, how: HeldMessageAction): SessionRequest => ({
  type: 'held',
  node,
  message: key,
  how,
});

/** To drop or duplicate a message is a fault, and to deliver it is none. */
export const releaseAsChange = (how: HeldMessageAction): Pick<RequestCommand, 'undoableChange'> =>
  how === 'deliver'
    ? {}
    : { undoableChange: { type: 'final', text: `the ${how === 'drop' ? 'loss' : 'duplication'} of a message` } };

export function releaseHeldMessage(facts: RunFacts, copy: HeldMessageCopy, how: HeldMessageAction): RequestCommand {
  const what =
    `${heldMessageText(copy, facts)} from ${nodeLabelIn(facts, copy.key.from)} ` +
    `to ${nodeLabelIn(facts, copy.node)}`;
  const done: { readonly [how in HeldMessageAction]: string } = {
    deliver: `Released: ${what}.`,
    drop: `Dropped: ${what}.`,
    duplicate: `Duplicated: ${what}.`,
  };
  return { type: 'request', request: heldMessageRequest(copy, how), doneText: done[how], ...releaseAsChange(how) };
}

export function deliverHeldMessages(state: State, facts: RunFacts): ScreenCommand {
  const requests = expectedHeldMessages(state, facts).map((copy) => heldMessageRequest(copy, 'deliver'));
  const doneText =
    requests.length === 0
      ? 'All held messages are released already.'
      : `Released ${formatQuantity(requests.length, 'held message')}.`;
  return { type: 'requests', requests, doneText };
}

/** The message in words, such as "promise 1.p0". If the message is unknown, the text is "a message". */
const heldMessageText = ({ message }: HeldMessageCopy, facts: RunFacts): string =>
  message === null ? 'a message' : messageWords(message, wordingIn(facts));

// A list with a selected item. The selection is stored as the item's key, so the same item stays selected while other
// items come and go.

type KeyedItem = { readonly key: string };

/**
 * Returns the index of the selected item. If the item has left the list, the selection stays at the same position, or
 * at the last item.
 */
export function chosenItemIndex(items: readonly KeyedItem[], { key, index }: ListPage): number {
  const found = items.findIndex((item) => item.key === key);
  return found === -1 ? Math.max(0, Math.min(index, items.length - 1)) : found;
}

export const chosenItem = <Item extends KeyedItem>(items: readonly Item[], page: ListPage): Item | undefined =>
  items[chosenItemIndex(items, page)];

/** Chooses another item of the page. `move` maps the old index to the new index. */
export function moveChosenItem(
  items: readonly KeyedItem[],
  page: ListPage,
  move: (index: number) => number = (at) => at,
): ListPage {
  const index = move(chosenItemIndex(items, page));
  return { ...page, index, key: items[index]?.key ?? '' };
}

const headingRow = (text: string): string => bold(` ${text}`);

/** Width of the column to the left of the items, where the pointer appears. */
const pointerWidth = 2;

/**
 * Maximum width of a line. In wider lines, the eye cannot easily pair the text on the left with the text on the right.
 */
const itemColumnsMax = 116;

/** The width that is left for the text of an item. */
const itemColumns = (columns: number): number => Math.min(itemColumnsMax, columns - pointerWidth - 2);

/**
 * Paints one screen row of a list item; an item may take several rows. `pointer` is null unless the item is selected.
 * The rows of the selected item are inverted.
 */
function itemRow(pointer: string | null, ...cells: readonly (readonly [text: string, paint: Paint])[]): string {
  if (pointer === null) return `   ${cells.map(([text, paint]) => paint(text)).join('')}`;
  return ` ${inverse(`${pointer} ${cells.map(([text]) => text).join('')}`)}`;
}
