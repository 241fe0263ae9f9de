/** The `c` key copies the open page as plain text, or the focused pane if no page is open. */
import type { Store } from './store.js';
import type { WindowPage } from './state/list-window.js';
import { currentLayout } from './panes/layout.js';
import { currentListPage, isDiagramFocused, viewerOf, areColumnsShown } from './state/state.js';
import { currentPage, plainPageText } from './screens/page.js';
import { formatQuantity } from '../views/words/words.js';
import { listClipboardText } from './screens/fault-panel.js';
import { nodeLabelIn, nodeOf } from './state/facts.js';
import { panePageRows, updatePanes } from './panes/live-panes.js';
import { plainDiagramText } from './panes/diagram-pane.js';
import { plainLogLineText } from './panes/log-line.js';
import { plainMessageText } from './panes/message-pane.js';

export function clipboardText(store: Store): { readonly text: string; readonly description: string } {
  const { state, facts, panes } = store;
  const list = currentListPage(state);
  if (list !== null) {
    return {
      text: listClipboardText(state, facts),
      description: list.type === 'held' ? 'the held messages' : 'the list of faults',
    };
  }
  const page = currentPage(state, facts);
  if (page !== null) return { text: plainPageText(page), description: 'this page' };
  updatePanes(panes, state, facts);
  const layout = currentLayout(state, facts);
  if (isDiagramFocused(state)) {
    return {
      text: plainDiagramText(state, facts, panes.diagram, layout.livePanes.rows - 1),
      description: 'the visible diagram',
    };
  }
  if (state.view.focus === 'pane' && viewerOf(state) === 'messages') {
    const messages = shownItems(panes.messages.page(panePageRows(layout, 'messages')));
    const text = messages.map((message) => plainMessageText(message, facts)).join('\n');
    return { text, description: formatQuantity(messages.length, 'message') };
  }
  const node = nodeOf(facts, state.selected);
  if (state.view.focus === 'nodes' && node !== null) {
    const nodePage = currentPage({ ...state, overlay: { type: 'node' } }, facts);
    return {
      text: nodePage === null ? '' : plainPageText(nodePage),
      description: `the state of ${nodeLabelIn(facts, node.node)}`,
    };
  }
  const lines = areColumnsShown(state)
    ? panes.eventLog.paintedItems
    : shownItems(panes.eventLog.page(panePageRows(layout, 'eventLog')));
  return {
    text: lines.map((line) => plainLogLineText(line, facts)).join('\n'),
    description: `${formatQuantity(lines.length, 'line')} of the log`,
  };
}

const shownItems = <Item>({ items, itemsBelow }: WindowPage<Item>): readonly Item[] => [...items, ...itemsBelow];
