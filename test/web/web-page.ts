/** Uses the dashboard's web page in Chromium as a user does: with keys, the mouse and the address bar. */
import { deadlineMs } from '../waiting.js';
import type { Page } from 'playwright-core';
import { type Chromium, load } from '../page/chromium.js';

const selectionKey = process.platform === 'darwin' ? 'Alt' : 'Shift';

type Place = { readonly x: number; readonly y: number };

/** The text in the terminal's buffer. */
const screenExpression = `(({ active } = globalThis.terminal?.buffer ?? {}) =>
  Array.from({ length: active?.length ?? 0 }, (_, row) => active.getLine(row).translateToString(true)).join('\\n'))()`;

export class WebPage {
  /** Whether `click` taps with a finger. */
  isTouched = false;
  readonly #tab: Page;

  constructor(
    private readonly chromium: Chromium,
    readonly file: string,
  ) {
    this.#tab = chromium.tab;
  }

  /** Loads the page afresh, and waits for this text. */
  async load(address: string, wanted: string | RegExp): Promise<string> {
    await load(this.#tab, this.file, address);
    return this.see(wanted);
  }

  /** Changes the address of the loaded page, which is faster. A printed text comes between, to clear the screen. */
  async open(address: string, wanted: string | RegExp): Promise<string> {
    await this.#tab.evaluate("location.hash = '#--version'");
    await this.see(/^\d.*\s+Press Enter/);
    await this.#tab.evaluate(`location.hash = ${JSON.stringify(address)}`);
    return this.see(wanted);
  }

  screen = async (): Promise<string> => String(await this.#tab.evaluate(screenExpression));

  notices = async (): Promise<string> =>
    String(await this.#tab.evaluate("document.getElementById('notices').textContent"));

  /** Waits until the terminal shows this text, and returns all that it shows. */
  async see(wanted: string | RegExp): Promise<string> {
    const deadline = Date.now() + deadlineMs;
    for (;;) {
      await this.#tab.evaluate('new Promise(requestAnimationFrame)');
      const screen = await this.screen();
      if (typeof wanted === 'string' ? screen.includes(wanted) : wanted.test(screen)) return screen;
      if (Date.now() > deadline)
        throw new Error(
          `waited for ${wanted}, and saw:\n${screen}\n${await this.notices()}\n${this.chromium.problems}`,
        );
    }
  }

  /** Each key is a character, or a name such as Enter or Control+u. */
  async press(...keys: readonly string[]): Promise<void> {
    for (const key of keys) await this.#tab.keyboard.press(key);
  }

  /** Opens the prompt with `key`, types the line, and presses Enter. */
  async enter(key: string, line: string): Promise<void> {
    await this.press(key);
    await this.#tab.keyboard.insertText(line);
    await this.press('Enter');
  }

  /** Waits for this text, and returns the middle of its first cell. */
  async placeOf(text: string | RegExp): Promise<Place> {
    const screen = await this.see(text);
    const before = screen.slice(0, typeof text === 'string' ? screen.indexOf(text) : screen.search(text)).split('\n');
    return (await this.#tab.evaluate(`(({ x, y, width, height }) => ({
      x: x + (width / terminal.cols) * ${(before.at(-1)?.length ?? 0) + 0.5},
      y: y + (height / terminal.rows) * (${before.length - 0.5} - terminal.buffer.active.viewportY),
    }))(document.querySelector('.xterm-screen').getBoundingClientRect())`)) as Place;
  }

  /** Clicks on each text, as soon as it is shown. */
  async click(...texts: readonly (string | RegExp)[]): Promise<void> {
    for (const text of texts) await this.drag([await this.placeOf(text)]);
  }

  /** Presses at the first place, moves through the others, and releases. */
  async drag(places: readonly Place[], { selects = false } = {}): Promise<void> {
    const { devTools } = this.chromium;
    if (this.isTouched) {
      // Sent together, since a busy machine would turn a tap into a long press.
      await Promise.all([
        ...places.map((place, index) =>
          devTools.send('Input.dispatchTouchEvent', {
            type: index === 0 ? 'touchStart' : 'touchMove',
            touchPoints: [place],
          }),
        ),
        devTools.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] }),
      ]);
      return;
    }
    const { keyboard, mouse } = this.#tab;
    if (selects) await keyboard.down(selectionKey);
    for (const [index, { x, y }] of places.entries()) {
      await mouse.move(x, y);
      if (index === 0) await mouse.down();
    }
    await mouse.up();
    if (selects) await keyboard.up(selectionKey);
  }
}
