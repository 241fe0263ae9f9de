/** Screens and keys of a cluster with a replicated log. */
import { describe, expect, test } from 'vitest';
import { outcomeText } from '../../../../src/tui/picture/headline.js';
import { nodeId } from '../../../../src/paxos/ballot.js';
import type { Workload } from '../../../../src/paxos/settings/workload.js';
import type { TraceRecord } from '../../../../src/schema/trace.js';
import { currentPage, plainPageText } from '../../../../src/tui/screens/page.js';
import { createLivePanes } from '../../../../src/tui/panes/live-panes.js';
import type { State } from '../../../../src/tui/state/state.js';
import { stylePattern } from '../../../../src/tui/terminal/width.js';
import { b } from '../../../checker/trace-script.js';
import { batch, c4, LogScript, r0, r1, r2, slotOf } from '../../../views/log-script.js';
import { factsOf, feedOf, misfitsOf, press, screenOf, stateAt } from '../../../tui/scene.js';
import { topPane } from '../../../../src/tui/state/view.js';

const usualLoad = { type: 'load', operations: null, outstanding: 16, bytes: 64, readsPercent: 20 } as const;
const whole = feedOf(LogScript.whole().records);
const facts = factsOf(whole);

const textOf = (state: State, feed = whole): string =>
  screenOf(state, feed, factsOf(feed)).join('\n').replace(stylePattern, '');

/** Types into the open input line. */
const typed = (state: State, text: string): State =>
  press(state, facts, ...[...text].map((character) => (character === ' ' ? 'space' : character))).state;

/** Proposes an operation with the `p` key. Returns the request, or the error message. */
function proposed(text: string, state: State = stateAt(100, 30)): unknown {
  const { state: after, commands } = press(typed(press(state, facts, 'p').state, text), facts, 'enter');
  const [command] = commands;
  if (command?.type === 'request') return command.request;
  return after.overlay?.type === 'input' ? after.overlay.problem : null;
}

/** Like `proposed`, but types the text as a `:` command. */
function commanded(text: string): unknown {
  const { state: after, commands } = press(typed(press(stateAt(100, 30), facts, ':').state, text), facts, 'enter');
  const [command] = commands;
  if (command?.type === 'request') return command.request;
  return after.overlay?.type === 'input' ? after.overlay.problem : after.slots;
}

describe('a screen of a log', () => {
  test('has the exact number of rows, and no row that is too wide', { tags: 'slow' }, () => {
    const keys = [[], ['4'], ['4', 'k', 'k'], ['4', 'f', 'z', 'enter'], ['p'], ['tab', 'tab'], ['b']];
    expect(misfitsOf(whole, nodeId(1), keys)).toEqual([]);
  });

  test('marks the leader with a letter and a word, and shows the progress of each replica', () => {
    const text = textOf(stateAt(80, 24));
    expect(text).toMatch(/L r1 +leader +up +2\.r1 +2\.r1 +5: members.* 0\.\.5$/m);
    expect(text).toMatch(/x r0 +replica +killed +1\.r0 +1\.r0 +1: 4 comman… +0\.\.1$/m);
    expect(text).toMatch(/r3 +joining +up +6$/m);
    expect(text).toMatch(/c4 +client +up +1 request done; last answer "ok"/);
    expect(outcomeText(factsOf(whole))).toMatch(/^DECIDED .* slot 5, r1 leads, membership changes at slot 13/);
  });

  test('shows no applied slot for a replica that starts from an empty snapshot', () => {
    const script = new LogScript();
    const recovered = [{ type: 'log-snapshot', slot: slotOf(0), digest: 1, text: '' }] as const;
    const boot = { type: 'boot', incarnation: 2, canVote: true, session: 1, recovered, disk: '0'.repeat(16) } as const;
    script.step(r0, boot, [], null);
    expect(feedOf(script.records).cluster.nodes.get(r0)?.replica?.lastAppliedSlot).toBeNull();
  });

  test('shows that there is no leader after the leader exits', () => {
    const script = new LogScript();
    script.leads('1.0', 0);
    script.exits(r0);
    expect(textOf(stateAt(80, 24), feedOf(script.records))).toContain('no leader');
  });

  test('shows a candidate as a role, and catching up as a state', () => {
    const script = new LogScript();
    script.leads('1.0', 0);
    script.decides('1.0', 0, batch(1, 'put x 1'), [r0, r1], [r1]);
    const asks = { type: 'send', to: [r0], message: { type: 'catch-up', from: slotOf(0) } } as const;
    script.acts(r2, asks);
    expect(textOf(stateAt(80, 24), feedOf(script.records))).toMatch(/r2 +follower +up/);
    script.hears(r2, script.acts(r0, { type: 'send', to: [r2], message: { type: 'pre-vote', nonce: 1 } }), asks);
    script.acts(r1, { type: 'scout', ballot: b('2.1'), from: slotOf(1) });
    const text = textOf(stateAt(80, 24), feedOf(script.records));
    expect(text).toMatch(/r1 +candidate +up/);
    expect(text).toMatch(/r2 +follower +catching up/);
    expect(textOf(stateAt(80, 24), feedOf(new LogScript().records))).toMatch(/r0 +follower +up/);
  });
});

describe('the slot view', () => {
  const open = (columns: number, rows: number, ...keys: string[]): State =>
    press(stateAt(columns, rows), facts, '4', ...keys).state;

  test('has a row for each slot with its ballot, command, voters, state and who applied it', () => {
    const text = textOf(open(120, 40));
    expect(text).toMatch(/slot ballot +command +acc/);
    const wide = textOf(open(160, 48));
    expect(wide).toMatch(/ 0 1\.r0 +c4 put x 1 +r0 r2 +decided +r0 r1 r2/);
    expect(wide).toMatch(/ 2 2\.r1 +c4 cas y 23 4 · from 1\.r0 +r1 r2 +decided +r1 r2/);
    expect(wide).toMatch(/ 3 2\.r1 +no-op +r1 r2 +decided/);
    expect(wide).toMatch(/ 5 2\.r1 +c4 members add 3:33+… .*snapshot r1 +r1 r2 +decided/);
  });

  test('shows a hole, and a value that is chosen although no node knows it', () => {
    const script = new LogScript();
    script.leads('1.0', 0);
    for (const voter of [r0, r2]) script.votes(voter, '1.0', 0, batch(1, 'put x 1'));
    script.votes(r2, '1.0', 2, batch(2, 'put y 1'));
    const text = textOf(open(100, 24), feedOf(script.records));
    expect(text).toMatch(/ 0 1\.r0 +put x 1 +r0 r2 +chosen/);
    expect(text).toMatch(/ 1 +unknown +hole/);
    expect(text).toMatch(/ 2 1\.r0 +put y 1 +r2 +accepted/);
  });

  test('is closed by its own key and by the key of the event log', () => {
    expect(textOf(open(80, 24))).toContain('[4 Slots]');
    expect(textOf(open(80, 24, '4'))).toContain('[2 Log]');
    expect(textOf(open(80, 24, '2'))).toContain('[2 Log]');
  });

  test('shows a batch as its size, and finds it by its last command', () => {
    const filtered = textOf(open(160, 48, 'f', ...'delete', 'enter'));
    expect(filtered).toMatch(/ 1 1\.r0 +batch of 4 /);
    expect(filtered).not.toContain('no-op');
  });

  test('is filtered by the words of its rows', () => {
    const filtered = textOf(open(160, 48, 'f', 'n', 'o', '-', 'o', 'p', 'enter'));
    expect(filtered).toMatch(/ 3 2\.r1 +no-op/);
    expect(filtered).not.toMatch(/ 0 1\.r0 +c4 put x 1/);
  });

  test('opens a slot with each command, its client and its number', () => {
    const { state } = press(open(80, 24), { ...facts, selectedSlot: 1 }, 'enter');
    const page = currentPage(state, facts);
    const text = page === null ? '' : plainPageText(page);
    expect(text).toContain('Slot 1');
    expect(text).toContain('c4 number 2: put y 2');
    expect(text).toContain('c4 number 5: delete x');
    expect(text).toContain('proposed by r0, accepted by r0 r1 r2');
    expect(text).toContain('quorums     2 for phase 1 (promises), 2 for phase 2 (votes)');
  });

  test('is refused in a single-decree cluster', async () => {
    const { feedAt } = await import('../../../tui/scene.js');
    const single = factsOf(await feedAt('run', 5_000));
    expect(press(stateAt(80, 24), single, '4').state.notice?.text).toContain('There are no slots here');
  });

  test('says how many older slots were dropped', { tags: 'slow' }, () => {
    const script = new LogScript();
    for (let slot = 0; slot < 5_200; slot++) script.votes(r0, '1.0', slot, '');
    const feed = feedOf(script.records);
    const panes = createLivePanes(feed.eventLog, feed.messages, { turningPoints: feed.turns });
    const text = screenOf(open(120, 30), feed, factsOf(feed), panes).join('\n');
    expect(text).toMatch(/slots, [\d,]+ older dropped/);
  });
});

describe('an operation', () => {
  const asked = (value: string, client: number | null = null) => ({
    type: 'propose',
    value,
    proposer: null,
    client,
    requestId: 'typed',
  });

  test.each(['put x 1', 'get x', 'delete "a b"', 'cas x (none) 1', 'append x more'])('%s is accepted', (text) => {
    expect(proposed(text)).toEqual(asked(text));
  });

  test('goes through the client that is selected', () => {
    expect(proposed('get x', stateAt(100, 30, { selected: c4 }))).toEqual(asked('get x', c4));
  });

  test.each([
    ['', /^Type an operation: put KEY VALUE; get KEY/],
    ['pt x 1', /^"pt" is not an operation \(put, get, delete, cas, append\)\. Try: put x 1$/],
    ['put x “two words”', /^This line has the quotation mark “/],
    ['put x', /^Write this operation as "put KEY VALUE"/],
    ['say hello', /^"say" is not an operation/],
    ['"put B 1"', /^Leave out the quotes around the operation, as in: put B 1$/],
    ['"get B', /^Leave out the quotes around the operation, as in: get B$/],
    ['"put k "green tea""', /^Leave out the quotes around the operation, as in: put k "green tea"$/],
    ['"members add r3"', /^Leave out the quotes around the operation, as in: members add r3$/],
    ['members add 9', /^There is no replica r9 in this cluster. The replicas are r0, r1, r2, r3\. .*joiners=2\.$/],
    ['members remove 0', /^Node 0 cannot be removed, because it is not a member. The members are r1, r2, r3\.$/],
    ['members grow', /^Expected node numbers, as in "members remove 2"/],
  ])('%s is refused before it is sent', (text, reason) => {
    expect(proposed(text)).toMatch(reason);
  });

  test.each([
    ['say cheese!', 'say say cheese!'],
    ['members of my club: 3', 'say members of my club: 3'],
    ['/history 5', 'history 5'],
  ])('in a chat, %s is sent as %s', (text, operation) => {
    const records = LogScript.whole().records.map((record): TraceRecord => {
      if (record.kind !== 'run' || record.preset.configuration.log === undefined) return record;
      const { preset } = record;
      const { configuration } = preset;
      const log = { ...configuration.log, app: 'chat' } as const;
      return { ...record, preset: { ...preset, configuration: { ...configuration, log } } as typeof preset };
    });
    const chat = factsOf(feedOf(records));
    const { commands } = press(typed(press(stateAt(100, 30), chat, 'p').state, text), chat, 'enter');
    expect(commands).toMatchObject([{ request: asked(operation) }]);
  });

  test('may be a membership change, and may also be typed as a : command', () => {
    expect(proposed('members remove 2 quorums 2+1')).toEqual(asked('members remove 2 quorums 2+1'));
    for (const text of ['members remove 2', 'propose members remove 2']) {
      expect(commanded(text)).toEqual(asked('members remove 2'));
    }
    expect(commanded('get x')).toEqual(asked('get x'));
    expect(commanded('propose put x 1')).toEqual(asked('put x 1'));
  });

  test.each([
    ['m', 'members '],
    ['members r', 'members remove '],
    ['members add ', 'members add 0 '],
    ['members remove ', 'members remove '],
    ['members remove 3 q', 'members remove 3 quorums '],
    ['get ', 'get '],
    ['get z', 'get z '],
    ['no such', 'no such'],
  ])('%s is completed by Tab', (text, completed) => {
    const { state } = press(typed(press(stateAt(100, 30), facts, 'p').state, text), facts, 'tab');
    expect(state.overlay).toMatchObject({ type: 'input', text: completed });
  });
});

describe('a fault', () => {
  test('accepts message names as the messages pane shows them, and as recordings have them', () => {
    const rulesOf = (text: string) =>
      press(typed(press(stateAt(100, 30), facts, ':').state, text), facts, 'enter').commands;
    const [named, wired] = [rulesOf('hold promises r1 -> r0'), rulesOf('hold p1b r1 -> r0')];
    expect(named).toEqual(wired);
    expect(named).toHaveLength(1);
    expect(JSON.stringify(named)).toContain('"slot-promise"');
  });

  test.each([
    ['crash r1 ', 'crash r1 '],
    ['crash r1 before-p', 'crash r1 before-persist '],
    ['crash r1 before-persist p2a', 'crash r1 before-persist p2a'],
    ['crash r1 before-persist acc', 'crash r1 before-persist accept'],
    ['crash c4 torn cli', 'crash c4 torn cli'],
    ['loss 20% of pre', 'loss 20% of pre'],
    ['loss 20% of pre-vote-', 'loss 20% of pre-vote-reply '],
  ])('%s is completed by Tab with the message types of a log', (text, completed) => {
    const { state } = press(typed(press(stateAt(100, 30), facts, ':').state, text), facts, 'tab');
    expect(state.overlay).toMatchObject({ type: 'input', text: completed });
  });

  test('without a message type shows an example that fits a log', () => {
    const { state } = press(typed(press(stateAt(100, 30), facts, ':').state, 'crash r2 torn'), facts, 'enter');
    expect(state.overlay).toMatchObject({
      problem:
        'At which message should the node crash? Add its type at the end, as in "crash r2 before-persist accept".',
    });
  });
});

describe('a load', () => {
  const begun = (change: object = {}) => ({
    type: 'load',
    operations: null,
    outstanding: 16,
    bytes: 64,
    readsPercent: 20,
    ...change,
  });

  test('is started and stopped by b', () => {
    const [command] = press(stateAt(80, 24), facts, 'b').commands;
    expect(command).toMatchObject({ request: { type: 'load', client: null, workload: begun() } });
    const script = LogScript.whole();
    script.step(c4, { type: 'load', workload: usualLoad }, [], null);
    const feed = feedOf(script.records);
    expect(textOf(stateAt(100, 30), feed)).toContain('c4: 16 at a time, 64 bytes each, 20% reads (b stops it)');
    const [end] = press(stateAt(80, 24), factsOf(feed), 'b').commands;
    expect(end).toMatchObject({ request: { type: 'load', client: null, workload: null } });
  });

  test('is stopped by b even if clients report only counts', () => {
    const script = LogScript.whole();
    const totals = { steps: 1, received: 1, sent: 1, lost: 0, refused: 0, syncs: 0, invoked: 9, answered: 7 };
    const counts = (sequence: number, workload: Workload | null): TraceRecord => {
      const told = { kind: 'counts', node: c4, incarnation: 1, sequence, atMs: 900, ...totals } as const;
      return { ...told, workload, latencies: [] };
    };
    const requestAfter = (...records: readonly TraceRecord[]): unknown => {
      const [command] = press(stateAt(80, 24), factsOf(feedOf([...script.records, ...records])), 'b').commands;
      return command?.type === 'request' && command.request;
    };
    expect(requestAfter(counts(50, usualLoad))).toMatchObject({ type: 'load', workload: null });
    expect(requestAfter(counts(50, usualLoad), counts(51, null))).toMatchObject({ type: 'load', workload: begun() });
  });

  test.each([
    ['load', { client: null, workload: begun() }],
    ['load 100 8b 50% c5', { client: 5, workload: begun({ outstanding: 100, bytes: 8, readsPercent: 50 }) }],
    ['load off', { client: null, workload: null }],
  ])('%s is understood', (text, request) => {
    expect(commanded(text)).toEqual({ type: 'load', ...request });
  });

  test.each([
    ['load r1', 'r1 is not a client: only clients can generate load.'],
    ['load 0', 'The number of pending operations must be 1 to 10000, not 0.'],
    ['load 120%', 'The share of reads must be 0 to 100 %, not 120.'],
    [
      'load much',
      '"much" is not a load option. Options look like "100" (pending operations), "64b" (bytes per operation), ' +
        '"20%" (share of reads) or "c3" (a client). "load off" stops the load.',
    ],
  ])('%s is refused', (text, reason) => {
    expect(commanded(text)).toBe(reason);
  });
});

test(':slot goes to a slot, and d is refused', () => {
  const typedSlot = typed(press(stateAt(100, 30), facts, ':').state, 'slot 3');
  const { state, commands } = press(typedSlot, facts, 'enter');
  expect([topPane(state.view) === 'slots', commands]).toEqual([
    true,
    [{ type: 'scroll', pane: 'slots', scroll: { by: 'id', id: 3 } }],
  ]);
  expect(commanded('slot 99')).toBe('Slot 99 cannot be shown: the list has only slots 0 to 5.');
  expect(press(stateAt(80, 24), facts, 'd').state.notice?.text).toContain(
    'each new command goes into a slot automatically',
  );
  expect(press(stateAt(80, 24, { selected: r1 }), facts, 'enter').state.overlay).toEqual({ type: 'node' });
});
