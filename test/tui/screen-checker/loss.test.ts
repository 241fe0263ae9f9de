/** A single decree under loss, on a small screen. */
// @module-tag slow
import { expect, test } from 'vitest';
import { command, frameOf, openUser, type User } from './user.js';

async function proposeUnderLoss(): Promise<User> {
  const user = await openUser({ target: 'run2', seed: 1, isLive: false, settings: ['pace=normal'] });
  user.store.dispatch({ type: 'resize', columns: 80, rows: 24 });
  await user.wait(10_000);
  await command(user, 'kill a5');
  await command(user, 'loss 30%');
  await user.type('p', ...'tea', 'enter');
  return user;
}

test('neither the loss nor queries push out the ballot', async () => {
  const user = await proposeUnderLoss();
  const sentences = new Set<string>();
  for (let tick = 0; tick < 100 && user.store.facts.cluster.chosenProposal === null; tick++) {
    const [first, second = '', ...rest] = frameOf(user.store).rows;
    expect(first).toContain('loss 30 %');
    expect(rest.slice(0, 14).join('\n')).not.toMatch(/30 %|query/);
    sentences.add(second);
    await user.wait(250);
  }
  expect([...sentences].join('\n')).toMatch(/OPEN {2}p\d .*ballot/);
  expect(JSON.stringify(frameOf(user.store).sorted)).toContain('{"type":"query","decree":1}');
});

test('the table says what its countdowns and its E mean', async () => {
  const user = await proposeUnderLoss();
  await command(user, 'kill a4');
  await user.wait(20_000);
  await user.type('1');
  const screen = frameOf(user.store).rows.join('\n');
  expect(screen).toMatch(/asks \d+s/);
  expect(screen).toContain('E won the startup election');
});
