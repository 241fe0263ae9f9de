/** The rule by which `host`, `hunt` and `grade` repeat the final reads, so that a node that lags is not accused. */
import type { MessageBody } from '../../schema/hosted-settings.js';
import type { FinalReadWatch } from '../check/final-read-watch.js';

/** A wrong answer counts only after no answer has changed for this long. */
export const stableReadsDurationMs = 10_000;
/** After this total time, the last reads are judged, even if the answers are still changing. */
const unstableReadsTimeoutMs = 60_000;
export const finalReadIntervalMs = 500;
/** Why a run ends whose wrong reads were not repeated for long enough. It does not count them as lost data. */
export const failedEarlierReason = 'a node had failed already, so the clients did not wait for data that was missing';

/** One read of each node. */
export type ReadRound = {
  readonly isAgreed: boolean;
  readonly hasChanged: boolean;
  readonly hasError: boolean;
  readonly hasWrongRead: boolean;
  /** The time since the first round began. */
  readonly elapsedMs: number;
};

/** How the reads ended. 'wrong so far' proves nothing: they were ended before the nodes had had their time. */
export type FinalReadsEnd = 'right' | 'unanswered' | 'wrong' | 'wrong so far';

type FinalReads = {
  readonly watch: Pick<FinalReadWatch, 'hasFailed' | 'hasWrongRead'>;
  readonly nowMs: () => number;
  /** Replaces `stableReadsDurationMs` while one node fails and others answer, since that node may be recovering. */
  readonly recoveryMs?: number;
  readonly readEveryNode: () => Promise<readonly MessageBody[]>;
  /** Resolves to true when the next round is due, or to false if this one is enough. */
  readonly waitForNextRound: (round: ReadRound) => Promise<boolean>;
};

export async function repeatFinalReads({
  watch,
  nowMs,
  recoveryMs = stableReadsDurationMs,
  readEveryNode,
  waitForNextRound,
}: FinalReads): Promise<FinalReadsEnd> {
  const beganMs = nowMs();
  let changedMs = beganMs;
  let before: readonly string[] = [];
  for (;;) {
    const answers = await readEveryNode();
    const atMs = nowMs();
    const texts = answers.map(comparableText);
    const round = {
      isAgreed: new Set(texts).size <= 1,
      hasChanged: texts.length !== before.length || texts.some((text, place) => text !== before[place]),
      hasError: answers.some(({ type }) => type === 'error'),
      hasWrongRead: watch.hasWrongRead(),
      elapsedMs: atMs - beganMs,
    };
    if (round.hasChanged) changedMs = atMs;
    const limitMs = round.hasError && !round.isAgreed ? recoveryMs : stableReadsDurationMs;
    const isTimeUp = atMs - changedMs > limitMs || round.elapsedMs > unstableReadsTimeoutMs;
    if (isTimeUp || watch.hasFailed || !(await waitForNextRound(round))) {
      if (round.hasWrongRead) return isTimeUp ? 'wrong' : 'wrong so far';
      return round.hasError ? 'unanswered' : 'right';
    }
    before = texts;
  }
}

/**
 * Returns a canonical text for comparing answers. It omits message ids, and sorts arrays, since they represent sets.
 */
const comparableText = ({ in_reply_to: _, msg_id: __, ...answer }: MessageBody): string =>
  JSON.stringify(
    Object.entries(answer).map(([name, value]) => [
      name,
      Array.isArray(value) ? value.map((each) => JSON.stringify(each)).sort() : value,
    ]),
  );
