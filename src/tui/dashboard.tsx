/** Assembles the dashboard, handles signals and errors, and restores the terminal in every case. */
import { render } from 'ink';
import { asciiGlyphs, setBackground, setColours, unicodeGlyphs } from './terminal/look.js';
import { chosenBackground } from './terminal/palette.js';
import type { HomeEntry } from './state/menu.js';
import { escHoldMs, listenToKeys } from './terminal/keys.js';
import { updatePanes, ScreenCanvas } from './panes/live-panes.js';
import { caretOf } from './footer.js';
import { HomePlayer, entryToPlay } from './screens/home-player.js';
import { Root } from './root.js';
import type { InitialContent } from './commands/content.js';
import { CommandRunner } from './runner.js';
import { Screen, describeError, restoreTerminal, listenToTerminal } from './terminal/screen.js';
import { initialState } from './state/state.js';
import { Store } from './store.js';
import { Component, type ReactNode } from 'react';
import { EventEmitter } from 'node:events';
import type { RunnerOptions } from './commands/context.js';
import { isInBrowser } from '../system/platform.js';

export type DashboardOptions = Omit<RunnerOptions, 'screen' | 'onError' | 'onExit'> & {
  readonly initialContent: InitialContent;
  /** Entries that the home screen shows right away, until `loadHomeEntries` returns the complete list. */
  readonly homeEntries: readonly HomeEntry[];
  readonly asciiBorders: boolean;
  readonly hasColours: boolean;
};

const fatalErrorExitCode = 70;

/** How the dashboard exited: the exit code, and a message to print on stderr once the terminal is restored. */
type DashboardExit = { readonly code: number; readonly reason: string | null };

export async function showDashboard(options: DashboardOptions): Promise<number> {
  setColours(options.hasColours);
  const screen = new Screen(process.stdout, process.stderr, options.asciiBorders);
  const parts = createDashboard(options, screen);
  const { store, runner, ended, fail, finish } = parts;
  const holdMs = (): number => {
    const { overlay } = store.state;
    const hasTypedText =
      overlay?.type === 'input' ? overlay.text !== '' : overlay?.type === 'help' && overlay.query !== '';
    return escHoldMs({ isOverSsh: Boolean(process.env.SSH_CONNECTION), hasTypedText });
  };
  // This turns the terminal's echo off. A key that is echoed onto the first frame would stay there.
  const stopKeys = listenToKeys(process.stdin, (presses) => store.handleKeyPresses(presses), holdMs);
  const ink = render(
    <ErrorBoundary onError={fail}>
      <Root store={store} canvas={parts.canvas} glyphs={parts.glyphs} player={parts.player} />
    </ErrorBoundary>,
    // Ink's output for screen readers has no layout, and our painted rows need one.
    {
      stdout: parts.sink,
      stdin: process.stdin,
      debug: true,
      exitOnCtrlC: false,
      patchConsole: false,
      isScreenReaderEnabled: false,
      interactive: true, // With the variable CI set, Ink would end with an empty frame.
    },
  );
  const removeListeners = listenToTerminal({
    screen,
    onResize: () => store.dispatch({ type: 'resize', columns: screen.columns, rows: screen.rows }),
    onSignal: (code) => finish(code, null),
    onError: fail,
  });
  if (chosenBackground(process.env) === null) {
    screen.askBackground(process.stdin, (background) => {
      setBackground(background);
      store.refreshScreen();
    });
  }
  runner.start(store, options.initialContent);
  const end = await ended;
  store.close();
  ink.unmount();
  parts.player.follow(null);
  stopKeys();
  removeListeners();
  const strays = restoreTerminal(screen);
  for (const line of strays) process.stderr.write(`${line}\n`);
  const say = (text: string): void => void process.stderr.write(`paxos-tui: ${text}\n`);
  if (end.reason !== null) say(end.reason);
  // If the dashboard ended with an error or a signal, the session is still open.
  await Promise.all([end.code >= fatalErrorExitCode ? runner.shutDown() : null, runner.reportSaves(say)]);
  return end.code;
}

function createDashboard(options: DashboardOptions, screen: Screen) {
  const glyphs = options.asciiBorders ? asciiGlyphs : unicodeGlyphs;
  let finish: (code: number, reason: string | null) => void = () => {};
  const ended = new Promise<DashboardExit>((resolve) => {
    finish = (code, reason) => resolve({ code, reason });
  });
  const fail = (error: unknown): void => finish(fatalErrorExitCode, `the dashboard failed: ${describeError(error)}`);
  screen.enter();
  if (isInBrowser) screen.setMouse(true);
  const runner = new CommandRunner({
    ...options,
    screen,
    onError: fail,
    onExit: (code, reason) => finish(code, reason),
  });
  const canvas = new ScreenCanvas();
  // Kept for clicks. After earlier keys of the same chunk, the state no longer fits the canvas's layout.
  let shownRows: readonly string[] = [];
  const paint = (): void => {
    try {
      updatePanes(store.panes, store.state, store.facts);
      shownRows = canvas.rows(store);
      screen.show(shownRows, caretOf(store.state, store.facts));
    } catch (error) {
      fail(error);
    }
  };
  const player = new HomePlayer({ now: () => performance.now(), paint, onError: fail });
  const store: Store = new Store({
    initialState: {
      ...initialState({
        entries: options.homeEntries,
        filter: 'search' in options.initialContent ? options.initialContent.search : '',
        asksQuestion: 'search' in options.initialContent && options.initialContent.asksQuestion === true,
        columns: screen.columns,
        rows: screen.rows,
        isAscii: options.asciiBorders,
        nowMs: performance.now(),
      }),
      isMouseEnabled: isInBrowser,
      // If the command line names a run, the home screen is not shown first.
      ...('search' in options.initialContent ? {} : { screen: 'opening' }),
    },
    now: () => performance.now(),
    runCommand: runner.runCommand,
    paint,
    shownRows: () => shownRows,
    onError: fail,
  });
  const sink = createFrameSink(screen, (frame) => {
    canvas.setInkFrame(frame);
    paint();
    player.follow(entryToPlay(store.state));
  });
  return { glyphs, canvas, player, runner, store, sink, ended, fail, finish };
}

type Props = { readonly onError: (error: unknown) => void; readonly children: ReactNode };

export class ErrorBoundary extends Component<Props, { readonly failed: boolean }> {
  override state = { failed: false };

  static getDerivedStateFromError(): { readonly failed: boolean } {
    return { failed: true };
  }

  override componentDidCatch(error: unknown): void {
    this.props.onError(error);
  }

  override render(): ReactNode {
    return this.state.failed ? null : this.props.children;
  }
}

/**
 * Escape codes with which Ink shows and hides the cursor between its frames. These codes are removed, since the class
 * `Screen` controls the cursor.
 */
const cursorSequence = /\u001b\[\?25[hl]/g;

/**
 * Creates a fake stdout that passes Ink's frames to `take`. Each write is one whole frame, because we run Ink in
 * `debug` mode.
 *
 * When the terminal changes size, we update the dashboard's state ourselves. The fake stdout never emits `resize`,
 * because Ink would then redraw stale state.
 */
export function createFrameSink(
  size: { readonly columns: number; readonly rows: number },
  take: (frame: readonly string[]) => void,
): NodeJS.WriteStream {
  const sink = Object.defineProperties(new EventEmitter(), {
    isTTY: { value: true },
    columns: { get: () => size.columns },
    rows: { get: () => size.rows },
    write: {
      value: (chunk: string): boolean => {
        const frame = chunk.replace(cursorSequence, '');
        if (frame !== '') take(frame.split('\n'));
        return true;
      },
    },
  });
  return sink as unknown as NodeJS.WriteStream;
}
