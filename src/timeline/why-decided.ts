/** Computes a decree's certificates (the proof of why it was decided) from the events up to a given point. */
import { DecisionCertifier } from '../checker/certificate/certificate.js';
import type { Decree } from '../paxos/ballot.js';
import { firstDecree } from '../schema/preset.js';
import type { Certificate } from '../checker/certificate/certificate.js';
import type { Timeline } from './timeline.js';

export type DecisionReasons = {
  readonly decree: Decree;
  /**
   * One certificate for each value that a node has learned. If no node has learned a value yet, there is one
   * certificate for each value that a quorum has accepted.
   */
  readonly certificates: readonly Certificate[];
  /**
   * Why `certificates` may be incomplete:
   * - 'gone': the timeline has dropped its oldest records.
   * - 'unread': the run is too long, so we searched only a part.
   * - null: nothing is missing.
   */
  readonly missingRecordsReason: 'gone' | 'unread' | null;
};

/** Maximum number of events that are processed while the user waits for the answer. */
const eventsMax = 50_000;
/**
 * A client's request can come long before its decree begins. To find the request, we first look back by 1 index entry.
 * If records are still missing, we look back by 12. The index has an entry every 8,000 events by default.
 */
const lookBackIndexEntries = [1, 12] as const;

/**
 * Finds the promises and votes that decided `decree`. If `decree` is null, explains the first decree that violates
 * agreement, or else the last chosen decree.
 */
export function whyDecided(
  timeline: Timeline,
  event: number,
  decree: Decree | null,
  eventsAtOnce = eventsMax,
): DecisionReasons {
  const { discarded } = timeline;
  if (discarded === 0 && event <= eventsAtOnce)
    return { ...certificatesOf(timeline.recordsUntil(event), decree), missingRecordsReason: null };
  let why: DecisionReasons | null = null;
  for (const marks of lookBackIndexEntries) {
    const { records, isComplete } = timeline.recordsOfDecree(decree, event, marks, eventsAtOnce);
    const answer = certificatesOf(records, decree);
    why = {
      ...answer,
      missingRecordsReason: isComplete && hasAllRequests(answer) ? null : discarded > 0 ? 'gone' : 'unread',
    };
    if (why.missingRecordsReason === null) break;
  }
  if (why === null) throw new Error('nothing was read');
  return why;
}

type DecreeCertificates = Pick<DecisionReasons, 'decree' | 'certificates'>;

function certificatesOf(
  records: Iterable<Parameters<DecisionCertifier['fold']>[0]>,
  decree: Decree | null,
): DecreeCertificates {
  const certifier = new DecisionCertifier(decree);
  for (const record of records) certifier.fold(record);
  const asked =
    decree ?? certifier.firstConflictingDecree() ?? certifier.lastDecided({ countsVotes: true }) ?? firstDecree;
  const decided = certifier.certificatesOf(asked);
  return { decree: asked, certificates: decided.length > 0 ? decided : certifier.certificatesFromVotes(asked) };
}

/** Whether every value in the certificates is linked to the client request that submitted it. */
const hasAllRequests = ({ certificates }: DecreeCertificates): boolean =>
  certificates.every(({ submission, commands }) =>
    commands === undefined ? submission !== null : commands.every(({ call }) => call !== null),
  );
