/**
 * Runs `explore FILE` beside Spin, on two-phase commit with seven resource managers. The two alternate. Times are CPU
 * times of whole processes, with all their threads. The bytes of a state are measured in this process.
 */
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { UserProtocol } from '../src/protocols/own/core/user-protocol.js';
import { exploreProtocol } from '../test/protocols/own/explore/explore-here.js';
import { twoPhaseOf } from '../test/protocols/own/explore/two-phase.mjs';
import { median, print } from './figures.js';

const runs = 5;
const managers = 7;
const statesOfModel = 296_448;

export function compareWithSpin(root: string): void {
  const hasSpin = ['spin -V', 'gcc --version'].every((command) => spawnSync('sh', ['-c', command]).status === 0);
  const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-bench-'));
  const [ours, compilations, searches]: [number[], number[], number[]] = [[], [], []];
  try {
    copyFileSync(join(root, 'bench/two-phase.pml'), join(folder, 'model.pml'));
    const file = 'test/protocols/own/explore/two-phase.mjs';
    const explore = `MANAGERS=${managers} "${process.execPath}" dist/main.js explore ${file} --crash 0`;
    for (let run = 0; run < runs; run++) {
      ours.push(secondsOf(explore, root, `search complete: checked ${statesOfModel.toLocaleString('en')} states`));
      if (!hasSpin) continue;
      compilations.push(secondsOf('spin -a model.pml && gcc -O2 -DSAFETY -o pan pan.c', folder, ''));
      searches.push(secondsOf('./pan', folder, `${statesOfModel} states, stored`));
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
  const seconds = median(ours);
  print(
    `a file, two-phase commit with ${managers} managers: ${statesOfModel} states in ${seconds.toFixed(2)} s for the ` +
      `whole command (median of ${runs}); ${bytesPerState().toFixed(0)} bytes a state, with the caches (aim 200)`,
  );
  if (!hasSpin)
    print('Spin or gcc is not installed, so there is nothing to compare with (Debian: apt install spin gcc)');
  else {
    const [compilation, search] = [median(compilations), median(searches)];
    print(
      `Spin: ${compilation.toFixed(2)} s to compile, ${search.toFixed(2)} s to search. We take ` +
        `${(seconds / (compilation + search)).toFixed(2)} of both (aim 1), and ${(seconds / search).toFixed(2)} of its search (aim 2)`,
    );
  }
}

/** The last line of the shell's `times` has the user and system time of its children. */
function secondsOf(command: string, cwd: string, expected: string): number {
  const { status, stdout, stderr } = spawnSync('sh', ['-c', `${command} && times`], { cwd, encoding: 'utf8' });
  if (status !== 0 || !stdout.includes(expected)) throw new Error(`${command} failed: ${stdout}${stderr}`);
  const times = [...stdout.matchAll(/(\d+)m([\d.]+)s/g)].slice(-2);
  return times.reduce((sum, [, minutes, seconds]) => sum + Number(minutes) * 60 + Number(seconds), 0);
}

/** Stops just before the end, when the search holds the most. */
function bytesPerState(): number {
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc');
  const heldBytes = (): number => {
    // The memory of a typed array is freed only in the collection after the one that finds it dead.
    for (let round = 0; round < 3; round++) collectGarbage();
    const { heapUsed, arrayBuffers } = process.memoryUsage();
    return heapUsed + arrayBuffers;
  };
  const before = heldBytes();
  const { search } = exploreProtocol(twoPhaseOf(managers) as UserProtocol, {}, statesOfModel - 1);
  return (heldBytes() - before) / search.states;
}
