/**
 * The space-time diagram of the page. Only the visible rows exist as elements, so a run with thousands of rows opens
 * quickly.
 */
import { rolesOf } from '../paxos/configuration.js';
import { createDiagramColumns, type DiagramColumns, nodesInDiagram } from '../views/diagram/drawing.js';
import { actingNodeNames, rowSentence, shortRowSentence } from '../views/diagram/row-text.js';
import type { DiagramRow } from '../views/diagram/rows.js';
import { messagePhase, messageWords } from '../views/words/message-words.js';
import { limitTextLength } from '../views/words/printable.js';
import { messageKeyText } from '../views/trace/step.js';
import { formatCount, formatSeconds } from '../views/words/words.js';
import { create, fill, replaceContent } from './elements.js';
import { type Arrow, type RunStory, rowKnownAt } from './run-story.js';

/** Sizes in units of the font size. A row has room for two lines of text. */
const sizes = { row: 2.3, character: 0.65, time: 4.6, margin: 1.4, labelCharacter: 0.54, labelLine: 1.1 } as const;
const lifelinesWidthRatio = { max: 0.55, preferred: 0.42 } as const;
/**
 * Minimum width of the pane, in units of the font size, for showing the timestamp column. Narrower panes, as on a
 * phone, omit the column.
 */
const timesWidthMin = 40;
/** If more arrows than this are visible, only those nearest to the selected row are drawn. */
const arrowsInSightMax = 60;

export class DiagramPane {
  readonly #pane: HTMLElement;
  readonly #heads: HTMLElement;
  readonly #canvas = create('div', { class: 'canvas' });
  #story: RunStory | null = null;
  #columns: DiagramColumns | null = null;
  #selected = 0;
  /** The message that is selected on the picture. Its arrow stands out, in place of those of the selected row. */
  #messageKey: string | null = null;
  /**
   * If the diagram shows an alternative run (a branch): the first row that differs from the recorded run. Null if no
   * row differs.
   */
  #branchRow: number | null = null;
  #isDrawingScheduled = false;
  /** Whether the page hides the rows after the selected one, so that students can guess what happens next. */
  hidesFuture = false;

  /**
   * Whether the diagram is part of the interactive playground rather than a recorded run. In the playground, each node
   * has its own column and no times are shown.
   */
  readonly #isPlay: boolean;

  constructor(pane: HTMLElement, heads: HTMLElement, { isPlay = false } = {}) {
    this.#isPlay = isPlay;
    this.#pane = pane;
    this.#heads = heads;
    pane.append(this.#canvas);
    pane.addEventListener('scroll', () => this.#drawSoon());
    new ResizeObserver(() => {
      this.#arrangeColumns();
      this.select(this.#selected);
    }).observe(pane);
  }

  show(story: RunStory, branchRow: number | null): void {
    this.#story = story;
    this.#branchRow = branchRow;
    this.#arrangeColumns();
  }

  select(row: number): void {
    this.#selected = row;
    const top = row * this.#px(sizes.row);
    const height = this.#pane.clientHeight;
    const rowHeight = this.#px(sizes.row);
    // The pane scrolls only as far as the canvas reaches. One extra row makes room for arrows that end below the last.
    this.#canvas.style.height = `${(this.#rowCount + 1) * rowHeight}px`;
    const { scrollTop } = this.#pane;
    if (top < scrollTop + rowHeight || top > scrollTop + height - 2.5 * rowHeight) {
      this.#pane.scrollTop = top - height * 0.45;
    }
    this.#draw();
  }

  selectMessage(key: string | null): void {
    if (key === this.#messageKey) return;
    this.#messageKey = key;
    this.#draw();
  }

  /** The last event that the reader may know of. */
  get knownEvent(): number {
    return this.hidesFuture ? (this.#story?.rowEvents[this.#selected] ?? 0) : Number.POSITIVE_INFINITY;
  }

  get #rowCount(): number {
    return this.hidesFuture ? this.#selected + 1 : (this.#story?.rows.length ?? 0);
  }

  #px(units: number): number {
    return units * Number.parseFloat(getComputedStyle(document.documentElement).fontSize);
  }

  get #timeWidth(): number {
    return this.#isPlay || this.#pane.clientWidth < this.#px(timesWidthMin) ? 0 : this.#px(sizes.time);
  }

  #arrangeColumns(): void {
    const configuration = this.#story?.feed.cluster.preset?.configuration;
    if (this.#story === null || configuration === undefined) return;
    const width = this.#pane.clientWidth - this.#timeWidth;
    const charactersIn = (ratio: number): number => Math.floor((ratio * width) / this.#px(sizes.character));
    const { listedNodes, otherNodes } = nodesInDiagram(this.#story.rows, configuration);
    const columns = createDiagramColumns({
      configuration,
      unconfiguredNodes: otherNodes,
      shownNodes: new Set([...listedNodes, ...otherNodes]),
      isUnfolded: this.#isPlay,
      widthMax: charactersIn(lifelinesWidthRatio.max),
      preferredWidth: charactersIn(lifelinesWidthRatio[this.#timeWidth === 0 ? 'max' : 'preferred']),
    });
    this.#columns = columns;
    const roleOf = (index: number): string => {
      const [node] = columns.columns[index]?.nodes ?? [];
      const roles = node === undefined ? [] : rolesOf(configuration, node);
      return roles.length === 1 ? `${roles[0] === 'guest' ? 'node' : roles[0]}s` : 'friends';
    };
    replaceContent(
      this.#heads,
      columns.columns.flatMap(({ nodes, label }, index) => {
        const name = create('b', {}, nodes.length > 1 ? `${label.charAt(0)}×${nodes.length}` : label);
        name.style.left = `${this.#x(index)}px`;
        if (index > 0 && roleOf(index) === roleOf(index - 1)) return [name];
        const end = columns.columns.findIndex((_, other) => other > index && roleOf(other) !== roleOf(index));
        const role = create('small', {}, roleOf(index));
        const after = end === -1 ? columns.columns.length : end;
        role.style.left = `${(this.#x(index) + this.#x(after - 1)) / 2}px`;
        if (end !== -1) role.style.maxWidth = `${this.#x(after) - this.#x(index) - 2}px`;
        return [role, name];
      }),
    );
    this.#pane.style.setProperty('--text-left', `${this.#x(columns.columns.length - 1) + this.#px(sizes.margin)}px`);
  }

  /** Returns the position of a column's lifeline. */
  #x(column: number): number {
    return (
      this.#timeWidth + this.#px(sizes.margin) + column * (this.#columns?.columnWidth ?? 0) * this.#px(sizes.character)
    );
  }

  #drawSoon(): void {
    if (this.#isDrawingScheduled) return;
    this.#isDrawingScheduled = true;
    requestAnimationFrame(() => {
      this.#isDrawingScheduled = false;
      this.#draw();
    });
  }

  #draw(): void {
    const story = this.#story;
    const columns = this.#columns;
    if (story === null || columns === null) return;
    const rowHeight = this.#px(sizes.row);
    const rowCount = this.#rowCount;
    const first = Math.max(0, Math.floor(this.#pane.scrollTop / rowHeight) - 3);
    const end = Math.min(rowCount, Math.ceil((this.#pane.scrollTop + this.#pane.clientHeight) / rowHeight) + 3);
    const inSight = story.rows.slice(first, end).map((row, index) => ({ row, index: first + index }));
    const yOf = (row: number): number => (Math.min(row, rowCount + 0.2) - first + 0.5) * rowHeight;

    const isSelected = ({ sentRow, endRow, view }: Arrow): boolean =>
      this.#messageKey === null
        ? sentRow === this.#selected || (endRow === this.#selected && view.endedAtMs !== null && !isLostMessage(view))
        : messageKeyText(view.key) === this.#messageKey;
    // If the user has scrolled away from the selected row, the arrows in the middle of the pane matter most.
    const centre = first <= this.#selected && this.#selected < end ? this.#selected : (first + end) / 2;
    const distanceOf = (arrow: Arrow): number =>
      isSelected(arrow) ? -1 : Math.min(Math.abs(arrow.sentRow - centre), Math.abs(arrow.endRow - centre));
    // Copies of a message, and messages to nodes that share a column, can have identical arrows. One of them is drawn.
    const distinct = new Map<string, Arrow>();
    for (const arrow of story.arrows) {
      const { from, to, sentRow, endRow, view } = arrow;
      if (sentRow >= end || endRow < first || this.#xOfNode(from) === this.#xOfNode(to)) continue;
      const line = [this.#xOfNode(from), this.#xOfNode(to), sentRow, endRow, view.state].join();
      if (!distinct.has(line) || isSelected(arrow)) distinct.set(line, arrow);
    }
    const drawn = [...distinct.values()]
      .sort((one, other) => distanceOf(one) - distanceOf(other))
      .filter((arrow, index) => index < arrowsInSightMax || isSelected(arrow));
    const undrawn = distinct.size - drawn.length;
    fill('undrawn', undrawn === 0 ? '' : `${formatCount(undrawn, 'more arrow')} not drawn`);
    const arrows = drawn.map((arrow) => {
      const isOwn = isSelected(arrow);
      return { isOwn, element: this.#arrow(arrow, yOf, isOwn) };
    });
    const sent = drawn.filter(({ sentRow }) => sentRow === this.#selected);
    const lines = inSight.flatMap(({ row, index }) => this.#lifelines(row, yOf(index), rowHeight));
    const dots = inSight.flatMap(({ row, index }) =>
      row.nodes.map((node) =>
        create('circle', {
          class: index === this.#selected ? 'selected' : null,
          cx: this.#xOfNode(node),
          cy: yOf(index),
          r: this.#px(index === this.#selected ? 0.42 : 0.27),
        }),
      ),
    );
    const ordered = [...arrows.filter(({ isOwn }) => !isOwn), ...arrows.filter(({ isOwn }) => isOwn)];
    const svg = create(
      'svg',
      { 'aria-hidden': 'true', height: Math.max(0, end + 1 - first) * rowHeight },
      lines,
      ordered.map(({ element }) => element),
      dots,
      this.#labels(sent, yOf(this.#selected), story),
    );
    const layer = create(
      'div',
      { class: 'layer' },
      svg,
      inSight.map(({ row, index }) => this.#row(rowKnownAt(row, this.knownEvent), index, story)),
    );
    layer.style.top = `${first * rowHeight}px`;
    this.#canvas.replaceChildren(layer);
    // The attribute must name an element, and a row that is out of sight is none.
    if (first <= this.#selected && this.#selected < end)
      this.#pane.setAttribute('aria-activedescendant', `row-${this.#selected}`);
    else this.#pane.removeAttribute('aria-activedescendant');
  }

  #row(row: DiagramRow, index: number, { diagramNames, rows }: RunStory): HTMLElement {
    const { lines, nodes, turningPoint, atMs } = row;
    const classes = [
      'row',
      nodes.length === 0 ? 'cluster' : null,
      turningPoint === null ? null : 'turn',
      lines.some(({ level }) => level === 'warning' || level === 'error') ? 'warning' : null,
      index > this.#selected ? 'later' : null,
      index === this.#branchRow ? 'branch' : null,
    ];
    const actors = actingNodeNames(row, diagramNames);
    return create(
      'div',
      {
        role: 'option',
        id: `row-${index}`,
        'data-row': index,
        'aria-selected': String(index === this.#selected),
        'aria-posinset': index + 1,
        'aria-setsize': rows.length,
        class: classes.filter((each) => each !== null).join(' '),
        title: `${actors} ${rowSentence(row, diagramNames)}`.trim(),
      },
      this.#timeWidth === 0 ? null : create('time', {}, formatSeconds(atMs)),
      create('span', {}, create('b', {}, actors), ` ${shortRowSentence(row, diagramNames)}`),
    );
  }

  #lifelines({ presence }: DiagramRow, y: number, height: number): readonly HTMLElement[] {
    return (this.#columns?.columns ?? []).flatMap(({ nodes }, index) => {
      const states = nodes.map((node) => presence.get(node));
      const state = (['here', 'paused', 'gone'] as const).find((each) => states.includes(each));
      if (state === undefined) return [];
      const x = this.#x(index);
      return [create('line', { class: state, x1: x, x2: x, y1: y - height / 2, y2: y + height / 2 })];
    });
  }

  #xOfNode(node: DiagramRow['nodes'][number]): number {
    const { lifelineOffsets, columnWidth } = this.#columns ?? { lifelineOffsets: new Map(), columnWidth: 1 };
    return this.#x((lifelineOffsets.get(node) ?? 0) / columnWidth);
  }

  /** Names the messages of the selected row, one below the other. They stay clear of the sentences on the right. */
  #labels(sent: readonly Arrow[], rowY: number, { diagramNames }: RunStory): readonly HTMLElement[] {
    const left = this.#timeWidth + this.#px(0.2);
    const right = this.#x((this.#columns?.columns.length ?? 1) - 1) + this.#px(sizes.margin - 0.2);
    const characterWidth = this.#px(sizes.labelCharacter);
    // A message to several nodes has only one label.
    const byWords = new Map(sent.map((arrow) => [messageWords(arrow.view.message, diagramNames), arrow]));
    return [...byWords].map(([words, { from, to, view }], index) => {
      const text = limitTextLength(words, Math.max(8, Math.floor((right - left) / characterWidth)));
      const half = (text.length * characterWidth) / 2;
      const x = Math.max(left + half, Math.min(right - half, (this.#xOfNode(from) + this.#xOfNode(to)) / 2));
      const y = rowY + this.#px(1.5 + index * sizes.labelLine);
      return create('text', { class: messagePhase(view.message.type), x, y }, text);
    });
  }

  #arrow({ from, to, view, sentRow, endRow }: Arrow, yOf: (row: number) => number, isOwn: boolean): HTMLElement {
    const x1 = this.#xOfNode(from);
    const x2 = this.#xOfNode(to);
    const y1 = yOf(sentRow);
    const y2 = yOf(endRow);
    const isFateHidden = this.hidesFuture && (endRow > this.#selected || view.stateEvent > this.knownEvent);
    const isLost = !isFateHidden && isLostMessage(view);
    const isOpen = isFateHidden || (view.endedAtMs === null && !isLost);
    const length = Math.hypot(x2 - x1, y2 - y1);
    const dx = (x2 - x1) / length;
    const dy = (y2 - y1) / length;
    // The cross of a lost message stands just before its receiver, so that it cannot be taken for another node's.
    const gap = isLost ? Math.min(10, 0.3 * length) : 5;
    const tipX = x2 - dx * gap;
    const tipY = y2 - dy * gap;
    const tip = isLost
      ? `M${tipX - 5} ${tipY - 5}l10 10m0 -10l-10 10`
      : `M${tipX - dx * 9 - dy * 4} ${tipY - dy * 9 + dx * 4}L${tipX} ${tipY}` +
        `L${tipX - dx * 9 + dy * 4} ${tipY - dy * 9 - dx * 4}`;
    const classes = [messagePhase(view.message.type), isLost ? 'lost' : isOpen ? 'open' : '', isOwn ? 'own' : ''];
    return create(
      'g',
      { class: classes.join(' ') },
      create('path', { d: `M${x1} ${y1}L${tipX} ${tipY}` }),
      create('path', { class: 'tip', d: tip }),
    );
  }
}

const isLostMessage = ({ state }: Arrow['view']): boolean =>
  state === 'lost' || state === 'refused' || state === 'no receiver';
