/** Which card of the picture says LEADER while two replicas believe that they lead. */
import { expect, test } from 'vitest';
import { slotStanding } from '../../../../src/protocols/slots/screen/cards.js';
import { factsOf, feedOf } from '../../../tui/scene.js';
import { LogScript, r0, r1 } from '../../../views/log-script.js';

test('a leader that has not heard of its successor is shown as the old leader', () => {
  const script = new LogScript();
  const standings = () => {
    const facts = factsOf(feedOf(script.records));
    return [r0, r1].map((id) => slotStanding(facts.cluster.nodes.get(id) ?? expect.fail('no node'), facts).text);
  };
  script.leads('1.0', 0);
  expect(standings()).toEqual(['LEADER', 'follower']);
  script.leads('2.1', 0);
  expect(standings()).toEqual(['old leader', 'LEADER']);
});
