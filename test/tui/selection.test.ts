/** A key acts on what the pointer of a list shows, and on the text as it was typed. */
import { describe, expect, test } from 'vitest';
import { selectedMessage } from '../../src/tui/state/selected-message.js';
import { requestRejected, type Session } from '../../src/schema/session.js';
import { decreeOfMessage } from '../../src/views/trace/messages.js';
import { factsOf, feedAt, press, stateAt } from './scene.js';
import { openDashboard } from './simulated-dashboard.js';
import { openRun, type User } from './try-user.js';

const open = (name = 'replicas') => openRun(name, { isWhole: true });
const keysOf = (...names: readonly string[]) =>
  names.map((name) => ({ type: 'key', name, text: name.length === 1 ? name : null }) as const);

test('y explains the newest slot while the list of slots follows the run', async () => {
  const { store } = await open();
  store.handleKeyPresses(keysOf('4', 'y'));
  expect(store.state.overlay).toMatchObject({ type: 'certificate', decree: 3 });
});

describe('under a filter', () => {
  test.each([
    ['y', { type: 'certificate', decree: 1 }],
    ['enter', { type: 'slot', slot: 1 }],
  ])('%s opens the slot at the pointer, also if all keys come at once', async (key, overlay) => {
    const { store } = await open();
    store.handleKeyPresses(keysOf('4', 'f', ...'cas', 'enter', key));
    expect(store.facts.slots.lastSlot).toBeGreaterThan(1);
    expect(store.state.overlay).toMatchObject(overlay);
  });

  test.each([
    ['4', 'y', /^Nothing passes the filter/],
    ['4', 'enter', /^Nothing passes the filter/],
    ['2', 'y', /^Nothing passes the filter/],
    ['3', 'y', /^Nothing passes the filter/],
    ['5', 'y', /^Nothing passes the filter/],
    ['2', 'enter', /^The list is empty/],
    ['3', 'enter', /^The list is empty/],
  ])('that leaves nothing in the list %s, %s is refused', async (list, key, reason) => {
    const { store } = await open();
    store.handleKeyPresses(keysOf(list, 'f', ...'zzz', 'enter', key));
    expect([store.state.overlay, store.state.notice?.text]).toEqual([null, expect.stringMatching(reason)]);
  });

  test.each(['2', '3', '4', '5'])('"slot 1" in the list %s does not find slot 19', { tags: 'slow' }, async (list) => {
    const user = await open('multicast');
    expect(user.store.facts.slots.lastSlot).toBeGreaterThan(9);
    await user.press(list);
    await user.type('f', 'slot 1');
    await user.press('y');
    expect(user.store.state.overlay).toMatchObject({ type: 'certificate', decree: 1 });
  });

  test('Enter goes to the row of the diagram to which the filter has moved the cursor', async () => {
    const { store } = await open();
    store.handleKeyPresses(keysOf('5', 'up'));
    const before = store.facts.selectedRow?.row.event;
    store.handleKeyPresses(keysOf('f', ...'cas', 'enter', 'enter'));
    expect(store.state.atEvent).toBeLessThan(before ?? 0);
  });
});

describe('y explains the slot of the selected line, in the list and on its page', () => {
  async function explained(user: User, keys: readonly string[]) {
    await user.press(...keys);
    const { overlay } = user.store.state;
    if (overlay !== null) await user.press('esc');
    return overlay?.type === 'certificate' ? overlay.decree : null;
  }

  test.each([
    ['replicas', '30%'],
    ['multicast', '0%'],
  ])('for each line of %s with a loss of %s that names one slot', async (name, loss) => {
    const user = await openRun(name, { isWhole: true, isEarly: true });
    await user.type('L', loss);
    await user.wait(loss === '0%' ? 12_000 : 40_000);
    await user.press('s', '2', 'g');
    const wrong: string[] = [];
    const slots = new Set<string>();
    for (let count = 0; count < 120; count++) {
      const text = user.store.panes.eventLog.chosen?.text ?? '';
      const [slot, other] = [...text.matchAll(/(?<!from |after )\bslots? (\d+)(?![\d-])/g)].map(
        (match) => match[1] ?? '',
      );
      if (slot !== undefined && other === undefined) {
        if (user.store.facts.selectedLine?.decree == null) wrong.push(`no slot: ${text}`);
        const decree = await explained(user, count % 2 === 0 ? ['y'] : ['enter', 'y']);
        if (decree !== null && decree !== Number(slot)) wrong.push(`${decree}: ${text}`);
        if (decree !== null) slots.add(slot);
      }
      await user.press('down');
    }
    expect([wrong, slots.size > 1]).toEqual([[], true]);
  });

  test('for a message', async () => {
    const user = await open();
    await user.press('3');
    await user.type('f', 'accept');
    await user.press('g');
    expect(decreeOfMessage(user.store.panes.messages.chosen?.message ?? expect.fail('no message'))).toBe(0);
    expect(await explained(user, ['enter', 'y'])).toBe(0);
  });

  test('and no other slot on the page of a line without one', async () => {
    const user = await open();
    await user.press('2', 'g', 'enter', 'y');
    expect([user.store.state.overlay?.type, user.store.state.notice?.text]).toEqual([
      'line',
      'This line is not about a single slot.',
    ]);
  });
});

describe('a refused key leaves the selection where it is', () => {
  async function withWaitingPrepares(disguise = (session: Session) => session) {
    const user = await openDashboard('run3', 1, true, disguise);
    const selected = () => selectedMessage(user.store.state, user.store.facts);
    for (let steps = 0; steps < 20 && selected()?.message.type !== 'prepare'; steps++) {
      await user.type('right', 'g');
      for (let presses = 0; presses < 12 && selected()?.message.type !== 'prepare'; presses++) await user.type('down');
    }
    return { ...user, selected, flight: selected() ?? expect.fail('no prepare waits') };
  }

  test.each(['enter', 'backspace', '*'])('%s on a message for a paused node', async (key) => {
    const user = await withWaitingPrepares();
    while (user.selected()?.to !== 1) await user.type('down');
    const flight = user.selected();
    await user.type(':', ...'pause a1', 'enter', key);
    expect([user.selected()?.key, user.store.state.notice?.text]).toEqual([
      flight?.key,
      'a1 is paused: resume it first.',
    ]);
  });

  const refusing = (session: Session): Session => {
    const request = session.request.bind(session);
    session.request = async (each) => (each.type === 'held' ? requestRejected('not now') : request(each));
    return session;
  };

  test('if it is the session that refuses', async () => {
    const user = await withWaitingPrepares(refusing);
    await user.type('backspace');
    expect([user.selected()?.key, user.store.state.notice?.text]).toEqual([user.flight.key, 'not now']);
  });

  test.each([
    ['the key', 'pause acceptors', undefined],
    ['the session', 'loss 0%', refusing],
  ])('in the list of held messages, if %s refuses', async (_, command, disguise) => {
    const user = await openDashboard('run3', 1, false, disguise);
    await user.type(':', ...'hold prepare', 'enter');
    await user.pass(20_000);
    await user.type(':', ...command, 'enter', 'h', 'down');
    const { overlay } = user.store.state;
    await user.type('x');
    expect([user.store.state.overlay, user.store.state.notice?.tone]).toEqual([overlay, 'warning']);
  });
});

test.each([
  ['replicas', 'propose put H "a   b"'],
  ['replicas', ' put H "a   b"'],
  ['multicast', 'propose  "a   b"'],
  ['run3', 'propose "a   b"'],
  ['run3', 'next  decree "a   b"'],
])('in %s, ":%s" keeps its spaces', async (preset, line) => {
  const facts = factsOf(await feedAt(preset, 12_000));
  const { commands } = press(stateAt(80, 24), facts, ':', ...line, 'enter');
  expect(JSON.stringify(commands.map((command) => 'request' in command && command.request))).toContain('a   b');
});
