/** The entries of the home screen: lessons, presets, scenarios, broken versions, saved files and running clusters. */
import { exampleVotes } from '../../views/words/typed-votes.js';
import { exampleProtocols } from '../basics/example-protocols.js';
import type { PresetEntry } from '../../preset/list.js';
import type { Question } from '../../sim/play/questions.js';
import { mainPresets, presetsWithTries } from '../basics/main-presets.js';
import { type PresetSketches, sketchPresets } from './preset-sketches.js';
import type { HomeEntry } from '../../tui/state/menu.js';
import { type GlossaryTerm, glossary, questionAbout } from '../../views/words/glossary.js';
import type { Installation } from '../basics/installation.js';
import { isInBrowser } from '../../system/platform.js';

/**
 * The presets in teaching order, one new idea each. We begin with a replicated log, since many users already know one.
 */
const lessonPresets = [
  ...['replicas', 'run', 'run3', 'run2', 'duel', 'minority', 'crash-phase-1'],
  ...['proposer-0-fails-after', 'skip-slot', 'reconfigure', 'multicast'],
];

/** The smallest preset in which a quorum is less than all acceptors. */
const firstPreset = 'run3';

/** These play themselves. */
const demoPresets = [
  { name: 'adopt', summary: 'demo: tea beats milk' },
  { name: 'failover', summary: 'demo: two leaders die' },
];

const tutorialScenarios = [
  {
    scenario: 'case-1',
    title: 'Case 1: a value is chosen',
    who: 'A majority accepted the value. Any later quorum includes one of these acceptors, so the value is final.',
  },
  {
    scenario: 'case-2',
    title: 'Case 2: a promise reports a value',
    who: 'One promise reports a value. That value may already be chosen, so the next proposer must propose it.',
  },
  {
    scenario: 'case-3',
    title: 'Case 3: the promises report no value',
    who: 'The next proposer may propose its own value, since no acceptor in its quorum has accepted anything.',
  },
] as const;

const challengeTitles = [
  { name: 'break-promises', title: 'Exploit a bug: get two values chosen' },
  { name: 'find-the-rule', title: 'Find the broken rule' },
  { name: 'endless-duel', title: 'Make two proposers outbid each other' },
] as const;

const lectures = [
  { file: 'duel', title: 'Two proposers in a duel' },
  { file: 'leader', title: 'A leader that dies' },
  { file: 'takeover', title: 'A new leader fills the log' },
  { file: 'disk', title: 'A disk that forgets' },
] as const;

/** The folders of presets, in their order. A family that is not listed gets a folder after these. */
const presetFolders: { readonly [Family in PresetEntry['family']]?: string } = {
  decrees: 'More single decisions',
  log: 'More replica scenarios',
};

const playByHandText =
  'Five friends use Paxos to choose a film. You deliver, drop or duplicate each message, and can undo any step.';

/** Returns the entries that can be listed without reading any file, so that the first frame can show them. */
export function builtInEntries(
  presets: readonly PresetEntry[],
  sketches: PresetSketches = new Map(),
): readonly HomeEntry[] {
  const entryOf = ({ name, title, teaches }: PresetEntry, section: 'Run' | 'Learn', group: string): HomeEntry => {
    const tried = presetsWithTries.find((each) => each.name === name);
    return {
      section,
      group,
      name,
      title,
      teaches: [teaches],
      ...tried,
      ...demoPresets.find((each) => each.name === name),
      ...sketches.get(name),
      isSelectedFirst: section === 'Run' && name === firstPreset,
      target: { type: 'preset', name, isSimulated: isInBrowser },
    };
  };
  const named = (names: readonly string[]) => names.flatMap((name) => presets.filter((preset) => preset.name === name));
  const main = named([...mainPresets, ...demoPresets].map(({ name }) => name));
  return [
    ...main.map((preset) => entryOf(preset, 'Run', '')),
    ...presets
      .filter((preset) => !main.includes(preset))
      .toSorted((a, b) => familyIndex(a) - familyIndex(b) || Number(a.family > b.family) - Number(a.family < b.family))
      .map((preset) => entryOf(preset, 'Run', presetFolders[preset.family] ?? `More ${preset.family} runs`)),
    ...(isInBrowser ? [] : exampleProtocols.map(exampleEntry)),
    {
      section: 'Learn',
      group: '',
      name: '',
      title: 'Ten minutes: what Paxos guarantees',
      words: 'tutorial, introduction, how do I start, run it on my laptop, show me how it works, see it in action',
      teaches: [
        'You solve small tasks. They teach what a ballot is for, why a majority is enough, and what a node must ' +
          'remember when it restarts.',
        'No prior knowledge needed. Press ] for the next task, [ for the previous one.',
      ],
      target: { type: 'step', name: 'ballot' },
    },
    {
      section: 'Learn',
      group: '',
      name: '',
      title: 'Next lesson: agreeing on many commands',
      teaches: [
        'Three more tasks. They show who becomes leader, who may vote, and why all ' +
          'nodes get the commands in the same order.',
      ],
      target: { type: 'step', name: 'new-leader' },
    },
    {
      section: 'Learn',
      group: '',
      name: '',
      title: 'Practice: be the node',
      words: 'quiz, exercise, exam, test myself, practise',
      teaches: [
        'Twelve questions from runs with duels, loss and crashes. You predict the move of a node, and see what a ' +
          'wrong move breaks.',
      ],
      target: { type: 'step', name: 'practice' },
    },
    {
      section: 'Learn',
      group: '',
      name: '',
      title: 'Start from votes: can this state happen?',
      words: 'exam, homework, problem set, reachable, possible state, acceptor states',
      teaches: [
        'Type the votes of the acceptors, as an exam gives them. You learn whether Paxos can reach this state, ' +
          'whether a value is chosen, and what a new proposer must propose.',
        'Then step back through the run that leads there, or play on.',
      ],
      target: { type: 'votes', votes: exampleVotes, promised: null },
    },
    ...tutorialScenarios.map(({ scenario, title, who }) => ({
      section: 'Learn' as const,
      group: 'Three cases, step by step',
      name: '',
      title,
      teaches: [who, playByHandText],
      target: { type: 'play', scenario } as const,
    })),
    ...lectures.map(({ file, title }) => ({
      section: 'Learn' as const,
      group: 'Lectures, to present or to read',
      name: '',
      title,
      teaches: ['Press Right to continue, Left to go back, and q to end the lecture.'],
      target: { type: 'lecture', file, step: 0 } as const,
    })),
    ...named(lessonPresets).map((preset) =>
      entryOf(preset, 'Learn', `${isInBrowser ? 'Clusters' : 'Real clusters'}, in teaching order`),
    ),
    {
      section: 'Play by hand',
      group: '',
      name: '',
      title: 'Deliver each message yourself',
      teaches: [playByHandText, 'Press ctrl-s to save your steps to a scenario file.'],
      target: { type: 'play', scenario: null },
    },
    ...challengeTitles.map(({ name, title }) => ({
      section: 'Play by hand' as const,
      group: 'Challenges',
      name,
      title,
      teaches: ['A challenge with three nodes and no hints.', 'Press ctrl-s to save your solution.'],
      target: { type: 'step', name } as const,
    })),
  ];
}

function exampleEntry({
  name,
  title,
  teaches,
  nodeCount,
  clientCount,
  thingsToTry,
}: (typeof exampleProtocols)[number]) {
  const nodes = { role: 'node', labels: Array.from({ length: nodeCount }, (_, id) => `n${id}`) };
  return {
    section: 'Run' as const,
    group: 'Protocols like your own',
    name: '',
    title,
    thingsToTry,
    words: 'write, implement, my own protocol, example, JavaScript',
    teaches: [teaches],
    sketch:
      clientCount > 0
        ? [{ role: 'client', labels: Array.from({ length: clientCount }, (_, at) => `c${nodeCount + at}`) }, nodes]
        : [nodes],
    setup: { sizes: [], lossPercent: 0, pace: 'normal', isScripted: false } as const,
    target: { type: 'preset', name, isSimulated: false } as const,
  };
}

const familyIndex = ({ family }: PresetEntry): number => [...Object.keys(presetFolders), family].indexOf(family);

/** Returns all entries of the home screen, including the user's files and the running clusters. */
export async function loadAllEntries(
  presets: readonly PresetEntry[],
  installation: Installation,
): Promise<readonly HomeEntry[]> {
  const [{ galleries }, { readQuestions }, { listShippedScenarios }] = await Promise.all([
    import('../../protocols/galleries.js'),
    import('../scenarios/play-source.js'),
    import('../scenarios/shipped-scenarios.js'),
  ]);
  const [questions, scenarios, sketches, userEntries] = await Promise.all([
    readQuestions(installation),
    listShippedScenarios(installation.scenariosFolder),
    sketchPresets(presets, installation),
    installation.computer?.listUserEntries() ?? [],
  ]);
  return [
    ...builtInEntries(presets, sketches),
    ...questions.map(({ number, topic, question, words, answer }) => ({
      section: 'Questions' as const,
      group: topic,
      name: '',
      title: question,
      words,
      teaches: [
        answer,
        'Press Enter to see an example run. Then press "]" to see what goes wrong if the nodes break a rule.',
      ],
      target: { type: 'question', number, withoutRule: 0 } as const,
    })),
    ...glossary.map((term) => glossaryEntry(term, questions)),
    ...galleries.flatMap(({ heading: group, versions: exhibits }) =>
      exhibits.map(({ name, sentence, breaks, known }) => ({
        section: 'Break it' as const,
        group,
        name,
        title: '',
        teaches: [sentence, `The example run violates the property "${breaks}".`, ...(known ?? '').split('\n')],
        target: { type: 'exhibit', name } as const,
      })),
    ),
    ...scenarios.map(({ topic, name, rule }) => ({
      section: 'Scenarios' as const,
      group: `Scenarios: ${topic}`,
      name,
      title: '',
      teaches: [rule],
      target: { type: 'play', scenario: name } as const,
    })),
    ...userEntries,
  ];
}

function glossaryEntry(term: GlossaryTerm, questions: readonly Question[]): HomeEntry {
  const { topic, question, answer, words } = questionAbout(term);
  const entry = { section: 'Questions', group: topic, name: '', title: question, words } as const;
  const { example } = term;
  if (typeof example === 'string')
    return {
      ...entry,
      teaches: [answer, 'Press Enter to see an example run.'],
      target: { type: 'play', scenario: example },
    };
  return {
    ...entry,
    teaches: [answer, `For an example, press Enter to open the question "${questions[example - 1]?.question}"`],
    target: { type: 'question', number: example, withoutRule: 0 },
  };
}
