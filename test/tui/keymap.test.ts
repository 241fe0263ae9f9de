/** The table of keys, and the help that is generated from it. No key is listed twice, and each has a description. */
import { describe, expect, test } from 'vitest';
import type { KeyScope } from '../../src/tui/keys/key-row.js';
import { bindingsInScopes, type KeyBinding, keyBindings } from '../../src/tui/keys/keymap.js';
import { helpLines } from '../../src/tui/help.js';
import { messageNamesIn } from '../../src/views/words/message-words.js';
import { glossary } from '../../src/views/words/glossary.js';
import { broadcastScreen } from '../../src/protocols/broadcast/screen/screen.js';
import { decreesScreen } from '../../src/protocols/decrees/screen/screen.js';
import { logScreen } from '../../src/protocols/log/screen/screen.js';
import { ownScreen } from '../../src/protocols/own/screen/screen.js';
import { courseScreen } from '../../src/guests/screen/course.js';
import { hostedScreen } from '../../src/guests/screen/hosted.js';

const innermostScopes: readonly KeyScope[] = [
  'home',
  'start',
  'run',
  'pages',
  'node',
  'faults',
  'held',
  'help',
  'input',
  'question',
  'play',
  'in-flight',
  'friends',
];

const promptScopes: readonly KeyScope[] = ['help', 'input', 'question'];

/** Returns the keys that have more than one binding in `table`. */
function doubled(table: readonly KeyBinding[]): readonly string[] {
  const keys = table.flatMap((binding) => binding.keys);
  return keys.filter((key, index) => keys.indexOf(key) !== index);
}

describe('the table of keys', () => {
  test.each(innermostScopes)('no key has two bindings in %s', (scope) => {
    expect(doubled(bindingsInScopes(['everywhere', scope]))).toEqual([]);
  });

  test.each(['in-flight', 'friends'] as const)('no key has two bindings in the playground list %s', (scope) => {
    expect(doubled(bindingsInScopes(['everywhere', 'play', scope]))).toEqual([]);
  });

  test('no key has two bindings on the page of a node, which combines two scopes', () => {
    expect(doubled(bindingsInScopes(['everywhere', 'pages', 'node']))).toEqual([]);
  });

  test.each(['quiz', 'bug-page'] as const)('no key has two bindings in the scope %s of a question', (scope) => {
    expect(doubled(bindingsInScopes(['everywhere', scope]))).toEqual([]);
  });

  test('a key with two meanings in one scope would be found', () => {
    const [first] = keyBindings;
    expect(doubled(first === undefined ? [] : [first, first])).not.toEqual([]);
  });

  test('k moves up and never kills', () => {
    expect(bindingsInScopes(['run']).find(({ keys }) => keys.includes('k'))?.label).toBe('one line up');
  });

  test('Esc never quits', () => {
    for (const scope of innermostScopes.filter((each) => !['node', 'in-flight', 'friends'].includes(each))) {
      const esc = bindingsInScopes([scope]).find(({ keys }) => keys.includes('esc'));
      expect(esc?.label).toMatch(/^(?:close .*never quits the program|no)$/);
    }
  });

  /** Any change to a binding changes the golden file. `vitest -u` rewrites it. */
  test('the bindings of each scope match the golden file', async () => {
    const lines = innermostScopes.flatMap((scope) =>
      bindingsInScopes(['everywhere', scope]).flatMap(({ keys, label }) =>
        keys.map((key) => `${scope.padEnd(10)}${key.padEnd(11)}${label}`),
      ),
    );
    await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot('golden/keys.txt');
  });

  test.each([
    ['kill', /^(?:kill|crash) the selected/],
    ['restart', /^restart the selected \w+ with the data on its disk/],
    ['restart with an empty disk', /^restart the selected \w+ with an empty disk/],
    ['pause', /^pause the selected/],
    ['propose', /^make the selected node propose|^propose a /],
    ['deliver', /^release the selected message|^deliver the selected message, fire/],
    ['deliver all', /^release all held|^deliver all messages that have the same type/],
    ['drop', /^drop the (?:chosen|selected) message/],
    ['duplicate', /^duplicate the (?:chosen|selected) message/],
    ['undo', /^undo the last/],
    ['diagram', /^replace the (?:event log|Story pane) with a diagram of who sends what to whom/],
    ['why', /^explain why a value was chosen|^show the promises and votes/],
    ['home', /go to the home screen/],
    ['begin again', /^end this run and start it again|^start over/],
  ])('%s has the same key in a run, in its lists and in the playground', (_name, label) => {
    const keysIn = (...scopes: readonly KeyScope[]) =>
      bindingsInScopes(scopes).flatMap((binding) => (label.test(binding.label) ? binding.keys.slice(0, 1) : []));
    const ofRun = keysIn('run', 'node', 'pages', 'held');
    expect(ofRun).toHaveLength(1);
    expect(keysIn('play', 'in-flight')).toEqual(ofRun);
  });

  test('every binding says what it does', () => {
    expect(keyBindings.filter(({ label }) => label === '')).toEqual([]);
  });
});

/** If a key has several meanings, the help ends each of them with a full stop. */
const endsWithLabel = (text: string, label: string): boolean => text.endsWith(label) || text.endsWith(`${label}.`);

describe('the help', () => {
  test('names every binding, except those of questions and of the input line', () => {
    const texts = (['home', 'run', 'play'] as const).flatMap((screen) => helpLines('', screen).map(({ text }) => text));
    const meanings = texts.flatMap((text) => text.split('\n'));
    const listed = bindingsInScopes([
      ...innermostScopes.filter((scope) => !promptScopes.includes(scope)),
      'guide',
      'evidence',
    ]);
    const labelLines = listed.flatMap(({ label }) => label.split('\n'));
    expect(labelLines.filter((line) => !meanings.some((text) => endsWithLabel(text, line)))).toEqual([]);
  });

  test.each([
    ['home', []],
    ['play', []],
    ['run', []],
    ['run', ['evidence']],
    ['run', ['guide']],
  ] as const)('lists each key of the %s screen once, with %j first', { tags: 'slow' }, (screen, first) => {
    const labels = keyBindings.map(({ label }) => label);
    const keys = helpLines('', screen, first).flatMap((line) =>
      labels.some((label) => endsWithLabel(line.text, label)) ? line.keys.replaceAll('"', '').split(/, | or /) : [],
    );
    expect(keys.filter((key, index) => keys.indexOf(key) !== index)).toEqual([]);
  });

  test('begins with the keys of the evidence or of a guide only while these are open', () => {
    expect(helpLines('')[0]?.text).toBe('Diagram');
    expect(helpLines('', 'run', ['evidence'])[0]?.text).toBe('Violations');
    expect(helpLines('', 'run', ['guide'])[0]?.text).toBe('Lectures and steps');
  });

  test('gives each key one meaning in the playground', () => {
    const labels = keyBindings.map(({ label }) => label);
    const lines = helpLines('', 'play').filter(({ text }) => labels.includes(text));
    const keys = lines.flatMap((line) => line.keys.replaceAll('"', '').split(/, | or /));
    expect(keys.filter((key, index) => keys.indexOf(key) !== index)).toEqual([]);
    expect(lines.find((line) => line.keys === 'ctrl-s, s')?.text).toBe(
      'save your moves to a scenario file, which you can replay later',
    );
  });

  test('does not point to the panes and keys of a run in the playground', () => {
    const locations = glossary.flatMap(({ screenLocation }) => screenLocation ?? []);
    const pointsToRun = (text: string): boolean =>
      /[Pp]ress [d4B]\b/.test(text) || locations.some((location) => text.includes(location));
    expect(helpLines('', 'play').filter(({ text }) => pointsToRun(text))).toEqual([]);
  });

  test.each([
    ...['history', 'member', 'cas', 'pending', 'throughput', 'latency', 'invoked', 'executed', 'redirect', 'pid'],
    ...['bootstrap-probe', 'bootstrap-empty', 'atomic broadcast', 'multicast', 'done', 'acks', 'catching up'],
    ...['catch-up', 'no receiver', 'output OK so far', 'START'],
  ])('has an entry for "%s"', (word) => {
    expect(helpLines(word).flatMap(({ keys }) => keys.split(', '))).toContain(word);
  });

  test('explains every message and every column of the node table', () => {
    const terms = helpLines('').flatMap(({ keys }) => keys.split(', '));
    const messages = (['decrees', 'log', 'broadcast'] as const).flatMap(messageNamesIn);
    const screens = [decreesScreen, logScreen, broadcastScreen, ownScreen, hostedScreen, courseScreen];
    const columns = screens.flatMap((screen) => [...screen.columns(160), ...screen.clientColumns(160)]);
    const shown = [...messages, ...new Set(columns.map(({ title }) => title.trim()))];
    // The words in the column "state" have entries of their own.
    expect(shown.filter((term) => !['', 'state', ...terms].includes(term))).toEqual([]);
  });

  test('says what a key does in each view', () => {
    expect(helpLines('cleanly')[1]?.text.split('\n')).toEqual([
      'stop the selected node, and let it shut down cleanly.',
      'In the faults panel, press x to end the selected fault. A dead node restarts from its disk, and a paused node resumes.',
      'In the list of held messages, press x to drop the selected message.',
    ]);
  });

  test('is searched by all words that are typed', () => {
    const found = helpLines('node kill').filter((line) => line.keys !== '');
    expect(found.map((line) => line.keys)).toContain('X');
    expect(found.map((line) => line.keys)).not.toContain('w');
    expect(helpLines('no such zebra')).toEqual([]);
    for (const [word, key] of [
      ['loss', 'l'],
      ['loss', 'L'],
      ['details', 'Enter'],
    ] as const) {
      expect(helpLines(word).map((line) => line.keys)).toContain(key);
    }
  });

  test.each([
    ...['decree', 'ballot', 'promise', 'accept', 'quorum', 'majority', 'pre-empted', 'chosen', 'decided', 'learner'],
    ...['leader', 'slot', 'lag', 'no-op', 'incarnation', 'certificate', 'p2a', 'replica', 'follower'],
  ])('explains %s in two to four sentences, and says where to see it', (word) => {
    const [line] = helpLines(word).filter(({ keys }) => keys.split(/,? /).includes(word));
    const { text, screenLocation } = glossary.find((term) => term.word === line?.keys) ?? expect.fail('no such term');
    expect(`${text} `).toMatch(/^(?:(?:[^.]|\.\w)+\. ){2,4}$/);
    // "chosen" is the only one of these terms without a place on the screen.
    expect(line?.text).toBe(word === 'chosen' ? text : `${text} ${screenLocation}.`);
  });

  test.each(['home', 'run', 'play'] as const)('explains the arrows of the diagram on the %s screen', (screen) => {
    expect(helpLines('arrow', screen).map(({ keys }) => keys)).toEqual(expect.arrayContaining(['● ►', '▷ ✕']));
  });

  test('begins with the glossary on the home screen, but not in a run', () => {
    expect(helpLines('', 'home')[0]?.text).toBe('Words of Paxos');
    expect(helpLines('')[0]?.text).not.toBe('Words of Paxos');
  });
});

test.each(['O', 'o', 'X', ',', 'Tab'])('a search of the help for the key %s lists that key first, and once', (key) => {
  const lines = helpLines(key);
  expect(lines[1]?.keyNames).toContain(key);
  expect(lines.filter(({ keyNames }) => keyNames?.includes(key))).toHaveLength(1);
});
