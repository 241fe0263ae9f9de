/** The picture and the list of messages give one account of each message. */
import { expect, test } from 'vitest';
import { createClusterView } from '../../src/views/cluster/cluster-view.js';
import { Activity } from '../../src/views/trace/activity.js';
import { copiesOf, fateAfter, type FateEvent, fateOfSent } from '../../src/views/trace/message-fate.js';
import { createMessagesView, type MessageState } from '../../src/views/trace/messages.js';
import { messageKeyText } from '../../src/views/trace/step.js';
import { isRoutineMessage } from '../../src/views/words/message-words.js';
import { recordsOf } from '../tui/picture/runs.js';
import { isFuzzing, testSeeds } from '../seeds.js';

test.each<[events: readonly FateEvent[], copies: number, end: string | null]>([
  [['delayed'], 1, null],
  [['duplicated', 'arrived'], 1, 'arrived'],
  [['duplicated', 'lost'], 1, null],
  [['duplicated', 'arrived', 'lost'], 0, 'arrived'],
  [['arrived', 'duplicated', 'arrived'], 0, 'arrived'],
  [['held', 'held', 'lost'], 1, null],
  [['held', 'no receiver'], 0, 'no receiver'],
  [['lost', 'no receiver'], 0, 'lost'],
  [['no receiver', 'delayed'], 1, null],
  [['refused'], 0, 'refused'],
])('after %j, %i copies are left, and the end is %s', (events, copies, end) => {
  const fate = events.reduce(fateAfter, fateOfSent(false));
  expect([copiesOf(fate), fate.end]).toEqual([copies, end]);
});

const listedStates: { readonly [state: string]: readonly MessageState[] } = {
  flying: ['in flight', 'delayed', 'duplicated'],
  held: ['held'],
  lost: ['lost', 'refused', 'no receiver'],
};

test.each(['run2', 'run3', 'replicas', 'multicast'])(
  'picture and list agree on the messages of %s',
  { tags: 'slow' },
  async (preset) => {
    const seen = new Set<string>();
    for (const seed of testSeeds(4)) {
      const cluster = createClusterView(new Activity());
      const list = createMessagesView(100_000);
      const records = await recordsOf(preset, { seed, untilMs: 30_000, requests: 'random' });
      for (const [index, record] of records.entries()) {
        cluster.fold(record);
        list.fold(record);
        if (index % 23 !== 0) continue;
        const flights = new Map(
          [...(cluster.activity?.flights() ?? [])].map((each) => [messageKeyText(each.key), each]),
        );
        const disagreeing = list.messages.filter(({ key, message, state, fate }) => {
          if (isRoutineMessage(message) || message.type === 'token') return false;
          const flight = flights.get(messageKeyText(key));
          if (flight === undefined) return copiesOf(fate) > 0;
          seen.add(flight.state);
          if (flight.copies !== copiesOf(fate)) return true;
          return fate.end !== 'arrived' && listedStates[flight.state]?.includes(state) !== true;
        });
        expect(disagreeing, `seed ${seed}, record ${index}`).toEqual([]);
      }
    }
    if (!isFuzzing) expect([...seen]).toEqual(expect.arrayContaining(['flying', 'lost']));
  },
);
