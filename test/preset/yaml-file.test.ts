/** Users' presets in YAML, and the error for a file with one mistake. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { loadPreset } from '../../src/preset/load.js';

const validNames = 'p0, a1 to a3, l4, c5 to c6, proposers, acceptors, learners, clients';

const presetsFolder = fileURLToPath(new URL('../../presets', import.meta.url));

/** A valid preset. The line numbers in the expected errors below refer to it. */
const good = `title: Mine
teaches: Something
nodes: { proposers: 1, acceptors: 3, learners: 1 }
clients:
  - { value: 55, proposer: 0 }
  - value: yes
    proposer: 7
    after: 1.5s
transport:
  ports: 21000
faults:
  - at: 2s
    restart: 2
    wipe: true
expect: { outcome: decided, within: 10s }
`;

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(path.join(tmpdir(), 'paxos-tui-test-'));
});
afterAll(() => rm(folder, { recursive: true }));

async function load(text: string | Uint8Array, name = 'mine.yaml') {
  const file = path.join(folder, name);
  await writeFile(file, text);
  const result = await loadPreset(file, { presetsFolder, overrides: [] });
  return result.ok ? result : { ok: false, reason: result.reason.replaceAll(/^.*\/(?=mine\.yaml:)/gm, '') };
}

describe('a user’s file is loaded as a preset', () => {
  test('values stay text as written, ports are consecutive, and ids ascend through the roles', async () => {
    const result = await load(good);
    expect(result).toMatchObject({
      ok: true,
      preset: {
        title: 'Mine',
        configuration: { proposers: [0], acceptors: [1, 2, 3], learners: [4], clients: [5, 6] },
        clients: [
          { node: 5, value: '55', proposerIndex: 0, afterMs: 0 },
          { node: 6, value: 'yes', proposerIndex: 7, afterMs: 1500 },
        ],
        storage: 'disk',
        pace: 'normal',
        events: [{ atMs: 2000, action: { type: 'restart', node: 2, wipe: true } }],
        expect: { outcome: 'decided', withinMs: 10_000 },
      },
    });
    expect(result).toHaveProperty('preset.ports.6', { node: 6, port: 21_006 });
  });

  test('nodes may be named as the screen shows them', async () => {
    const named = await load(
      good.replace('restart: 2', 'restart: a2').replace('transport:', 'partition: [[p0, a1], [a2]]\ntransport:'),
    );
    expect(named).toMatchObject({
      preset: { events: [{ atMs: 2000, action: { type: 'restart', node: 2, wipe: true } }], groups: [[0, 1], [2]] },
    });
  });

  test('the default expectation is a decision, and the default time limit is ten seconds', async () => {
    for (const [line, outcome] of [
      ['', 'decided'],
      ['expect: { outcome: undecided }', 'undecided'],
    ]) {
      const text = good.replace(/expect.*/, line ?? '');
      expect(await load(text)).toMatchObject({ preset: { expect: { outcome, withinMs: 10_000 } } });
    }
  });

  test('with carriage returns and a byte order mark', async () => {
    expect((await load(`\uFEFF${good.replaceAll('\n', '\r\n')}`)).ok).toBe(true);
  });
});

const refusals: readonly [what: string, from: string | RegExp, to: string, reason: string][] = [
  ['a bad duration', '2s', 'soon', '12: faults[0].at: expected a duration such as 500ms or 2s, found "soon"'],
  ['a bare number as duration', '2s', '2', '12: faults[0].at: expected a duration such as 500ms or 2s, found 2'],
  ['an unknown key', 'transport:', 'transprt:', '9: transprt: unknown key; did you mean transport?'],
  [
    'an unknown key with no similar key',
    'ports: 21000',
    'colour: red',
    '10: transport.colour: unknown key (known: type, ports)',
  ],
  ['a missing key', /title.*\n/, '', '1: title is missing; expected a title on one line, at most 200 characters'],
  [
    'a missing section',
    /nodes.*\n/,
    '',
    '1: nodes is missing; expected "key: value" pairs (the keys are proposers, acceptors, learners)',
  ],
  ['a missing inner key', ', learners: 1', '', '3: nodes.learners is missing; expected a whole number from 1 to 64'],
  [
    'a client without a value',
    'value: 55, ',
    '',
    '5: clients[0].value is missing; expected a value of 1 to 1000 characters, ' +
      'or null (then you type the value during the run)',
  ],
  [
    'a fractional number of acceptors',
    'acceptors: 3',
    'acceptors: 2.5',
    '3: nodes.acceptors: expected a whole number from 1 to 64, found 2.5',
  ],
  [
    'too many acceptors',
    'acceptors: 3',
    'acceptors: 65',
    '3: nodes.acceptors: expected a whole number from 1 to 64, found 65',
  ],
  [
    'text for a number',
    'acceptors: 3',
    'acceptors: three',
    '3: nodes.acceptors: expected a whole number from 1 to 64, found "three"',
  ],
  [
    'a node that is not there',
    'restart: 2',
    'restart: 7',
    `13: faults[0].restart: there is no node 7. Valid names: ${validNames}`,
  ],
  [
    'a label with the wrong role',
    'restart: 2',
    'restart: p2',
    `13: faults[0].restart: there is no node p2. Valid names: ${validNames}`,
  ],
  [
    'a label of a node that is not there',
    'restart: 2',
    'restart: a7',
    `13: faults[0].restart: there is no node a7. Valid names: ${validNames}`,
  ],
  [
    'neither a number nor a label',
    'restart: 2',
    'restart: Amy',
    `13: faults[0].restart: there is no node Amy. Valid names: ${validNames}`,
  ],
  [
    'a key whose name is nearly right',
    'learners: 1',
    'learner: 1',
    '3: nodes.learner: unknown key; did you mean learners?',
  ],
  [
    'wipe without restart',
    'restart: 2',
    'kill: 2',
    '12: faults[0]: "wipe" works only together with "restart". Add "restart: 3" (or another node) to this fault, ' +
      'or remove "wipe"',
  ],
  [
    'a value that is not a boolean',
    'wipe: true',
    'wipe: maybe',
    '12: faults[0]: beside "restart", "wipe" must be true or false, found "maybe"',
  ],
  ['an unknown outcome', 'decided', 'chosen', '15: expect.outcome: expected one of decided, undecided, found "chosen"'],
  [
    'a list for a mapping',
    /nodes: .*/,
    'nodes: [1, 3, 1]',
    '3: nodes: expected "key: value" pairs (the keys are proposers, acceptors, learners), found a list of 3 items',
  ],
  [
    'a mapping for a list',
    /faults:\n {2}- at/,
    'faults:\n    at',
    '11: faults: expected a list of faults, found a mapping (key: value)',
  ],
  ['a duplicate key', 'teaches:', 'title:', '2: duplicate key "title"'],
  [
    'nesting that is too deep',
    'Something',
    '['.repeat(1_000),
    ' the lists and settings in this file are nested more than 40 levels deep',
  ],
  ['a tag', 'Something', '!code x', '2: this is not valid YAML: Unresolved tag: !code'],
  [
    'an alias',
    'Something',
    '&a x\nlesson: *a',
    '3: YAML reads *a as a reference to another value (an alias). Presets cannot use aliases. ' +
      'Write the value itself. If you meant plain text, put it in quotes',
  ],
  [
    'a lone surrogate',
    'Something',
    '"\\ud800 x"',
    '2: this text has a \\u escape that is not a complete Unicode character. Type the character itself instead',
  ],
  ['a tab', '  ports: 21000', '\tports: 21000', '10: this is not valid YAML: Tabs are not allowed as indentation'],
  [
    'a no-break space',
    'title: Mine',
    'title:\u00a0Mine',
    '1: this is not valid YAML: this line has a no-break space, which only looks like a normal space. ' +
      'Retype the spaces in this line',
  ],
  [
    'a Markdown code fence',
    'title: Mine',
    '```yaml\ntitle: Mine',
    '1: this is not valid YAML: the line that begins with ``` is not part of the preset; remove that line',
  ],
  [
    'a brace that stays open',
    'within: 10s }',
    'within: 10s',
    '16: this is not valid YAML: a closing } is missing, or a line is not indented enough',
  ],
  [
    'a bracket that stays open',
    'within: 10s }',
    'within: 10s }\nquirks: [forgets-promise',
    '17: this is not valid YAML: a closing ] is missing, or a line is not indented enough',
  ],
  [
    'ports beyond 65535',
    '21000',
    '65530',
    '10: transport.ports: the cluster needs 7 ports (65530 to 65536), ' + 'but the highest possible port is 65535',
  ],
  [
    'a list of too few ports',
    '21000',
    '[1, 2]',
    '10: transport.ports: expected 7 ports (one port for each node, including the clients), found 2',
  ],
  ['a port twice', '21000', '[1, 2, 3, 4, 5, 6, 2]', '10: transport.ports[6]: port 2 is listed twice'],
];

describe('a mistake is refused in one sentence with file, line, path, expectation and what was found', () => {
  test.each(refusals)('%s', async (_, from, to, reason) => {
    const text = good.replace(from, to);
    expect(text).not.toBe(good);
    expect(await load(text)).toEqual({ ok: false, reason: `mine.yaml:${reason}` });
  });

  test('several mistakes are reported at once', async () => {
    const ofShape = good
      .replace('acceptors: 3', 'acceptors: three')
      .replace('after: 1.5s', 'after: 2')
      .replace('at: 2s', 'at: soon');
    expect(await load(ofShape)).toEqual({
      ok: false,
      reason: [
        'mine.yaml:3: nodes.acceptors: expected a whole number from 1 to 64, found "three"',
        'mine.yaml:8: clients[1].after: expected a duration such as 500ms or 2s, found 2',
        'mine.yaml:12: faults[0].at: expected a duration such as 500ms or 2s, found "soon"',
      ].join('\n'),
    });
    const ofSense = good.replace('21000', '65530').replace('restart: 2', 'restart: 9');
    expect(await load(ofSense)).toEqual({
      ok: false,
      reason: [
        'mine.yaml:10: transport.ports: the cluster needs 7 ports (65530 to 65536), ' +
          'but the highest possible port is 65535',
        `mine.yaml:13: faults[0].restart: there is no node 9. Valid names: ${validNames}`,
      ].join('\n'),
    });
  });

  test('an empty file, a list, binary data, and a file that is too large', async () => {
    const top =
      'title, teaches, captions, lesson, nodes, clients, transport, storage, pace, headless, seed, loss, rules, ' +
      'partition, crashes, faults, quirks, expect';
    expect(await load('')).toEqual({ ok: false, reason: 'mine.yaml: is empty' });
    expect(await load('# later\n')).toEqual({ ok: false, reason: 'mine.yaml: is empty' });
    expect(await load('- 1')).toEqual({
      ok: false,
      reason: `mine.yaml:1: expected "key: value" pairs (the keys are ${top}), found a list of 1 item`,
    });
    expect(await load('a\0b')).toEqual({
      ok: false,
      reason: 'mine.yaml: expected a text file, found binary data; if it is text, save it as UTF-8',
    });
    const long = new Uint8Array(1024 * 1024 + 1);
    expect(await load(long)).toEqual({
      ok: false,
      reason: 'mine.yaml: this file is too large (1048577 bytes); the limit is 1 MiB',
    });
  });
});

describe('a name that is neither preset nor file', () => {
  test.each([
    ['rnu2', 'there is no preset named "rnu2"; did you mean run2?'],
    ['nonsense', 'there is no preset named "nonsense"; run "paxos-tui presets" for a list'],
    ['./mine.yaml', './mine.yaml: there is no such file'],
    ['mine.yaml', 'mine.yaml: there is no such file'],
    ['presets', 'presets: this is a folder. To start the cluster in it, run: paxos-tui presets/adopt.yaml'],
    ['/dev/null', '/dev/null: is not a file'],
    ['../no-presets-here', '../no-presets-here: there is no such file'],
  ])('%s', async (name, reason) => {
    expect(await loadPreset(name, { presetsFolder, overrides: [] })).toEqual({
      ok: false,
      reason,
    });
  });
});

test.each([
  ["version: '3'\nservices: { acceptor: { build: . } }", /^[^\n]*:1: expected a preset [^\n]*"version"[^\n]*$/],
  ['kind: Cluster\nnodes: [{ role: worker }]', /^[^\n]*:1: expected a preset [^\n]*"kind"[^\n]*$/],
  ['f: 1', /title is missing/],
  [good.replace('title', 'titel'), /did you mean title/],
  [`${good}version: 3`, /version: unknown key \(known: /],
])("another program's YAML is told from a preset with a mistake: %#", async (text, reason) => {
  const file = path.join(folder, 'other.yml');
  await writeFile(file, text);
  expect(await loadPreset(file, { presetsFolder, overrides: [] })).toEqual({
    ok: false,
    reason: expect.stringMatching(reason),
  });
});
