/** A plan cuts a group off from the "others", and expects the log to stay `available`. */
import { describe, expect, test } from 'vitest';
import { parsePartitionGroups } from '../../src/faults/grammar/fault-grammar.js';
import { readPreset } from '../../src/library/preset.js';
import { nodeId } from '../../src/paxos/ballot.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { runPreset } from '../../src/sim/seeds/run-seed.js';
import { repeatDescribe } from '../repeats.js';

/** `plan` is written as "1s kill r0; 2s heal all". */
function run(plan: string, outcome = 'available', settings: object = {}) {
  const faults = plan.split('; ').map((entry) => ({ at: entry.split(' ')[0], do: entry.replace(/^\S+ /, '') }));
  const data = { f: 1, clients: [{}], faults, expect: { outcome, within: '3s' } };
  const preset = readPreset(data, 'presets', 1, { ...settings });
  const records: TraceRecord[] = [];
  const result = runPreset({ preset, seed: 1, createMachine, onRecord: (record) => records.push(record) });
  const partitions = records.flatMap((record) =>
    record.kind === 'faults' && record.settings.groups.length > 0 ? [record.settings.groups.join(' | ')] : [],
  );
  return { ...result.outcome, idleFaults: result.idleFaults, partitions, endMs: records.at(-1)?.atMs };
}

const put = '600ms propose put A 1';

describe('"others"', () => {
  test('follows the leader', () => {
    const { partitions } = run(
      '500ms partition leader c3 | others; 2s heal; 3s partition others|leader; 3s propose get A',
    );
    expect(partitions).toEqual(['0,3 | 1,2', expect.stringMatching(/^(0,2,3 \| 1|0,1,3 \| 2)$/)]);
  });

  test.each(['p0 | others', [['p0'], ['others']]])('works from the start, and in a single decree: %j', (partition) => {
    expect(readPreset('run', 'presets', 1, { partition }).groups).toEqual([[0], [1, 2, 3]]);
  });

  test('is suggested if the leader turns out to be in the other group', () => {
    expect(run(`500ms partition leader | r0 r1; ${put}`).idleFaults?.[0]?.hint).toContain(
      '"partition leader | others"',
    );
  });

  test('stays the name of a node that has it', () => {
    const names = ['we', 'others', 'they'].map((label, id) => ({ node: nodeId(id), label, roles: [] }));
    expect(parsePartitionGroups([['we'], ['others']], names)).toEqual({ ok: true, value: [[0], [1]] });
  });

  test.each([
    ['partition others | others', 'in one group'],
    ['partition all | others', 'no node is left'],
    ['partition r0 | r0 others', 'r0 is in two groups'],
    ['kill others', 'only in a partition'],
  ])('"%s" is refused', (command, reason) => {
    expect(() => run(`1s ${command}`)).toThrow(reason);
  });
});

repeatDescribe(['steps', 'decisions'])('"available" at trace=%s', (trace) => {
  test.each([
    ['partition r2 | others', 'r2', true],
    ['partition leader | others', 'r0', true],
    ['cut all -> r2', 'r2', true],
    ['pause r1', 'r1', true],
    ['delay 9s r2', 'r2', false],
  ])('passes after "%s", and names %s; the default fails, and suggests it', (fault, behind, endsEarly) => {
    const plan = `500ms ${fault}; ${put}`;
    const { state, text, endMs = 0 } = run(plan, 'available', { trace });
    expect([state, text]).toEqual(['held', `1 operation answered, while faults keep ${behind} behind`]);
    expect(endMs < 3_400).toBe(endsEarly);
    expect(run(plan, 'answered', { trace })).toMatchObject({
      state: 'failed',
      text: expect.stringContaining('"available"'),
    });
  });

  test.each([
    `500ms cut r0 -> r2; ${put}`,
    `500ms cut r2 -> all; ${put}`,
    `500ms delay 200ms r2; ${put}`,
    `500ms partition r2 | others; ${put}; 1s heal`,
    `${put}; 600ms loss 100% r0 -> all of heartbeat decisions; 650ms kill r0`,
  ])('waits for replicas that can catch up: %s', (plan) => {
    expect(run(plan, 'available', { trace }).text).toMatch(/^1 operation answered, and all \d running replicas/);
  });

  test.each(['available', 'answered'])('a missing answer fails "%s", without a suggestion', (outcome) => {
    expect(run(`500ms partition leader c3 | others; ${put}`, outcome, { trace })).toMatchObject({
      state: 'failed',
      text: 'after 3 s, c3 got answers to 0 of 1 operation',
    });
  });
});
