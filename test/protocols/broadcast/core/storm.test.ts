/** Acceptors reply to all proposers at once, so a proposer that sends a message for each reply would cause a flood. */
import { expect, test } from 'vitest';
import { type Process, Stage } from './stage.js';

/** Acceptor 1 persists a configuration that adds acceptor 4. That node stops, so the configuration never activates. */
test('two leaders answer status replies with at most one round of probes per tick', () => {
  const stage = new Stage({ acceptorsMax: 5 });
  const [p1, p2, p3] = [1, 2, 3].map((id) => stage.process('proposers', id)) as Three;
  const [a1, a2, a3] = [1, 2, 3].map((id) => stage.process('acceptors', id)) as Three;
  const a4 = stage.process('acceptors', 4);
  stage.start(p1, p2, p3, a1, a2, a3);
  stage.among([[p1, a1, a2, a3]]);
  stage.expire(p1, 'acceptor-probe', 8);
  stage.start(a4);
  stage.among(
    [[p3, a1, a2, a3, a4]],
    (message, _from, to) =>
      message.type !== 'acceptor-probe' || message.isActive || message.configuration === null || to === a1,
  );
  stage.expire(p3, 'acceptor-probe', 12);
  stage.stop(p3, a4);
  // Proposer 1 is paused. When it resumes, it does not know about the new leader.
  stage.among([[p2, a1, a2, a3]]);
  for (const acceptor of [a1, a2, a3]) stage.expire(acceptor, 'acceptor-status', 6);
  stage.expire(p2, 'acceptor-probe', 12);
  let rolls = 0;
  stage.among([[p1, p2, a1, a2, a3]], ({ type }, _from, to) => {
    if (type === 'acceptor-probe' && to === a1) rolls++;
    return type !== 'slot-rejected';
  });
  const ticks = 8;
  stage.expire(p2, 'lead', ticks);
  expect(rolls).toBeGreaterThan(0);
  // Each leader sends two probes: one with the active configuration, and one with the proposed configuration.
  expect(rolls).toBeLessThanOrEqual(2 * 2 * ticks);
});

type Three = [Process, Process, Process];
