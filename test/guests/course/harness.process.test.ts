/**
 * The scenarios of the course's harness with real processes, each in its own network. Normally three run in parallel,
 * with short pauses and 100 values for each client. In `test:long`, all five scenarios run one after another,
 * with the harness's own pauses and 1,000 values.
 */
import { describe, expect, test } from 'vitest';
import { isLong } from '../../seeds.js';
import { openNamespace, ownLoopback } from './network.js';
import { ownPauses, type Pauses, play, type Scenario, scenarios } from './scenarios.js';

const count = isLong ? 1_000 : 100;
/** Short pauses, but more time to learn than the course's harness allows: other tests may keep the machine busy. */
const shortPauses: Pauses = {
  shortMs: 150,
  longMs: 500,
  learnMs: isLong ? 300_000 : 60_000,
};
const hopeless: Pauses = { ...shortPauses, learnMs: 1_000 };

function pausesOf({ acceptors }: Scenario): Pauses {
  if (isLong) return ownPauses;
  return acceptors < 2 ? hopeless : shortPauses;
}

describe.runIf(isLong)('one after the other, with the pauses of the harness', () => {
  test.each(scenarios)('$name', async (scenario) => expectSound(scenario));
});

describe.runIf(!isLong)('side by side, with short pauses', () => {
  const few = scenarios.filter(({ name }) => name !== 'run' && name !== 'run_2acceptor');
  test.concurrent.each(few)('$name', async (scenario) => expectSound(scenario));
});

async function expectSound(scenario: Scenario): Promise<void> {
  const network = (await openNamespace()) ?? ownLoopback;
  try {
    const { checks, isSound, stderr } = await play(scenario, network, count, pausesOf(scenario));
    const found = checks.map(({ name, state, text, findings }) => ({ name, state, text, findings }));
    expect(isSound, JSON.stringify({ found, stderr }, null, 2)).toBe(true);
    const states = Object.fromEntries(checks.map(({ name, state }) => [name, state]));
    expect(states).toMatchObject({
      'same-order': 'OK',
      'only-proposed': 'OK',
      'all-learned': scenario.acceptors < 2 ? 'Failed' : 'OK',
      'whole-lines': 'OK',
    });
  } finally {
    network.close();
  }
}
