/** The same line means the same at the `:` prompt, in a scenario and in a hunt schedule, or it is refused clearly. */
import { expect, test } from 'vitest';
import { parseSchedule } from '../../../src/guests/hunt/command.js';
import { createMachine } from '../../../src/protocols/machines.js';
import { moveSentence } from '../../../src/sim/play/move-sentence.js';
import { playedMove } from '../../../src/sim/scenario/parse-move.js';
import { replayScenario } from '../../../src/sim/scenario/replay.js';
import { helpLines } from '../../../src/tui/help.js';
import { FaultyRun } from '../../tui/faulty-run.js';

// Each function returns what the line does to a2, or the refusal.

function atPrompt(line: string): string {
  const { requests, state } = new FaultyRun().command(line);
  const [request] = requests;
  if (request === undefined) return state.overlay?.type === 'input' ? (state.overlay.problem ?? '') : '';
  expect(request).toMatchObject({ node: 2 });
  return request.type === 'restart' && request.wipe ? 'wipe' : request.type;
}

const replay = (...lines: readonly string[]) =>
  replayScenario(['cluster proposers=2 acceptors=3 learners=1 clients=1', ...lines].join('\n\n'), createMachine);

function inScenario(line: string): string {
  const result = replay(...(line.startsWith('resume') ? ['pause a2'] : []), line);
  if (!result.ok) return result.reason;
  const event = result.trace
    .flatMap((each) => (each.kind === 'process' && each.subject === 2 ? each.event : []))
    .at(-1);
  if (event?.type === 'ready') return event.canVote ? 'restart' : 'wipe';
  const actions = { exited: 'kill', paused: 'pause', resumed: 'resume', 'crash-planned': 'plan-crash' };
  return Object.entries(actions).find(([type]) => type === event?.type)?.[1] ?? '';
}

const schedule = (line: string) => parseSchedule(`cluster nodes=3 workload=consensus\n${line}`);

function inHunt(line: string): string {
  const result = schedule(line.replace('a2', 'n2'));
  if (!result.ok) return result.reason.replaceAll('n2', 'a2');
  expect(result.commands).toMatchObject([{ node: 'n2' }]);
  return result.commands[0]?.type ?? '';
}

const notAtPrompt = (line: string): string =>
  `"${line}" does not work here: the option "written" (finish all disk writes first) ` +
  'is only for scenarios and the playground. Leave it out.';
const notInHunt = (line: string): string =>
  `"${line}" does not work here: "paxos-tui hunt" can only kill and restart nodes`;
const invalidStep = expect.stringContaining('is not a valid step; the steps are');

test.each([
  ['kill a2', 'kill', 'kill', 'kill'],
  ['crash a2', 'kill', 'kill', 'kill'],
  ['restart a2', 'restart', 'restart', 'restart'],
  ['restart a2 wiped', 'wipe', 'wipe', notInHunt('restart a2 wiped')],
  ['wipe a2', 'wipe', 'wipe', notInHunt('wipe a2')],
  ['pause a2', 'pause', 'pause', notInHunt('pause a2')],
  ['resume a2', 'resume', 'resume', notInHunt('resume a2')],
  [
    'stop a2',
    'stop',
    '"stop a2" does not work here: a scenario can kill a node, but cannot stop it gracefully',
    notInHunt('stop a2'),
  ],
  ['kill a2 written', notAtPrompt('kill a2 written'), 'kill', notInHunt('kill a2 written')],
  ['crash a2 written', notAtPrompt('crash a2 written'), 'kill', notInHunt('crash a2 written')],
  ['crash a2 torn accept', 'plan-crash', 'plan-crash', invalidStep],
  [
    'crash a2 tron',
    '"tron" is not a crash point; did you mean torn?',
    '"tron" is not a crash point; did you mean torn?',
    invalidStep,
  ],
  [
    'kill a2 softly',
    'Expected "kill a2", found "kill a2 softly".',
    'expected "kill a2" or "kill a2 written", found "kill a2 softly"',
    'expected "kill a2", found "kill a2 softly"',
  ],
  [
    'restart',
    'Expected "restart NODE" or "restart NODE wiped".',
    'expected "restart NODE" or "restart NODE wiped"',
    'expected "restart NODE"',
  ],
  [
    'mend',
    'Mend what? Write "mend FROM -> TO", or "mend NODE".',
    'Mend what? Write "mend FROM -> TO", or "mend NODE"',
    invalidStep,
  ],
  ['spare', 'Which node? Write "spare p0".', 'Which node? Write "spare p0"', invalidStep],
])('%s', (line, prompt, scenario, hunt) => {
  expect([atPrompt(line), inScenario(line), inHunt(line)]).toEqual([prompt, scenario, hunt]);
});

test('the prompt and a scenario accept the id of a node', () => {
  expect([atPrompt('kill 2'), inScenario('kill 2')]).toEqual(['kill', 'kill']);
});

test.each([
  ['crash a2 written to disk', 'kill'],
  ['restart a2 wiped clean', 'wipe'],
  ['pause a2 for a while', 'pause'],
  ['resume a2 # at last', 'resume'],
])('a scenario ignores the last words of "%s"', (line, action) => {
  expect(inScenario(line)).toBe(action);
});

test.each(['crash a2 before', 'crash a2 accept'])('the prompt answers "%s" with the crash points', (line) => {
  expect(atPrompt(line)).toMatch(/Choose from before-persist .*, torn .*, after-persist .* or before-send /);
});

test('the help page says that "crash" without a crash point kills the node', () => {
  expect(helpLines('crash kills at once').map(({ keys }) => keys)).toContain('crash');
});

test('the playground describes both spellings of a command alike', () => {
  expect(moveSentence(playedMove('wipe a2'))).toBe('a2 restarts with an empty disk.');
  expect(moveSentence(playedMove('restart a2 wiped'))).toBe('a2 restarts with an empty disk.');
});

test('a hunt schedule reads a message as a scenario names it', () => {
  expect(schedule('drop n0 -> n1 prepare')).toEqual(schedule('lose n0->n1 prepare'));
  expect(schedule('drop n0 -> n1 prepare').ok).toBe(true);
});

test('"heal" in a scenario ends only the partition', () => {
  const result = replay('cut p0 -> a2', 'partition p0 | p1', 'heal');
  expect(result.ok && result.trace.at(-1)).toMatchObject({ settings: { groups: [], rules: [{ from: 0, to: 2 }] } });
});

test.each([
  ['cluster proposers=2 acceptors=3', 'a3', 'a3'],
  ['cluster proposers=2 acceptors=3', 'p0', 'a2'],
  ['cluster replicas=3 clients=1 app=kv', 'r1', 'r1'],
  ['cluster broadcast', 'a2', 'a2'],
])('in "%s", an incomplete crash of %s gets an example that works', (cluster, node, acceptor) => {
  const run = (line: string) => replayScenario(`${cluster}\n\n${line}`, createMachine);
  const example = `crash ${acceptor} before-persist accept`;
  expect(run(`crash ${node} torn`)).toMatchObject({ ok: false, reason: expect.stringContaining(`"${example}"`) });
  expect(run(example).ok).toBe(true);
});

test.each([
  ['kill a2 a3', 'exited', [2, 3]],
  ['restart a2, 4 wiped', 'exited', [2, 4]],
  ['pause a2,learners', 'paused', [2, 5]],
  ['pause a2, a3', 'paused', [2, 3]],
  ['pause a2 a3', 'paused', [2, 3]],
])('a scenario reads the list in "%s"', (line, type, nodes) => {
  const result = replay(line);
  const trace = result.ok ? result.trace : expect.fail(result.reason);
  expect(trace.flatMap((each) => (each.kind === 'process' && each.event.type === type ? each.subject : []))).toEqual(
    nodes,
  );
});

test('a scenario refuses a list with an unknown node', () => {
  expect(inScenario('kill a2 a9')).toContain('a9');
});
