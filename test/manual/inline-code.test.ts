/** The commands, options and preset keys in the manual's sentences and tables are those of the program. */
import { expect, test } from 'vitest';
import { falseCodeIn } from './inline-code.js';
import { manualPages, read } from './pages.js';

/** The first column of the figures names benchmarks, which have options of their own. */
const withoutBenchmarks = (text: string): string => text.replaceAll(/^\| `.*?`/gm, '');

test.each([...manualPages, 'CHANGELOG.md'])('the inline code of %s is true', async (page) => {
  const text = page === 'docs/figures.md' ? withoutBenchmarks(read(page)) : read(page);
  expect(await falseCodeIn(page, text)).toEqual([]);
});

test.each([
  ['simulate run --seed 6', 'sim run --seed 6'],
  ['sim run4', 'sim run3'],
  ['paxos-tui replicas run3', 'paxos-tui replicas'],
  ['sim run --seed six', 'sim run --seed N'],
  ['replay FILE --shrink', 'replay FILE --evidence'],
  ['help simulate', 'help sim'],
  ['paxos-tui completion ksh', 'paxos-tui completion zsh'],
  ['--some-option', '--keep-going'],
  ['--swarm N', '--swarm'],
  ['--netem user', '--netem kernel'],
  ['--ttl many', '--ttl 1'],
  ['--set los=20%', '--set loss=20%'],
  ['storage: tape', 'storage: memory'],
  ['expect.before', 'expect.within'],
  [':lose 30%', ':loss 30%'],
  [':loss 130%', ':loss 30% a1'],
  ['kill a1 twice', 'kill a1'],
])('`%s` is rejected, and `%s` is not', async (wrong, right) => {
  expect(await falseCodeIn('README.md', `Type \`${wrong}\` or \`${right}\`.`)).toEqual([wrong]);
});

test.each([
  ['docs/faults.md', 'loss', 'cut NODE [twice]'],
  ['docs/scenarios.md', 'loss 20%', 'wait a while'],
  ['docs/hunt.md', 'pause n1', 'deliver everything'],
])('a table of commands in %s may not have `%s` or `%s`', async (page, one, other) => {
  const table = `| command | effect |\n| --- | --- |\n| \`${one}\`, \`kill n1\`, \`${other}\` | \`any\` |\n`;
  expect(await falseCodeIn(page, table)).toEqual([one, other]);
});

test('a false name in a list of preset keys is rejected', async () => {
  expect(await falseCodeIn('README.md', 'with the keys `loss`, `window` and `crashs`')).toEqual(['crashs']);
});
