/**
 * Pages that open on top of the panes. A page is plain data: a title and a list of (name, text) rows. The screen and
 * the clipboard both format this data, so they get the same text.
 */
import { type RunFacts, nodeOf } from '../state/facts.js';
import type { Page, State } from '../state/state.js';
import { branchesPage } from './pages/branches-page.js';
import { certificatePage } from './pages/certificate-page.js';
import { expandedLinePage } from './pages/line-page.js';
import { nodePage } from './pages/node-page.js';
import { slotPage } from './pages/slot-page.js';
import { violationPage } from './pages/violation-page.js';

/** The open page, or null if none is open. */
export function currentPage(state: State, facts: RunFacts): Page | null {
  const { overlay } = state;
  switch (overlay?.type) {
    case 'node': {
      const node = nodeOf(facts, state.selected);
      return node === null ? null : { ...nodePage(node, facts), offset: overlay.offset ?? 0 };
    }
    case 'line':
      return { ...expandedLinePage(facts), offset: overlay.offset ?? 0 };
    case 'page':
      return { ...overlay.content(state, facts), offset: overlay.offset };
    case 'violation':
      return { ...violationPage(facts, overlay.index), offset: overlay.offset ?? 0 };
    case 'slot':
      return { ...slotPage(state, facts, overlay), rows: [], offset: overlay.offset };
    case 'ways':
      return branchesPage(state, facts, overlay.offset);
    case 'certificate':
      return certificatePage(state, facts, overlay.offset);
    default:
      return null;
  }
}

/** The page as plain text, for the clipboard. */
export function plainPageText(page: Page): string {
  if (page.lines !== undefined) return [page.title, '', ...page.lines].join('\n');
  const rows = page.rows.map(({ name, text }) => `${name === null ? '' : name.padEnd(15)}${text}`.trimEnd());
  return [page.title, ...rows].join('\n');
}
