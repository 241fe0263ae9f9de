/** At trace level `decisions`, a replica may report that it applied a slot long before the votes are reported. */
import { expect, test } from 'vitest';
import { pendingQuorumsMax } from '../../../../src/protocols/slots/check/pending.js';
import { digestOfText, extendHistoryHash } from '../../../../src/paxos/encoding/digest.js';
import type { Effect } from '../../../../src/paxos/effect.js';
import { verdictOf } from '../../../checker/verdict-of.js';
import { command, LogScript, r0, r1, r2, slot } from './log-script.js';

/** r0 and r1 vote for `count` no-ops, and r2 applies them. The checker receives r2's report first. */
function verdictWithLateVotes(count: number) {
  const script = LogScript.served({ window: 2 * count });
  const first = script.applied(0, command(1, 'put a 1'));
  const sinceMs = script.records.at(-1)?.atMs ?? 0;
  const proposed = script.proposesLog('1.0', 1, new Array(count).fill(''));
  script.acceptsLog(r0, proposed);
  script.acceptsLog(r1, proposed);
  const digest = digestOfText('');
  let { history } = first;
  const applied = Array.from({ length: count }, (_, index): Effect => {
    history = extendHistoryHash(history, digest);
    return { type: 'applied', decree: slot(index + 1), digest, history };
  });
  script.acts(r2, first, ...applied);
  const records = script.told('decisions');
  const isLate = ({ node, atMs }: (typeof records)[number]) => node !== r2 && atMs > sinceMs;
  return verdictOf([...records.filter((record) => !isLate(record)), ...records.filter(isLate)]);
}

test('the checker waits for late votes', { tags: 'slow' }, () => {
  expect(verdictWithLateVotes(pendingQuorumsMax)).toMatchObject({ state: 'holds', unknown: [], violations: [] });
});

test('the verdict is unknown if more slots wait for their votes than the checker keeps', () => {
  expect(verdictWithLateVotes(pendingQuorumsMax + 1)).toMatchObject({
    state: 'unknown',
    unknown: [expect.stringContaining('before their votes were recorded, so the checker skipped some of them')],
  });
});
