/**
 * Random schedules of nodes under load. A node processes its waiting input as one batch, and joins the replies of these
 * steps into fewer messages. The checker compares each step with its messages, so it catches a joined message that
 * claims more than the step did.
 */
// @module-tag slow
import { describe, expect, test } from 'vitest';
import type { PropertyName } from '../../../../src/checker/verdict/verdict.js';
import type { Effect } from '../../../../src/paxos/effect.js';
import { joinSends } from '../../../../src/paxos/joined-sends.js';
import type { LogMessage } from '../../../../src/paxos/message.js';
import { createMachine } from '../../../../src/protocols/machines.js';
import { createJudge } from '../../../../src/checker/judge.js';
import { runLogSchedule } from '../../../../src/protocols/log/lab/schedule/log-schedule.js';
import { smallPresetOf } from '../../../../src/protocols/log/lab/schedule/small-copy.js';
import { presetNamed } from '../../../sim/judged.js';
import { isFuzzing, testSeeds } from '../../../seeds.js';

const seeds = 30;
const preset = smallPresetOf(await presetNamed('stress'));

type Join = typeof joinSends;

/** Returns the properties that any seed violated. Stops early once `isEnough` returns true. */
function brokenBy(join: Join, isEnough: (broken: ReadonlySet<PropertyName>) => boolean): ReadonlySet<PropertyName> {
  const broken = new Set<PropertyName>();
  for (const seed of testSeeds(seeds)) {
    if (isEnough(broken)) break;
    const judge = createJudge(false);
    const onRecord = judge.fold.bind(judge);
    const options = { preset, seed, createMachine, joinSends: join, onRecord } as const;
    const { mustFinish, unfinishedWork } = runLogSchedule(options);
    for (const { property } of judge.verdict().violations) broken.add(property);
    if (mustFinish && unfinishedWork !== null) broken.add('progress');
  }
  return broken;
}

test('correctly joined messages violate nothing, and all operations are answered after the faults end', () => {
  const joined = new Map<string, number>();
  const count = (steps: readonly Effect[][], by: number): void => {
    for (const effect of steps.flat()) {
      if (effect.type === 'send') joined.set(effect.message.type, (joined.get(effect.message.type) ?? 0) + by);
    }
  };
  const join: Join = (steps) => {
    count(steps, 1);
    joinSends(steps);
    count(steps, -1);
  };
  expect(brokenBy(join, () => false)).toEqual(new Set());
  const often = [...joined].filter(([, fewer]) => fewer >= 4).map(([type]) => type);
  if (!isFuzzing) expect(often.sort()).toEqual(['client-reply', 'client-request', 'slot-accept', 'slot-accepted']);
});

/** Returns a broken `joinSends`, which changes each message of this type after joining. */
const joinedWrongly =
  <Type extends LogMessage['type']>(type: Type, change: (message: LogMessage & { type: Type }) => LogMessage): Join =>
  (steps) => {
    joinSends(steps);
    if (steps.length < 2) return;
    for (const effects of steps) {
      for (const [index, effect] of effects.entries()) {
        if (effect.type !== 'send' || effect.message.type !== type) continue;
        effects[index] = { ...effect, message: change(effect.message as LogMessage & { type: Type }) };
      }
    }
  };

describe.skipIf(isFuzzing)('wrongly joined messages are caught', () => {
  test.each<readonly [string, PropertyName, Join]>([
    [
      'a vote for one more slot than was accepted',
      'accept-respects-promise',
      joinedWrongly('slot-accepted', (vote) => ({ ...vote, count: vote.count + 1 })),
    ],
    [
      'the values of two proposals in the wrong order',
      'one-value-per-ballot',
      joinedWrongly('slot-accept', (proposal) => ({ ...proposal, values: proposal.values.toReversed() })),
    ],
    [
      'a proposal that marks its own slots as decided',
      'learned-means-chosen',
      joinedWrongly('slot-accept', (p2a) => ({ ...p2a, decided: (p2a.first + p2a.values.length) as typeof p2a.first })),
    ],
  ])('%s: %s', (_, property, join) => {
    expect(brokenBy(join, (broken) => broken.has(property))).toContain(property);
  });
});
