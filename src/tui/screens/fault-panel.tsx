/**
 * Two lists that fill the screen: the faults, and the held messages. The list of faults contains the current faults,
 * followed by the kinds of faults that can be added.
 */
import { formatBallotIn, tableOrder } from '../../views/cluster/node-cells.js';
import { type Fault, canonicalJson } from '../../views/faults/fault.js';
import { faultSentence, countMessagesHeldBy, faultsInForce, type FaultExample } from '../state/faults-in-force.js';
import { nodeFaultPanelLines } from '../../views/faults/node-fault-kinds.js';
import { faultCommandText } from '../../views/faults/parse-fault.js';
import { nodeOf, nodesOf, type RunFacts, nodeLabelIn } from '../state/facts.js';
import { type Glyphs, looks, type Look } from '../terminal/look.js';
import { Line, Backdrop, Title } from '../parts/rows.js';
import { currentListPage, type ListPage, type State, type ScreenCommand } from '../state/state.js';
import { widthOf, wrapText } from '../terminal/width.js';
import type { NodeView } from '../../views/trace/node-view.js';
import { protocolScreenOf } from '../protocols/protocols.js';
import { formatQuantity, formatSeconds } from '../../views/words/words.js';
import type { HeldMessageCopy } from '../../views/trace/message-index.js';
import type { SessionRequest } from '../../schema/session.js';
import { messageWords } from '../../views/words/message-words.js';
import { Box, Text } from 'ink';
import type { ReactNode } from 'react';
import { firstVisibleLine } from '../state/list-window.js';

const faultNameColumnWidth = 18;
/**
 * On screens with at least this width, each kind of fault has its description beside its name. On narrower screens,
 * only the description of the selected kind is shown, below the list.
 */
const wideScreenColumns = 72;

type ListProps = { readonly state: State; readonly facts: RunFacts; readonly rows: number; readonly glyphs: Glyphs };

/** The open list: faults or held messages. */
export function OpenList(props: ListProps) {
  const page = currentListPage(props.state);
  if (page === null) return null;
  return page.type === 'held' ? <HeldMessages page={page} {...props} /> : <FaultPanel page={page} {...props} />;
}

function FaultPanel({ page, state, facts, rows, glyphs }: ListProps & { readonly page: ListPage }) {
  const { columns } = state;
  const items = faultItems(facts);
  const index = chosenItemIndex(items, page);
  const lines = items.map((item, at): ListLine => {
    const pointer = at === index ? glyphs.pointer : null;
    const rows =
      item.type === 'in-force'
        ? faultInForceRows(item.fault, facts, columns, pointer)
        : faultKindRows(item.kind, columns, pointer);
    return { rows, isChosen: at === index };
  });
  const inForce = items.filter((item) => item.type === 'in-force').length;
  const taken = lines.reduce((sum, line) => sum + line.rows.length, 0);
  const all = [
    headingLine(faultsInForceHeading(inForce, facts)),
    ...lines.slice(0, inForce),
    ...(rows >= taken + 5 ? [headingLine('')] : []),
    headingLine('Faults to add'),
    ...lines.slice(inForce),
  ];
  return <ChoiceList title="Faults" rightText="" lines={all} columns={columns} rows={rows} glyphs={glyphs} />;
}

function faultsInForceHeading(count: number, { viewedEvent }: RunFacts): string {
  const then = viewedEvent?.isPast === true ? ` at event ${viewedEvent.event}` : null;
  return count === 0 ? `No fault is in force${then ?? ''}` : `In force${then ?? ' now'}`;
}

/** Rows for a current fault: a sentence, and its command if there is room. */
function faultInForceRows(
  fault: Fault,
  facts: RunFacts,
  screenColumns: number,
  pointer: string | null,
): ListLine['rows'] {
  const names = nodesOf(facts);
  const waiting =
    fault.type === 'links' && fault.effect.kind === 'hold' ? countMessagesHeldBy(fault, facts.heldMessages) : 0;
  const sentence = `${faultSentence(fault, names, facts.cluster.pace)}${waiting === 0 ? '' : ` (${waiting} waiting)`}`;
  const command = faultCommandText(fault, names);
  // For a partition, the description and the command are the same text, which is shown only once.
  const words = command === sentence ? '' : command;
  const columns = itemColumns(screenColumns);
  if (widthOf(sentence) + widthOf(words) + 3 <= columns) {
    const cells = [
      { text: sentence, look: looks.warn, grows: true },
      { text: words, look: looks.dim },
    ] as const;
    return [<ItemRow key="" cells={cells} columns={columns} pointer={pointer} />];
  }
  return wrapText(sentence, columns).map((text, index) => (
    <ItemRow
      key={text}
      cells={[{ text, look: looks.warn }]}
      columns={columns}
      pointer={pointer !== null && index > 0 ? ' ' : pointer}
    />
  ));
}

function faultKindRows(
  { name, sentence }: FaultKindRow,
  screenColumns: number,
  pointer: string | null,
): ListLine['rows'] {
  const columns = itemColumns(screenColumns);
  const isWide = screenColumns >= wideScreenColumns;
  const cells = [
    { text: name, look: looks.bold, width: faultNameColumnWidth },
    { text: isWide ? sentence : '', look: looks.dim, grows: true },
  ] as const;
  const first = <ItemRow key="" cells={cells} columns={columns} pointer={pointer} />;
  if (isWide || pointer === null) return [first];
  return [
    first,
    ...wrapText(sentence, columns - 2).map((text) => <Line key={text} text={`    ${text}`} {...looks.dim} />),
  ];
}

// Lines of the faults panel: the current faults, followed by the kinds of faults that can be added.

type FaultItem =
  | { readonly type: 'in-force'; readonly key: string; readonly fault: Fault }
  | { readonly type: 'kind'; readonly key: string; readonly kind: FaultKindRow };

export function faultItems(facts: RunFacts): readonly FaultItem[] {
  return [
    ...faultsInForce(facts).map((fault): FaultItem => ({ type: 'in-force', key: canonicalJson(fault), fault })),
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
    'The node loses its saved promises, so it stops voting.',
    ({ nodeLabel }) => `wipe ${nodeLabel}`,
  ),
  ...otherKinds.flat(),
  faultKindRow('heal everything', 'Removes all network faults.', () => 'heal', false),
];

/**
 * Names of the faults that act inside a node, such as a crash at a given step or a disk that lies about its writes.
 * These faults are not offered for hosted (external) programs: paxos-tui can only kill such a program, and the
 * program's disk is a plain folder.
 */
const nodeFaultKindNames: ReadonlySet<string> = new Set(nodeFaultPanelLines.flat().map(([name]) => name));
const hostedFaultKinds = faultKinds
  .filter(({ name }) => !nodeFaultKindNames.has(name))
  .map((each) =>
    each.name === 'wiped disk' ? { ...each, sentence: 'The program restarts with an empty folder.' } : each,
  );

const availableFaultKinds = (facts: RunFacts): readonly FaultKindRow[] =>
  protocolScreenOf(facts).isHosted ? hostedFaultKinds : faultKinds;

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
  return faultsInForce(facts)
    .map((fault) => faultCommandText(fault, nodesOf(facts)))
    .join('\n');
}

// The list of held messages.

/** On screens at least this wide, a held message's line shows the arrival time as well as the waiting time. */
const sinceColumnsMin = 60;

function HeldMessages({ page, state, facts, rows, glyphs }: ListProps & { readonly page: ListPage }) {
  const { columns } = state;
  const { heldMessages } = facts;
  const index = chosenItemIndex(
    heldMessages.map((copy) => ({ key: heldMessageKey(copy) })),
    page,
  );
  // Thousands of messages may be held, so only lines near the chosen one are rendered.
  const first = Math.max(0, index - rows);
  const lines = heldMessages.slice(first, index + rows).map((copy, at): ListLine => {
    const isChosen = first + at === index;
    const cells = heldMessageCells(copy, facts, columns, glyphs);
    const pointer = isChosen ? glyphs.pointer : null;
    return { rows: [<ItemRow key="" cells={cells} columns={itemColumns(columns)} pointer={pointer} />], isChosen };
  });
  return (
    <ChoiceList
      title="Held messages"
      rightText={`${formatQuantity(heldMessages.length, 'message')} waiting`}
      lines={
        lines.length === 0
          ? noHeldMessagesLines(state, facts)
          : [headingLine(heldMessagesHeading(columns, facts)), ...lines]
      }
      columns={columns}
      rows={rows}
      glyphs={glyphs}
    />
  );
}

/**
 * The heading of the list of held messages. While a past event is shown, the heading omits "until you release them",
 * since messages can be released only in the present.
 */
function heldMessagesHeading(columns: number, { viewedEvent }: RunFacts): string {
  const what = viewedEvent?.isPast === true ? `Held at event ${viewedEvent.event}` : 'Held until you release them';
  if (columns >= sinceColumnsMin) return `${what}, the oldest first`;
  return viewedEvent?.isPast === true ? what : 'The oldest first';
}

/** Cells of a held message, such as "a3 → p0 promise 1.0 since 34.318 s, for 2 s". */
function heldMessageCells(copy: HeldMessageCopy, facts: RunFacts, columns: number, glyphs: Glyphs) {
  const age = `${Math.max(0, Math.round((facts.elapsedMs - copy.heldSinceMs) / 1_000))} s`;
  const isWide = columns >= sinceColumnsMin;
  const since = isWide ? `since ${formatSeconds(copy.heldSinceMs)} s, for ${age}` : age;
  return [
    { text: nodeLabelIn(facts, copy.key.from), look: looks.plain, width: 4 },
    { text: glyphs.arrow, look: looks.plain, width: 2 },
    { text: nodeLabelIn(facts, copy.node), look: looks.plain, width: 5 },
    { text: heldMessageText(copy, facts), look: looks.plain, grows: true },
    { text: ` ${since}`, look: looks.plain, width: isWide ? 29 : 9 },
  ] as const;
}

/** Explains how to hold messages, with an example for the selected node. */
function noHeldMessagesLines({ columns, selected }: State, facts: RunFacts): readonly ListLine[] {
  const plainLine = (text: string): ListLine => ({
    rows: wrapText(text, columns - 2).map((row) => <Line key={row} text={row} />),
    isChosen: false,
  });
  if (facts.viewedEvent?.isPast === true)
    return [plainLine(`No messages were being held at the time of event ${facts.viewedEvent.event}.`)];
  const hold = faultKinds.find(({ name }) => name === 'hold');
  return [
    'Nothing is held.',
    '',
    'To hold messages, press B and choose "hold", or type a command such as',
    `    :${hold === undefined ? 'hold' : faultCommandExample(hold, selected, facts)}`,
    'Held messages wait here, in order, until you release, drop or duplicate them.',
  ].map(plainLine);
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

const heldMessageRequest = ({ node, key }: HeldMessageCopy, how: HeldMessageAction): SessionRequest => ({
  type: 'held',
  node,
  message: key,
  how,
});

export function releaseHeldMessage(
  facts: RunFacts,
  copy: HeldMessageCopy,
  how: HeldMessageAction,
): Extract<ScreenCommand, { type: 'request' }> {
  const what =
    `${heldMessageText(copy, facts)} from ${nodeLabelIn(facts, copy.key.from)} ` +
    `to ${nodeLabelIn(facts, copy.node)}`;
  const done: { readonly [how in HeldMessageAction]: string } = {
    deliver: `Released: ${what}.`,
    drop: `Dropped: ${what}.`,
    duplicate: `Duplicated: ${what}.`,
  };
  return { type: 'request', request: heldMessageRequest(copy, how), doneText: done[how] };
}

export function deliverHeldMessages(facts: RunFacts): ScreenCommand {
  const requests = facts.heldMessages.map((copy) => heldMessageRequest(copy, 'deliver'));
  return { type: 'requests', requests, doneText: `Released ${formatQuantity(requests.length, 'held message')}.` };
}

/** The message in words, such as "promise 1.p0". If the message is unknown, the text is "a message". */
const heldMessageText = ({ message }: HeldMessageCopy, facts: RunFacts): string =>
  message === null ? 'a message' : messageWords(message, (ballot) => formatBallotIn(facts, ballot));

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

export const heldMessageKey = (copy: HeldMessageCopy): string => String(copy.id);

/** A heading or an item, in one or more rows. */
type ListLine = { readonly rows: readonly ReactNode[]; readonly isChosen: boolean };

type ChoiceListProps = {
  readonly title: string;
  readonly rightText: string;
  readonly lines: readonly ListLine[];
  readonly columns: number;
  readonly rows: number;
  readonly glyphs: Glyphs;
};

/** Shows the list, scrolled to the chosen line. */
function ChoiceList({ title, rightText, lines, columns, rows, glyphs }: ChoiceListProps) {
  const before = lines.slice(
    0,
    lines.findIndex((line) => line.isChosen),
  );
  const from = before.reduce((sum, line) => sum + line.rows.length, 0);
  const chosenRows = lines.find((line) => line.isChosen)?.rows.length ?? 1;
  const all = lines.flatMap((line) => line.rows);
  const start = firstVisibleLine(all.length, rows - 1, { from, to: from + chosenRows - 1 });
  return (
    <Box flexDirection="column" height={rows}>
      <Title name={title} rightText={rightText} columns={columns} glyphs={glyphs} />
      {all.slice(start, start + rows - 1).map((row, index) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: rows have no id; the position identifies a row.
        <Box key={index} paddingLeft={1}>
          {row}
        </Box>
      ))}
    </Box>
  );
}

const headingLine = (text: string): ListLine => ({
  rows: [<Line key="" text={text} {...looks.bold} />],
  isChosen: false,
});

/** Width of the column to the left of the items, where the pointer appears. */
const pointerWidth = 2;

/**
 * Maximum width of a line. In wider lines, the eye cannot easily pair the text on the left with the text on the right.
 */
const itemColumnsMax = 116;

/** The width that is left for the text of an item. */
const itemColumns = (columns: number): number => Math.min(itemColumnsMax, columns - pointerWidth - 2);

type ItemCell = { readonly text: string; readonly look: Look; readonly width?: number; readonly grows?: true };
type ItemRowProps = { readonly cells: readonly ItemCell[]; readonly columns: number; readonly pointer: string | null };

/**
 * Draws one screen row of a list item; an item may take several rows. All rows of the selected item have inverted
 * colours, and the first of them also has a pointer.
 */
function ItemRow({ cells, columns, pointer }: ItemRowProps) {
  const isChosen = pointer !== null;
  return (
    <Box width={columns + pointerWidth}>
      {isChosen && <Backdrop columns={columns + pointerWidth} {...looks.inverse} />}
      <Box width={pointerWidth} flexShrink={0}>
        <Text {...(isChosen ? looks.inverse : looks.plain)}>{pointer ?? ' '}</Text>
      </Box>
      {cells.map(({ text, look, width, grows }, index) => (
        <Box
          // biome-ignore lint/suspicious/noArrayIndexKey: cells have no id; the position identifies a cell.
          key={index}
          {...(width === undefined ? {} : { width })}
          flexGrow={grows ? 1 : 0}
          flexShrink={grows ? 1 : 0}
        >
          <Line text={text} {...(isChosen ? looks.inverse : look)} />
        </Box>
      ))}
    </Box>
  );
}
