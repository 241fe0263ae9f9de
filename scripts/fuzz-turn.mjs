/** One turn of the fuzzer: a vitest process in which test/fuzz/round-runner.ts repeats one file. */
import { createHash, randomInt } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { execaNode } from 'execa';

/**
 * The runner keeps this in a file, so that it is known after a crash or an endless loop, too.
 * @typedef {object} Turn
 * @property {number} endMs No test begins after this time, once a seeded one has passed.
 * @property {number} offset What the current round adds to all seeds.
 * @property {number | null} testCount How many tests the file has; null until it is loaded.
 * @property {number} position The index of the next test, modulo `testCount`. The next turn goes on there.
 * @property {number} visitedCount By how many tests the position has advanced.
 * @property {number} passedCount How many seeded tests have passed.
 * @property {string | null} test The test that is running, or has failed.
 * @property {boolean} hasFailed
 * @property {string[]} unseeded The tests that read no seed.
 */

/** A little more than vitest's own limit, which cannot end a loop that never yields. */
const hangMinutes = 11;

/** Runs the file's tests in a circle until `endMs`. The signal `stop` ends the turn at once. */
export async function runTurn({ file, position }, { endMs, stop, onProgress }) {
  // The name is short, since tests make sockets below this folder.
  const folder = mkdtempSync(path.join(tmpdir(), 'fz'));
  const turnFile = path.join(folder, 'turn.json');
  const notes = `.fuzz/${createHash('sha256').update(readFileSync(file)).digest('hex')}.json`;
  const unseeded = existsSync(notes) ? readJson(notes) : [];
  const offset = randomInt(1_000_000, 500_000_000);
  const nothingYet = { testCount: null, visitedCount: 0, passedCount: 0, test: null, hasFailed: false };
  writeFileSync(turnFile, JSON.stringify({ ...nothingYet, endMs, offset, position, unseeded }));

  const vitest = execaNode('node_modules/vitest/vitest.mjs', ['run', file], {
    env: { PAXOS_TUI_FUZZ: String(offset), PAXOS_TUI_FUZZ_TURN: turnFile, TMPDIR: folder },
    stdin: 'ignore',
    all: true,
    detached: true,
    reject: false,
  });
  const kill = () => killGroup(vitest.pid);
  const quietMs = () => Date.now() - statSync(turnFile).mtimeMs;
  let hangNotice = '';
  const watchdog = setInterval(() => {
    onProgress?.(readJson(turnFile));
    if (quietMs() < hangMinutes * 60_000) return;
    hangNotice = `\nThe test has not ended after ${hangMinutes} minutes.`;
    kill();
  }, 30_000);
  stop.addEventListener('abort', kill);
  const { failed, all } = await vitest;
  stop.removeEventListener('abort', kill);
  clearInterval(watchdog);

  const turn = readJson(turnFile);
  const hasFailed = turn.hasFailed || (failed && !stop.aborted);
  const result = { ...turn, file, hasFailed, output: stripVTControlCharacters(all) + hangNotice, quietMs: quietMs() };
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  mkdirSync('.fuzz', { recursive: true });
  writeFileSync(notes, JSON.stringify(turn.unseeded));
  return result;
}

/** Returns the shell command that runs a test again with the seeds of one round. Without a test, it runs the file. */
export function repeatCommand({ file, offset, test }) {
  const command = `PAXOS_TUI_FUZZ=${offset} npx vitest run ${file}`;
  if (test === null) return command;
  const pattern = test.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&').replaceAll('\n', '\\n');
  return `${command} -t '^${pattern.replaceAll("'", "'\\''")}$'`;
}

export const readJson = (file) => JSON.parse(readFileSync(file, 'utf8'));

function killGroup(pid) {
  try {
    process.kill(-pid, 'SIGKILL');
  } catch {
    // The group has just ended by itself.
  }
}
