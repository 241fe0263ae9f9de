/** The components as Ink draws them, and the handling of an error in one of them. */
import { render, renderToString, Text } from 'ink';
import { describe, expect, test } from 'vitest';
import { createFrameSink, ErrorBoundary } from '../../src/tui/dashboard.js';
import { unicodeGlyphs } from '../../src/tui/terminal/look.js';
import { Dashboard } from '../../src/tui/root.js';
import { ScreenCanvas, createLivePanes, updatePanes } from '../../src/tui/panes/live-panes.js';
import type { RecordFeed } from '../../src/timeline/feed.js';
import type { State } from '../../src/tui/state/state.js';
import { factsOf, feedAt, press, stateAt } from './scene.js';

function Broken(): never {
  throw new Error('broken on purpose');
}

/** Returns the screen as the user sees it: Ink's frame, plus the rows that are drawn directly, without React. */
function screenAt(state: State, feed: RecordFeed): readonly string[] {
  const [facts, canvas] = [factsOf(feed), new ScreenCanvas()];
  const panes = createLivePanes(feed.eventLog, feed.messages, feed.turns);
  updatePanes(panes, state, facts);
  const props = { state, facts, panes, canvas, glyphs: unicodeGlyphs };
  canvas.setInkFrame(renderToString(<Dashboard {...props} />, { columns: state.columns }).split('\n'));
  return canvas.rows(props);
}

describe('the dashboard', () => {
  test.each([
    [80, 24],
    [160, 48],
    [45, 16],
  ])('fills a screen of %i x %i, painted rows between header and footer', async (columns, rows) => {
    const feed = await feedAt('run2', 12_000);
    const state = stateAt(columns, rows);
    const shown = screenAt(state, feed);
    expect(shown.length).toBe(rows);
    expect(shown[0]).toMatch(/run2/);
    expect(shown.findIndex((row) => row.includes(' Log '))).toBeGreaterThan(
      shown.findIndex((row) => row.includes('a3')),
    );
    expect(shown.at(-1)).toMatch(/\? help$/);
  });

  test.each(['?', 'enter', 'i', 'u', 'B', 'h', 'B enter', 'h :'])(
    '%s opens a page that fills the screen exactly',
    async (keys) => {
      const feed = await feedAt('run2', 12_000);
      const selected = feed.cluster.leader;
      const { state } = press(stateAt(80, 24, { selected }), factsOf(feed), ...keys.split(' '));
      expect(screenAt(state, feed).length).toBe(24);
    },
  );

  test('shows the actual and the needed size if the terminal is too small', async () => {
    const feed = await feedAt('run', 0);
    const draw = (columns: number, rows: number): string => screenAt(stateAt(columns, rows), feed).join('\n');
    expect(draw(38, 30)).toBe('Too small: 38x30, needs 40x10.');
    expect(draw(40, 10)).not.toContain('Too small');
  });
});

describe('an error in a component', () => {
  test('reaches the error boundary', () => {
    const errors: unknown[] = [];
    const sink = createFrameSink({ columns: 80, rows: 24 }, () => {});
    const ink = render(
      <ErrorBoundary onError={(error) => errors.push(error)}>
        <Broken />
      </ErrorBoundary>,
      { stdout: sink, debug: true, patchConsole: false },
    );
    ink.unmount();
    expect(errors).toEqual([new Error('broken on purpose')]);
  });
});

describe('the frame sink', () => {
  test("passes on whole frames, and drops Ink's cursor sequences", () => {
    const frames: (readonly string[])[] = [];
    const sink = createFrameSink({ columns: 80, rows: 24 }, (frame) => frames.push(frame));
    const ink = render(<Text>{'one\ntwo'}</Text>, { stdout: sink, debug: true, patchConsole: false });
    sink.write('\u001b[?25h');
    ink.unmount();
    expect(frames[0]).toEqual(['one', 'two']);
    expect(frames.flat().join('')).not.toContain('\u001b[?25');
  });
});
