/** Draws lanes: dots, cuts, waiting messages, and a short label for each message that travels. */
import { getOrAdd } from '../../collections/update.js';
import { formatThousands } from '../../views/words/words.js';
import type { Arrangement } from './arrange.js';
import { type Grid, spansWidth } from './grid.js';
import type { Lane } from './lanes.js';
import { type MessageLabel, type Picture, type Span, span } from './model.js';

/** The columns of one screen row on which a lane runs. Several lanes may share them. */
type Track = { readonly x: number; readonly y: number; readonly width: number; readonly taken: [number, number][] };

/** Like messages that travel side by side, drawn as one label. */
type Convoy = MessageLabel & { readonly peers: string[]; readonly progress: number; readonly isLost: boolean };

export function paintLanes(grid: Grid, lanes: readonly Lane[], picture: Picture, arrangement: Arrangement): void {
  const tracks = new Map<string, Track>();
  const placed = lanes.flatMap((lane) => {
    const track = trackOf(lane, arrangement);
    return track === null ? [] : [{ lane, track: getOrAdd(tracks, `${track.x} ${track.y}`, () => track) }];
  });
  for (const { lane, track } of placed
    .filter(({ lane }) => lane.isMarked)
    .sort((a, b) => +a.lane.isLossy - +b.lane.isLossy)) {
    const dots = (lane.isLossy ? '~ ' : '· ').repeat(track.width).slice(0, track.width);
    grid.put(track.x, track.y, dots, lane.isLossy ? 'warn' : 'faint');
  }
  for (const { lane, track } of placed) paintStanding(grid, lane, track);
  for (const { lane, track } of placed) paintMessages(grid, lane, track, picture);
}

function trackOf({ node, side, direction }: Lane, { cards, columns }: Arrangement): Track | null {
  const card = cards.get(node);
  const column = columns.find(({ x }) => x === card?.x);
  if (card === undefined || column === undefined) return null;
  const gap = side === 'left' ? column.leftGap : column.rightGap;
  if (gap < 3) return null;
  // A frame of three rows has one row of text. The lane for what leaves then runs beside its lower edge.
  const [inRow, outRow] = card.form === 'framed' ? [1, Math.max(2, card.height - 2)] : [0, 0];
  const x = side === 'left' ? card.x - gap + 1 : card.x + card.width + 1;
  return {
    x,
    y: card.y + (direction === 'in' ? inRow : outRow),
    width: gap - (side === 'left' && card.form === 'line' ? 1 : 2),
    taken: [],
  };
}

const isRightward = ({ side, direction }: Lane): boolean => (side === 'left') === (direction === 'in');

/** Draws what does not move: held messages at the lane's start, and the bar of a cut link. */
function paintStanding(grid: Grid, lane: Lane, track: Track): void {
  const { heldCount, cutPeers } = lane;
  if (heldCount > 0)
    putLabel(grid, track, lane, 0, [[span(`${heldCount} held`, 'warn')], [span(`${heldCount}h`, 'warn')]]);
  if (cutPeers.length === 0) return;
  const bar = [span('┃', 'bad')];
  const peers = cutPeers === 'all' ? '' : cutPeers.join(' ');
  const way = lane.direction === 'in' ? 'from' : 'to';
  const texts = cutPeers === 'all' ? ['cut'] : [`cut ${way} ${peers}`, `cut ${peers}`, peers, 'cut'];
  const forms = [...texts.map((text) => [span(`┃${text}`, 'bad')]), bar];
  // The bar stands at the end of the lane, so that messages run into it and none is seen beyond it.
  putLabel(
    grid,
    track,
    lane,
    1,
    forms.filter((form) => form === bar || spansWidth(form) <= track.width * 0.6),
  );
}

function paintMessages(grid: Grid, lane: Lane, track: Track, picture: Picture): void {
  const space = track.width > 6 ? ' ' : '';
  const withArrow = (text: string, look: Span['look']): readonly Span[] => [
    span((isRightward(lane) ? `${text}${space}▶` : `◀${space}${text}`).trim(), look),
  ];
  if (lane.messages.length === 0) {
    const rate = formatThousands(Math.ceil(lane.perSecond));
    if (lane.perSecond > 0)
      putLabel(grid, track, lane, isRightward(lane) === (lane.direction === 'in') ? 1 : 0, [
        withArrow(`${rate}/s`, 'dim'),
        withArrow('', 'dim'),
      ]);
    return;
  }
  const convoys = lane.messages.length > messagesMax ? null : convoysOf(lane, picture);
  if (convoys === null || convoys.length > Math.max(2, track.width / 8)) {
    const count = lane.messages.length;
    const forms = [`${count} messages`, `${count}`, ''].map((text) => withArrow(text, 'dim'));
    putLabel(grid, track, lane, 0.5, forms);
    return;
  }
  // Leave some columns free, so that a label is seen to move.
  const widthMax = Math.floor((track.width - Math.min(3, Math.floor(track.width / 7))) / Math.min(2, convoys.length));
  for (const convoy of convoys) {
    const { progress, isLost, look } = convoy;
    const cross = span('✕', 'bad');
    const forms = labelTexts(convoy, lane).map((text): readonly Span[] => {
      if (!isLost) return withArrow(text, look);
      if (text === '') return [cross];
      return isRightward(lane) ? [span(`${text} `, 'dim'), cross] : [cross, span(` ${text}`, 'dim')];
    });
    const fitting = forms.filter((form, index) => index === forms.length - 1 || spansWidth(form) <= widthMax);
    putLabel(grid, track, lane, isLost ? Math.min(progress, lostProgressMax) : progress, fitting);
  }
}

/** More messages than this on one lane are only counted. */
const messagesMax = 64;
/** A lost message stops short of its receiver. */
const lostProgressMax = 0.7;
const convoyGapMax = 0.25;

function convoysOf({ messages }: Lane, picture: Picture): readonly Convoy[] {
  const convoys: Convoy[] = [];
  for (const { flight, peer, progress } of [...messages].sort((one, other) => other.progress - one.progress)) {
    const label = picture.labelOf(flight.message);
    const isLost = flight.state === 'lost';
    const like = convoys.find(
      (each) =>
        each.name === label.name &&
        each.detail === label.detail &&
        each.isLost === isLost &&
        each.progress - progress <= convoyGapMax,
    );
    if (like === undefined) convoys.push({ ...label, peers: [peer], progress, isLost });
    else like.peers.push(peer);
  }
  return convoys;
}

/** The texts of a label, the longest first. The last one is empty. */
function labelTexts({ name, detail, peers }: Convoy, { direction }: Lane): readonly string[] {
  const names = [...new Set(peers)].sort();
  const peer = names.length > 2 ? `${names.length} nodes` : names.join(' ');
  const withPeer = (text: string): string =>
    peer === '' ? text : direction === 'in' ? `${peer} ${text}` : `${text} to ${peer}`;
  const whole = `${name} ${detail}`.trim();
  return [withPeer(whole), whole, withPeer(name || detail), name, detail].filter((text) => text !== '').concat('');
}

/** Puts the first form that finds room on the track, as near as possible to its place at `progress`. */
function putLabel(grid: Grid, track: Track, lane: Lane, progress: number, forms: readonly (readonly Span[])[]): void {
  for (const form of forms) {
    const width = spansWidth(form);
    const wanted = Math.round((track.width - width) * (isRightward(lane) ? progress : 1 - progress));
    const [x] = [wanted, ...track.taken.flatMap(([from, to]) => [from - width - 1, to + 1])]
      .filter(
        (x) => x >= 0 && x + width <= track.width && track.taken.every(([from, to]) => x > to || x + width < from),
      )
      .sort((one, other) => Math.abs(one - wanted) - Math.abs(other - wanted));
    if (x === undefined) continue;
    track.taken.push([x, x + width]);
    const [from, to] = [Math.max(0, x - 1), Math.min(track.width, x + width + 1)];
    grid.put(track.x + from, track.y, ' '.repeat(to - from), 'plain');
    grid.putSpans(track.x + x, track.y, form, width);
    return;
  }
}
