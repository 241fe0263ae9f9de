/** The shrinking, on real processes. */
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { createHuntPlan } from '../../../src/guests/commands/hunt.js';
import { parseSchedule } from '../../../src/guests/hunt/command.js';
import { Findings } from '../../../src/guests/hunt/findings.js';
import { countKills, type FailedSchedule } from '../../../src/guests/hunt/played-schedule.js';
import { Player, replayOf } from '../../../src/guests/hunt/player.js';
import { Shrinker } from '../../../src/guests/hunt/shrinker.js';
import type { HostedRunPlan } from '../../../src/guests/session/plan.js';
import { createTemporaryFolder } from '../../cli/program.js';

const bin = fileURLToPath(new URL('fixtures/counts-twice.cjs', import.meta.url));

/** n0 and n1 each decide alone. The restart of n2 only passes the time until they resend. */
const phase = (request: string, reply: string): readonly string[] => [
  'kill n2',
  'restart n2',
  ...['n0', 'n1'].flatMap((node) => [request, request, reply, reply].map((type) => `deliver ${node}->${node} ${type}`)),
];
const lines = [
  'cluster nodes=3 workload=consensus',
  'ask c1->n0 {"type":"propose","value":0}',
  'ask c2->n1 {"type":"propose","value":1}',
  ...phase('prepare', 'promise'),
  ...phase('accept', 'accepted'),
];

test('a kill that only passes the time until a timer runs out is removed', async () => {
  const words = { bin, programArguments: [], workload: 'consensus', nodeCount: 3 };
  const plan = createHuntPlan(words as never, {} as never) as HostedRunPlan;
  const guard = { addGroup: () => {}, removeGroup: () => {} } as never;
  const folder = createTemporaryFolder();
  const findings = new Findings();
  const player = new Player({ plan, guard, programVersion: '0', folder, environmentMarker: 'SHRINK_TEST=1' }, findings);
  onTestFinished(() => player.close());
  Object.assign(player.timing, { mayGuess: true, hasRetryTimer: true });
  const parsed = parseSchedule(lines.join('\n'));
  const steps = parsed.ok ? parsed.commands.map((command) => ({ command })) : [];
  let best = (await player.playOnce(replayOf(steps))) as FailedSchedule;
  expect([best.failure?.property, countKills(best)]).toEqual(['agreement', 2]);
  await new Shrinker(player, findings, {
    isOver: () => countKills(best) === 0,
    onReplay: (shortest) => {
      best = shortest;
    },
  }).shrink([best]);
  expect(findings.failure && countKills(findings.failure)).toBe(0);
});
