/** The key `y` on each line of the log and each row of the diagram, in runs with loss and a change of leader. */
// @module-tag slow
import { describe, expect, test } from 'vitest';
import { labelOf } from '../../src/paxos/configuration.js';
import { certificatePage } from '../../src/tui/screens/pages/certificate-page.js';
import { diagramNamesOf, rowSentence } from '../../src/views/diagram/row-text.js';
import { testSeeds } from '../seeds.js';
import { press } from './scene.js';
import { command, frameOf, openUser, type User } from './screen-checker/user.js';

const open = (target: string, seed = 1) =>
  openUser({ target, seed, isLive: false, settings: ['pace=full', 'trace=steps'] });

async function openTroubled(target: string, seed: number): Promise<User> {
  const user = await open(target, seed);
  const request = async (text: string): Promise<void> => {
    await user.type('p', ...text, 'enter');
    await user.wait(user.random.between(5, 400));
  };
  await command(user, 'loss 25%');
  await user.wait(2_000);
  const { leader } = user.store.facts.cluster;
  for (const text of ['put a 1', 'get a', 'put b 2']) await request(text);
  if (leader !== null) await command(user, `kill ${labelOf(user.preset.configuration, leader)}`);
  for (const text of ['put c 3', 'get c']) await request(text);
  await user.wait(4_000);
  await user.type('s');
  return user;
}

/** The slot that `y` explains or calls undecided, or else its refusal. */
function answerOf({ store }: User): number | string {
  const { overlay, notice } = press(store.state, store.facts, 'y').state;
  if (overlay?.type === 'certificate') return overlay.decree ?? 'the newest';
  const [, undecided] = /^Slot (\d+) is not decided/.exec(notice?.text ?? '') ?? [];
  return undecided === undefined ? (notice?.text ?? '') : Number(undecided);
}

const noSlot = 'This line is not about a single slot.';
const namedSlots = (text: string): readonly number[] => [
  ...new Set([...text.matchAll(/(?<!from |after |below |up to |at )\bslot (\d+)/g)].map(([, slot]) => Number(slot))),
];

/** A line that names no slot may still be about a value in one. */
function isRight(text: string, answer: number | string, { store }: User): boolean {
  const [slot, other] = namedSlots(text);
  if (other !== undefined) return answer === slot || (answer === noSlot && /slots \d/.test(text));
  const isDeed = /accepts|decides|executes|learns|proposes|repeats its vote|is CHOSEN/.test(text);
  if (slot !== undefined) return answer === slot || (answer === noSlot && (!isDeed || /slots \d/.test(text)));
  if (typeof answer === 'string') return answer === noSlot;
  const batch =
    store.facts.slots
      .slotAt(answer)
      ?.proposals.map(({ value }) => value)
      .join() ?? '';
  const values = [...text.matchAll(/"([^"]+)"|\b(\d+)\b/g)].map(([, quoted, number]) => quoted ?? number ?? '');
  return /\d values|\d commands|no-op/.test(text) || values.some((value) => batch.includes(value));
}

describe.each(['replicas', 'multicast'])('in %s', (target) => {
  test.each(testSeeds([1]))('y explains no other slot than that of the line or row (seed %i)', async (seed) => {
    const user = await openTroubled(target, seed);
    const { store } = user;
    const names = diagramNamesOf(user.preset.configuration);
    const lists = {
      2: () => ({ window: store.panes.eventLog, text: store.panes.eventLog.chosen?.text ?? '' }),
      5: () => {
        const { window } = store.panes.diagram;
        return { window, text: window.chosen === null ? '' : rowSentence(window.chosen, names) };
      },
    };
    for (const [key, shown] of Object.entries(lists)) {
      await user.type(key, 'g');
      const wrong: string[] = [];
      const explained = new Set<number | string>();
      for (let left = shown().window.matchingItems().length; left > 0; left--) {
        const { text } = shown();
        const answer = answerOf(user);
        if (!isRight(text, answer, user)) wrong.push(`${answer}: ${text}`);
        explained.add(answer);
        store.handleKeyPresses([{ type: 'key', name: 'down', text: null }]);
      }
      expect(wrong).toEqual([]);
      expect(explained.size).toBeGreaterThan(2);
    }
  });

  test('the diagram tells each vote once, and then as a repetition', async () => {
    const user = await openTroubled(target, 1);
    await user.type('5', 'g');
    const names = diagramNamesOf(user.preset.configuration);
    const rows = user.store.panes.diagram.window.matchingItems().map((row) => [row.nodes, rowSentence(row, names)]);
    const votes = rows.flatMap(([nodes, text]) =>
      [...`${text}`.matchAll(/accepts .*? for (slot \d+) in (?:ballot )?(\d+\.\w+)/g)].map(
        ([, ...vote]) => `${nodes} ${vote}`,
      ),
    );
    expect(votes).toEqual([...new Set(votes)]);
    expect(rows.join('\n')).toMatch(/repeats its vote for slot \d+/);
    expect(rows.join('\n')).not.toMatch(/repeats its vote.*repeats its vote/);
  });
});

describe('in a log with four slots', () => {
  async function openWith(...keys: readonly string[]): Promise<User> {
    const user = await open('replicas');
    await user.wait(2_000);
    user.store.dispatch({ type: 'resize', columns: 120, rows: 36 });
    await user.type(...keys);
    return user;
  }
  const filter = (text: string) => ['f', ...text, 'enter'];
  const search = (text: string) => ['/', ...text, 'enter'];

  test.each([
    ['the picture', [], 3],
    ['a found line under the picture', search('for slot 1'), 1],
    ["a found line in a node's log", ['o', ...search('for slot 1')], 1],
    ['a found row, with the focus on the nodes', ['5', ...search('slot 1 is'), 'tab'], 1],
    ['a selected slot, with the focus on the nodes', ['4', 'up', 'up', 'shift-tab'], 1],
    ['a filtered log', ['2', ...filter('slot 1')], 1],
    ['a filtered log in a pause', ['Z', '2', ...filter('slot 1')], 1],
    ['filtered messages', ['3', ...filter('slot 1')], 1],
    ['filtered slots', ['4', ...filter('slot 1')], 1],
    ['a filtered diagram, whose last row also has a vote for slot 2', ['5', ...filter('slot 1')], 1],
    ['the row of the viewed event', ['5', ...search('accepts "append'), 'enter'], 2],
    ['a filter with a node', ['5', ...filter('r1 slot 1')], 1],
    ['a filter after an old search', ['5', ...search('accepts'), 'F', ...filter('slot 1')], 1],
    ['the row of a read', ['5', ...search('reads its state')], noSlot],
    ['the row of a promise', ['5', ...search('promises ballot')], noSlot],
    ['the line of an answer', ['2', ...search('answers "cas')], noSlot],
  ])('y at %s', async (_, keys, answer) => {
    expect(answerOf(await openWith(...keys))).toBe(answer);
  });

  test('y at an event without a line takes the slot of its message, or none', async () => {
    const user = await openWith('2', ...search('r0 accepts "append'), 'enter', 'enter');
    const answers = new Set<number | string>();
    for (let left = 40; left > 0; left--) {
      await user.type('.');
      const { viewedEvent, events } = user.store.facts;
      const record = events.recordAt(viewedEvent?.event ?? 0);
      if (viewedEvent?.hasNoLogLine !== true || record?.kind !== 'step') continue;
      const message = record.input.type === 'message' ? record.input.message : {};
      expect(answerOf(user)).toBe('first' in message ? message.first : noSlot);
      answers.add(answerOf(user));
    }
    expect([answers.has(2), answers.has(noSlot)]).toEqual([true, true]);
  });

  test.each([
    ['2', 'catches up: it gets 3 commands for slots 4-6'],
    ['3', 'slots 4-6'],
    ['5', 'catches up'],
  ])('in the pane of key %s, a filter finds a slot within a range, and y explains it', async (key, text) => {
    const user = await openWith(...':kill r0', 'enter');
    for (const command of [':put a 1', ':put b 2', ':put c 3', ':restart r0']) {
      await user.wait(5_000);
      await user.type(...command, 'enter');
    }
    await user.wait(5_000);
    await user.type(key, ...filter('slot 5'));
    expect(frameOf(user.store).rows.join('\n')).toContain(text);
    expect(answerOf(user)).toBe(5);
    await user.type('esc', 'esc', key, ...filter('slot 3'));
    expect(frameOf(user.store).rows.join('\n')).not.toContain(text);
  });

  test('a filter finds a slot within a range of no-ops', async () => {
    const user = await openWith(...':wipe r2', 'enter');
    await user.wait(5_000);
    await user.type(...':members remove r2 add r2', 'enter');
    await user.wait(5_000);
    await user.type('2', ...filter('slot 20'));
    const text = frameOf(user.store).rows.join('\n');
    for (const verb of ['fills', 'accepts no-ops', 'decides no-ops', 'executes no-ops']) expect(text).toContain(verb);
  });

  test('y under a filter of the diagram does not wait for a frame', async () => {
    const { store } = await openWith();
    store.handleKeyPresses(
      ['5', ...filter('slot 1'), 'y'].map((name) => ({ type: 'key', name, text: name.length === 1 ? name : null })),
    );
    expect(store.state.overlay).toMatchObject({ type: 'certificate', decree: 1 });
  });

  test('the page of y denies only the votes for its own slot', async () => {
    const { store } = await openWith();
    store.handleKeyPresses([{ type: 'key', name: 'y', text: 'y' }]);
    expect(certificatePage(store.state, store.facts, 0).lines.join(' ').replace(/\s+/g, ' ')).toContain(
      'No promise reported a vote for this slot',
    );
    expect(frameOf(store).rows.join()).toContain('in slot 3');
  });
});
