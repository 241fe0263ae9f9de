/** The division of the screen's rows at every size. */
import { describe, expect, test } from 'vitest';
import { isScreenTooSmall, screenLayoutOf } from '../../src/tui/panes/layout.js';

const run2 = {
  nodeCount: 19,
  voterCount: 6,
  footerRows: 1,
  statisticsRows: 0,
  hasDiagram: false,
  isViewerOpen: false,
  picture: null,
};

describe('the layout', () => {
  test('assigns every row exactly once, at every size and for any number of nodes', { tags: 'slow' }, () => {
    for (let columns = 40; columns <= 200; columns += 5) {
      for (let rows = 10; rows <= 60; rows++) {
        for (const [nodeCount, hasDiagram] of [0, 4, 9, 19, 60].flatMap((some) => [
          [some, false] as const,
          [some, true] as const,
        ])) {
          const layout = screenLayoutOf({
            columns,
            rows,
            nodeCount,
            voterCount: Math.ceil(nodeCount / 3),
            footerRows: 1,
            statisticsRows: nodeCount % 4,
            hasDiagram,
            isViewerOpen: columns % 2 === 0,
            picture: null,
          });
          const used = layout.headerRows + layout.nodePaneRows + layout.livePanes.rows + 1;
          expect({ columns, rows, nodes: nodeCount, used }).toEqual({ columns, rows, nodes: nodeCount, used: rows });
          if (rows >= 16) expect(layout.livePanes.rows).toBeGreaterThanOrEqual(3);
        }
      }
    }
  });

  test('shows every node of run2 at 80x24 and leaves the log four lines and its frame', () => {
    const layout = screenLayoutOf({ columns: 80, rows: 24, ...run2 });
    expect(layout.nodeTable).toEqual({ shape: 'cells', rows: 12, cellsPerRow: 3 });
    expect(layout.livePanes.rows).toBeGreaterThanOrEqual(6);
  });

  test('gives every node of run2 a row of its own at 160x48', () => {
    const layout = screenLayoutOf({ columns: 160, rows: 48, ...run2 });
    expect(layout.nodeTable).toMatchObject({ shape: 'rows', rows: 19 });
  });

  test('shows only the focused pane on a short screen', () => {
    const short = { ...run2, columns: 80, rows: 12 };
    expect(screenLayoutOf(short)).toMatchObject({ nodePaneRows: 10, livePanes: { rows: 0 } });
    expect(screenLayoutOf({ ...short, isViewerOpen: true })).toMatchObject({
      nodePaneRows: 0,
      livePanes: { rows: 10 },
    });
  });

  test('is refused below 40x10', () => {
    expect(isScreenTooSmall(40, 10)).toBe(false);
    expect(isScreenTooSmall(39, 10)).toBe(true);
    expect(isScreenTooSmall(40, 9)).toBe(true);
  });
});
