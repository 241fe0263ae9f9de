/** When a script starts and kills which process, and which of its lines get a warning. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { readRunScript } from '../../src/preset/foreign/run-script.js';

/** `N` starts a node, `C` a client. `#{` stands for the start of an expansion. */
const read = (script: string) =>
  readRunScript(
    script
      .replaceAll('#{', '${')
      .replaceAll(/\bN /g, 'python3 condriver.py ')
      .replaceAll(/\bC /g, 'python3 clidriver.py '),
  );

/** Line 1 of most scripts. */
const nodes = 'for i in 0 1 2; do N $i & P+=($!); done\n';

const cases: readonly [script: string, events: string, warnedLines?: readonly number[]][] = [
  [`${nodes}C 3 a & sleep 5; C 4 b &`, 'client 3 at 0, client 4 at 5000'],
  [`${nodes}(sleep 1m; C 3 a) & { sleep .5 && C 4 b; } & C 5 c &`, 'client 5 at 0, client 4 at 500, client 3 at 60000'],
  [`${nodes}sleep 2 & C 3 a & sleep 3 & wait $!; C 4 b &`, 'client 3 at 0, client 4 at 3000'],
  ['sleep 9; for i in 0 1; do N $i & sleep 1; done; C 2 a &', 'client 2 at 1000'],
  ['for i in 0 1; do N $i &; done; C 2 a &', 'client 2 at 0', [1]], // As only zsh allows.
  ['N 0 & C 2 a & sleep 1; N 1 &', 'client 2 at 0, start 1 at 1000'],
  [`${nodes}sleep 1; kill -9 #{P[1]}; sleep 1; N 1 &`, 'kill 1 at 1000, restart 1 at 2000'],
  [`${nodes}kill -STOP %3; sleep 1; kill -s SIGCONT %3; kill -0 %1`, 'pause 2 at 0, resume 2 at 1000'],
  [`${nodes}sleep 1; pkill -9 -f "condriver.py [01]$"`, 'kill 0 at 1000, kill 1 at 1000'],
  [`${nodes}kill $(pgrep -f 'driver.py 2'); pgrep -f 'py 0' | xargs kill; pkill condriver`, 'kill 2 at 0, kill 0 at 0'],
  [`(sleep 2; pkill -f 'py 1') &\n${nodes}`, 'kill 1 at 2000'],
  ['N 0 & echo $! > a.pid; timeout 2s N 1 & N 2 & sleep 1; kill $(cat a.pid)', 'kill 0 at 1000, kill 1 at 2000'],
  // Cleaning up, before and after.
  [`pkill -f python; kill $(lsof -ti :10000); ps x | grep py | awk '{print $1}' | xargs kill\n${nodes}`, ''],
  [`${nodes}sleep 1; kill #{P[0]}; sleep 9; killall python3`, 'kill 0 at 1000'],
  [`${nodes}read -p "Enter stops"; kill "#{P[@]}"`, ''],
  [`trap 'kill $(jobs -p)' EXIT\n${nodes}while true; do sleep 1; done`, ''],
  [`${nodes}C 3 a\npkill -f python; rm hosts.txt`, 'client 3 at 0'],
  [
    `command -v python3 > /dev/null || exit 1\nif [ ! -f condriver.py ]; then echo no; exit; fi\n${nodes}C 3 a &`,
    'client 3 at 0',
  ],
  [`[ -d logs ] || mkdir logs; [ -f venv/bin/activate ] && . venv/bin/activate\n${nodes}`, ''],
  [`${nodes}kill #{P[0]}; Q=($(pgrep -f driver)); sleep 1; kill #{Q[0]}`, 'kill 0 at 0, kill 1 at 1000'],
  [
    `#!/usr/bin/env bash\nDIR="$(cd "$(dirname "#{BASH_SOURCE[0]}")" && pwd)"; cd "$DIR" || exit 1; rm -f *.log
    stop() { for p in "#{P[@]}"; do kill $p 2> /dev/null; done; }; trap stop EXIT INT; echo -e '\\033[1mgo'
    mkdir -p logs; for i in 0 1; do N $i > "logs/$i.log" 2>&1 & P+=($!); done; sleep 1; C 2 a & wait; cat logs/*.log`,
    'client 2 at 1000',
  ],
  // Outside the subset, for reasons of time or of processes that the stubs of real-bash.ts cannot show.
  [`#!/bin/bash -e\n${nodes}`, '', [1]],
  [`${nodes}true\r\n`, '', [2]],
  [`${nodes}trap 'kill #{P[1]}' EXIT`, '', [2]],
  [`${nodes}trap 'C 3 a' EXIT\nwait`, '', [2]],
  [`${nodes}(sleep 2; C 3 a) &\nkill $!`, 'client 3 at 2000', [3]],
  [`${nodes}(sleep 2; C 3 a) &\npkill sleep`, 'client 3 at 2000', [3]],
  [`kill 0\npkill -f run.sh\nkill $$\n${nodes}`, '', [1, 2, 3]],
  [`(N 3 &)\n${nodes}kill %1`, 'kill 3 at 0', [3]],
  [`${nodes}timeout 9 N 3 &\nkill -9 $!`, 'kill 3 at 0', [3]],
  [`${nodes}timeout -s STOP 9 N 3 &`, 'kill 3 at 9000', [2]],
  [`./condriver.py 0 & N 1 &\npkill -f 'python3 con.* 0'`, '', [2]],
  [`${nodes}(sleep 2; echo a) | (read v; C 3 $v &)`, 'client 3 at 0', [2]],
  [`for i in 0 1; do N $i & done | tee log\nC 3 a &`, 'client 3 at 0', [1]],
  [`${nodes}echo #{P[1]} > f\n(sleep 2; kill $(cat f)) &\necho #{P[2]} > f`, 'kill 1 at 2000', [3]],
  [`while true; do sleep 1; done\n${nodes}`, '', [1]],
  [`(sleep $(date +%S); pkill -f 'py 1') &\n${nodes}`, '', [1]],
  [`([ -f slow ] && sleep 2; sleep 1; pkill -f 'py 1') &\n${nodes}`, 'kill 1 at 3000', [1]],
  [`${nodes}read\nkill #{P[0]}\nsleep 5; killall python3`, '', [3]],
  [`echo a > hosts.txt; rm hosts.txt\n${nodes}`, '', [2]],
  // What only a run of the script could tell.
  [`${nodes}pkill python`, '', [2]],
  [`${nodes}kill 1234\nkill $(lsof -ti :10001)\nfuser -k 10001/udp`, '', [2, 3, 4]],
  ['N 0 & N 1 | tee log &\nkill $!', '', [2]],
  [`${nodes}read\nkill #{P[0]}`, '', [3]],
  [`${nodes}sleep $((RANDOM % 3))\nC 3 a &`, 'client 3 at 0', [2]],
  [`${nodes}C 3 a\nC 4 b`, 'client 3 at 0, client 4 at 0', [2]],
  [`${nodes}if grep -q x log; then\nC 3 a &\nfi`, 'client 3 at 0', [2]],
  [`${nodes}until grep -q ready log; do sleep 1; done\nC 3 a &`, 'client 3 at 0', [2]],
  [`${nodes}C 3 $1 0 &`, 'client 3 at 0', [2]],
  [`${nodes}C 3 a & kill $!\nC 3 b &`, 'client 3 at 0, kill 3 at 0, restart 3 at 0', [3]],
  ['sed -i s/1/2/ hosts.txt\nsource settings.sh\npython3 other.py', '', [1, 2, 3]],
];

test.each(cases)('%s', (script, events, warnedLines = []) => {
  const { launches, faults, warnings, mistakes } = read(script);
  const clients = launches.flatMap(({ id, client, atMs }) => (client === null ? [] : `client ${id} at ${atMs}`));
  expect({
    events: [...clients, ...faults.map(({ action, id, atMs }) => `${action} ${id} at ${atMs}`)].join(', '),
    warnedLines: warnings.map(({ lineNumber }) => lineNumber),
    mistakes,
  }).toEqual({ events, warnedLines, mistakes: [] });
});

test('any text is read to its end, and a problem names one of its lines', { tags: 'slow' }, async () => {
  const parts = cases.flatMap(([script]) => script.split(/(\W)/));
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...parts), { maxLength: 40, size: 'max' }), (words) => {
      const text = words.join('');
      const { warnings, mistakes } = read(text);
      const lineCount = text.split('\n').length;
      return [...warnings, ...mistakes].every(({ lineNumber }) => lineNumber !== null && lineNumber <= lineCount);
    }),
    { numRuns: 2_000 },
  );
});
