/**
 * The explanation of an acceptor's reply must match the message that it sent, not the content of its disk. Broken nodes
 * may send one thing and write another, so the test searches random schedules of every broken version.
 */
// @module-tag slow
import { expect, test } from 'vitest';
import type { SingleDecreeBugName } from '../../../../../src/paxos/bugs.js';
import { labelOf, wordingOf } from '../../../../../src/paxos/configuration.js';
import { brokenSingleDecreeVersions } from '../../../../../src/protocols/decrees/lab/broken-versions.js';
import { singleDecreeBugSetupOf } from '../../../../../src/protocols/decrees/lab/bug-setups.js';
import { createMachine } from '../../../../../src/protocols/machines.js';
import type { MessageType } from '../../../../../src/paxos/message.js';
import type { StepRecord, TraceRecord } from '../../../../../src/schema/trace.js';
import { runSingleDecreeSchedule } from '../../../../../src/protocols/decrees/lab/schedule.js';
import { explainRecord } from '../../../../../src/protocols/decrees/view/explain/explain.js';
import { VotingStatus } from '../../../../../src/protocols/decrees/view/explain/voting-status.js';
import type { BrokenVersion } from '../../../../../src/sim/gallery/gallery.js';
import { exhibitPreset } from '../../../../sim/gallery/exhibit-preset.js';

/** For each type of reply: a pattern that the explanation must match, and one that it must not match. */
const verbs: { readonly [type in MessageType]?: readonly [RegExp, RegExp] } = {
  rejected: [/ rejects /, /promises|accepts/],
  promise: [/ promise/, / rejects /],
  accepted: [/ accept| votes for /, / rejects /],
};

const stepsMax = 3_000;

function untrueLessons(brokenVersion: BrokenVersion<SingleDecreeBugName>): readonly string[] {
  const preset = exhibitPreset(brokenVersion, [brokenVersion.name]);
  const { configuration } = preset;
  const label = (node: Parameters<typeof labelOf>[1]): string => labelOf(configuration, node);
  const tongue = { label, ...wordingOf(configuration) };
  const situation = new VotingStatus();
  const untrue: string[] = [];
  let steps = 0;
  const judge = (record: StepRecord): void => {
    const { input, effects } = record;
    if (input.type !== 'message' || (input.message.type !== 'prepare' && input.message.type !== 'accept')) return;
    if (input.message.decree !== situation.decree || situation.clusterView.nodes.get(record.node)?.mustAbstain === true)
      return;
    const text = explainRecord(record, situation, tongue).join(' ');
    for (const effect of effects) {
      const [says, denies] = (effect.type === 'send' ? verbs[effect.message.type] : undefined) ?? [];
      const isTrue = says === undefined || (says.test(text) && denies?.test(text.split('. ')[0] ?? '') !== true);
      if (effect.type === 'send' && !isTrue) untrue.push(`${effect.message.type}: ${text}`);
    }
  };
  const onRecord = (record: TraceRecord): void => {
    if (steps++ > stepsMax) return;
    if (record.kind === 'step') judge(record);
    situation.fold(record);
  };
  runSingleDecreeSchedule({
    preset,
    seed: 1,
    createMachine,
    onRecord,
    profile: singleDecreeBugSetupOf(brokenVersion.name).profile,
  });
  return untrue;
}

test.each(brokenSingleDecreeVersions)('$name: the explanation matches the reply that was sent', (exhibit) => {
  expect(untrueLessons(exhibit).slice(0, 3)).toEqual([]);
});
