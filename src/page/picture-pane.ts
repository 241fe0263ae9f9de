/**
 * The picture of the cluster. The dashboard's code arranges and paints it; this pane shows the cells, lets them move,
 * and says what a click has hit. Where there is no room for it, as on a phone, the table of nodes is shown instead.
 */
import type { NodeId } from '../paxos/ballot.js';
import { type Arrangement, arrange, cardAt } from '../tui/picture/arrange.js';
import { pictureLegend } from '../tui/picture/legend.js';
import type { Picture } from '../tui/picture/model.js';
import type { Network } from '../tui/picture/network.js';
import { paintPicture, type Selection } from '../tui/picture/paint.js';
import { messageAt, routesOf } from '../tui/picture/routes.js';
import type { LookName } from '../tui/terminal/look.js';
import { type CellShapes, type CellSize, type CellText, shapesOf } from './cell-shapes.js';
import { create, elementById, fill } from './elements.js';
import type { PageKey } from './page-shell.js';

/** `hindrances` say what holds the cluster up. */
export type PageScene = {
  readonly picture: Picture;
  readonly network: Network;
  readonly hindrances?: readonly string[];
};

/** What stands at a cell: a card, the label of a message (with its sender as `node`), or nothing. */
export type PictureHit = { readonly node: NodeId; readonly messageKey: string | null } | null;

/** The classes of page.css. A chip is text on a coloured ground. */
export const lookClasses: { readonly [Name in LookName]: string } = {
  plain: '',
  dim: 'dim',
  faint: 'faint',
  bold: 'bold',
  inverse: 'chip',
  good: 'good',
  voted: 'voted',
  warn: 'warn',
  bad: 'bad',
  accent: 'accent',
  key: 'accent bold',
  leader: 'bold',
  alarm: 'bad bold chip',
  goodChip: 'good chip',
  votedChip: 'voted chip',
  warnChip: 'warn chip',
  badChip: 'bad chip',
  accentChip: 'accent bold chip',
};

/** The picture's share of the height that it has together with the diagram. */
const heightRatioMax = 0.53;
/** The width of a character in the usual monospace fonts, in units of the font size. */
const characterWidth = 0.6;

/** The way to a scene. With `lightsAll`, the path of every message is lit, even if one is selected. */
type Motion = { readonly sceneAt: (progress: number) => PageScene; readonly ms: number; readonly lightsAll?: boolean };

export class PicturePane {
  readonly #cells = elementById('cells');
  #scene: PageScene | null = null;
  #selection: Selection = { node: null, message: null };
  #motion: (Motion & { readonly startMs: number }) | null = null;
  #drawn: { readonly scene: PageScene; readonly arrangement: Arrangement; readonly cell: CellSize } | null = null;
  #drawnShapes = '';
  /** The pane grows with the picture, but does not shrink with it, so that the diagram below stays where it is. */
  #rows = 0;
  #isHidden = false;

  constructor(onClick: (hit: PictureHit) => void) {
    const cells = this.#cells;
    cells.addEventListener('click', (event) => onClick(this.#hitOf(event)));
    cells.addEventListener('mousemove', (event) => cells.classList.toggle('hit', this.#hitOf(event) !== null));
    new ResizeObserver(() => {
      this.#rows = 0;
      // The picture changes the size of the diagram, which has an observer of its own.
      requestAnimationFrame(() => this.#draw());
    }).observe(elementById('events'));
    fill(
      'marks-legend',
      pictureLegend.flatMap(({ sample, meaning }) => [
        create('dt', {}, create('span', { class: lookClasses[sample.look] }, create('samp', {}, sample.text))),
        create('dd', {}, meaning),
      ]),
    );
  }

  readonly tableKey: PageKey = [
    't',
    'show the table of nodes and a taller diagram in place of the picture, or the picture again',
    () => {
      this.#isHidden = !this.#isHidden;
      elementById('tabled').setAttribute('aria-pressed', String(this.#isHidden));
      this.#draw();
    },
  ];

  /** A new scene ends the motion. */
  show(scene: PageScene, selection: Selection): void {
    if (scene !== this.#scene) this.#motion = null;
    this.#scene = scene;
    this.#selection = selection;
    this.#draw();
  }

  /** Shows the way to the current scene. `sceneAt` gets a progress from 0 to 1. */
  move(way: Motion): void {
    if (this.#drawn === null || matchMedia('(prefers-reduced-motion: reduce)').matches) return;
    const motion = { ...way, startMs: performance.now() };
    this.#motion = motion;
    const drawFrame = (): void => {
      if (this.#motion !== motion) return;
      this.#draw();
      requestAnimationFrame(drawFrame);
    };
    drawFrame();
  }

  get #shownSelection(): Selection {
    return this.#motion?.lightsAll === true ? { ...this.#selection, message: null } : this.#selection;
  }

  #draw(): void {
    const motion = this.#motion;
    const progress = motion === null ? 1 : (performance.now() - motion.startMs) / motion.ms;
    if (progress >= 1) this.#motion = null;
    const scene = motion !== null && progress < 1 ? motion.sceneAt(progress) : this.#scene;
    if (scene === null) return;
    const { picture, network, hindrances = [] } = scene;
    const width = Math.round(Number.parseFloat(getComputedStyle(document.documentElement).fontSize) / 2);
    const cell = { width, height: 2 * width + 1 };
    const { clientWidth, clientHeight } = elementById('events');
    const rowsMax = Math.floor((heightRatioMax * clientHeight) / cell.height);
    const arrangement =
      this.#isHidden || isPhone() ? null : arrange(picture, Math.floor(clientWidth / cell.width) - 2, rowsMax);
    fill('hindrances', hindrances.join(' · '));
    fill('corner', picture.cornerText);
    document.body.classList.toggle('has-picture', arrangement !== null);
    this.#cells.classList.toggle('moving', this.#motion !== null);
    this.#drawn = arrangement && { scene, arrangement, cell };
    if (arrangement === null) return;
    this.#rows = Math.max(this.#rows, arrangement.height);
    this.#cells.style.height = `${this.#rows * cell.height}px`;
    this.#cells.style.fontSize = `${cell.width / characterWidth}px`;
    const shapes = shapesOf(paintPicture(picture, arrangement, network, this.#shownSelection), cell);
    const text = JSON.stringify([shapes, cell]);
    if (text === this.#drawnShapes) return;
    this.#drawnShapes = text;
    const size = { width: arrangement.width * cell.width, height: arrangement.height * cell.height };
    this.#cells.replaceChildren(create('svg', { ...size, 'aria-hidden': 'true' }, elementsOf(shapes, cell)));
  }

  #hitOf({ clientX, clientY }: MouseEvent): PictureHit {
    const corner = this.#cells.firstElementChild?.getBoundingClientRect();
    if (this.#drawn === null || corner === undefined) return null;
    const { scene, arrangement, cell } = this.#drawn;
    const x = Math.floor((clientX - corner.left) / cell.width);
    const y = Math.floor((clientY - corner.top) / cell.height);
    const node = cardAt(arrangement, x, y);
    if (node !== null) return { node, messageKey: null };
    const routes = routesOf(scene.network, scene.picture, arrangement, this.#shownSelection.message?.key ?? null);
    const message = messageAt(routes, arrangement.networkX, x, y);
    return message && { node: message.from, messageKey: message.key };
  }
}

/** The same width at which page.css puts the panes below each other. */
export const isPhone = (): boolean => matchMedia('(max-width: 50rem)').matches;

const elementsOf = ({ texts, lines }: CellShapes, cell: CellSize): readonly (HTMLElement | null)[] => [
  ...lines.map(({ look, isHeavy, path }) =>
    create('path', { class: `${lookClasses[look]}${isHeavy ? ' heavy' : ''}`, d: path }),
  ),
  ...texts.map((text) => textElement(text, cell)),
];

function textElement({ x, y, columns, text, look, isAlone }: CellText, cell: CellSize): HTMLElement | null {
  const classes = lookClasses[look];
  const isChip = classes.includes('chip');
  if (!isChip && text.trim() === '') return null;
  // A gap of one pixel keeps the chips of two rows apart.
  const box = { x: x * cell.width, y: y * cell.height, width: columns * cell.width, height: cell.height - 1 };
  const fit = isAlone ? {} : { textLength: box.width, lengthAdjust: 'spacingAndGlyphs' };
  const place = { x: box.x + box.width / 2, y: box.y + Math.round(0.76 * cell.height), ...fit };
  return create('g', { class: classes }, isChip ? create('rect', box) : null, create('text', place, text));
}
