/** Bugs are never active by accident. A node has one only if its options name it. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import { createMachine } from '../../src/protocols/machines.js';
import { bugNames, bugsOf, noBugs } from '../../src/paxos/bugs.js';
import { majorityQuorums, quorumsWithBugs } from '../../src/paxos/quorum.js';
import { presetNamed, presetsFolder } from '../sim/judged.js';

const configuration = { proposers: [nodeId(0)], acceptors: [nodeId(1)], learners: [], clients: [] };
const source = join(import.meta.dirname, '../../src');

/** Gives an acceptor a prepare, and returns the types of the resulting effects. */
function answer(quirks: readonly (typeof bugNames)[number][] | null): readonly string[] {
  const options = { configuration, self: nodeId(1), client: null };
  const machine = createMachine(quirks === null ? options : { ...options, bugs: bugsOf(quirks) });
  machine.step({ type: 'boot', incarnation: 1, canVote: true, session: 0, recovered: [] });
  const message = { type: 'prepare', decree: 0, ballot: { round: 1, node: nodeId(0) } } as never;
  return machine.step({ type: 'message', from: nodeId(0), message }).map(({ type }) => type);
}

describe('bugs', () => {
  test('a machine has no bug unless its options name one', () => {
    expect(answer(null)).toEqual(['persist', 'send']);
    expect(answer([])).toEqual(['persist', 'send']);
    expect(answer(['forgets-promise'])).toEqual(['send']);
  });

  test('bugsOf() returns the empty set for undefined and for an empty list', () => {
    expect(bugsOf(undefined)).toBe(noBugs);
    expect(bugsOf([])).toBe(noBugs);
    expect(noBugs.size).toBe(0);
  });

  test('nodes without bugs use majority quorums', () => {
    for (let acceptors = 1; acceptors <= 9; acceptors++) {
      expect(quorumsWithBugs(majorityQuorums(acceptors), acceptors, noBugs)).toEqual(majorityQuorums(acceptors));
    }
  });

  test('no shipped preset has a bug that its title does not name', async () => {
    const names = readdirSync(presetsFolder).filter((name) => name.endsWith('.yaml'));
    expect(names.length).toBeGreaterThan(5);
    for (const file of names) {
      const { title, quirks = [] } = await presetNamed(file.replace(/\.yaml$/, ''));
      expect(quirks.filter((quirk) => !title.includes(quirk))).toEqual([]);
    }
  });

  test('the protocol code checks for every bug by its name', () => {
    const files = readdirSync(source, { recursive: true, encoding: 'utf8' });
    const texts = files
      .filter((name) => /^(paxos|schema|protocols\/\w+\/core)\/.*\.ts$/.test(name) && !name.endsWith('bugs.ts'))
      .map((name) => readFileSync(join(source, name), 'utf8'))
      .join('\n');
    expect(bugNames.filter((name) => !texts.includes(`has('${name}')`))).toEqual([]);
  });
});
