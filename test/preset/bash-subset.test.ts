/** A script comes to the same hosts.txt, launches and signals as in a real bash, or one of its lines gets a warning. */
import { spawnSync } from 'node:child_process';
import { afterAll, expect, test } from 'vitest';
import { lacks } from '../needs.js';
import { isFuzzing, testSeeds } from '../seeds.js';
import { randomScript, scriptAround, statementsOutside } from './random-script.js';
import { ourReading, RealBash } from './real-bash.js';

const bash = new RealBash();
afterAll(bash.close);

test.skipIf(lacks('bash 5'))('random scripts are read as bash runs them, or warn', { tags: 'slow' }, () => {
  const count = 30;
  let compared = 0;
  for (const seed of testSeeds(count)) {
    const script = randomScript(seed);
    const { problemLines, ...ours } = ourReading(script);
    if (problemLines.length > 0) continue;
    expect(ours, `seed ${seed}:\n${script}`).toEqual(bash.read(script));
    compared++;
  }
  if (!isFuzzing) expect(compared, 'warning of everything is no answer').toBeGreaterThan(count / 2);
});

test.each(statementsOutside)('%s gets a warning with its line', (statement) => {
  expect(ourReading(scriptAround([statement])).problemLines).toContain(2);
});

test.skipIf(lacks('bash 5'))(
  'a syntax error gets a warning even in a branch that is not taken',
  { tags: 'slow' },
  () => {
    const scripts = statementsOutside.map((statement) => scriptAround([`if false; then ${statement}`, 'fi']));
    const refused = scripts.filter((input) => spawnSync('bash', ['-n'], { input }).status !== 0);
    expect(refused).not.toEqual([]);
    expect(refused.filter((script) => ourReading(script).problemLines.length === 0)).toEqual([]);
  },
);

test.each(['a[n\\ + 1]=x', "a['1']=x", `SHOW \${a['1']}`])('the quoted index in %s gets a warning', (statement) => {
  expect(ourReading(scriptAround([statement])).problemLines).toContain(2);
});

test.skipIf(lacks('bash 5')).each(['declare -i v; v=1+2', 'python3 clidriver.py 9 {a..a} &', 'sleep 1; kill -INT $!'])(
  'bash does something else with %s, and the comparison sees it',
  (statement) => {
    const script = scriptAround([statement]);
    const { problemLines: _, ...ours } = ourReading(script);
    expect(ours).not.toEqual(bash.read(script));
  },
);
