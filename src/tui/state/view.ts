/** The one value that says which panes are visible, which has the focus, and where closing a pane returns to. */

/** A pane that the user opens over the picture or the table. */
export type Pane = 'charts' | 'eventLog' | 'messages' | 'slots' | 'columns' | 'diagram';

/** The lists that have a filter and a search text of their own. */
export type ListPane = 'eventLog' | 'messages';

export type View = {
  /** How the nodes are shown while no pane covers them. */
  readonly nodes: 'picture' | 'table';
  /** The list under the nodes: whichever of the two was opened last. */
  readonly strip: 'eventLog' | 'slots';
  /** The open panes. Only the last one is visible. Invariant: level(stack[i]) < level(stack[i + 1]). */
  readonly stack: readonly Pane[];
  /** What Up and Down move through. Invariant: focus = 'pane' only if the last open pane has a cursor. */
  readonly focus: 'nodes' | 'pane';
};

type PaneKind = {
  /** A pane covers those of lower levels, and replaces all others. */
  readonly level: number;
  readonly hasCursor: boolean;
  /** For a list of the log viewer: the list whose settings it uses. */
  readonly list: ListPane | null;
};

const paneKinds: { readonly [pane in Pane]: PaneKind } = {
  charts: { level: 1, hasCursor: false, list: null },
  eventLog: { level: 2, hasCursor: true, list: 'eventLog' },
  slots: { level: 2, hasCursor: true, list: 'eventLog' },
  messages: { level: 2, hasCursor: true, list: 'messages' },
  columns: { level: 3, hasCursor: true, list: 'eventLog' },
  diagram: { level: 4, hasCursor: true, list: null },
};

export const initialView: View = { nodes: 'picture', strip: 'eventLog', stack: [], focus: 'nodes' };

export const topPane = ({ stack }: View): Pane | null => stack.at(-1) ?? null;

/** The pane that is visible under the nodes, beside them, or in their place. */
export const shownPane = (view: View): Pane => topPane(view) ?? view.strip;

export const listOf = (pane: Pane | null): ListPane | null => (pane === null ? null : paneKinds[pane].list);

export const hasCursor = (pane: Pane | null): boolean => pane !== null && paneKinds[pane].hasCursor;

/** Whether the picture is wanted where there is room for it. The charts hide it even from under the diagram. */
export const wantsPicture = (view: View): boolean =>
  view.nodes === 'picture' && !view.stack.includes('charts') && listOf(topPane(view)) === null;

export function openPane(view: View, pane: Pane): View {
  const covered = view.stack.filter((each) => paneKinds[each].level < paneKinds[pane].level);
  const strip = pane === 'eventLog' || pane === 'slots' ? pane : view.strip;
  return withStack({ ...view, strip }, [...covered, pane]);
}

/** Closes all other panes. */
export function keepPanes(view: View, isKept: (pane: Pane) => boolean): View {
  return view.stack.every(isKept) ? view : withStack(view, view.stack.filter(isKept));
}

function withStack(view: View, stack: readonly Pane[]): View {
  return { ...view, stack, focus: hasCursor(stack.at(-1) ?? null) ? 'pane' : 'nodes' };
}
