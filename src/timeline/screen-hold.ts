/** Decides when a cluster has to wait for the feed of its screen. */
import type { RecordListener, Session } from '../schema/session.js';
import type { RecordFeed } from './feed.js';

/** How far the cluster may be ahead of the checker. The upper end leaves room for batching and the roll call. */
const leadRangeMs = { min: 80, max: 350 };
/** If catching up takes longer than this, the cluster gets a shorter lead the next time. */
const holdAimMs = 450;

/** Returns a listener that fills the feed. While that is behind, it holds the cluster, if the session can do so. */
export function holdingListener(session: Pick<Session, 'holdUntil' | 'nowMs'>, feed: RecordFeed): RecordListener {
  const nowMs = (): number => session.nowMs?.() ?? 0;
  let leadMaxMs = (leadRangeMs.min + leadRangeMs.max) / 2;
  let heldSinceMs: number | null = null;
  let resumedAtMs = 0;
  const catchUp = async (): Promise<void> => {
    await feed.catchUp();
    resumedAtMs = nowMs();
    const fittingMs = (leadMaxMs * holdAimMs) / (resumedAtMs - (heldSinceMs ?? 0));
    leadMaxMs = Math.max(leadRangeMs.min, Math.min(leadRangeMs.max, fittingMs));
    heldSinceMs = null;
  };
  const isBehind = (arrivedFromMs: number): boolean => {
    if (feed.pendingRecordCount >= feed.pendingRecordsMax / 2) return true;
    // If the feed has nothing to do, a backlog can still lie before it, and make the records arrive late.
    const fromMs = feed.pendingFromMs ?? arrivedFromMs;
    return nowMs() - Math.max(fromMs, resumedAtMs) > leadMaxMs;
  };
  return (records) => {
    const room = feed.addRecords(records);
    const newest = records.at(-1);
    // The supervisor's own records, such as the end of a hold, are no reason for one.
    const mayHold = heldSinceMs === null && newest !== undefined && newest.node !== null;
    if (session.holdUntil !== undefined && mayHold && isBehind(newest.atMs)) {
      heldSinceMs = nowMs();
      void session.holdUntil(catchUp);
    }
    return room;
  };
}
