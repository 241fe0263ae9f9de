/** The components as Ink draws them, and the handling of an error in one of them. */
import { render, renderToString, Text } from 'ink';
import { describe, expect, test } from 'vitest';
import { createFrameSink, ErrorBoundary } from '../../src/tui/dashboard.js';
import { unicodeGlyphs } from '../../src/tui/terminal/look.js';
import { Dashboard } from '../../src/tui/root.js';
import { ScreenCanvas, createLivePanes, updatePanes } from '../../src/tui/panes/live-panes.js';
import type { RecordFeed } from '../../src/timeline/feed.js';
import type { State } from '../../src/tui/state/state.js';
import { nodeId } from '../../src/paxos/ballot.js';
import { caretOf } from '../../src/tui/footer.js';
import { factsOf, feedAt, press, stateAt, widthOf } from './scene.js';

const run2 = await feedAt('run2', 12_000);

function Broken(): never {
  throw new Error('broken on purpose');
}

/** Returns the screen as the user sees it: Ink's frame, plus the rows that are drawn directly, without React. */
function screenAt(state: State, feed: RecordFeed): readonly string[] {
  const [facts, canvas] = [factsOf(feed), new ScreenCanvas()];
  const panes = createLivePanes(feed.eventLog, feed.messages, { turningPoints: feed.turns });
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
  ])('fills a screen of %i x %i, painted rows between header and footer', { tags: 'slow' }, async (columns, rows) => {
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

  const pages = [
    ['?', 'Help', true],
    ['enter', 'Node a3', true],
    ['y', 'Why', true],
    ['B', 'Faults', true],
    ['h', 'Held messages', true],
    ['B enter', 'Faults', true],
    ['h :', 'Held messages', true],
    ['i', 'This run: run2', false],
  ] as const;
  const stateAfter = (keys: string, columns: number, rows: number): State =>
    press(stateAt(columns, rows, { selected: nodeId(3), nodeView: 'picture' }), factsOf(run2), ...keys.split(' '))
      .state;

  test.each(pages)('%s opens the page "%s", which fills a small screen exactly', (keys, title) => {
    const shown = screenAt(stateAfter(keys, 80, 24), run2);
    expect(shown).toHaveLength(24);
    expect(shown[0]?.slice(0, title.length + 3)).toBe(`─[${title}]`);
    expect(shown.join('\n')).not.toContain('Cluster]');
  });

  test.each(pages)(
    '%s opens the page "%s" in a frame over the picture of a large screen: %s',
    { tags: 'slow' },
    (keys, title, isFramed) => {
      for (const [columns, rows] of [
        [96, 28],
        [120, 36],
        [200, 55],
      ] as const) {
        const shown = screenAt(stateAfter(keys, columns, rows), run2);
        expect(shown).toHaveLength(rows);
        expect(shown.filter((row) => widthOf(row) > columns)).toEqual([]);
        expect(shown[0]?.includes('SAFE')).toBe(isFramed);
        if (!isFramed) continue;
        const left = shown[3]?.indexOf(`╭─[${title}]`) ?? -1;
        expect(left).toBeGreaterThan(0);
        const right = shown[3]?.indexOf('╮', left) ?? -1;
        const edges = shown.slice(3).map((row) => row.charAt(left) + row.charAt(right));
        expect(edges.join('')).toMatch(/^╭╮(?:││){3,}╰╯/);
        expect(shown[3]?.at(-1)).toBe('│');
      }
    },
  );

  test('a key that is not bound opens nothing', () => {
    expect(screenAt(stateAfter('~', 80, 24), run2)[0]).toContain('SAFE');
  });

  test('the caret of the help stands after the query inside its frame', () => {
    const state = stateAfter('? a b', 120, 36);
    const { row, column } = caretOf(state, factsOf(run2)) ?? expect.fail('no caret');
    expect(screenAt(state, run2)[row]?.slice(0, column)).toMatch(/│ type to search: ab$/);
  });

  test('a tall screen shows the log under the picture, or the diagram if that is asked for', () => {
    const titles = (state: State) => screenAt(state, run2).flatMap((row) => /^╭─.(\d \w+)/.exec(row)?.[1] ?? []);
    expect(titles(stateAfter('0', 200, 70))).toEqual(['0 Cluster', '2 Log']);
    expect(titles(stateAfter('5', 200, 70))).toEqual(['0 Cluster', '5 Diagram']);
    const shown = screenAt(stateAfter('5', 200, 70), run2);
    expect(shown).toHaveLength(70);
    expect(shown.slice(shown.findLastIndex((row) => row.includes('5 Diagram'))).join('')).toMatch(/[►◄]/);
  });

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
