/** Sorts the nodes of a user's protocol into the groups of the picture. */
import type { PictureColumn } from '../../../tui/picture/model.js';
import type { NodeView } from '../../../views/trace/node-view.js';

export type RoleGroup = {
  /** Null for the one group of nodes whose roles change, or are all the same. */
  readonly role: string | null;
  readonly title: string;
  readonly nodes: readonly NodeView[];
  readonly column: PictureColumn;
};

/** More titles would leave no room for cards. */
const rolesMax = 6;

/** `hasCells` keeps all groups on the right, where the cells of their decisions stand beside them. */
export function roleGroups(nodes: readonly NodeView[], hasCells: boolean): readonly RoleGroup[] {
  const roleOf = ({ userNode }: NodeView): string | null => userNode?.fixedRole ?? null;
  const roles = [...new Set(nodes.map(roleOf))];
  if (roles.length < 2 || roles.length > rolesMax || roles.includes(null))
    return [{ role: null, title: 'NODES', nodes, column: 'right' }];
  const counts = { left: 0, right: 0 };
  return roles.map((role) => {
    const own = nodes.filter((node) => roleOf(node) === role);
    const column = hasCells || counts.right < counts.left ? 'right' : 'left';
    counts[column] += own.length;
    const takesS = own.length > 1 && /^[a-z -]*[bdegklmnprt]$/i.test(role ?? '');
    return { role, title: `${role}${takesS ? 's' : ''}`.toUpperCase(), nodes: own, column };
  });
}
