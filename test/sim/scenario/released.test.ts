/** Scenarios that earlier releases saved: their commands still play, and `--write` brings their output up to date. */
import { copyFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { createMachine } from '../../../src/protocols/machines.js';
import { createPlayground } from '../../../src/sim/play/create-playground.js';
import { parseScript } from '../../../src/sim/play/script.js';
import { compareReplay } from '../../../src/sim/scenario/comparison.js';
import { withCurrentMessageName } from '../../../src/sim/scenario/released/names.js';
import { replayScenario, upToDateText } from '../../../src/sim/scenario/replay.js';
import { runHere } from '../../cli/run-here.js';

function replayed(...lines: readonly string[]) {
  const replay = replayScenario(lines.join('\n'), createMachine, 'outdated');
  if (!replay.ok) throw new Error(`${replay.line}: ${replay.reason}`);
  return replay;
}

const fixtures = join(import.meta.dirname, 'released-files');
const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

const holds = 'all properties hold so far';
/** What `--write` leaves. `skipped` has the numbers of the commands that become comments, from 1. */
const leftByWrite: { readonly [name: string]: { skipped: number[]; verdicts: string[] } } = {
  '1820012-a-wiped-replica-comes-back-as-a-new-member.txt': { skipped: [], verdicts: [holds] },
  '1820012-fills-holes-early.txt': { skipped: [6, 7, 8, 9, 12, 13, 16], verdicts: [holds] },
  '1820012-played-by-hand.txt': { skipped: [], verdicts: [] },
  '30ca88d50-played-by-hand.txt': { skipped: [], verdicts: [] },
  '31cd1346f-a-leader-that-was-paused-answers-no-read.txt': { skipped: [], verdicts: [holds] },
  '31cd1346f-a-new-leader-finishes-a-membership-change.txt': { skipped: [], verdicts: [holds] },
  'b3d8d7b-a-doubled-vote-counts-once.txt': { skipped: [], verdicts: [] },
  'b3d8d7b-reuses-round-of-unseated.txt': { skipped: [26, 34], verdicts: [holds] },
  'c0f12b2b-forgets-promise.txt': {
    skipped: [],
    verdicts: [
      'agreement is violated: slot=0 nodes=a3,a4',
      'accept-respects-promise is violated: nodes=a3',
      'promise-monotone is violated: nodes=a2',
    ],
  },
};

const commandsIn = (text: string): string[] => text.match(/^(?:# Skipped: .+|.+(?=\n----$))/gm) ?? [];

test.each(readdirSync(fixtures))('--write keeps the commands and verdicts of %s', { tags: 'slow' }, async (name) => {
  const { skipped, verdicts } = leftByWrite[name] ?? expect.fail('the table lacks this file');
  const file = join(folder, name);
  copyFileSync(join(fixtures, name), file);
  const commands = commandsIn(readFileSync(file, 'utf8'));
  expect(commands).not.toEqual([]);

  expect((await runHere('scenario', file, '--write')).code).toBe(0);
  const text = readFileSync(file, 'utf8');
  expect(commandsIn(text)).toEqual(
    commands.map((command, index) => (skipped.includes(index + 1) ? `# Skipped: ${command}` : command)),
  );
  const { blocks, statesFormat } = replayed(text);
  expect(blocks.flatMap(({ move, expectedLines }) => (move.type === 'verdict' ? expectedLines : []))).toEqual(verdicts);
  expect(statesFormat).toBe(true);
  expect((await runHere('scenario', file)).code).toBe(0);
});

test.each([
  ['c0f12b2b-forgets-promise.txt', true],
  ['31cd1346f-a-leader-that-was-paused-answers-no-read.txt', false],
])('%s fails until it is updated', { tags: 'slow' }, async (name, lacksFormat) => {
  const { code, stderr } = await runHere('scenario', join(fixtures, name), '--quiet');
  expect(code).toBe(1);
  expect(stderr).toContain('; use --write to save the new output');
  expect(stderr.includes('The file has no line "format 2", so its wording may be out of date')).toBe(lacksFormat);
});

test('the old output of "hold" is not taken for the command "held"', () => {
  const { blocks } = replayed('cluster acceptors=3', 'hold prepare', '----', 'held from now on: prepare');
  expect(blocks.map(({ move }) => move.type)).toEqual(['cluster', 'hold']);
});

test('a step whose message is not sent is skipped, but only if the file shows that it was played', () => {
  const step = ['cluster acceptors=1', 'deliver p0->a1 prepare'];
  const played = [...step, '----', 'a1 receives prepare 1.0 from p0'];
  expect(compareReplay(replayed(...played))).toMatchObject({ passes: false, skipped: [{ line: 2 }] });
  expect(upToDateText(replayed(...played), createMachine)).toContain('\n# Skipped: deliver p0->a1 prepare\n');
  for (const mistake of [step, ['cluster acceptors=1', 'deliver p0->a9 prepare', '----', '(nothing)']])
    expect(replayScenario(mistake.join('\n'), createMachine, 'outdated')).toMatchObject({ ok: false, line: 2 });
});

test.each([
  [
    ['cluster replicas=3 clients=1', 'lead r0', 'propose c3 value=put a 1 to=r0', 'deliver c3->r0 invoke'],
    'deliver r0->r1 p2a 1.0 slot 0:',
    'r1 receives from r0: accept 1.r0 slot 0: put a 1',
  ],
  [
    ['cluster friends=Ann,Bob,Cay', 'propose Ann value=A'],
    'deliver Ann->Bob prepare 1.0',
    'Bob receives from Ann: prepare 1.Ann',
  ],
  [
    ['cluster broadcast', 'inject a1#4->l1 present table 0 of a1#4 a2 in force'],
    'deliver a1->l1 present hears no leader, table 0 of a1#4 a2 in force',
    'configuration 0 of a1#4 a2',
  ],
])('a command may have an old spelling, case %#', (before, command, output) => {
  expect(replayed(...before, command).blocks.at(-1)?.actualLines[0]).toContain(output);
});

test.each([
  ['promise 1.0 from 3 on: had nothing', 'promise 1.0 from slot 3 on: reports no votes'],
  ['promise 1.0 from slot 3 on: had accepted slots 3-4', 'promise 1.0 from slot 3 on: reports votes in slots 3-4'],
  ['promise 1.0 from slot 3 on: had accepted', 'promise 1.0 from slot 3 on: reports'],
  ['decisions no slot from 3 on', 'decisions none for slot 3'],
  ['decisions no slots (starting at 3)', 'decisions none for slot 3'],
  ['rejected 1.r0 for 2.r1', 'rejected 1.r0 promised 2.r1'],
  ['redirect unknown', 'redirect leader unknown'],
  ['redirect nobody that I know', 'redirect leader unknown'],
  ['redirect nobody', 'redirect leader unknown'],
  ['pre-vote a leader?', 'pre-vote is there a leader?'],
  ['bootstrap-probe any members?', 'bootstrap-probe is there a cluster?'],
  ['bootstrap-empty knows no members', 'bootstrap-empty knows of no cluster'],
])('a command may select a message in its released wording: %s', (released, current) => {
  expect(withCurrentMessageName(released, 'log')).toBe(current);
  expect(withCurrentMessageName(current, 'log')).toBe(current);
});

const friends = 'cluster friends=Amy,Ben,Cal';

function playgroundOf(...lines: readonly string[]) {
  const script = parseScript(lines.join('\n'), replayed(...lines).blocks);
  return createPlayground({ title: '', script, createMachine });
}

test.each([
  ['plan-crash Ben torn-persist prepare 2', 'crash Ben torn prepare 2'],
  ['quietly plan-crash Ben never', 'spare Ben'],
  ['partition Amy,Ben Cal', 'partition Amy Ben | Cal'],
  ['partition Amy Ben Cal', 'partition Amy | Ben | Cal'],
  ['hold prepare to=Ben', 'hold prepare all -> Ben'],
  ['hold to=Ben prepare from=Amy', 'hold prepare Amy -> Ben'],
  ['cut from=Amy', 'cut Amy -> all'],
  ['mend from=Amy to=Ben', 'mend Amy -> Ben'],
  ['delay 2s to=Ben', 'delay 2s all -> Ben'],
  ['lie Ben from here on', 'lie Ben'],
  ['honest Ben again', 'honest Ben'],
  ['pause Ben Cal', 'pause Ben'],
])('in a file, "%s" means "%s", and the playground’s prompt refuses it', (saved, current) => {
  const { trace } = replayed(friends, current);
  // A command may follow the output before it without a blank line.
  expect(replayed(friends, '----', 'Amy is up', saved).trace).toEqual(trace);
  const playground = playgroundOf(friends, saved);
  expect(playground.playNextStep()).toBeNull();
  expect(playground.undo() && playground.redo()).toBe(true);
  expect(playground.records()).toEqual(trace);
  expect(playground.scenarioText()).toBe(replayed(friends, '', saved).text);
  expect(playgroundOf(friends).playCommand(saved)).not.toBeNull();
});

test('extra spaces do not make the playground take a file’s command for a typed one', () => {
  const playground = playgroundOf(friends, 'partition  Amy Ben ', 'heal');
  expect([playground.playNextStep(), playground.playNextStep()]).toEqual([null, null]);
});

test('"plan-crash" without a point is refused, and kills no node', () => {
  expect(replayScenario(`${friends}\nplan-crash Ben`, createMachine)).toMatchObject({ ok: false, line: 2 });
});

test.each([
  ['cut from=Amy to=Ben', 'nothing passes from=Amy to=Ben'],
  ['delay 2s to=Ben', 'messages delayed from now on: 2s to=Ben'],
])('the output of "%s" repeats the saved words', (command, output) => {
  expect(replayed(friends, command).blocks.at(-1)?.actualLines).toEqual([output]);
});

test('a file with the old syntax of faults opens unchanged in each command', { tags: 'slow' }, async () => {
  const file = join(fixtures, '30ca88d50-played-by-hand.txt');
  const lecture = join(folder, 'lecture.txt');
  writeFileSync(lecture, `# Old\nformat 2\n\nrun ${file}\n\nuntil Amy prepares\nShe asks for promises.\n`);
  expect(await runHere('scenario', file)).toMatchObject({ code: 0 });
  expect(await runHere('play', file, '--print')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('Cal will crash'),
  });
  // The only notice says what its partition means.
  const stderr = expect.stringMatching(/^.* means "partition Amy Ben \| Cal"\n$/);
  expect(await runHere('lecture', lecture, '--headless')).toMatchObject({ code: 0, stderr });
});
