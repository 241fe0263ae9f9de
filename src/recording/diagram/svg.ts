/** Draws a space-time diagram as SVG. Time runs downward, and each node has a lifeline. The SVG is self-contained. */
import { maxOf } from '../../collections/long-lists.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { Arrow, Diagram, Lifeline } from './diagram.js';
import { lineCharactersMax, limitTextLength } from '../../views/words/printable.js';
import { boxLinesOf, firstWords } from './svg-lines.js';
import { element, escapeXml, textElement } from './svg-element.js';
import { type SvgLayout, layoutOf, diagramSizes, textWidthOf } from './svg-layout.js';
import type { Message } from '../../paxos/message.js';
import { type MessagePhase, messagePhase, messageWords } from '../../views/words/message-words.js';
import { formatProposal } from '../../views/words/words.js';
import type { Role } from '../../paxos/layout.js';
import type { Mark, MarkType } from '../../views/diagram/event-marks.js';
import type { Wording } from '../../paxos/configuration.js';

const styleSheet = [
  'text{font-family:Helvetica,Arial,"DejaVu Sans",sans-serif}',
  '.title{font-size:20px;font-weight:bold}',
  '.node{font-size:15px;font-weight:bold}',
  '.role,.note,.time{font-size:12px}',
  '.note,.time{fill:#616e7c}',
  '.title,.node,.role,.mark{fill:#1f2933}',
  '.mark{font-size:12px}',
  '.label{font-size:12px;paint-order:stroke;stroke:#ffffff;stroke-width:4px;stroke-linejoin:round}',
].join('');

/** In diagrams that are taller than this, the names of the nodes are repeated at the bottom. */
const tallDiagramHeight = 900;
const diagramWidthMin = 640;

export function svgOf(diagram: Diagram): string {
  const layout = layoutOf(diagram);
  const isTall = layout.lifelinesBottom > tallDiagramHeight;
  const legendY = layout.lifelinesBottom + (isTall ? 74 : 34);
  const width = Math.max(diagramWidthMin, layout.width);
  const legend = legendElements(width, legendY);
  const height = legendY + legend.height;
  const { lines, labels } = arrowElements(diagram, layout);
  const parts = [
    element('title', {}, escapeXml(diagram.title)),
    element('style', {}, styleSheet),
    element('rect', { width, height, fill: colours.paper }),
    ...captionElements(diagram),
    ...axisElements(layout),
    ...diagram.lifelines.flatMap((lifeline) => lifelineElements(lifeline, diagram, layout, isTall)),
    ...lines,
    ...clusterNoteElements(layout),
    ...labels,
    ...boxElements(diagram, layout),
    ...legend.elements,
  ];
  const root = { xmlns: 'http://www.w3.org/2000/svg', width, height, viewBox: `0 0 ${width} ${Math.round(height)}` };
  return `${element('svg', { ...root, role: 'img' }, `\n${parts.join('\n')}\n`)}\n`;
}

function captionElements({ title, moments }: Diagram): readonly string[] {
  const first = moments[0]?.atMs ?? 0;
  const last = moments.at(-1)?.atMs ?? first;
  const window = `${formatSeconds(first)} to ${formatSeconds(last)} of the run; time runs downward, not to scale`;
  return [
    textElement({ class: 'title', x: 24, y: 36 }, limitTextLength(title, 70)),
    textElement({ class: 'note', x: 24, y: 57 }, window),
  ];
}

function axisElements({ rows, width }: SvgLayout): readonly string[] {
  return rows.flatMap(({ y, atMs }) => [
    element('line', { x1: diagramSizes.left - 8, y1: y, x2: width - 20, y2: y, stroke: '#eef1f4' }),
    textElement({ class: 'time', x: diagramSizes.left - 14, y: y + 4, 'text-anchor': 'end' }, `${atMs.toFixed(1)} ms`),
  ]);
}

/** Draws notes about the whole cluster, such as a chosen value, below the moment that caused them. */
function clusterNoteElements({ clusterNotes, width }: SvgLayout): readonly string[] {
  return clusterNotes.flatMap(({ y, text }) => {
    const line = { x1: diagramSizes.left - 8, x2: width - 20, y1: y, y2: y };
    return [
      element('line', { ...line, stroke: colours.decision, 'stroke-width': 1.6 }),
      textElement(
        { class: 'label', x: diagramSizes.left, y: y - 4, fill: colours.decision },
        limitTextLength(text, lineCharactersMax),
      ),
    ];
  });
}

function lifelineElements(lifeline: Lifeline, diagram: Diagram, layout: SvgLayout, isTall: boolean): readonly string[] {
  const x = layout.nodeX(lifeline.node);
  const top = diagramSizes.top - 18;
  const gone = lifeline.isShared ? [] : downtimeSpans(lifeline.node, diagram, layout);
  const line = { x1: x, x2: x, stroke: colours.lifeline, 'stroke-width': 1.6 };
  const downs = gone.flatMap(({ from, to }) => [
    element('line', { ...line, y1: from, y2: to, stroke: colours.paper, 'stroke-width': 3 }),
    element('line', { ...line, y1: from, y2: to, 'stroke-dasharray': '1 7' }),
  ]);
  const name = [
    nodeNameElements(lifeline, x, top - 40),
    ...(isTall ? [nodeNameElements(lifeline, x, layout.lifelinesBottom)] : []),
  ];
  return [element('line', { ...line, y1: top, y2: layout.lifelinesBottom }), ...downs, ...name];
}

function nodeNameElements({ label, roles }: Lifeline, x: number, y: number): string {
  const [role] = roles;
  const box = { x: x - 46, y, width: 92, height: 40, rx: 6, fill: role === undefined ? '#ffffff' : roleFills[role] };
  return [
    element('rect', { ...box, stroke: colours.quiet }),
    textElement({ class: 'node', x, y: y + 18, 'text-anchor': 'middle' }, label),
    textElement(
      { class: 'role', x, y: y + 33, 'text-anchor': 'middle' },
      roles.length > 1 ? 'several roles' : (role ?? ''),
    ),
  ].join('');
}

/** Returns the vertical ranges in which the node is down: from each exit to the restart, or to the bottom. */
function downtimeSpans(node: NodeId, { moments }: Diagram, layout: SvgLayout) {
  const spans: { from: number; to: number }[] = [];
  let from: number | null = null;
  for (const [index, moment] of moments.entries()) {
    if (moment.node !== node) continue;
    if (from !== null && !hasMark(moment.marks, 'crash')) {
      spans.push({ from, to: layout.momentY(index) });
      from = null;
    }
    if (hasMark(moment.marks, 'crash')) from = layout.momentY(index);
  }
  return from === null ? spans : [...spans, { from, to: layout.lifelinesBottom }];
}

const hasMark = (marks: readonly Mark[], type: Mark['type']): boolean => marks.some((mark) => mark.type === type);

function legendElements(width: number, y: number): { readonly elements: readonly string[]; readonly height: number } {
  const entries = [
    { text: 'delivered', draw: (x: number, at: number) => legendArrow(x, at, 'delivered') },
    { text: 'lost', draw: (x: number, at: number) => legendArrow(x, at, 'lost') },
    { text: 'arrival not shown', draw: (x: number, at: number) => legendArrow(x, at, 'unseen') },
    { text: 'stores a promise', draw: (x: number, at: number) => legendBox('promise', x, at) },
    { text: 'stores an accepted value', draw: (x: number, at: number) => legendBox('accept', x, at) },
    { text: 'decided', draw: (x: number, at: number) => legendBox('decide', x, at) },
    { text: 'crash or pre-emption', draw: (x: number, at: number) => legendBox('crash', x, at) },
  ];
  const step = 244;
  const perRow = Math.max(1, Math.floor((width - 48) / step));
  const elements = entries.map(({ text, draw }, index) => {
    const x = 24 + (index % perRow) * step;
    const at = y + Math.floor(index / perRow) * 26;
    return draw(x, at) + textElement({ class: 'note', x: x + 44, y: at + 4 }, text);
  });
  return { elements, height: Math.ceil(entries.length / perRow) * 26 + 8 };
}

const legendBox = (type: Mark['type'], x: number, y: number): string => boxElement([{ type, text: ' ' }], x + 17, y);

const formatSeconds = (ms: number): string => `${(ms / 1000).toFixed(3)} s`;

// Arrows. A delivered message ends in an arrowhead, a lost message in a cross, and any other message in a dot.

type Point = { readonly x: number; readonly y: number };
type Line = { readonly start: Point; readonly end: Point };

const labelCharactersMax = 38;
/** Arrows arrive this many pixels above the middle of a box, and leave this many pixels below the middle. */
const arrowEndOffset = 3;
/** An arrow that does not arrive ends this far before its receiver: nearer to it than to any other node. */
const unfinishedArrowGaps = { delivered: 0, unseen: 84, lost: 44, refused: 44, 'no receiver': 44 } as const;

/** Draws all arrows. Lines and labels are separate, so that the labels can be drawn on top of all lines. */
function arrowElements(diagram: Diagram, layout: SvgLayout): { lines: readonly string[]; labels: readonly string[] } {
  const lines = diagram.arrows.map((arrow) =>
    arrowLineElement(arrow, arrowLineOf(arrow, diagram, layout), diagram.wording),
  );
  const labels = diagram.arrows.map((arrow) =>
    arrowLabelElement(arrow, arrowLineOf(arrow, diagram, layout), diagram.wording),
  );
  return { lines, labels };
}

function arrowLineOf(arrow: Arrow, diagram: Diagram, layout: SvgLayout): Line {
  const { from, to, sentMomentIndex, endMomentIndex, deliveryOutcome } = arrow;
  const direction = Math.sign(layout.nodeX(to) - layout.nodeX(from));
  const startX = layout.nodeX(from) + direction * halfBoxWidth(diagram, sentMomentIndex);
  const endX = layout.nodeX(to) - direction * halfBoxWidth(diagram, endMomentIndex);
  // The message may have been sent before the time window, or arrive after it. Then we know the position of only one
  // end of the arrow, and put the other end about one row away.
  const startY =
    sentMomentIndex === null
      ? Math.max(diagramSizes.top - 12, layout.momentY(endMomentIndex ?? 0) - 44)
      : layout.momentY(sentMomentIndex) + arrowEndOffset;
  const endY =
    endMomentIndex === null
      ? layout.momentY(sentMomentIndex ?? 0) + 44
      : layout.momentY(endMomentIndex) - arrowEndOffset;
  const way = 1 - unfinishedArrowGaps[deliveryOutcome] / Math.max(diagramSizes.column, Math.abs(endX - startX));
  const x = startX + (endX - startX) * way;
  return { start: { x: startX, y: startY }, end: { x, y: startY + (endY - startY) * way } };
}

function halfBoxWidth({ moments }: Diagram, moment: number | null): number {
  const marks = moment === null ? [] : (moments[moment]?.marks ?? []);
  return marks.length === 0 ? 0 : boxWidth(marks) / 2;
}

function arrowLineElement(arrow: Arrow, { start, end }: Line, wording: Wording): string {
  const { message, deliveryOutcome: outcome, sentMomentIndex, isDuplicate } = arrow;
  const colour = isUndelivered(outcome) ? colours.lost : arrowColour(message.type);
  const isWhole = outcome === 'delivered' && sentMomentIndex !== null;
  const dashes = isWhole && !isDuplicate ? {} : { 'stroke-dasharray': isDuplicate ? '2 3' : '6 4' };
  const line = { x1: start.x, y1: start.y, x2: end.x, y2: end.y, stroke: colour, 'stroke-width': 1.5, ...dashes };
  const title = element('title', {}, escapeXml(limitTextLength(tooltipOf(arrow, wording), lineCharactersMax)));
  return element('g', {}, title + element('line', line) + arrowTip(outcome, start, end, colour));
}

const isUndelivered = (outcome: Arrow['deliveryOutcome']): boolean => outcome !== 'delivered' && outcome !== 'unseen';

export function arrowTip(outcome: Arrow['deliveryOutcome'], start: Point, end: Point, colour: string): string {
  if (outcome === 'unseen') return element('circle', { cx: end.x, cy: end.y, r: 3, fill: 'white', stroke: colour });
  if (outcome !== 'delivered') {
    const { x, y } = end;
    const d = `M${x - 5} ${y - 5} L${x + 5} ${y + 5} M${x - 5} ${y + 5} L${x + 5} ${y - 5}`;
    return element('path', {
      d: d.replaceAll(/\d+\.\d+/g, (each) => Number(each).toFixed(1)),
      stroke: colour,
      'stroke-width': 2.2,
    });
  }
  const degrees = degreesOf(start, end);
  const turned = `translate(${end.x.toFixed(1)} ${end.y.toFixed(1)}) rotate(${degrees.toFixed(1)})`;
  return element('path', { d: 'M0 0 L-9 -4 L-9 4 Z', fill: colour, transform: turned });
}

/**
 * Draws the label along the arrow, but never upside down. The label is normally near the sender. If a message has
 * several receivers, the labels would overlap at the sender. So each label is then near its receiver.
 */
function arrowLabelElement(arrow: Arrow, { start, end }: Line, wording: Wording): string {
  const { message, deliveryOutcome: outcome, hasManyReceivers, isDuplicate } = arrow;
  const isRightward = end.x >= start.x;
  const isAtEnd = hasManyReceivers;
  const degrees = isRightward ? degreesOf(start, end) : degreesOf(end, start);
  const place = isAtEnd ? end : start;
  const isAnchoredLeft = isRightward !== isAtEnd;
  const offset = isAtEnd ? 12 : 7;
  const note = {
    delivered: isDuplicate ? ' again' : '',
    lost: ' lost',
    refused: ' refused',
    'no receiver': ' no receiver',
    unseen: '',
  }[outcome];
  const colour = isUndelivered(outcome) ? colours.lost : arrowColour(message.type);
  return textElement(
    {
      class: 'label',
      fill: colour,
      x: isAnchoredLeft ? offset : -offset,
      // A label near the receiver goes above its arrow, and a label near the sender goes below. This avoids overlaps
      // where one arrow arrives at a node and another leaves.
      y: isAtEnd ? -5 : 14,
      'text-anchor': isAnchoredLeft ? 'start' : 'end',
      transform: `translate(${place.x.toFixed(1)} ${place.y.toFixed(1)}) rotate(${degrees.toFixed(1)})`,
    },
    firstWords(arrowLabelText(message, wording), labelCharactersMax) + note,
  );
}

/** Returns an arrow's label: the message's description, without details that the diagram shows elsewhere. */
function arrowLabelText(message: Message, wording: Wording): string {
  if (message.type === 'promise' && message.accepted !== null) {
    return `promise ${wording.ballotText(message.ballot)}, had ${formatProposal(message.accepted, wording.ballotText)}`;
  }
  if (message.type === 'rejected') return `rejected, promised ${wording.ballotText(message.promised)}`;
  if (message.type === 'accepted') return `accepted ${wording.ballotText(message.proposal.ballot)}`;
  if (!('election' in message)) return messageWords(message, wording);
  if ('candidate' in message) return `${message.type} ${message.candidate}`;
  return message.type === 'start' ? 'START' : message.type;
}

function tooltipOf({ message, deliveryOutcome, isDuplicate }: Arrow, wording: Wording): string {
  const outcome = {
    delivered: isDuplicate ? 'delivered again' : 'delivered',
    lost: 'lost',
    refused: 'refused',
    'no receiver': 'no receiver',
    unseen: 'arrival not shown',
  };
  return `${messageWords(message, wording)}: ${outcome[deliveryOutcome]}`;
}

const degreesOf = (from: Point, to: Point): number => (Math.atan2(to.y - from.y, to.x - from.x) * 180) / Math.PI;

const legendArrow = (x: number, y: number, end: Arrow['deliveryOutcome']): string => {
  const start = { x, y };
  const tipAt = { x: x + 34, y };
  const colour = end === 'lost' ? colours.lost : colours.ink;
  const dashes = end === 'delivered' ? {} : { 'stroke-dasharray': '6 4' };
  const line = { x1: x, y1: y, x2: tipAt.x, y2: y, stroke: colour, 'stroke-width': 1.5, ...dashes };
  return element('line', line) + arrowTip(end, start, tipAt, colour);
};

// The code below draws the boxes on the lifelines.

/** A box may show several marks. It takes the colour of the mark whose type comes first in this list. */
const markTypesByImportance: readonly MarkType[] = [
  'crash',
  'decide',
  'preempted',
  'accept',
  'promise',
  'propose',
  'restart',
];

function boxElements({ moments, arrows }: Diagram, layout: SvgLayout): readonly string[] {
  const touched = new Set(
    arrows.flatMap(({ sentMomentIndex, endMomentIndex, deliveryOutcome }) =>
      deliveryOutcome === 'delivered' ? [sentMomentIndex, endMomentIndex] : [sentMomentIndex],
    ),
  );
  return moments.flatMap(({ node, marks }, index) => {
    const at = { x: layout.nodeX(node), y: layout.momentY(index) };
    if (marks.length > 0) return [boxElement(marks, at.x, at.y)];
    // A node gets a dot where it sent or received a message, but not where a message to it was lost.
    return touched.has(index) ? [element('circle', { cx: at.x, cy: at.y, r: 2.5, fill: colours.ink })] : [];
  });
}

function boxElement(marks: readonly Mark[], x: number, y: number): string {
  const width = boxWidth(marks);
  const texts = boxLinesOf(marks);
  const height = texts.length * diagramSizes.boxLine + 3;
  const { fill, stroke } = boxColoursOf(marks);
  const isCrash = marks.some(({ type }) => type === 'crash');
  const shape = { x: x - width / 2, y: y - height / 2, width, height, rx: isCrash ? 0 : 5, fill, stroke };
  const lines = texts.map((text, index) =>
    textElement(
      { class: 'mark', x, y: y - height / 2 + (index + 1) * diagramSizes.boxLine - 3, 'text-anchor': 'middle' },
      text,
    ),
  );
  const title = element(
    'title',
    {},
    escapeXml(limitTextLength(marks.map(({ text }) => text).join('; '), lineCharactersMax)),
  );
  return element('g', {}, title + element('rect', { ...shape, 'stroke-width': 1.3 }) + lines.join(''));
}

export const boxColoursOf = (marks: readonly Mark[]): BoxColours =>
  boxColours[markTypesByImportance.find((type) => hasMark(marks, type)) ?? marks[0]?.type ?? 'lead'];

function boxWidth(marks: readonly Mark[]): number {
  return maxOf(boxLinesOf(marks).map(textWidthOf)) + 2 * diagramSizes.box;
}

// The phases have the same colours as on the web page. Every shape is also labelled, so the diagram stays readable when
// printed in black and white.

export const colours = {
  ink: '#1f2933',
  quiet: '#616e7c',
  lifeline: '#9aa5b1',
  paper: '#ffffff',
  lost: '#c81e1e',
  phase1: '#1a56db',
  phase2: '#9a5b00',
  decision: '#11754c',
} as const;

export const phaseColours: { readonly [phase in MessagePhase]: string } = {
  request: colours.ink,
  'phase-1': colours.phase1,
  'phase-2': colours.phase2,
  rejected: colours.lost,
  decision: colours.decision,
  other: colours.quiet,
};

const arrowColour = (type: Message['type']): string => phaseColours[messagePhase(type)];

type BoxColours = { readonly fill: string; readonly stroke: string };

const phase1BoxColours = { fill: '#e1ecfe', stroke: colours.phase1 };
const phase2BoxColours = { fill: '#fdf1d8', stroke: colours.phase2 };
const plainBoxColours = { fill: '#f0f3f6', stroke: colours.quiet };
const failureBoxColours = { fill: '#fde8e8', stroke: colours.lost };

const boxColours: { readonly [type in MarkType]: BoxColours } = {
  submit: plainBoxColours,
  propose: { fill: '#ffffff', stroke: colours.phase2 },
  promise: phase1BoxColours,
  accept: phase2BoxColours,
  preempted: failureBoxColours,
  decide: { fill: '#daf3e5', stroke: colours.decision },
  crash: failureBoxColours,
  restart: plainBoxColours,
  pause: plainBoxColours,
  resume: plainBoxColours,
  lead: plainBoxColours,
  keep: plainBoxColours,
};

export const roleFills: { readonly [role in Role]: string } = {
  client: '#f0f3f6',
  proposer: '#e1ecfe',
  acceptor: '#fdf1d8',
  learner: '#daf3e5',
  replica: '#fdf1d8',
  guest: '#fdf1d8',
  service: '#daf3e5',
};
