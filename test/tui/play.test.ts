/** The screen of the playground: its keys, and its content at each size. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { createTourPlayground } from '../../src/cli/scenarios/open-playground.js';
import type { Playground } from '../../src/schema/playground.js';
import { asciiGlyphs, unicodeGlyphs } from '../../src/tui/terminal/look.js';
import { createKeyReader } from '../../src/tui/terminal/keys.js';
import { renderToString } from 'ink';
import { createElement } from 'react';
import { Dashboard } from '../../src/tui/root.js';
import { ScreenCanvas, updatePanes } from '../../src/tui/panes/live-panes.js';
import { helpLines } from '../../src/tui/help.js';
import { scrollPane } from '../../src/tui/search-and-scroll.js';
import { performPlayCommand } from '../../src/tui/commands/lessons.js';
import type { PlayView } from '../../src/tui/state/state.js';
import { playKeys } from '../../src/tui/keys/play-keys.js';
import { initialState, type ScreenCommand } from '../../src/tui/state/state.js';
import { Store } from '../../src/tui/store.js';
import { widthOf } from '../../src/tui/terminal/width.js';
import { fiveFriends, playedFreely, playgroundOf } from '../sim/play/tables.js';

const styles = /\u001b\[[\d;]*m/g;
const case1 = readFileSync(join(import.meta.dirname, '../../scenarios/playground/case-1.txt'), 'utf8');
const sizes: readonly (readonly [number, number])[] = [
  [160, 48],
  [80, 24],
  [40, 10],
];

/** A store with an open playground, as in the dashboard. `outside` collects the commands meant for other parts. */
class Hand {
  readonly playground: Playground;
  readonly store: Store;
  readonly outside: ScreenCommand[] = [];

  constructor(playground: Playground, columns = 80, rows = 24) {
    this.playground = playground;
    this.store = new Store({
      initialState: initialState({ entries: [], columns, rows, nowMs: 0 }),
      now: () => 0,
      paint: () => {},
      runCommand: (command) => this.#run(command),
    });
    this.store.close();
    this.store.showPlayground(playground);
    this.store.dispatch({ type: 'play-opened' });
    this.press('M');
    this.outside = [];
  }

  #run(command: ScreenCommand): void {
    if (
      command.type === 'play' ||
      command.type === 'unplay' ||
      command.type === 'replay' ||
      command.type === 'play-step'
    )
      performPlayCommand(this.store, command);
    else if (command.type === 'scroll') scrollPane(this.store, command.pane, command.scroll);
    else this.outside.push(command);
  }

  /** Presses keys, given as the raw input that a terminal sends. */
  press(keys: string): this {
    this.store.handleKeyPresses(createKeyReader().read(keys));
    return this;
  }

  /** Presses Esc directly. The key reader would wait for the rest of an escape sequence. */
  escape(): this {
    this.store.handleKeyPresses([{ type: 'key', name: 'esc', text: null }]);
    return this;
  }

  /** Returns the rows of the screen with their colours. */
  frame(glyphs = unicodeGlyphs): readonly string[] {
    const { state, facts, panes } = this.store;
    const canvas = new ScreenCanvas();
    updatePanes(panes, state, facts);
    const screen = createElement(Dashboard, { state, facts, panes, canvas, glyphs });
    canvas.setInkFrame(renderToString(screen, { columns: state.columns }).split('\n'));
    return canvas.rows({ state, facts, panes });
  }

  rows(glyphs = unicodeGlyphs): readonly string[] {
    return this.frame(glyphs).map((row) => row.replace(styles, '').trimEnd());
  }

  get desk(): PlayView {
    const { playView } = this.store.state;
    if (playView === null) throw new Error('nobody sits at the table');
    return playView;
  }

  get notice(): string | undefined {
    return this.store.state.notice?.text;
  }

  get commands(): readonly string[] {
    return this.playground.state().playedCommands.map(({ command }) => command);
  }
}

const freely = (...commands: readonly string[]): Hand => new Hand(playedFreely(fiveFriends, ...commands));
const walking = (columns = 80, rows = 24): Hand => new Hand(playgroundOf(case1, 'play case-1'), columns, rows);

test('the first row shows the chosen value even after a violation, and both if two are chosen', {
  tags: 'slow',
}, () => {
  const friends = 'cluster friends=Amy,Ben,Cal quirk=skips-prepare';
  const hand = new Hand(playedFreely(friends, 'propose Amy value=Casablanca', 'deliver Amy->Amy accept'));
  expect(hand.rows()[0]).toBe('  VIOLATED safe-at  ·  OPEN  · play');
  for (const command of ['deliver Amy->Ben accept', 'propose Cal value=Oppenheimer', 'deliver all accept'])
    expect(hand.playground.playCommand(command)).toBeNull();
  hand.press('j');
  expect(hand.rows()[0]).toBe('  VIOLATED agreement  ·  TWO VALUES Casablanca Oppenheimer  · play');
  expect(hand.rows().join('\n')).toMatch(/Oppenheimer![\s\S]*Casablanca![\s\S]*agreement: two different values/);
});

describe('keys', () => {
  test('p proposes for the selected friend, Enter delivers the selected message', () => {
    const hand = freely().press('\t\tjp').press('\u0015Casa blanca\r').press('j\r');
    expect(hand.commands.slice(1)).toEqual(['propose Ben value=Casa blanca', 'deliver Ben->Ben prepare 1.Ben']);
  });

  test('keys duplicate, drop and deliver one message, or all messages of its type', () => {
    const hand = freely('propose Amy value=Alien').press('*x\rD').press('a');
    expect(hand.commands.slice(2)).toEqual([
      'duplicate Amy->Amy prepare 1.Amy',
      'drop Amy->Amy prepare 1.Amy',
      'deliver Amy->Ben prepare 1.Amy',
      'drop all prepare',
      'deliver all promise to=Amy',
    ]);
  });

  test('keys fire a timer, and crash, restart, wipe, pause and resume a friend', () => {
    const hand = freely().press('\tG\r').press('\tGxrRzz');
    expect(hand.commands.slice(1)).toEqual([
      'timer Eva learn-query',
      'crash Eva',
      'restart Eva',
      'restart Eva wiped',
      'pause Eva',
      'resume Eva',
    ]);
  });

  test('1 goes to the friends, 3 to the messages; X crashes the selected friend from everywhere', () => {
    const hand = freely('propose Amy value=Alien').press('1jj3jX');
    expect(hand.desk).toMatchObject({ focus: 'messages', selected: { friends: 2, messages: 1 } });
    expect(hand.commands.at(-1)).toBe('crash Cal');
  });

  test('Up and Down stop at each friend, and then at its messages; a friend takes no key of a message', () => {
    const hand = freely('propose Ben value=Alien').press('kk');
    expect(hand.press('x\r').commands).toHaveLength(2);
    expect(hand.notice).toBe('Select a message with Up or Down first.');
    expect(hand.press('jjj').rows().join('\n')).toContain('› Ben to Ben: prepare 1.Ben');
    expect(hand.press('\u007f').commands.at(-1)).toBe('drop Ben->Ben prepare 1.Ben');
    expect(hand.press('jjjX').commands.at(-1)).toBe('crash Cal');
  });

  test('the story shows only the newest move, and PgUp the earlier ones', () => {
    const hand = new Hand(playedFreely(fiveFriends, 'crash Ben', 'crash Cal'), 120, 36);
    expect(hand.rows().join('\n')).toContain('Cal crashes');
    expect(hand.rows().join('\n')).not.toContain('Ben crashes');
    expect(hand.press('\u001b[5~').rows().join('\n')).toContain('Ben crashes');
  });

  test('u undoes up to the beginning, and ctrl-r redoes', () => {
    const hand = freely('propose Amy value=Alien', 'crash Ben').press('uuu');
    expect(hand.commands).toEqual([fiveFriends]);
    expect(hand.notice).toBe('This is the beginning: there is nothing to undo.');
    expect(hand.press('\u0012\u0012\u0012').commands).toHaveLength(3);
    expect(hand.notice).toBe('There is nothing to redo.');
  });

  const [right, left] = ['\u001b[C', '\u001b[D'];

  test('Right plays the scenario, and Left takes that back', () => {
    const hand = walking().press(right + right);
    const before = hand.playground.state();
    expect(before.scenarioProgress?.playedCount).toBe(3);
    expect(hand.press(right + left).playground.state().playedCommands).toEqual(before.playedCommands);
  });

  test('in free play, Right delivers a wave of messages, which is one step in both directions', () => {
    const hand = new Hand(playedFreely(fiveFriends));
    expect(hand.press(right).notice).toMatch(/^No message is in flight/);
    const seen = () => {
      const { friends, messages } = hand.playground.state();
      return { friends, types: [...new Set(messages.map(({ message }) => message.type))] };
    };
    hand.press('p\r');
    const prepares = seen();
    hand.press(right);
    const promises = seen();
    expect(prepares.types).toEqual(['prepare']);
    expect(promises.types).toEqual(['promise']);
    hand.press(left);
    expect(seen()).toEqual(prepares);
    hand.press(right);
    expect(seen()).toEqual(promises);
    // A move of one's own, in place of the wave, is a step by itself.
    hand.press(`${left}x`);
    const dropped = seen();
    hand.press(`x${left}`);
    expect(hand.playground.state().messages).toHaveLength(4);
    expect(seen()).toEqual(dropped);
  });

  test('Enter and Space play the scenario; after f, Space resumes it unless the user has moved', () => {
    const hand = walking().press('\r \r');
    expect(hand.playground.state().scenarioProgress?.playedCount).toBe(4);
    hand.press('f');
    expect(hand.rows().join('\n')).toContain('Make your own move, or press Right');
    hand.press(' ');
    expect(hand.playground.state().scenarioProgress?.playedCount).toBe(5);
    hand.press('f\r ');
    expect(hand.playground.state().scenarioProgress).toBeNull();
    expect(hand.notice).toBe(
      'You left the scenario and made your own moves. Press u to undo them, or Enter to keep playing.',
    );
    expect(hand.press('u').playground.state().scenarioProgress?.playedCount).toBe(5);
  });

  test('in a scenario, Enter delivers the message or fires the timer that the user has selected', () => {
    const selectCalsPrepare = ` ${'\u001b[B'.repeat(3)}`;
    const hand = walking().press(selectCalsPrepare);
    expect(hand.rows().at(-1)).toContain('Enter deliver');
    expect(hand.press('\r').commands.at(-1)).toMatch(/^deliver Amy->Cal prepare/);
    expect(walking().press(`${selectCalsPrepare} `).commands.at(-1)).toBe('deliver Amy->Amy prepare');
    expect(walking().press(' \t\r').commands.at(-1)).toMatch(/^timer Amy/);
  });

  test.each([1, 2, 3])(
    'at 80 x 24, case %i opens with its subject, and no step of its story is cut',
    { tags: 'slow' },
    (number) => {
      const text = readFileSync(join(import.meta.dirname, `../../scenarios/playground/case-${number}.txt`), 'utf8');
      const hand = new Hand(playgroundOf(text, 'play')).press('0'); // Any key ends the notice about the mouse.
      const story = (): string => hand.rows().slice(-8, -2).join('\n');
      expect(story()).toContain(`Case ${number}: `);
      for (; hand.playground.state().scenarioProgress?.nextCommand != null; hand.press(' '))
        expect(story()).not.toContain('…');
      expect(story()).not.toContain('…');
    },
  );

  test('free play continues after the end of the scenario', () => {
    const hand = walking().press(' '.repeat(40));
    expect(hand.notice).toBe('The scenario has no more steps. You can go on with moves of your own.');
    expect(hand.playground.state().scenarioProgress).toMatchObject({ playedCount: 31, nextCommand: null });
    expect(hand.press('\r').playground.state().scenarioProgress).toBeNull();
  });
});

describe('a command that is typed', () => {
  const lineOf = ({ store: { state } }: Hand): string => (state.overlay?.type === 'input' ? state.overlay.text : '');

  test('is completed by Tab, and recalled with Up', () => {
    const hand = freely('propose Amy value=Alien').press(':deli\t');
    expect(lineOf(hand)).toBe('deliver ');
    hand.press('al\tprep\t\r').press(':crash Ben\r').press(':\u001b[A');
    expect(hand.commands.slice(-2)).toEqual(['deliver all prepare', 'crash Ben']);
    expect(lineOf(hand)).toBe('crash Ben');
    expect(lineOf(hand.press('\u001b[A'))).toBe('deliver all prepare');
    expect(lineOf(hand.press('\u001b[B\u001b[B'))).toBe('');
  });

  test('may be a dashboard command, which asks first if moves are unsaved', () => {
    expect(freely().press(':q\r').outside).toEqual([{ type: 'quit', code: 0 }]);
    const to = { type: 'preset', name: 'run2', isSimulated: false };
    expect(freely().press(':start run2\r').outside).toEqual([{ type: 'open', to }]);
    const hand = freely('crash Ben').press(':start Ben\r');
    expect([hand.commands.at(-1), hand.outside]).toEqual(['start Ben', []]);
    expect(hand.press(':home\r').outside).toEqual([]);
    expect(hand.press('y').outside).toEqual([{ type: 'leave' }]);
  });
});

describe('leaving and asking', () => {
  test('q asks only if moves are unsaved; No is the default; ctrl-c always quits', () => {
    expect(walking().press('  q').outside).toEqual([{ type: 'quit', code: 0 }]);
    const hand = freely('crash Ben').press('q');
    expect(hand.rows().slice(-2)).toEqual([' y/N  Quit without saving your moves? (ctrl-s saves)', ' [yes]  [cancel]']);
    expect(hand.press('\r').outside).toEqual([]);
    expect(hand.press('qy').outside).toEqual([{ type: 'quit', code: 0 }]);
    expect(walking().press('P\u001b').outside).toEqual([{ type: 'leave' }]);
    expect(freely('crash Ben').press('P').outside).toEqual([]);
    expect(freely('crash Ben').press('Py').outside).toEqual([{ type: 'leave' }]);
    expect(freely('crash Ben').press(':deliver\u0003').outside).toEqual([{ type: 'quit', code: 130 }]);
  });

  test('ctrl-s asks for a file name, also while the quit question is open', () => {
    for (const keys of ['\u0013\r', 'q\u0013\r'])
      expect(freely('crash Ben').press(keys).outside).toEqual([{ type: 'save-scenario', name: 'played.txt' }]);
    expect(freely('crash Ben').press('\u0013\u0015mine.txt\r').outside).toEqual([
      { type: 'save-scenario', name: 'mine.txt' },
    ]);
  });

  test('an invalid : command shows its error below the input line until it is corrected', () => {
    const hand = freely().press(':crash Zoe\r');
    expect(hand.rows().slice(-2)).toEqual([
      expect.stringMatching(/^ : crash Zoe +\[ok\] {2}\[cancel\]$/),
      ' no node is called "Zoe", expected one of Amy, Ben, Cal, Dan, Eva.',
    ]);
    hand.press('\u0017Ben\r');
    expect(hand.commands).toEqual([fiveFriends, 'crash Ben']);
    expect(hand.store.state.overlay).toBeNull();
  });

  test('pasted text is not handled as keys', () => {
    const hand = freely('propose Amy value=Alien').press('\u001b[200~ddd\u001b[201~');
    expect(hand.commands).toHaveLength(2);
  });

  test('the story scrolls back to its first line and no further', { tags: 'slow' }, () => {
    const hand = walking().press(' '.repeat(20)).press('\u001b[5~'.repeat(60));
    expect(hand.rows().join('\n')).toContain('Case 1: a value is chosen');
    hand.press('\u001b[6~');
    expect(hand.rows().join('\n')).not.toContain('Case 1: a value is chosen');
    expect(hand.press(' ').desk.historyScrollRows).toBe(0);
  });

  test('5 shows the message diagram with names, and a second 5 shows the story again', () => {
    const hand = walking(120, 80).press('5').press('\r'.repeat(16));
    const text = hand.rows().join('\n');
    expect(text).toMatch(/^│Amy +Ben +Cal +Dan +Eva +│$/m);
    expect(text).toMatch(/^│●─+►─+►─+✕─+✕ +Amy picks ballot 1\.Amy/m); // Two messages were dropped by hand.
    expect(text).toMatch(
      /^│═══ Oppenheimer is CHOSEN: Amy, Ben and Cal accepted it in ballot 1\.Amy\. No node knows this yet ═/m,
    );
    expect(hand.press('5').rows().join('\n')).toContain(' Story ');
  });

  test('the diagram scrolls back to its first row and no further', { tags: 'slow' }, () => {
    const hand = walking().press('5').press('\r'.repeat(20)).press('\u001b[5~'.repeat(60));
    const top = hand.rows();
    expect(hand.press('\u001b[5~').rows()).toEqual(top);
    expect(hand.press('\u001b[6~'.repeat(61)).rows().join('\n')).not.toContain('more below');
  });

  test('a selected diagram row explains its event, and Enter rewinds the playground to it', () => {
    const hand = walking(120, 60).press('5').press(' '.repeat(10));
    const [count, follows] = [hand.commands.length, hand.rows()];
    hand.press('\u001b[A\u001b[A');
    expect(hand.rows().join('\n')).toMatch(
      /Enter: rewind to this time, y: explain decision[ ─]*│\n│ Amy has a quorum: promises from Amy, Ben and Cal/,
    );
    expect(hand.escape().rows()).toEqual(follows);
    const there = hand.press('\u001b[A\u001b[A\r').commands.length;
    expect(there).toBeLessThan(count);
    expect(hand.rows().join('\n')).not.toContain('Amy accepts Oppenheimer');
    expect(hand.press('\u0012'.repeat(count - there)).commands).toHaveLength(count);
  });

  test('y says why a film is chosen, as soon as it is', () => {
    const hand = walking().press(' '.repeat(9)).press('y');
    expect(hand.notice).toBe('Nothing is chosen yet: a majority must accept the same proposal first.');
    expect(hand.press(' '.repeat(8)).press('y').rows()[0]).toMatch(/^─\[Why Oppenheimer was (?:chosen|decided)/);
    expect(hand.escape().rows()[0]).toContain(' play case-1 ');
  });

  test('the help shows all keys of the playground', () => {
    expect(freely().press('?').store.state.overlay?.type).toBe('help');
    const texts = helpLines('', 'play').map(({ text }) => text);
    for (const { label } of playKeys.flatMap(({ rows }) => rows)) expect(texts).toContain(label);
  });
});

describe('the mouse', () => {
  test.each([
    [160, 48],
    [80, 24],
  ])('selects the clicked message or friend at %i x %i', (columns, rows) => {
    const hand = new Hand(playedFreely(fiveFriends, 'propose Amy value=Alien'), columns, rows);
    const click = (text: RegExp): void => {
      const row = hand.rows().findIndex((each) => text.test(each));
      hand.press(`\u001b[<0;${(hand.rows()[row]?.search(text) ?? 0) + 2};${row + 1}M`);
    };
    click(/Amy prepare(?: 1\.Amy)? ▶/);
    hand.press('\r');
    expect(hand.commands.at(-1)).toBe('deliver Amy->Dan prepare 1.Amy');
    click(/╭ Dan /);
    hand.press('X');
    expect(hand.commands.at(-1)).toBe('crash Dan');
  });
});

describe.each(sizes)('%i x %i', (columns, rows) => {
  test('a scenario in progress fills the screen, and no row is too wide', { tags: 'slow' }, async () => {
    const hand = walking(columns, rows).press(' '.repeat(23));
    const frame = hand.frame();
    expect(frame).toHaveLength(rows);
    expect(Math.max(...frame.map(widthOf))).toBeLessThanOrEqual(columns);
    await expect(`${hand.rows().join('\n')}\n`).toMatchFileSnapshot(`golden/play-${columns}x${rows}.txt`);
  });

  test('the screen fits with any prompt, page or selection', { tags: 'slow' }, () => {
    const fits = (hand: Hand): void => {
      const frame = hand.frame(asciiGlyphs);
      expect(frame).toHaveLength(rows);
      expect(Math.max(...frame.map(widthOf))).toBeLessThanOrEqual(columns);
    };
    const hand = walking(columns, rows).press(' '.repeat(14));
    for (const keys of ['?', '\u001b[B', 'x', '\t', '\t', 'j', 'p', '\r', 'f', 'xz', ':nonsense\r', '\u001b[3~']) {
      fits(hand.press(keys));
    }
    fits(new Hand(playedFreely('cluster friends=Amy,Ben,Cal,Dan,Eva,Fay,Gus,Hal,Ida,Jon,Kim,Leo'), columns, rows));
  });
});

test('a screen that is too small says so', () => {
  expect(new Hand(playedFreely(fiveFriends), 39, 10).rows()).toEqual(['Too small: 39x10, needs 40x10.']);
});

test.each(['p\u0015"a   b"', ':propose Amy value="a   b"'])(
  'the playground refuses %j, whose spaces it cannot keep',
  (keys) => {
    const hand = freely();
    const { commands } = hand;
    hand.press(`${keys}\r`);
    expect(hand.store.state.overlay).toMatchObject({ problem: expect.stringContaining('several spaces in a row') });
    expect(hand.commands).toEqual(commands);
  },
);

test('what is typed after p for a node that is down makes no move', () => {
  const hand = new Hand(playgroundOf(fiveFriends)).press('X');
  const { commands } = hand;
  expect(hand.press('pr X n').rows().join('\n')).toContain('is down. Press r');
  expect(hand.press('\r').store.state.overlay).toBeNull();
  expect(hand.notice).toContain('is down. Press r');
  expect(hand.commands).toEqual(commands);
});

test.each(['forgets-promise', 'promise-omits-accepted', 'accepts-below-promise'] as const)(
  'the diagram does not name the hidden bug %s',
  (bug) => {
    const screen = new Hand(createTourPlayground(['cluster friends=Amy,Ben,Cal'], bug), 160, 48).press('5').rows();
    expect(screen.join('\n')).toContain('challenge: This Paxos has a bug');
    expect(screen.join('\n')).not.toContain(bug);
  },
);

test("p on a page opens the playground's prompt", () => {
  const hand = new Hand(playgroundOf(fiveFriends)).press('p\r:deliver everything\ry');
  expect(hand.store.state.overlay?.type).toBe('certificate');
  hand.press('p\u0015q X\r');
  expect(hand.commands.at(-1)).toMatch(/^propose Amy .*value=q X/);
});
