/**
 * Small edits of correct protocols, each of which breaks agreement or linearizability. The tests and the benchmark of
 * the search share them. A model wrote them; one with a `report` adapts that public bug report to our code.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { UserProtocol } from '../../../../src/protocols/own/core/user-protocol.js';
import type { ProtocolRun, ProtocolSetup } from '../../../../src/protocols/own/lab/run-protocol.js';
import type { Ingredient } from '../../../../src/protocols/own/lab/turns/styles.js';
import { readProtocol } from '../../../../src/protocols/own/core/read-protocol.js';
import { requireUserModule } from '../../../../src/system/user-module.js';
import { watchdog } from '../../../../src/system/watchdog.js';

export type Change = {
  readonly name: string;
  /** From the root of the repository, where tests and benchmarks run. */
  readonly file: string;
  readonly find: string;
  readonly replace: string;
  readonly report?: string;
};

export const unsafeChanges: readonly Change[] = JSON.parse(
  readFileSync('test/protocols/own/turns/unsafe-changes.json', 'utf8'),
);

export function changeNamed(name: string): Change {
  const change = unsafeChanges.find((each) => each.name === name);
  if (change === undefined) throw new Error(`there is no unsafe change ${name}`);
  return change;
}

/** For each ingredient of a run in turns, a bug that is found much less often without it. */
export const exposedBy: Record<Ingredient, Change> = {
  preferUninformed: {
    name: 'roles-stale-vote',
    file: 'test/protocols/own/turns/separate-roles.mjs',
    find: ' || vote.ballot !== ballot',
    replace: '',
  },
  keepRivalsApart: changeNamed('raft-term-forgotten'),
  askActor: changeNamed('mp-promise-unsaved'),
  cutRound: changeNamed('px-lowest-vote'),
  resumeRound: changeNamed('px-promise-from-vote-at-restart'),
  switchMajority: changeNamed('px-vote-no-raise'),
  widenRound: {
    name: 'px-all-promise-first-counts',
    file: 'examples/paxos.mjs',
    find: 'accepted).size < this.quorum',
    replace: 'this.promises.size === 0 ? accepted : null).size < this.nodes.length',
  },
  leaveGap: {
    name: 'mp-counts-slots',
    file: 'examples/multi-paxos.mjs',
    find: 'Math.max(-1, ...reported.map((vote) => vote.slot)) + 1',
    replace: 'new Set(reported.map((vote) => vote.slot)).size',
  },
  echoOldReplies: changeNamed('mp-stale-accepted'),
  repeatReplies: changeNamed('px-duplicate-promise'),
  hushResult: changeNamed('raft-figure-8'),
  deliverLate: changeNamed('raft-late-append-truncates'),
  crashHelpers: changeNamed('mp-promise-unsaved'),
  crashActor: {
    name: 'raft-own-entry-unsaved',
    file: 'examples/raft.mjs',
    find: '[this.save(), ...this.peers',
    replace: '[...this.peers',
  },
  comeBack: {
    name: 'mp-ballot-unsaved',
    file: 'test/protocols/own/multi-paxos.mjs',
    find: "[this.save(), { send: { type: 'prepare'",
    replace: "[{ send: { type: 'prepare'",
  },
};

function changedText({ file, find, replace }: Change): string {
  const text = readFileSync(file, 'utf8');
  if (!text.includes(find)) throw new Error(`${file} lacks ${find}`);
  return text.replace(find, () => replace);
}

export function changedProtocol(change: Change): UserProtocol {
  const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
  try {
    const file = join(folder, `${change.name}.mjs`);
    writeFileSync(file, changedText(change));
    return readProtocol(requireUserModule(file, () => {}).exports);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

export const withoutInvariants = (protocol: UserProtocol): UserProtocol => ({ ...protocol, invariants: {} });

export const setupOf = (protocol: UserProtocol, seed: number): ProtocolSetup => ({
  protocol,
  name: 'changed',
  seed,
  watchdog,
  skipsStates: true,
});

export const isUnsafe = ({ verdict }: ProtocolRun): boolean =>
  verdict.violations.some(({ property }) => property !== 'progress');
