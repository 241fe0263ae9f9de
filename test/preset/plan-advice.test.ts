/** A user mistypes a timed entry, and does what the error says. The plan then runs as it was meant. */
import { expect, test } from 'vitest';
import { timedCommandOf } from '../../src/faults/grammar/timed-command.js';
import { checkPreset } from '../../src/preset/check.js';
import { readYaml } from '../../src/preset/yaml-file.js';
import { createMachine } from '../../src/protocols/machines.js';
import { runPreset } from '../../src/sim/seeds/run-seed.js';

function read(entries: readonly string[]) {
  const lines = entries.map((entry, index) => `  - { at: ${300 + 50 * index}ms, ${entry} }`);
  const yaml = readYaml(
    ['title: T', 'teaches: T', 'f: 1', 'clients: [{}]', 'faults:', ...lines, ''].join('\n'),
    'mine',
  );
  return yaml.ok ? checkPreset(yaml.uncheckedPreset, 'mine', 1) : yaml;
}

function adviceFor(entry: string): string {
  const result = read([entry]);
  return result.ok ? expect.fail(`"${entry}" is accepted`) : result.reason;
}

/** Knows only the entry and the words of the advice. */
function follow(entry: string, advice: string): readonly string[] {
  if (advice.includes('in single quotes')) return [entry.replace(/: (.*)/, ": '$1'")];
  const [, wrong, right] = /(?:no node |")(\w+).*did you mean (\w+)\?/.exec(advice) ?? [];
  if (wrong !== undefined && right !== undefined) return [entry.replace(wrong, right)];
  return [...advice.matchAll(/(?:write|expected|as in|plan|and) "(?:do: )?(.+?)"/gi)].map(([, text]) => `do: ${text}`);
}

test.each([
  ['do: kill the leader', 'kill leader'],
  ['kill: the leader', 'kill leader'],
  ['do: kill leader now', 'kill leader'],
  ['do: kill Leader', 'kill leader'],
  ['kill: leeder', 'kill leader'],
  ['do: Kill r1', 'kill r1'],
  ['do: kill replica 1', 'kill r1'],
  ['do: kill R1', 'kill r1'],
  ['do: kill r1 and r2', 'kill r1; kill r2'],
  ['do: partition the leader | the others', 'partition leader | others'],
  ['do: partition r0', 'partition r0 | r1 r2 c3'],
  ['do: put A 1', 'propose put A 1'],
  ['propose: put A 1', 'propose put A 1'],
  ['members: remove r2', 'members remove 2'],
  ['heal: all', 'heal all'],
  ['do: heal r1', 'heal'],
  ['do: loss 30% for 2s', 'loss 30%; loss 0%'],
  ['loss: 30% for 2s', 'loss 30%; loss 0%'],
  ['do: cut r1 until 2s', 'cut r1; mend r1'],
  ['do: pause r1 r2 for 2s', 'pause r1; pause r2; resume r1; resume r2'],
  ['do: kill the leader for 2 seconds', 'kill leader; heal all'],
  ['do: load 1 for 2s', 'load 1; load off'],
  ['do: kill r1, r2', 'kill r1; kill r2'],
  ['do: propose put A #1', 'propose put A #1'],
  ['do: propose put A: 1', 'propose put A: 1'],
  ['do: propose put A [1]', 'propose put A [1]'],
  ['do: members remove r0 r1 r2', 'members remove 0 remove 1'],
])('the advice for { %s } leads to: %s', (entry, meant) => {
  const advice = adviceFor(entry);
  expect(advice).toMatch(/^mine:6: /);
  const result = read(follow(entry, advice));
  if (!result.ok) expect.fail(`${advice}\n${result.reason}`);
  const { preset } = result;
  const commands = preset.events.map(({ action }) => timedCommandOf(action, preset.configuration).command);
  expect(commands.join('; '), advice).toBe(meant);
  const { outcome, idleFaults } = runPreset({ preset, seed: 1, createMachine, onRecord: () => {}, untilMs: 500 });
  expect(outcome.state).toBe('held');
  expect(idleFaults?.filter(({ cause }) => cause === 'skipped')).toEqual([]);
});

test.each([
  ['kill', 'follower', true],
  ['kill', 'a follower', true],
  ['resume', 'follower', false],
])('"%s %s" lists the names that work there', (verb, wrong, takesLeader) => {
  const names =
    adviceFor(`do: ${verb} ${wrong}`)
      .split('Valid names: ')[1]
      ?.split(/, | to /) ?? [];
  expect(names).toContain('r0');
  expect(names.includes('leader')).toBe(takesLeader);
  for (const name of names) expect(read([`do: ${verb} ${name}`]).ok).toBe(true);
});

test('a similar verb is not suggested if the command would still be wrong', () => {
  expect(adviceFor('do: put A')).toContain('It must begin with one of');
});
