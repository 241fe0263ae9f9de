/**
 * Draws a 16:9 slide as SVG. The font size is the same on every slide. Arrows are horizontal and each message has a row
 * of its own, so labels never overlap.
 */
import { maxOf, minOf } from '../../collections/long-lists.js';
import type { NodeId } from '../../paxos/ballot.js';
import { labelOf, rolesOf, wordingOf } from '../../paxos/configuration.js';
import type { ClusterLayout } from '../../paxos/layout.js';
import { foldedColumns, lifelineOrder } from '../../views/diagram/drawing.js';
import { limitTextLength } from '../../views/words/printable.js';
import type { NodeView } from '../../views/trace/node-view.js';
import { formatProposal } from '../../views/words/words.js';
import type { SlideRow } from './slide-rows.js';
import { arrowTip, boxColoursOf, colours, phaseColours, roleFills } from './svg.js';
import { element, escapeXml, textElement } from './svg-element.js';
import { textWidthOf } from './svg-layout.js';

export type Slide = {
  readonly title: string;
  readonly layout: ClusterLayout;
  /** The nodes that get a lifeline. */
  readonly nodes: ReadonlySet<NodeId>;
  /** The nodes whose process has exited. */
  readonly downNodes: ReadonlySet<NodeId>;
  /** The state of each node at the end of the slide. */
  readonly nodeViews: ReadonlyMap<NodeId, NodeView>;
  readonly rows: readonly SlideRow[];
  /** The sentence at the bottom. */
  readonly caption: string;
  readonly isViolation: boolean;
};

const width = 1600;
const height = 900;
const margin = 30;
const rowsTop = 150;
const rowsBottom = 752;
const lineHeight = 28;
const arrowHeight = 44;
const rowGapMax = 40;
const textWidth = width - 2 * margin;

const styleSheet = [
  'text{font:24px Helvetica,Arial,"DejaVu Sans",sans-serif;text-anchor:middle}',
  '.title{font-size:40px;font-weight:bold;text-anchor:start}',
  '.caption{font-size:26px;font-weight:bold}',
  '.state{font-size:22px}',
  '.label{paint-order:stroke;stroke:#ffffff;stroke-width:8px;stroke-linejoin:round}',
].join('');

type NodeX = (node: NodeId) => number;

export function slideOf(slide: Slide): string {
  const { title, layout, nodes, rows, caption, isViolation } = slide;
  const ordered = [...new Set([...lifelineOrder(layout), ...nodes])].filter((node) => nodes.has(node));
  const columns = foldedColumns(ordered, layout).map((column) => column.nodes);
  const columnWidth = textWidth / columns.length;
  const nodeX: NodeX = (node) => margin + (columns.findIndex((column) => column.includes(node)) + 0.5) * columnWidth;
  const captionStyle = { class: 'caption', x: width / 2, fill: isViolation ? colours.lost : colours.ink };
  const content = [
    element('title', {}, escapeXml(title)),
    element('style', {}, styleSheet),
    element('rect', { width, height, fill: colours.paper }),
    textElement({ class: 'title', x: margin, y: 56, fill: colours.ink }, limitTextLength(title, 70)),
    ...columns.map((column) => lifelineElement(column, slide, nodeX, columnWidth)),
    ...rowElements(rows, nodeX),
    ...wrap(caption, textWidth * 0.92, 2).map((line, at) => textElement({ ...captionStyle, y: 848 + at * 32 }, line)),
  ];
  const root = { xmlns: 'http://www.w3.org/2000/svg', viewBox: `0 0 ${width} ${height}`, role: 'img' };
  return `${element('svg', root, `\n${content.join('\n')}\n`)}\n`;
}

function lifelineElement(nodes: readonly NodeId[], slide: Slide, nodeX: NodeX, columnWidth: number): string {
  const { layout, downNodes } = slide;
  const [node] = nodes;
  if (node === undefined) return '';
  const x = nodeX(node);
  const boxWidth = Math.min(140, columnWidth - 6);
  const [role, secondRole] = rolesOf(layout, node);
  const name = nodes.length > 1 ? `${labelOf(layout, node)}..${labelOf(layout, nodes.at(-1) ?? node)}` : null;
  const isDown = nodes.every((each) => downNodes.has(each));
  const fill = isDown || role === undefined ? colours.paper : roleFills[role];
  const roleText = secondRole === undefined && boxWidth > 100 ? (role ?? '') : '';
  return [
    element('line', { x1: x, x2: x, y1: 142, y2: rowsBottom, stroke: colours.lifeline, 'stroke-width': 2 }),
    element('rect', { x: x - boxWidth / 2, y: 78, width: boxWidth, height: 64, rx: 8, fill, stroke: colours.quiet }),
    textElement({ class: 'caption', x, y: 105 }, name ?? labelOf(layout, node)),
    textElement({ x, y: 132, fill: isDown ? colours.lost : colours.ink }, isDown ? 'down' : roleText),
    ...stateTexts(nodes.length === 1 ? slide.nodeViews.get(node) : undefined, layout).map((text, at) =>
      textElement(
        { class: 'state', x, y: rowsBottom + 26 + at * 26, fill: colours.ink },
        limitTextLength(text, Math.max(4, Math.floor(columnWidth / (0.85 * widthOf('n'))))),
      ),
    ),
  ].join('');
}

/** Says in at most two lines what a node has promised, accepted or learned. They stand below its lifeline. */
function stateTexts(view: NodeView | undefined, layout: ClusterLayout): readonly string[] {
  if (view === undefined) return [];
  const wording = wordingOf(layout);
  const { roles, ballot, promisedBallot, acceptedProposal, decidedProposal, replica } = view;
  const promise = promisedBallot === null ? 'no promise' : `promised ${wording.ballotText(promisedBallot)}`;
  if (replica !== null) {
    // Not a count: a broken replica may have skipped slots.
    const executed = replica.lastAppliedSlot === null ? [] : [`slot ${replica.lastAppliedSlot} executed last`];
    return [...(promisedBallot === null ? [] : [promise]), ...executed];
  }
  const knowledge = decidedProposal === null ? [] : [`knows ${decidedProposal.value}`];
  if (!roles.includes('acceptor'))
    return [...(ballot === null ? [] : [`ballot ${wording.ballotText(ballot)}`]), ...knowledge];
  return [
    promise,
    acceptedProposal === null ? 'no vote' : `vote ${formatProposal(acceptedProposal, wording.ballotText)}`,
  ];
}

/** Draws the rows. If they do not all fit, the earliest are left out, since the last ones make the slide's point. */
function rowElements(rows: readonly SlideRow[], nodeX: NodeX): readonly string[] {
  const drawn = rows.map((row) => drawRow(row, nodeX));
  let free = drawn.reduce((rest, row) => rest - row.height, rowsBottom - rowsTop);
  if (free < 0) {
    const gap = drawRow(
      { arrows: [], boxes: [], note: 'earlier events do not fit on this slide' },
      nodeX,
      colours.quiet,
    );
    for (free -= gap.height; free < 0 && drawn.length > 1;) free += drawn.shift()?.height ?? 0;
    drawn.unshift(gap);
  }
  const rowGap = Math.min(rowGapMax, Math.max(0, free) / (drawn.length + 1));
  let bottom = rowsTop;
  return drawn.map((row) => {
    bottom += rowGap + row.height;
    return element('g', { transform: `translate(0 ${Math.round(bottom - row.height)})` }, row.markup);
  });
}

function drawRow({ arrows, boxes, note }: SlideRow, nodeX: NodeX, noteColour: string = colours.decision) {
  if (note !== undefined) {
    const line = { x1: margin, x2: width - margin, y1: 34, y2: 34, stroke: noteColour, 'stroke-width': 3 };
    return { height: arrowHeight, markup: element('line', line) + labelElement(note, width / 2, noteColour) };
  }
  const top = arrows.length === 0 ? 0 : arrowHeight;
  // If several nodes share a lifeline, only the last of their boxes is drawn.
  const boxesByX = new Map(boxes.map(({ node, marks }) => [nodeX(node), marks]));
  const drawn = [...boxesByX].map(([x, marks]) => {
    const distances = [...boxesByX.keys()].filter((other) => other !== x).map((other) => Math.abs(other - x));
    const room = minOf([2 * x, 2 * (width - x), ...distances]) - 8;
    const lines = marks.flatMap(({ text }) => wrap(text, room - 12, 3));
    const size = { width: Math.min(room, maxOf(lines.map(widthOf)) + 20), height: lines.length * lineHeight + 6 };
    const shape = { x: x - size.width / 2, y: top, ...size, rx: 8, ...boxColoursOf(marks), 'stroke-width': 2 };
    const texts = lines.map((line, at) => textElement({ x, y: top + (at + 1) * lineHeight - 3 }, line));
    return { height: size.height + 4, markup: element('rect', shape) + texts.join('') };
  });
  return {
    height:
      top +
      maxOf(
        drawn.map((box) => box.height),
        0,
      ),
    markup: arrowsElement(arrows, nodeX) + drawn.map((box) => box.markup).join(''),
  };
}

/** Draws arrows with the same label as one line, with a dot at each sender and a tip at each receiver. */
function arrowsElement(arrows: SlideRow['arrows'], nodeX: NodeX): string {
  const [first] = arrows;
  if (first === undefined) return '';
  const { label, phase, deliveryOutcome } = first;
  const isLost = deliveryOutcome === 'lost' || deliveryOutcome === 'refused';
  const colour = isLost ? colours.lost : phaseColours[phase];
  const xs = arrows.flatMap(({ from, to }) => [nodeX(from), nodeX(to)]);
  const x1 = minOf(xs);
  const x2 = maxOf(xs);
  const y = 34;
  const dashes = deliveryOutcome === 'delivered' ? {} : { 'stroke-dasharray': '12 8' };
  const ends = arrows.map(({ from, to }) => {
    const tip = arrowTip(isLost ? 'lost' : 'delivered', { x: nodeX(from) - nodeX(to), y: 0 }, { x: 0, y: 0 }, colour);
    const dot = element('circle', { cx: nodeX(from), cy: y, r: 6, fill: colour });
    return dot + element('g', { transform: `translate(${nodeX(to).toFixed(1)} ${y}) scale(2)` }, tip);
  });
  const line = element('line', { x1, x2, y1: y, y2: y, stroke: colour, 'stroke-width': 3, ...dashes });
  return labelElement(label, (x1 + x2) / 2, colour) + line + ends.join('');
}

function labelElement(label: string, middle: number, fill: string): string {
  const [text = ''] = wrap(label, textWidth, 1);
  const half = widthOf(text) / 2 + margin;
  return textElement({ class: 'label', x: Math.max(half, Math.min(width - half, middle)), y: 22, fill }, text);
}

/** Estimates the width of a text in the slide's font. */
const widthOf = (text: string): number => textWidthOf(text) * 1.8;

/** Breaks a text between words. The last line is cut if the text needs more than `linesMax` lines. */
function wrap(text: string, room: number, linesMax: number): readonly string[] {
  const lines: string[] = [];
  for (const word of text.split(' ')) {
    const longer = `${lines.at(-1)} ${word}`;
    if (lines.length === linesMax || (lines.length > 0 && widthOf(longer) <= room)) lines[lines.length - 1] = longer;
    else lines.push(word);
  }
  return lines.map((line) => limitTextLength(line, Math.max(4, Math.floor(room / widthOf('n')))));
}
