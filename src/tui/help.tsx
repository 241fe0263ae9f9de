/** The help: keys, commands, marks, and the terms that the screens use. The user searches the help by typing. */
import { Box, Text } from 'ink';
import { Line } from './parts/rows.js';
import { type Glyphs, looks } from './terminal/look.js';
import { widthOf, wrapText } from './terminal/width.js';
import { ScrollingRows } from './parts/page-view.js';
import { propertyTerms } from '../checker/verdict/verdict.js';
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
  if (text !== '' && widthOf(keys) < width) return texts.map((row, at) => ({ keys: at === 0 ? keys : ' ', text: row }));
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
      'in the diagram, the dot marks the node that acts. The arrow is a message that arrived, and "3►" stands for ' +
      '3 such messages',
    hint: 'arrows',
  },
  {
    keys: '▷ ✕',
    text: 'in the diagram, the hollow arrow is a message in flight, and the cross is one that was lost or refused',
    hint: 'arrows',
  },
  {
    keys: '○',
    text:
      'in the last line of the diagram, a node that waits for a timer; the text beside it gives the longest ' +
      'possible wait',
  },
  { keys: '░ ┊', text: 'in the diagram, a node is shaded while it is down, and dotted while it is paused' },
  { keys: '═══', text: 'in the diagram, a value was chosen, or the leader changed' },
];

const symbolHelp: readonly HelpLine[] = [
  { keys: 'L', text: 'leader of a replicated log or an atomic broadcast: the node that proposes' },
  {
    keys: 'E',
    text:
      'the node that was elected to assign the roles: proposer, acceptor or learner. This "ring election" takes ' +
      'place before Paxos starts, and is not part of Paxos. Its winner is not a leader, and may be a learner',
  },
  {
    keys: 'START',
    text: 'the message with which the winner of the ring election tells all nodes that Paxos can begin',
  },
  { keys: 'pid', text: "the process id: the operating system's number for the node's process" },
  {
    keys: 'acks',
    text:
      'acknowledgements: messages that only confirm that another message arrived. To see them in the list of ' +
      'messages, type ":level debug"',
  },
  { keys: 'no receiver', text: "the message was not delivered, because the receiver's process was down" },
  { keys: 'x', text: 'the process is gone: stopped, killed or crashed' },
  { keys: 'z', text: 'the process is paused' },
  { keys: '-', text: 'the process has not started yet: the preset starts it later' },
  { keys: '?', text: 'the node has not reported anything yet' },
  { keys: 'acceptor?', text: 'the node will be an acceptor, but has not been told its role yet' },
  { keys: 'in, out', text: 'messages that the node received and sent' },
  { keys: 'side 1 of 2', text: 'which side of a network partition the node is on' },
  {
    keys: 'in 6 s',
    text: 'the node will send its next request within 6 s',
  },
  { keys: 'retry 6s', text: 'the node got no answer, and will send its message again within 6 s' },
  { keys: 'wait 6s', text: 'the node waits for a timer that fires within 6 s, for example to start an election' },
  {
    keys: 'sent token 10',
    text:
      'the node has passed on a message that names node 10 as a candidate. ' +
      'This is part of the ring election, which is explained under "E"',
  },
  { keys: 'asks 55', text: 'the client asks for the value 55 to be decided' },
  { keys: 'safe', text: 'no property was violated so far' },
  { keys: 'unknown', text: 'safety cannot be checked, because some events of the run are missing' },
  ...diagramHelp,
];

const logWordHelp: readonly HelpLine[] = [
  { keys: 'member', text: 'the role of a replica that belongs to the cluster and votes, but does not lead' },
  {
    keys: 'decided, executed',
    text:
      'in a replicated log, these columns show the number of the last such slot, not a count. Slots start at 0, so ' +
      'they show 3 when the header says "4 slots decided"',
  },
  {
    keys: 'history',
    text:
      'this column shows a hash of all commands that the replica has executed. Replicas that executed the same ' +
      'slots have the same hash',
  },
  { keys: 'cas', text: 'compare-and-set: "cas KEY OLD NEW" sets KEY to NEW only if its value is OLD' },
  { keys: 'invoked', text: 'a client invokes an operation when it first sends it to the cluster' },
  { keys: 'pending', text: 'operations that a client has sent, and that have no answer yet' },
  {
    keys: 'throughput',
    text: 'the number of operations that are answered per second (or of slots decided, if it says "slots/s")',
  },
  {
    keys: 'latency',
    text:
      'the time from sending an operation to its answer. Half of the operations take at most the time "p50", and ' +
      '99% take at most "p99"',
  },
  {
    keys: 'redirect',
    text: 'a replica that does not lead tells a client which replica leads, or that it knows no leader',
  },
  {
    keys: 'bootstrap-probe',
    text:
      'before it forms a new cluster, the replica with the lowest id asks the others whether a cluster exists ' +
      'already',
  },
  {
    keys: 'bootstrap-empty',
    text: 'the answer to a bootstrap-probe from a replica that has an empty disk and knows of no cluster',
  },
  { keys: 'catch-up', text: 'a message that asks other nodes for decisions that the sender may have missed' },
  { keys: 'catching up', text: 'the node is behind, and is fetching the decisions that it missed' },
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
      'a node sends a message once to a group, such as all acceptors, and the network copies it to each node of the ' +
      'group. The presets named "multicast" run an atomic broadcast in this way',
  },
  {
    keys: 'acked',
    text:
      "in an atomic broadcast, this column shows how many of a client's values the leader has acknowledged as " +
      'decided',
  },
  {
    keys: 'known',
    text:
      'in an atomic broadcast, this column shows how many decisions an acceptor knows without a gap. "40" means ' +
      'slots 0 to 39. It may be far below the count in the header: an acceptor learns of decisions after the ' +
      'leader, and the column changes only when the acceptor sends its next status message',
  },
  {
    keys: 'top',
    text:
      'in an atomic broadcast, this column shows where an acceptor\'s unused slots begin. "42" means that all slots ' +
      'from 42 on are unused',
  },
  {
    keys: '1 check pending',
    text:
      'one of the three checks below has no result yet, for example because a learner has not printed all values ' +
      'yet',
  },
  {
    keys: 'same order',
    text: 'a check of an atomic broadcast: all learners must print the same values in the same order',
  },
  {
    keys: 'only proposed',
    text:
      'a check of an atomic broadcast: learners may print only values that clients proposed, and only once for each ' +
      'proposal',
  },
  {
    keys: 'all learned',
    text: 'a check of an atomic broadcast: every live learner must print every proposed value',
  },
];

const commandWordHelp: readonly HelpLine[] = [
  { keys: 'NODE, FROM, TO', text: 'nodes (a3 a4), a role (acceptors), or all' },
  { keys: 'TYPE', text: 'a message type, such as "promise", or several with spaces between them' },
  {
    keys: 'burst',
    text:
      'lose many messages in a row. In "burst 5% leave 25%", each message has a 5% chance to start a burst, ' +
      'and a 25% chance to end one. Add "lose 80%" to lose only 80% of the messages in a burst',
  },
  {
    keys: 'load 100 64b 20%',
    text: 'each client runs 100 operations at a time. An operation has 64 bytes, and 20% of the operations are reads',
  },
  { keys: 'mend, heal', text: '"mend" repairs one cut link; "heal" ends all network faults' },
  { keys: 'hold, release', text: '"hold" makes messages wait; "release" delivers them' },
  {
    keys: 'crash, spare',
    text: '"crash" schedules a crash at a step of the protocol; "spare a3" cancels the crash of a3',
  },
  {
    keys: 'lie, honest',
    text: '"lie" makes a disk confirm writes but lose them in a crash; "honest" ends this fault',
  },
  { keys: 'before-persist', text: 'crash before the node has written its new state to disk' },
  { keys: 'torn', text: 'crash when the node has written only part of its new state to disk' },
  { keys: 'after-persist', text: 'crash after the node has written its new state to disk, but before it replies' },
  { keys: 'before-send', text: 'crash before the node sends a message of the given type' },
];

const playWordHelp: readonly HelpLine[] = [
  {
    keys: '1.Amy',
    text:
      "Amy's ballot in round 1. A later round makes a higher ballot. Within a round, the friend who comes " +
      'later in the Friends table has the higher ballot',
  },
  { keys: 'promised', text: 'the friend rejects all ballots below this one, even after a crash' },
  { keys: 'accepted', text: 'the last proposal that the friend voted for; the friend includes it in every promise' },
  { keys: 'knows', text: 'the friend knows the decision, from a quorum of votes or from another friend' },
  { keys: 'x z !', text: 'x: crashed; z: paused; !: lost its disk, so it neither votes nor proposes' },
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
 * For each screen, the groups of key bindings that its help lists, including those of the views that open from the
 * screen. The playground's help omits the group 'pages', which reuses many of the playground's keys. The keys of yes/no
 * prompts are omitted too, since each prompt shows its own keys.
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
    { keys: 'completion', text: 'Tab completes the last word; Up and Down bring back earlier input' },
    {
      keys: 'editing',
      text: 'as in a shell: ctrl-a and ctrl-e go to the start and end; ctrl-w deletes a word, ctrl-u all to the left',
    },
  ],
};

/** The help's labels for the views in which some keys have a different meaning than on the main screen of a run. */
const viewNames: { readonly [Scope in KeyScope]?: string } = {
  faults: 'In the faults panel',
  held: 'In the list of held messages',
  pages: 'On a page',
  evidence: 'In the evidence of a violation',
  guide: 'In a guided run',
};

/**
 * Builds the help lines for a screen's keys, one line per binding. If a key has other meanings in other views, its line
 * lists those meanings too. The keys of the views in `first` come first.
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
      const which = shared.length < line.keys.length ? ` (${keysText(shared)})` : '';
      if (shared.length > 0) line.texts.push(`${place ?? 'Elsewhere'}${which}: ${label}`);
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

/** Sections of the help. On the home screen the terms come first, on other screens the keys. */
function helpSections(screen: State['screen'], first: readonly KeyScope[]): readonly HelpSection[] {
  const keys = keySections(screen, first);
  const terms = {
    heading: 'Words of Paxos',
    // The playground's help omits "Where to see it", since those hints refer to the panes and keys of the run screen.
    lines: [...glossary, ...propertyTerms].map((term) => ({
      keys: term.word,
      text: screen === 'play' ? term.text : glossaryText(term),
    })),
  };
  if (screen === 'play') return [...keys, { heading: 'What the playground shows', lines: playWordHelp }, terms];
  return [
    ...(screen === 'home' ? [terms, ...keys, typingHelp] : [...keys, typingHelp, terms]),
    {
      heading: 'Commands (type : first)',
      lines: commandUsage.map((form) => ({ keys: form, text: commandNotes.get(form) ?? faultUsageNote(form) })),
    },
    { heading: 'Words that you can use in commands', lines: commandWordHelp },
    { heading: 'Marks and words', lines: symbolHelp },
    { heading: 'Words of a replicated log', lines: logWordHelp },
    { heading: 'Words of an atomic broadcast', lines: broadcastWordHelp },
  ];
}

/** The explanation of a term in one line. `wrappedHelpLine` wraps it later. */
const glossaryText = ({ text, screenLocation }: GlossaryTerm): string => `${text} Where to see it: ${screenLocation}.`;
