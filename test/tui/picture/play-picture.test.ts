/** The playground's picture, read from its painted cells. */
// @module-tag slow
import { describe, expect, test } from 'vitest';
import type { PlayState } from '../../../src/schema/playground.js';
import { arrange } from '../../../src/tui/picture/arrange.js';
import { paintPicture } from '../../../src/tui/picture/paint.js';
import { type PlayMove, playSceneOf } from '../../../src/tui/picture/play-picture.js';
import { stylePattern } from '../../../src/tui/terminal/width.js';
import { fiveFriends, playedFreely } from '../../sim/play/tables.js';
import { type Painted, readMessages, textOf } from './painted.js';

const threeFriends = 'cluster friends=Amy,Ben,Cal';

type Options = { readonly size?: readonly [number, number]; readonly key?: string; readonly move?: PlayMove };

/** By default, at the size that 80x24 leaves. */
function painted(state: PlayState, { size = [78, 12], key, move }: Options = {}): Painted {
  const { picture, network } = playSceneOf(state, move);
  const arrangement = arrange({ ...picture, captions: [] }, size[0], size[1]) ?? expect.fail('it does not fit');
  const selection = { node: null, message: key === undefined ? null : { key, text: '' } };
  const rows = paintPicture(picture, arrangement, network, selection).rows();
  return { picture, arrangement, rows: rows.map((row) => row.replace(stylePattern, '')) };
}

describe.each([
  [threeFriends, 78, 12],
  [fiveFriends, 78, 12],
  [fiveFriends, 118, 21],
])('%s in %i x %i', (cluster, ...size) => {
  test('each friend has a frame, and the lit path of each waiting message joins its sender and its receiver', () => {
    const playground = playedFreely(cluster, 'propose Amy value=Oppenheimer', 'propose Cal value=Barbie');
    const seen = new Set<string>();
    for (let move = 0; move < 45 && playground.state().messages.length > 0; move++) {
      const state = playground.state();
      for (const { name } of state.friends) expect(textOf(painted(state, { size }))).toContain(`╭ ${name} `);
      for (const { key, from, to, message } of state.messages) {
        const picture = painted(state, { size, key });
        const lit = readMessages(picture).filter(({ reached, joined }) => reached.length > 0 && joined.length > 0);
        const ends = lit.map(({ senders, joined, reached }) => ({
          // Where room is short, the sender's name yields to the value.
          others: senders.filter((sender) => sender !== from),
          joined,
          reached,
        }));
        expect(ends, textOf(picture)).toEqual([{ others: [], joined: [from], reached: [to] }]);
        seen.add(message.type);
      }
      const { deliverCommand = '', duplicateCommand = '' } = state.messages[move % 3] ?? state.messages[0] ?? {};
      expect(playground.playCommand(move % 11 === 10 ? duplicateCommand : deliverCommand)).toBeNull();
    }
    expect([...seen]).toEqual(expect.arrayContaining(['prepare', 'promise', 'accept', 'accepted']));
  });
});

test('a dropped message, and one for a crashed friend, end in a cross until the next move', () => {
  const playground = playedFreely(threeFriends, 'propose Amy value=Alien', 'crash Cal');
  const lostAfter = (command: string): readonly string[] => {
    expect(playground.playCommand(command)).toBeNull();
    const lost = readMessages(painted(playground.state())).filter(({ isLost }) => isLost);
    return lost.flatMap(({ reached }) => reached);
  };
  expect(lostAfter('drop Amy->Ben prepare')).toEqual(['Ben']);
  expect(lostAfter('deliver Amy->Cal prepare')).toEqual(['Cal']);
  expect(lostAfter('deliver Amy->Amy prepare')).toEqual([]);
});

test('a delivered message travels to its card, which then changes, and the answer sets out', () => {
  const playground = playedFreely(threeFriends, 'propose Amy value=Alien');
  const before = playground.state();
  playground.playCommand('deliver Amy->Cal prepare');
  const at = (progress: number): string =>
    textOf(painted(playground.state(), { size: [118, 14], move: { before, progress } }));
  const headColumn = (text: string) =>
    text
      .split('\n')
      .find((row) => row.includes('▶'))
      ?.indexOf('▶') ?? Number.NaN;
  expect(headColumn(at(0.45))).toBeGreaterThan(headColumn(at(0)));
  expect(at(0.45)).not.toMatch(/promised 1\.Amy|Cal promise/);
  expect(at(0.55)).toMatch(/promised 1\.Amy/);
  expect(at(0.55)).toMatch(/◂─*●/);
});

test('a card that is too short for its meter has it in its lower edge', () => {
  const moves = ['propose Amy value=Alien', 'deliver Amy->Ben prepare', 'deliver all promise'];
  expect(textOf(painted(playedFreely(fiveFriends, ...moves).state()))).toContain('╰ wants Alien ○●○○○ ');
});
