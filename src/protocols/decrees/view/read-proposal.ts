/** Reads a proposal for a single decree: "99" or "99 p1", a value and optionally its proposer. */
import { labelOf } from '../../../paxos/configuration.js';
import type { ClusterLayout } from '../../../paxos/layout.js';
import { requestRejected } from '../../../schema/session.js';
import type { ReadProposal } from '../../../views/protocol-view.js';

export function readProposal(text: string, layout: ClusterLayout): ReadProposal {
  const trimmed = text.trim();
  const labels = layout.proposers.map((node) => labelOf(layout, node));
  if (trimmed === '') {
    const last = layout.proposers.at(-1);
    const pick = labels.length > 1 ? ` To send it to proposer ${labels.at(-1)}, type "99 p${last}".` : '';
    return requestRejected(`Type a value, such as 99.${pick}`);
  }
  if (labels.includes(trimmed))
    return requestRejected(`The value is missing. Type the value first, then the proposer, as in "99 ${trimmed}".`);
  const [, value, id] = /^(.+)\s+p(\d+)$/.exec(trimmed) ?? [];
  if (value === undefined) return { ok: true, value: trimmed, proposer: null };
  const proposer = layout.proposers.find((node) => String(node) === id);
  return proposer === undefined
    ? requestRejected(`p${id} is not a proposer. The proposers are ${labels.join(', ')}.`)
    : { ok: true, value, proposer };
}
