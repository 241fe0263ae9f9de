/** The help: keys, commands, marks, and the terms that the screens use. The user searches the help by typing. */
import { Box, Text } from 'ink';
import { Line } from './parts/rows.js';
import { type Glyphs, looks } from './terminal/look.js';
import { widthOf, wrapText } from './terminal/width.js';
import { ScrollingRows } from './parts/page-view.js';
import { propertyHelp } from '../checker/verdict/verdict.js';
import { faultUsageNote } from '../views/faults/parse-fault.js';
import { glossary, type GlossaryTerm } from '../views/words/glossary.js';
import { commandNotes, commandUsage } from './keys/command-line.js';
import type { KeyScope } from './keys/key-row.js';
import { type KeyBinding, keyBindings, displayedKeyName } from './keys/keymap.js';
import type { State } from './state/state.js';

type HelpProps = {
  readonly query: string;
  readonly offset: number;
  readonly screen: State['screen'];
  readonly scopes?: readonly KeyScope[];
  readonly columns: number;
  readonly rows: number;
  readonly glyphs: Glyphs;
};

export function Help({ query, offset, screen, scopes, columns, rows, glyphs }: HelpProps) {
  const lines = helpLines(query, screen, scopes).flatMap((line) => wrappedHelpLine(line, columns));
  const typed = (
    <Box paddingLeft={1} columnGap={1}>
      <Text {...looks.dim}>type to search:</Text>
      <Text>
        {query}
        <Text {...looks.inverse}> </Text>
      </Text>
    </Box>
  );
  return (
    <ScrollingRows title="Help" head={typed} columns={columns} rows={rows} offset={offset} glyphs={glyphs}>
      {lines.length === 0
        ? [<Line key="" text="  Nothing here matches." {...looks.dim} />]
        : // biome-ignore lint/suspicious/noArrayIndexKey: rows have no id; the position identifies a row.
          lines.map((line, index) => <HelpRow key={index} line={line} columns={columns} />)}
    </ScrollingRows>
  );
}

const keyColumnWidth = (columns: number): number => (columns < 60 ? 8 : 22);

/**
 * Wraps a help entry into as many rows as it needs. If the key names are too wide for their column, they get rows of
 * their own above the description.
 */
function wrappedHelpLine({ keys, text }: HelpLine, columns: number): readonly HelpLine[] {
  if (keys === '') return [{ keys, text }];
  const width = keyColumnWidth(columns);
  const texts = text === '' ? [] : text.split('\n').flatMap((part) => wrapText(part, columns - width - 3));
  if (text !== '' && widthOf(keys) < width - 1)
    return texts.map((row, at) => ({ keys: at === 0 ? keys : ' ', text: row }));
  return [
    ...wrapText(keys, columns - 5).map((row, at) => ({ keys: at === 0 ? row : `  ${row}`, text: '' })),
    ...texts.map((row) => ({ keys: ' ', text: row })),
  ];
}

function HelpRow({ line: { keys, text }, columns }: { readonly line: HelpLine; readonly columns: number }) {
  if (keys === '') return <Line text={text} {...looks.bold} />;
  return (
    <Box paddingLeft={2}>
      <Box {...(text === '' ? {} : { width: keyColumnWidth(columns) })} flexShrink={0}>
        <Line text={keys} {...looks.accent} />
      </Box>
      {text !== '' && <Line text={text} />}
    </Box>
  );
}

/** A line of the help. A line without keys is a heading. */
export type HelpLine = {
  readonly keys: string;
  readonly text: string;
  /** Extra search keywords for this line. */
  readonly hint?: string;
};

const diagramHelp: readonly HelpLine[] = [
  {
    keys: '● ►',
    text:
      'in the diagram, each row is one event, and the dot shows at which node it happens. An arrow is a message that ' +
      'the node sends. "3►" means three messages',
    hint: 'arrows',
  },
  {
    keys: '▷ ✕',
    text:
      'in the diagram, the hollow arrow is a message that is still on its way. The cross is a message that was ' +
      'lost or refused',
    hint: 'arrows',
  },
  {
    keys: '○',
    text:
      'in the last line of the diagram, the circle marks a node that waits for a timer. The timer fires within ' +
      'the time shown beside the circle',
  },
  {
    keys: '░ ┊',
    text: "in the diagram, a node's column is shaded while the node is down, and dotted while the node is paused",
  },
  { keys: '═══', text: 'in the diagram, a double line marks where a value was chosen or the leader changed' },
];

const symbolHelp: readonly HelpLine[] = [
  { keys: 'L', text: 'marks the leader: the node that proposes the values in a replicated log or an atomic broadcast' },
  {
    keys: 'E',
    hint: 'ring election',
    text:
      'this mark means "elected". Before Paxos begins, the nodes elect one node to tell the others their roles ' +
      '(proposer, acceptor, learner). The election is only for setup, and is not part of Paxos',
  },
  {
    keys: 'START',
    text:
      'a setup message, not part of Paxos. At startup, one elected node hands out the roles. Then it sends START, ' +
      'and all nodes begin',
  },
  { keys: 'pid', text: "the process id: the operating system's number for the node's process" },
  {
    keys: 'acks',
    text:
      'acknowledgements: messages that only confirm that another message arrived. To see them in the list of ' +
      'messages, type ":level debug"',
  },
  { keys: 'no receiver', text: "the message was not delivered, because the receiver's process was down" },
  { keys: 'x', text: 'the node is down: its process was stopped, was killed or has crashed' },
  { keys: 'z', text: 'the node is paused: it does nothing until it is resumed' },
  { keys: '-', text: 'the node has not started yet; it is set to start later in the run' },
  { keys: '?', text: 'the dashboard has not heard from this node yet' },
  {
    keys: 'acceptor?',
    text: 'the node will get this role, but has not received it yet: the cluster is still starting',
  },
  { keys: 'in, out', text: 'how many messages the node has received (in) and sent (out)' },
  { keys: 'lost', text: 'how many messages were lost on their way to this node' },
  {
    keys: 'given up',
    text: 'the proposer no longer works on this ballot, for example because a value is already decided',
  },
  {
    keys: 'backing off',
    text: "the proposer's ballot was pre-empted, so it waits a random time before it tries again",
  },
  { keys: 'pace', text: 'the speed of the run; + and - change it' },
  { keys: 'seed', text: 'the number that fixes all random choices: a simulation with the same seed runs the same way' },
  { keys: 'time', text: 'the time on the clock of a simulation' },
  {
    keys: 'side 1 of 2',
    text: 'a partition has split the network in two, and this node is on side 1',
  },
  {
    keys: 'asks in 6 s',
    text: 'the node will send its next request or question within 6 s. A narrow screen shows only "in 6 s"',
  },
  {
    keys: 'retry 6s',
    hint: 'retries in, resends in',
    text: 'the node got no answer, and will send its message again within 6 s',
  },
  { keys: 'wait 6s', text: 'the node is waiting for a timeout, such as an election timeout. At most 6 s are left' },
  {
    keys: 'sent token 10',
    text:
      'the node passed on the id 10 in the startup election, where the highest id wins. This election only picks ' +
      'the node that hands out the roles',
  },
  { keys: 'cas A 9 10', text: 'compare-and-set: a command that sets the key A to 10, but only if its value is 9' },
  { keys: 'asks 55', text: 'the client asks the cluster to choose the value 55' },
  { keys: 'safe', text: 'so far, no safety property (such as "only one value is chosen") was violated' },
  {
    keys: 'unknown',
    text: 'the dashboard cannot tell whether the run is safe, because some events of the run are missing',
  },
  ...diagramHelp,
];

const logWordHelp: readonly HelpLine[] = [
  { keys: 'member', text: 'the role of a replica that belongs to the cluster and votes, but does not lead' },
  {
    keys: 'joining',
    text: 'the role of a new replica: it copies the log, but may not vote until it is added as a member',
  },
  { keys: 'removed', text: 'the role of a former member. Its votes no longer count' },
  {
    keys: 'decided, executed',
    text:
      'two columns. The replica knows every decision up to the slot under "decided". It has executed the commands ' +
      'up to the slot under "executed"',
  },
  {
    keys: 'history',
    text:
      'this column shows a hash of all commands that the replica has executed. Replicas that executed the same ' +
      'commands have the same hash',
  },
  {
    keys: 'cas',
    text: 'compare-and-set: "cas KEY OLD NEW" sets KEY to the value NEW, but only if KEY now has the value OLD',
  },
  { keys: 'invoked', text: 'an operation is "invoked" at the moment when a client first sends it to the cluster' },
  { keys: 'pending', text: 'operations that a client has sent, and that have no answer yet' },
  {
    keys: 'throughput',
    text: 'how many operations are answered per second (or how many slots are decided, if the unit is "slots/s")',
  },
  {
    keys: 'latency',
    text:
      'how long a client waits for the answer to an operation. Half of the operations take at most the time marked ' +
      '"p50", and 99% take at most the time marked "p99"',
  },
  {
    keys: 'redirect',
    text: 'a replica\'s reply to a client: "I am not the leader". The reply names the leader, if one is known',
  },
  {
    keys: 'bootstrap-probe',
    text:
      'a message that asks whether a cluster exists already. The replica with the lowest id sends it to all other ' +
      'replicas before forming a new cluster',
  },
  {
    keys: 'bootstrap-empty',
    text:
      'a reply that means "my disk is empty, and I know of no cluster". A replica collects these replies before ' +
      'it forms a new cluster',
  },
  { keys: 'catch-up', text: 'a message that asks other nodes for decisions that the sender may have missed' },
  { keys: 'catching up', text: 'the node is behind, and is fetching the decisions that it missed' },
  { keys: 'preparing', text: 'the node wants to lead, and is asking for promises (phase 1)' },
];

const broadcastWordHelp: readonly HelpLine[] = [
  {
    keys: 'atomic broadcast',
    text:
      'clients submit values, and all learners print the same values in the same order. Paxos decides this order, ' +
      'slot by slot',
  },
  {
    keys: 'multicast',
    text:
      'a node sends one message to a whole group, such as all acceptors, and the network delivers a copy to each ' +
      'node of the group. The presets with "multicast" in their name send their messages in this way',
  },
  {
    keys: 'acked',
    text:
      'short for "acknowledged". The leader acknowledges a client\'s value once the value is decided. This column ' +
      'counts these values',
  },
  {
    keys: 'known',
    text: 'the acceptor knows that all slots below this number are decided. The cluster may already have decided more',
  },
  {
    keys: 'top',
    text: "where the acceptor's log ends: it has no votes in this slot or any later one",
  },
  {
    keys: 'output OK so far',
    text:
      'no error was found in the learners\' output, but some checks are not finished. For example, the check "all ' +
      'learned" must wait until every value is printed',
  },
  {
    keys: 'same order',
    text: 'paxos-tui checks that all learners print the same values in the same order',
  },
  {
    keys: 'only proposed',
    text:
      'paxos-tui checks that learners print only values that clients submitted. A value that was submitted once must ' +
      'not be printed twice',
  },
  {
    keys: 'all learned',
    text: 'paxos-tui checks that every running learner prints every value that a client submitted',
  },
];

const commandWordHelp: readonly HelpLine[] = [
  {
    keys: 'NODE, FROM, TO',
    text:
      'in a command, replace each of these words with one or more nodes. Type names ("a3 a4"), a role ' +
      '("acceptors"), or "all"',
  },
  {
    keys: 'TYPE',
    text: 'in a command, replace TYPE with a message name, such as "promise". Separate several names with spaces',
  },
  {
    keys: 'burst',
    text: 'a series of lost messages. With "burst 5%", each message has a 5% chance to start such a series',
  },
  {
    keys: 'leave 25%',
    text: 'after each message, a burst of losses has a 25% chance to end. So a burst lasts about 4 messages',
  },
  {
    keys: 'lose 80%',
    text:
      'sets how many messages a burst loses. With "burst 5% lose 80%", a burst loses 80% of its messages instead of ' +
      'all',
  },
  {
    keys: 'load 100 64b 20%',
    text:
      'makes each client keep 100 operations pending: it sends a new one whenever one is answered. "64b" means 64 ' +
      'bytes per operation, and "20%" is the share of reads',
  },
  {
    keys: 'mend, heal',
    text: '"mend p0 -> a3" repairs only the cut link from p0 to a3. "heal" ends all network faults at once',
  },
  {
    keys: 'hold, release',
    text: '"hold" keeps messages in the network, undelivered; "release" delivers the held messages',
  },
  {
    keys: 'crash',
    text:
      '"crash a3" kills a3 at once. You can also plan a crash for later: with "crash a3 before-send promise", a3 ' +
      'crashes just before it sends its next promise',
  },
  { keys: 'spare', text: '"spare a3" cancels the planned crashes of a3' },
  {
    keys: 'lie, honest',
    text:
      'after the command "lie", a node\'s disk only pretends to save data, so a crash erases that data. "honest" ' +
      'makes the disk work again',
  },
  {
    keys: 'before-persist',
    text: 'in a "crash" command: the node crashes before it has written its new state to disk',
  },
  {
    keys: 'torn',
    text: 'in a "crash" command: the node crashes when it has written only part of its new state to disk',
  },
  {
    keys: 'after-persist',
    text: 'in a "crash" command: the node crashes after writing its new state to disk, but before replying',
  },
  {
    keys: 'before-send',
    text: 'the command "crash a3 before-send promise" makes node a3 crash just before it sends a promise',
  },
];

const playWordHelp: readonly HelpLine[] = [
  {
    keys: '1.Amy',
    text:
      "this is Amy's ballot in round 1. A higher round wins, so 2.Amy beats 1.Ben. If the rounds are equal, the " +
      'name that comes later in the Friends table wins: 1.Ben beats 1.Amy',
  },
  {
    keys: 'promised',
    text: 'the highest ballot that the node has promised. The node rejects all lower ballots, even after a crash',
  },
  {
    keys: 'accepted',
    text: 'the last proposal (ballot and value) that the node voted for. The node reports this vote in every promise',
  },
  {
    keys: 'knows',
    text:
      'the value that the node knows to be chosen. A node finds out by receiving votes from a quorum, or by being ' +
      'told the result',
  },
  {
    keys: 'x z !',
    text:
      '"x" marks a crashed node, and "z" a paused node. "!" marks a node that has lost its disk and no longer ' +
      'votes or proposes',
  },
  ...diagramHelp,
];

/** The groups of keys to list first. If a violation's evidence or a step-by-step guide is open, its keys come first. */
export const stepScopes = ({ evidence, guide }: State): readonly KeyScope[] =>
  evidence !== null ? ['evidence'] : guide !== null ? ['guide'] : [];

/**
 * Returns the help lines that contain every word of the query. The lines are grouped under their headings. Key bindings
 * with a scope in `first` are listed first.
 */
export function helpLines(
  query: string,
  screen: State['screen'] = 'run',
  first: readonly KeyScope[] = [],
): readonly HelpLine[] {
  const words = query
    .toLowerCase()
    .split(/\s+/)
    .filter((word) => word !== '');
  const matches = (heading: string, line: HelpLine): boolean => {
    const text = `${heading} ${line.keys} ${line.text} ${line.hint ?? ''}`.toLowerCase();
    return words.every((word) => text.includes(word));
  };
  return helpSections(screen, first).flatMap(({ heading, lines }) => {
    const found = lines.filter((line) => matches(heading, line));
    return found.length === 0 ? [] : [{ keys: '', text: heading }, ...found];
  });
}

/**
 * The groups of keys that the help lists on each screen.
 *
 * The playground's help omits the keys of detail pages, since many of those keys would appear twice with different
 * meanings. Yes/no prompts are not listed anywhere, since each prompt shows its own keys.
 */
const keyScopesByScreen = {
  home: ['home', 'everywhere'],
  play: ['play', 'in-flight', 'friends', 'everywhere'],
  run: ['guide', 'evidence', 'run', 'node', 'pages', 'faults', 'held', 'everywhere'],
} as const satisfies { readonly [screen: string]: readonly KeyScope[] };

/** Lists the keys of a binding. Punctuation marks are quoted, so that they do not look like separators. */
function keysText(keys: readonly string[]): string {
  const names = keys.map(displayedKeyName);
  const isMark = (name: string): boolean => /^[^\p{L}\p{N}]$/u.test(name);
  if (names.length === 1 || !names.some(isMark)) return names.join(', ');
  return names.map((name) => (isMark(name) ? `"${name}"` : name)).join(' or ');
}

type HelpSection = { readonly heading: string; readonly lines: readonly HelpLine[] };

const typingHelp: HelpSection = {
  heading: 'While typing',
  lines: [
    { keys: 'completion', text: 'Tab completes the last word; Up and Down bring back lines that you typed earlier' },
    {
      keys: 'editing',
      text:
        'ctrl-a goes to the start of the line, and ctrl-e to the end. ctrl-w deletes a word, and ctrl-u deletes ' +
        'everything before the cursor',
    },
  ],
};

/** Prefixes for the help text of a key that has a special meaning in one view, as in "On a page: ...". */
const viewNames: { readonly [Scope in KeyScope]?: string } = {
  faults: 'In the faults panel',
  held: 'In the list of held messages',
  pages: 'On a page of details',
  evidence: 'While a violation is shown',
  guide: 'In a lecture or example run',
};

/**
 * Builds the help lines for a screen's keys. A key with different meanings in different views gets one line that lists
 * them all. Keys of the scopes in `first` are listed at the top.
 */
function keySections(screen: State['screen'], first: readonly KeyScope[]): readonly HelpSection[] {
  const scopes: readonly KeyScope[] = keyScopesByScreen[screen === 'home' || screen === 'play' ? screen : 'run'];
  const viewsOf = (binding: KeyBinding) => binding.scopes.filter((scope) => scopes.includes(scope));
  const rank = (binding: KeyBinding): number =>
    viewsOf(binding).some((view) => first.includes(view)) ? -1 : +viewsOf(binding).every((view) => view in viewNames);
  const lines: { heading: string; keys: readonly string[]; texts: string[]; hint: string }[] = [];
  const labels = new Set<string>();
  for (const binding of keyBindings.toSorted((a, b) => rank(a) - rank(b))) {
    const { keys, label, hint } = binding;
    const [view] = viewsOf(binding);
    if (label === null || view === undefined || labels.has(label)) continue;
    labels.add(label);
    const place = rank(binding) === 1 ? viewNames[view] : undefined;
    for (const line of lines) {
      const shared = line.keys.filter((key) => keys.includes(key));
      if (shared.length > 0) line.texts.push(`${place ?? 'Elsewhere'}, press ${keysText(shared)} to ${label}`);
    }
    const unlisted = keys.filter((key) => !lines.some((line) => line.keys.includes(key)));
    const [heading, text] = place === undefined ? [binding.heading, label] : ['Other views', `${place}: ${label}`];
    if (unlisted.length > 0) lines.push({ heading, keys: unlisted, texts: [text], hint });
  }
  return [...new Set(lines.map(({ heading }) => heading))].map((heading) => ({
    heading,
    lines: lines
      .filter((line) => line.heading === heading)
      .map(({ keys, texts, hint }) => ({ keys: keysText(keys), text: texts.join('\n'), hint })),
  }));
}

/** The sections of the help. If the help is opened from the home screen, the glossary comes before the keys. */
function helpSections(screen: State['screen'], first: readonly KeyScope[]): readonly HelpSection[] {
  const keys = keySections(screen, first);
  const terms = {
    heading: 'Words of Paxos',
    // `glossaryText` adds where the term appears on the run screen. That is of no use in the playground.
    lines: glossary.map((term) => ({
      keys: term.word,
      text: screen === 'play' ? term.text : glossaryText(term),
    })),
  };
  const properties = { heading: 'Properties that paxos-tui checks', lines: propertyHelp };
  if (screen === 'play')
    return [...keys, { heading: 'What the playground shows', lines: playWordHelp }, terms, properties];
  return [
    ...(screen === 'home' ? [terms, ...keys, typingHelp] : [...keys, typingHelp, terms]),
    properties,
    {
      heading: 'Commands (type : first)',
      lines: commandUsage.map((form) => ({ keys: form, text: commandNotes.get(form) ?? faultUsageNote(form) })),
    },
    { heading: 'Words that you can use in commands', lines: commandWordHelp },
    { heading: 'Marks and words', lines: symbolHelp },
    { heading: 'Terms used in a replicated log', lines: logWordHelp },
    { heading: 'Terms used in an atomic broadcast', lines: broadcastWordHelp },
  ];
}

/** The explanation of a term in one line. `wrappedHelpLine` wraps it later. */
const glossaryText = ({ text, screenLocation }: GlossaryTerm): string =>
  screenLocation === undefined ? text : `${text} ${screenLocation}.`;
