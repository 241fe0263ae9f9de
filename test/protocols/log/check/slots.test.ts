/** Retirement of applied slots from the checker's slot ledger. */
import { expect, test } from 'vitest';
import { executedTextLengthMax, recordValueText, SlotLedger } from '../../../../src/protocols/slots/check/slots.js';
import type { Ballot, Slot } from '../../../../src/paxos/ballot.js';

const origin = { node: 0, incarnation: 1, sequence: 1, atMs: 0 } as never;
const slot = 5 as Slot;

/** Under high throughput, one replica may apply thousands of slots before another reports its votes. */
test('an applied slot is not retired until its votes are reported', () => {
  const ledger = new SlotLedger();
  const history = ledger.historyOf(slot);
  if (history === null) throw new Error('a new ledger lets go of nothing');
  history.firstAppliedBy = { digest: 7, node: 0 as never, origin };
  history.historyHash = 9;
  ledger.retireSlots(50_000);
  expect(ledger.historyOf(slot)).toBe(history);

  history.chosen = {
    ballot: { round: 1, node: 0 } as Ballot,
    digest: 7,
    origin,
    voters: [],
    votes: [],
    votesUntilChosen: 0,
    isProposalJudged: true,
  };
  ledger.retireSlots(60_000);
  expect(ledger.historyOf(slot)).toBeNull();
  expect(ledger.retiredSlot(slot)).toEqual({ digest: 7, historyHash: 9, chosenIn: { round: 1, node: 0 } });
});

test('a slot whose votes are never reported is retired eventually', () => {
  const ledger = new SlotLedger();
  const history = ledger.historyOf(slot);
  if (history !== null) history.firstAppliedBy = { digest: 7, node: 0 as never, origin };
  ledger.retireSlots(1_000_000);
  expect(ledger.historyOf(slot)).toBeNull();
});

test('the oldest executed slots lose their texts beyond a total length, and other slots never do', () => {
  const ledger = new SlotLedger();
  const text = 'x'.repeat(executedTextLengthMax / 2);
  const histories = [0, 1, 2, 3, 4, 5].flatMap((each) => ledger.historyOf(each as Slot) ?? []);
  for (const history of histories) recordValueText(history, 7, text);
  for (const each of [0, 1, 2, 3]) ledger.recordExecuted(each, text.length);
  expect(histories.filter(({ valueText }) => valueText !== null).map((each) => each.slot)).toEqual([2, 3, 4, 5]);
});
