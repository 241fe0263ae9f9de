/** Editing a recorded simulation in the web page. The page uses the same protocol code as the program. */
import { expect, test } from 'vitest';
import { formatAddress, parseAddress, type WhatIf, whatIfOf } from '../../src/page/what-if.js';
import { runStoryOf } from '../../src/page/run-story.js';
import type { NodeId } from '../../src/paxos/ballot.js';
import type { SessionRequest } from '../../src/schema/session.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { simulatedRecords } from './simulated-records.js';

const kill = (node: number): SessionRequest => ({ type: 'kill', node: node as NodeId });

function whatIfIn(records: readonly TraceRecord[]): WhatIf {
  const whatIf = whatIfOf(records);
  if (whatIf === null) throw new Error('nothing can be changed');
  return whatIf;
}

async function branchOf(whatIf: WhatIf, changes: Parameters<WhatIf['branch']>[0]): Promise<readonly TraceRecord[]> {
  const branch = await whatIf.branch(changes);
  if (!branch.ok) throw new Error(branch.reason);
  return branch.records;
}

test.each(['run2', 'replicas', 'multicast'])(
  'all of %s is simulated again, record for record',
  { tags: 'slow' },
  async (name) => {
    const records = await simulatedRecords(name);
    expect(whatIfIn(records).lastEvent).toBe(records.length);
  },
);

test('a branch equals the recording up to the change, and then applies the change', async () => {
  const records = await simulatedRecords('run2');
  const branch = await branchOf(whatIfIn(records), [{ event: 180, request: kill(2) }]);
  expect(branch.slice(0, 180)).toEqual(records.slice(0, 180));
  expect(branch[180]).toMatchObject({ kind: 'process', subject: 2, event: { type: 'ending' } });
  const { verdict, feed } = runStoryOf(branch);
  expect(verdict.state).toBe('holds');
  expect(feed.cluster.nodes.get(2 as NodeId)?.processState).toBe('killed');
});

test('a message can be lost in a branch, but only while it is on its way', async () => {
  const records = await simulatedRecords('run2');
  const recorded = runStoryOf(records);
  const accept = recorded.arrows.find(({ view }) => view.message.type === 'accept')?.view ?? expect.fail('no accept');
  const request = { type: 'held', node: accept.to, message: accept.key, how: 'drop' } as const;
  const branch = runStoryOf(await branchOf(whatIfIn(records), [{ event: accept.event, request }]));
  expect([branch.arrivalOf(accept), branch.verdict.state]).toEqual([null, 'holds']);
  const late = await whatIfIn(records).branch([{ event: recorded.arrivalOf(accept) ?? 0, request }]);
  expect(late).toMatchObject({ ok: false });
});

test('a change that the dashboard would refuse is refused', async () => {
  const whatIf = whatIfIn(await simulatedRecords('run2'));
  const twice = await whatIf.branch([
    { event: 180, request: kill(2) },
    { event: 190, request: kill(2) },
  ]);
  expect(twice).toMatchObject({ ok: false });
});

test('changes are possible only as far as the simulation reproduces the recording', async () => {
  const records = [...(await simulatedRecords('run2'))];
  const [changed] = records.splice(100, 1);
  expect(changed).toBeDefined();
  expect(whatIfIn(records).lastEvent).toBe(100);
});

test('the URL hash names an event and the changes before it', async () => {
  const [run] = await simulatedRecords('run2');
  if (run?.kind !== 'run') throw new Error('no run');
  const { configuration } = run.preset;
  for (const hash of [
    '#event-187',
    '#event-187,kill-p2',
    '#event-187,drop-a3-2.1.17.0,duplicate-a4-2.1.17.1',
    '#event-187,kill-p2,cut-off-a3,event-200,restart-p2,event-230',
  ]) {
    const address = parseAddress(hash, configuration);
    expect(address).not.toBeNull();
    if (address !== null) expect(formatAddress(address, configuration)).toBe(hash);
  }
  for (const hash of [
    '#kill-p2',
    '#event-1,kill-p9',
    '#event-1,drop-a3',
    '#event-1,drop-a99-2.1.17.0',
    '#event-x',
    '#slide-3',
  ]) {
    expect(parseAddress(hash, configuration)).toBeNull();
  }
});
