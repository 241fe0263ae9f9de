import { expect, test } from 'vitest';
import { createTrafficFormatter } from '../../src/cli/prove/traffic-lines.js';
import { nodeId } from '../../src/paxos/ballot.js';
import { simulated } from '../recording/diagram/small-run.js';

const healthy = await simulated('run3', 1, 2_000);
const prepare = healthy.records.find(
  (record) =>
    record.kind === 'step' && record.effects.some((each) => each.type === 'send' && each.message.type === 'prepare'),
);

test.each([
  ['before it is sent', -1, [expect.stringMatching(/prepare 1\.p0, but a3 is down$/)]],
  ['while it is on its way', 0.01, [expect.stringMatching(/prepare 1\.p0, but a3 is down$/)]],
  ['after it has arrived', 100, [expect.stringMatching(/prepare 1\.p0$/)]],
])('a prepare has one line if its receiver is killed %s', async (_when, laterMs, expected) => {
  const kill = { atMs: (prepare?.atMs ?? 0) + laterMs, action: { type: 'kill', node: nodeId(3) } } as const;
  const { records } = await simulated('run3', 1, 2_000, { events: [kill] });
  const formatter = createTrafficFormatter();
  const lines = records.flatMap((record) => formatter.formatRecord(record));
  expect(lines.filter((line) => line.includes('p0 -> a3  prepare'))).toEqual(expected);
});
