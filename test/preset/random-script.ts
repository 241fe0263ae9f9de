/** Makes launch scripts from a seed, out of pieces inside and outside the subset of bash that we follow. */
import { readFileSync } from 'node:fs';
import { seededRandom } from '../../src/faults/random.js';

const sections = readFileSync(new URL('script-pieces.txt', import.meta.url), 'utf8').split('\n== ');

const pieces = (title: string): readonly string[] =>
  (sections.find((section) => section.startsWith(`${title}\n`)) ?? '')
    .trim()
    .split('\n')
    .slice(1)
    .map((piece) => piece.replaceAll('⏎', '\n'));

const grammarOf = (side: string) => ({
  S: pieces(`${side} S`),
  C: pieces(`${side} C`),
  W: pieces(`${side} W`),
  N: pieces(`${side} N`),
});

const [inside, outside, faults] = [grammarOf('inside'), grammarOf('outside'), pieces('faults')];

/** Each statement has a piece outside the subset. */
export const statementsOutside: readonly string[] = [
  ...outside.S,
  ...outside.C.map((condition) => `${condition} && SHOW yes`),
  ...outside.W.map((word) => `SHOW ${word}`),
  ...outside.N.map((sum) => `SHOW $((${sum}))`),
];

/** The statements begin on line 2. */
export const scriptAround = (statements: readonly string[]): string =>
  [
    'v=a w=b n=1 id=10 a=(1 2); echo a > hosts.txt; for i in 0 1 2 3; do python3 condriver.py $i & p[i]=$!; done',
    ...statements,
    `SHOW "$v" "$w" "$n" "\${a[@]}"\n`,
  ]
    .join('\n')
    .replaceAll('SHOW ', 'printf >> hosts.txt "<%s>\\n" ');

/** A third of the scripts each: pieces inside the subset, a few outside as well, and a slip of the keyboard. */
export function randomScript(seed: number): string {
  const random = seededRandom(seed);
  const pick = <Item>(items: readonly Item[]): Item => items[random.between(0, items.length - 1)] as Item;
  const filled = (piece: string, depth: number): string =>
    piece.replaceAll(/<([SCWN])>/g, (_, kind: keyof typeof inside) => {
      const all = (seed % 3 === 1 && random.between(1, 20) === 1 ? outside : inside)[kind];
      return filled(pick(depth < 3 ? all : all.filter((each) => !/<[SCWN]>/.test(each))), depth + 1);
    });
  const statements = Array.from({ length: random.between(1, 4) }, () =>
    filled(random.between(1, 4) === 1 ? `sleep 1; ${pick(faults)}; sleep 1` : '<S>', 0),
  );
  const script = scriptAround(statements);
  // Without a slash, no slip can name a file outside the folder. The stub of `sleep` cannot count in a subshell.
  if (seed % 3 !== 2 || /\/|sleep/.test(script)) return script;
  const at = random.between(script.indexOf('\n') + 1, script.lastIndexOf('printf'));
  return script.slice(0, at) + pick(['', ...' \n;&|()<>{}[]"\'\\$#!=*-+0a']) + script.slice(at + random.between(0, 1));
}
