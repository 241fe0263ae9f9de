/** A user's protocol on real processes, run by the built program without the dashboard. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { start } from '../../cli/program.js';

const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

async function run(...words: readonly string[]) {
  const program = start(words, { cwd: folder });
  const { code } = await program.exit;
  await program.nothingLeft();
  return { code, output: program.stdout() + program.stderr() };
}

test('the Raft example runs from any folder, survives a restart, and has its states in the recording', async () => {
  const live = await run(
    'examples/raft.mjs',
    '--headless',
    '--record',
    'raft.ndjson',
    '--set',
    'faults=[{at: 700ms, restart: 1}]',
  );
  expect(live).toMatchObject({ code: 0, output: expect.stringContaining('3 of 3 requests answered') });
  expect(live.output).toMatch(/n1 +is killed[\s\S]*n1 +starts.*: role follower/);
  const pids = readFileSync(join(folder, 'raft.ndjson'), 'utf8').match(/"spawned","pid":\d+/g);
  expect(new Set(pids).size).toBe(6);
  expect(await run('replay', 'raft.ndjson', '--headless')).toMatchObject({
    code: 0,
    output: expect.stringContaining('role leader'),
  });
});

const onMessage = (body: string, more = ''): string =>
  `{ nodes: 2, create: (id, all, disk, host) => ({ id, start: () => [{ send: 'hi', to: 1 - id }],
     message() { ${body} } }), ${more} }`;

test.each([
  ['prints', onMessage("console.log('at', host.now() > 0); return [{ decide: 1 }]"), 0, '| at true'],
  ['does-nothing', onMessage(''), 4, 'nothing was checked'],
  ['disagrees', onMessage('return [{ decide: id }]'), 1, 'decided 0'],
  [
    'two-leaders',
    onMessage('this.leads = true', "invariants: { 'one leader': (all) => all.filter((n) => n.leads).length < 2 }"),
    1,
    'its state: id=',
  ],
  ['throws', onMessage('null.x'), 1, '(at throws.cjs:2, given "hi" from n'],
  [
    'unseeded',
    onMessage('this.coin = Math.random(); return [{ decide: 1 }]', 'invariants: { fine: () => true }'),
    4,
    'not deterministic',
  ],
  ['own-timer', onMessage('setInterval(() => null.x, 1)'), 4, 'set a timer of its own (at own-timer.cjs:2)'],
  ['rejects', onMessage("(async () => { throw new Error('no leader') })()"), 4, 'no leader (at rejects.cjs:2)'],
  ['hides', onMessage('return [{ decide: () => id }]'), 4, 'decided a function, which paxos-tui cannot compare'],
  ['too-large', onMessage("return [{ send: 'x'.repeat(70_000), to: 0 }]"), 4, 'but a datagram holds only 65,453'],
  ['spins', onMessage('if (id === 0) for (;;);'), 4, 'your message() function of n0 did not return within 3 s'],
  [
    'spins-later',
    onMessage('this.count = (this.count ?? 0) + 1; if (this.count > 200) for (;;); return [{ send: 1, to: id }]'),
    4,
    'did not return within 3 s (given 1 from n',
  ],
])('%s: the live run and the check of its recording agree', async (name, text, code, words) => {
  writeFileSync(join(folder, `${name}.cjs`), `module.exports = ${text};`);
  const live = await run(`${name}.cjs`, '--headless', '--record', `${name}.ndjson`);
  expect(live).toMatchObject({ code, output: expect.stringContaining(words) });
  rmSync(join(folder, `${name}.cjs`));
  const checked = await run('check', `${name}.ndjson`);
  expect(checked).toMatchObject({ code, output: expect.stringContaining(code === 0 ? 'safety holds' : words) });
});

test.each([
  ['delay: 0-200ms', 0, 'assumed: ordered links, no loss'],
  ['reorder: 50%', 1, 'the run left the assumption of ordered links with no loss'],
])('ordered links under %s', async (rule, code, words) => {
  const text = `{ paxosTuiFormat: 2, nodes: 2, assumptions: { orderedLinks: true, noLoss: true }, create: (id, to) => ({
    next: 0, start: () => id === 0 ? [...'abcdefghijklmnop'].map((send) => ({ send, to })) : [],
    message(from, value) { return [{ decide: value, slot: this.next++ }] } }) }`;
  writeFileSync(join(folder, 'ordered.cjs'), `module.exports = ${text};`);
  const live = await run('ordered.cjs', '--headless', '--seed', '1', '--set', `rules=[{${rule}}]`);
  expect(live).toMatchObject({ code, output: expect.stringContaining(words) });
});

test.each([
  ['sim', 'late.cjs'],
  ['sim', 'late.cjs', '--seeds', '1..9', '--cores', '2'],
  ['late.cjs', '--sim', '--headless'],
  ['late.cjs', '--headless'],
])('a promise that is rejected after its step is printed, and is no internal error: %s %s %s', async (...words) => {
  const body = "Promise.resolve().then(() => { throw new Error('too late') }); return [{ decide: 1 }]";
  writeFileSync(join(folder, 'late.cjs'), `module.exports = ${onMessage(body)};`);
  expect(await run(...words)).toMatchObject({ code: 4, output: expect.stringContaining('too late (at late.cjs:2)') });
});

test('a file that drops a rejected promise while it loads is refused with the error', async () => {
  writeFileSync(join(folder, 'drops.cjs'), `Promise.reject(new Error('no key')); module.exports = ${onMessage('')};`);
  const sim = await run('sim', 'drops.cjs');
  expect(sim).toMatchObject({ code: 2, output: expect.stringContaining('no key (at drops.cjs:1)') });
});

test.each([
  [['missing.mjs'], 'missing.mjs: there is no such file'],
  [['examples/raft.mjs', '--set', 'replicas=5'], '--set replicas=5: '],
  [['examples/raft.mjs', '--set', 'partition=n0 | n7'], 'there is no node n7'],
])('%j is refused', async (words, sentence) => {
  expect(await run(...words, '--headless')).toMatchObject({ code: 2, output: expect.stringContaining(sentence) });
});
