/** Draws a partition as walls across the network, with each side's count and whether it has a quorum. */
import { formatCount } from '../../views/words/words.js';
import { widthOf } from '../terminal/width.js';
import type { Arrangement, Wall } from './arrange.js';
import type { Grid } from './grid.js';
import type { Card, Picture } from './model.js';
import type { Network } from './network.js';

type Scene = { readonly picture: Picture; readonly arrangement: Arrangement; readonly network: Network };

/** @param crossing What the network has in a row. A path that passes a wall, and a wire that ends there, stay whole. */
export function paintWalls(
  grid: Grid,
  scene: Scene,
  crossing: (y: number) => { readonly isLit: boolean; readonly hasWire: boolean },
): void {
  const { walls, networkX } = scene.arrangement;
  const cards = scene.picture.groups.flatMap((group) => group.cards);
  // Nodes that are on no side reach all others through a gate.
  const hasGate = cards.some(({ side }) => side === null);
  for (const wall of walls) {
    const { y, fromX, toX, above, below } = wall;
    const [stroke, look] = above === null ? (['╌', 'dim'] as const) : (['═', 'bad'] as const);
    const gap = hasGate ? 2 : 1;
    if (fromX < networkX) grid.fill(fromX, networkX - gap, y, stroke, look);
    if (toX > networkX) grid.fill(networkX + gap, toX, y, stroke, look);
    const { isLit, hasWire } = crossing(y);
    if (!hasGate && !isLit && !hasWire) grid.fill(networkX, networkX, y, '╪', look);
    const sideTexts = (side: number | null): readonly string[] => describeSide(side, cards, scene);
    const texts = wallTexts(sideTexts(above), above === null ? [] : sideTexts(below), wall, networkX);
    for (const { text, x } of texts) grid.put(x, y, text, look);
  }
}

/**
 * Texts about a side, the longest first. They count the most running voters that one proposer of the side reaches.
 * Nodes on no side count for every side.
 */
function describeSide(side: number | null, cards: readonly Card[], { picture, network }: Scene): readonly string[] {
  const { quorums } = picture;
  if (side === null) return ['in no group: they reach all sides', 'reach all sides', 'reach all'];
  const running = cards.filter((card) => card.presence === 'up');
  if (quorums === undefined) {
    const count = running.filter((card) => card.side === side).length;
    return [`${formatCount(count, 'node')} up`, `${count}`];
  }
  const { voters, phase1, phase2, proposers = voters } = quorums;
  const able = running.filter((card) => (card.side ?? side) === side && !card.hasLostVote).map(({ node }) => node);
  const ableVoters = able.filter((node) => voters.includes(node));
  const counts = able
    .filter((node) => proposers.includes(node))
    .map((proposer) => ableVoters.filter((voter) => !network.isSevered(proposer, voter)).length);
  const count = counts.length === 0 ? ableVoters.length : Math.max(...counts);
  const phases = [phase1, phase2].flatMap((needed, index) => (count >= needed ? [index + 1] : []));
  const quorum = phases.length === 2 ? 'quorum' : `only phase ${phases[0]}`;
  const verdict = phases.length === 0 ? 'no quorum' : counts.length === 0 ? 'no proposer' : quorum;
  return [
    `${count} of ${voters.length} voters, ${verdict}`,
    `${count} of ${voters.length}, ${verdict}`,
    `${count}/${voters.length} ${verdict}`,
    `${count}/${voters.length}`,
  ];
}

/** The upper side's text stands left of the lower side's, on the two halves of the wall or together on one. */
function wallTexts(
  above: readonly string[],
  below: readonly string[],
  { fromX, toX }: Wall,
  networkX: number,
): readonly { readonly text: string; readonly x: number }[] {
  const halves = [
    { x: fromX + 1, room: networkX - fromX - 3 },
    { x: networkX + 3, room: toX - networkX - 3 },
  ].filter(({ room }) => room > 8);
  const pairs = above.map((text, index) => [` ▴ ${text} `, ...(index < below.length ? [` ▾ ${below[index]} `] : [])]);
  const choices = pairs.flatMap((pair, index) => {
    const texts = halves.length === 1 ? [pair.join('═')] : pair;
    return index === 0 && below.length > 0 ? [[` partition ═${texts[0]}`, ...texts.slice(1)], texts] : [texts];
  });
  const fitting = choices.find((texts) => texts.every((text, half) => widthOf(text) <= (halves[half]?.room ?? 0)));
  return (fitting ?? []).map((text, half) => {
    const { x = 0, room = 0 } = halves[half] ?? {};
    return { text, x: x + ((room - widthOf(text)) >> 1) };
  });
}
