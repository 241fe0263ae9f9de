/** What the user is told when a live run makes more records than can be read or recorded. */
import { isHosted, usesMulticast } from '../../paxos/configuration.js';
import type { RecordedPart, RunStartRecord } from '../../schema/trace.js';
import { formatSeconds } from './words.js';

export const recordedPartText = ({ untilMs, reason }: RecordedPart): string =>
  `the recording ends at ${formatSeconds(untilMs)} s, because ${reason}`;

const causeTexts = {
  'slow reader': 'the checker or the reader of the output did not keep up',
  'broken link': 'its link to paxos-tui broke',
};

export type MissedRecordsCause = keyof typeof causeTexts;

export const missedRecordsText = (label: string, cause: MissedRecordsCause): string =>
  `${label} could not report all its events, since ${causeTexts[cause]}`;

/** The end of a sentence about missed records. It is empty unless the run is live, and has a lower trace level. */
export function fewerRecordsAdvice({ preset, url, byHand }: Pick<RunStartRecord, 'preset' | 'url' | 'byHand'>): string {
  const { configuration, trace = 'steps' } = preset;
  const hasLevels = configuration.log !== undefined || (usesMulticast(configuration) && !isHosted(configuration));
  const isOfUse = hasLevels && trace === 'steps' && url !== null && byHand !== true;
  return isOfUse ? '; for fewer events, start the cluster with --set trace=decisions' : '';
}
