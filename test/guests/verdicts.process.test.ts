/**
 * Hosted programs in several languages. Correct ones pass under faults with every seed, and the bugs of incorrect ones
 * are found within a few seeds. `test:long` and the fuzzer add programs. test/guests/check
 * tests every property without running any program.
 */
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { run } from '../cli/program.js';
import { lacks } from '../needs.js';
import { isFuzzing, isLong, testSeeds } from '../seeds.js';

const hasPython = !lacks('python3');

/** `words` has the workload and options, then optionally `--` and the program's own arguments. */
function host(program: string, seed: number, words: string, seconds = 2) {
  const bin = fileURLToPath(new URL(`fixtures/${program}`, import.meta.url));
  const usual = ['--rate', '60', '--time-limit', `${seconds}`, '--nemesis-interval', '0.5', '--seed', String(seed)];
  return run('host', '--headless', '--log-level', 'error', '--bin', bin, ...usual, ...words.split(' '));
}

const canRun = ([program]: readonly string[]): boolean => hasPython || !program?.endsWith('.py');

describe.concurrent('correct programs pass under faults', () => {
  const programs = [
    ['gossip.mjs', '-w broadcast --loss 20% --nemesis partition'],
    ['kv.mjs', '-w lin-kv --concurrency 3n --nemesis partition,kill,pause'],
    ['transactions.mjs', '-w txn-list-append --node-count 3 --concurrency 2n --nemesis partition,kill,pause'],
  ] as const;
  const more = [
    ['unique-ids.py', '-w unique-ids --node-count 3 --nemesis kill,partition'],
    ['ledger.py', '-w g-counter --node-count 3 --loss 5% --nemesis kill'],
    ['register.sh', '-w lin-kv --node-count 1 --concurrency 3 --nemesis kill --nemesis-interval 1'],
    ['decree.mjs', '-w consensus --loss 10% --nemesis partition,kill'],
    ['logs.mjs', '-w kafka --node-count 3 --nemesis partition,kill,pause'],
    ['echo.sh', '-w echo --node-count 2 --nemesis pause'],
    ['unique-ids.py', '-w unique-ids --node-count 3 -- long'],
    ['gossip.mjs', '-w g-set --node-count 3 --nemesis kill'],
    ['gossip.mjs', '-w pn-counter --latency 50 --nemesis pause -- right sum'],
    ['kv.mjs', '-w lin-kv -- forward'],
    ['transactions.mjs', '-w txn-rw-register --node-count 3 --concurrency 2n --nemesis partition,kill,pause'],
    ['transactions.mjs', '-w txn-list-append --concurrency 4n --consistency-models snapshot-isolation -- snapshots'],
  ] as const;
  test.each([...programs, ...(isFuzzing ? more : [])].filter(canRun))('%s %s', async (program, words) => {
    // A run proves nothing if the machine was so slow that no request was answered. The next seed replaces it.
    for (const seed of testSeeds(7)) {
      const { code, stdout, stderr } = await host(program, seed, words);
      expect(`seed ${seed}\n${stdout}${stderr}`).toMatch(
        code === 0 ? /^safety holds/m : /^safety (?:holds|is unknown)/m,
      );
      if (code === 0) return;
    }
    expect.fail('no request was answered with any of the seeds');
  });
});

describe.concurrent('incorrect programs are caught, and the violation is explained', () => {
  const programs = [
    [
      'unique-ids.py',
      '-w unique-ids --node-count 3 -- counter',
      /unique-ids: ids must be unique, but the id 1 was handed out by n\d and by n\d/,
    ],
    [
      'gossip.mjs',
      '-w g-set --node-count 1 --nemesis kill -- forgetful',
      /nothing-lost: at the end of the run, n0 is missing/,
    ],
    [
      'ledger.py',
      '-w g-counter --node-count 3 -- shared',
      /right-sum: at the end of the run, the counter at n\d is \d+, but/,
    ],
    [
      'kv.mjs',
      '-w lin-kv -- cached',
      /linearizability: c\d read the value \d+ from key \d+\. That result is out of date: c\d had already/,
    ],
    [
      'logs.mjs',
      '-w kafka --node-count 2 -- split',
      /unique-offsets: at [\d.]+ s, two values got the same position \(offset \d+\) in Kafka log "\d+"/,
    ],
    [
      'logs.mjs',
      '-w kafka --node-count 2 -- drops',
      /nothing-skipped: at .* read of Kafka log "\d+" and jumped over offset \d.* stored the value \d+ at the skipped/,
    ],
    [
      'transactions.mjs',
      '-w txn-list-append --node-count 2 -- split',
      new RegExp(
        'read-uncommitted: transactions T1 and T2 read conflicting versions of the list at key \\d+\\. ' +
          "T1's list has the value \\d+ where T2's list has the value \\d+ \\(position \\d+\\)",
      ),
    ],
    [
      'transactions.mjs',
      '-w txn-rw-register --concurrency 4n --consistency-models read-committed -- halves',
      /read-committed: .*G1/,
    ],
    ['decree.mjs', '-w consensus -- alone', /agreement: n\d decided \d+, but n\d decided \d+/],
    ['echo.sh', '-w echo --node-count 1 -- late', /same-payload: n0 answered "nothing yet" to "please say 0"/],
    [
      'unique-ids.py',
      '-w unique-ids --node-count 2 --nemesis kill -- forgetful',
      /the id "n\d-\d+" was handed out by n\d twice/,
    ],
    ['gossip.mjs', '-w broadcast --loss 50% -- once', /nothing-lost: at the end of the run, n\d is missing \d+ of/],
    [
      'gossip.mjs',
      '-w g-counter --node-count 3 -- recounts sum',
      /(?:right-sum: .* the counter at n\d is|nothing-invented: n\d returned the counter value) \d+/,
    ],
    [
      'ledger.py',
      '-w g-counter --node-count 3 --nemesis kill -- late',
      /right-sum: at the end of the run, the counter at n\d is \d+, but/,
    ],
    [
      'kv.mjs',
      '-w lin-kv -- memory',
      /linearizability: c\d .*\. That result is (?:wrong|out of date): c\d had already/,
    ],
    ['kv.mjs', '-w lin-kv --node-count 1 --concurrency 3 --nemesis kill -- leader', /linearizability: c\d .*/],
    ['register.sh', '-w lin-kv --node-count 1 --concurrency 3 --nemesis kill -- forgetful', /linearizability: c\d .*/],
  ] as const;
  const more = [
    [
      'logs.mjs',
      '-w kafka --node-count 2 -- mixes',
      /growing-offsets: at [\d.]+ s, n\d returned Kafka log "\d" in the wrong order/,
    ],
    [
      'logs.mjs',
      '-w kafka --node-count 2 -- leaps',
      /committed-offsets: at [\d.]+ s, n\d claimed that Kafka log "\d" is marked as read up to offset \d+/,
    ],
    [
      'transactions.mjs',
      '-w txn-rw-register --node-count 2 -- aborts',
      /read-committed: transaction T1 wrote .* aborted, but transaction T2 still read .*\(an aborted read; .* G1a\)/,
    ],
    [
      'transactions.mjs',
      '-w txn-list-append --concurrency 4n --key-count 2 -- snapshots',
      /serializable: .*write skew/,
    ],
    ['transactions.mjs', '-w txn-rw-register --node-count 2 -- late', /strict-serializable: .* finished before T/],
    ['decree.mjs', '-w consensus --node-count 3 --nemesis kill -- forgetful', /agreement: n\d decided \d+, /],
  ] as const;
  const few = 10;
  test.each([...programs, ...(isLong ? more : [])].filter(([program]) => canRun([program])))(
    '%s %s',
    async (program, words, sentence) => {
      // On a busy machine a seed may miss the bug, or hit a different symptom first. So each further seed gets a longer
      // time limit.
      let told = '';
      for (let seed = 1; seed <= few && !sentence.test(told); seed++) {
        const { code, stdout } = await host(program, seed, words, 2 * seed);
        if (code === 1) told += stdout;
      }
      expect(told).toMatch(sentence);
    },
  );
});
