/** What the table, the picture and the header call a leader on the small side of a partition. */
// @module-tag slow
import { expect, test } from 'vitest';
import { nodeId } from '../../../../src/paxos/ballot.js';
import { paintedOf, textOf } from '../../../tui/picture/painted.js';
import { factsOf, feedAt, headerRows, screenOf, stateAt } from '../../../tui/scene.js';

test('an isolated leader is called cut off, and catches up only once the partition has ended', async () => {
  const leader = (await feedAt('replicas', 20_000)).cluster.leader ?? expect.fail('no leader');
  const others = [0, 1, 2].map(nodeId).filter((node) => node !== leader);
  const acts = [
    { atMs: 20_000, request: { type: 'partition', groups: [[leader], others] } },
    { atMs: 50_000, request: { type: 'propose', value: 'put z 1', proposer: null, client: null } },
    { atMs: 70_000, request: { type: 'faults', rules: [], groups: [] } },
  ] as const;
  const seenAt = async (atMs: number) => {
    const feed = await feedAt(
      'replicas',
      atMs,
      acts.filter((act) => act.atMs <= atMs),
    );
    const row = screenOf(stateAt(80, 30), feed).find((each) =>
      new RegExp(` r${leader} +(?:follower|(?:old )?leader) `).test(each),
    );
    const picture = textOf(paintedOf(factsOf(feed), 118, 30));
    return { row, picture, header: headerRows(stateAt(200, 30), factsOf(feed), 2).join('\n') };
  };
  const early = await seenAt(20_010);
  expect(early.row).toMatch(/leader +cut off/);
  expect(early.header).toContain(`r${leader} is cut off`);
  const late = await seenAt(69_000);
  expect(late.row).toMatch(/old leader +cut off/);
  expect(late.header).toMatch(new RegExp(`old leader r${leader} (?:is )?cut off`));
  expect(late.picture).toMatch(new RegExp(`r${leader}[ ─┄]+old leader`));
  expect(late.picture).not.toContain('catching up');
  const healed = await seenAt(100_000);
  expect(healed.row).toMatch(/follower +up/);
  expect(healed.picture).not.toMatch(/old leader|cut off/);
  expect(healed.header).not.toContain('cut off');
});
