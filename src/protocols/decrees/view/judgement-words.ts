/** Words for a judgement that the log and the second row share. */
import type { NodeId } from '../../../paxos/ballot.js';
import type { ReceivedPromises } from '../../../views/trace/judgement.js';

/** As in "with 1 of the 2 votes that it needs". */
export function shortfallText(held: readonly NodeId[], needed: number, noun: 'vote' | 'promise'): string {
  if (needed === 1) return `without the ${noun} that it needs`;
  return `with ${held.length === 0 ? 'none' : held.length} of the ${needed} ${noun}s that it needs`;
}

/** Whether the promises report different values. Only then must a sentence say that the highest ballot wins. */
export const hasRivalReports = ({ reports }: ReceivedPromises): boolean =>
  reports.some(({ vote }) => vote.value !== reports[0]?.vote.value);
