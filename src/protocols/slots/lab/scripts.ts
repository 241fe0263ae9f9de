/** Turns a failed run of a protocol with slots into scripts for the shrinker. */
import { maxOf } from '../../../collections/long-lists.js';
import type { ClusterLayout } from '../../../paxos/layout.js';
import { nodeOfMemberId } from '../../../paxos/members.js';
import { firstDecree } from '../../../schema/preset.js';
import { isEvidenceRecord } from '../../../sim/scenario/verdict.js';
import type { ManualCommand } from '../../../sim/shrink/manual-command.js';
import {
  commandsFromTrace,
  duplicateAndDeliver,
  type UnreportedWrite,
  wholeTrace,
} from '../../../sim/shrink/script-from-trace.js';
import { allValuesMatch, withPlainValues } from '../../../sim/shrink/script.js';
import type { FailedRun, Shrinker } from '../../../sim/shrink/shrinker.js';

/** Less than for single decrees, since the commands take longer to replay. */
export const slotCommandBudget = 250_000;

/**
 * Matches the log operations that a scenario can express: words separated by single spaces. Rejects "put to=r1" and
 * "put filled=9", since `to=` and `filled=` are options of the scenario command `propose`.
 */
const operationTextPattern = /^\S+(?: (?!(?:to|filled)=)\S+)*$/;

/**
 * Tries the trace up to the violation, and then the whole trace. We cannot pick out a single slot, since slots depend
 * on each other.
 *
 * Some client values cannot be written in a scenario file. They are replaced by plain ones such as "x". If the nodes
 * execute the values, the script is skipped instead.
 */
export function* slotScriptsOf(
  { trace, preset: { quirks = [] }, violation: { evidence } }: FailedRun,
  clusterWordsOf: (layout: ClusterLayout) => readonly string[],
  executesValues: boolean,
): ReturnType<Shrinker['scriptsOf']> {
  const [run] = trace;
  // Each seed randomizes the preset's settings. So we read the actual settings from the trace's first record.
  if (run?.kind !== 'run')
    throw new Error('cannot shorten the run: its first record, which lists the nodes and settings, is missing');
  const { configuration } = run.preset;
  const last = maxOf(evidence.map((each) => trace.findIndex((record) => isEvidenceRecord(record, each))));
  for (const end of [last + 1, trace.length]) {
    const commands = commandsFromTrace(trace.slice(0, end), configuration, wholeTrace, guessSlotCauses);
    const script = { clusterWords: clusterWordsOf(configuration), quirks, hasElection: false, commands };
    if (allValuesMatch(script, operationTextPattern)) yield { script, keptPart: 'decree' };
    else if (!executesValues) yield { script: withPlainValues(script), keptPart: 'decree' };
  }
}

/**
 * Guesses the commands that made a replica write `record` just before it crashed. The trace does not show that step.
 *
 * We guess only for promises and votes. The replica can learn everything else later, for example decisions.
 */
export function guessSlotCauses({ node, record }: UnreportedWrite): readonly ManualCommand[] {
  switch (record.type) {
    case 'log-promised': {
      const { ballot } = record;
      return duplicateAndDeliver(
        nodeOfMemberId(ballot.node),
        node,
        { type: 'slot-prepare', ballot, from: firstDecree },
        null,
      );
    }
    case 'log-accepted': {
      const { ballot, first, values } = record;
      return duplicateAndDeliver(
        nodeOfMemberId(ballot.node),
        node,
        { type: 'slot-accept', ballot, first, decided: firstDecree, values },
        null,
      );
    }
    default:
      return [];
  }
}
