/** The changes that the reader of a page can make, such as killing a node, and how the page's address stores them. */
import type { NodeId } from '../paxos/ballot.js';
import { allNodes, labelOf } from '../paxos/configuration.js';
import type { ClusterLayout } from '../paxos/layout.js';
import type { MessageKey } from '../paxos/node-runner.js';
import { isAlive, type NodeView } from '../views/trace/node-view.js';
import { messageKeyText } from '../views/trace/step.js';

const nodeVerbs = ['kill', 'restart', 'cut-off', 'heal'] as const;
export type NodeVerb = (typeof nodeVerbs)[number];
export type MessageVerb = 'drop' | 'duplicate';

/** For each kind of change, the word that describes the node or the message afterwards. */
export const changeNames: { readonly [verb in NodeVerb | MessageVerb]: string } = {
  kill: 'killed',
  restart: 'restarted',
  'cut-off': 'cut off',
  heal: 'connected again',
  drop: 'lost',
  duplicate: 'duplicated',
};

/** A change of a node, such as `kill-p2` in the URL, or of a message to it: `drop-a4-2.0.17.1` ends in its key. */
export type ChangeSubject =
  | { readonly verb: NodeVerb; readonly node: NodeId }
  | { readonly verb: MessageVerb; readonly node: NodeId; readonly message: MessageKey };

/** A change that happens right after event number `event`. */
export type Change = ChangeSubject & { readonly event: number };

/** The changes that the page offers for a node. */
export const nodeVerbsOf = (node: NodeView): readonly [life: NodeVerb, link: NodeVerb] => [
  isAlive(node) ? 'kill' : 'restart',
  node.lossRatio === 1 ? 'heal' : 'cut-off',
];

// The URL fragment (after `#`) encodes a point in the run and the what-if changes up to that point, so that a teacher
// can share them in a link. Example: `event-187,kill-p2` means "go to event 187, then kill p2".

/**
 * The parsed URL fragment (after "#"). The page applies `changes` and then shows event number `event`. If `event` is
 * null, it shows the moment after the last change.
 */
type PageAddress = { readonly changes: readonly Change[]; readonly event: number | null };

export function formatAddress({ changes, event }: PageAddress, configuration: ClusterLayout): string {
  let last = 0;
  const parts = changes.flatMap((change) => {
    const key = 'message' in change ? `-${messageKeyText(change.message).replaceAll(' ', '.')}` : '';
    const name = `${change.verb}-${encodeURIComponent(labelOf(configuration, change.node))}${key}`;
    const isLater = change.event !== last;
    last = change.event;
    return isLater ? [`event-${change.event}`, name] : [name];
  });
  return `#${[...parts, ...(event === null ? [] : [`event-${event}`])].join()}`;
}

/**
 * Parses a URL fragment written by `formatAddress`, also if a mail program has encoded its commas. Returns null if it
 * is not valid for this run.
 */
export function parseAddress(hash: string, configuration: ClusterLayout): PageAddress | null {
  const changes: Change[] = [];
  let event: number | null = null;
  let last = 0;
  for (const part of hash.replace(/^#/, '').split(/,|%2C/i)) {
    const [, number] = /^event-(\d{1,9})$/.exec(part) ?? [];
    if (number !== undefined) {
      event = Number(number);
      last = event;
      continue;
    }
    const subject = parseSubject(part, configuration);
    if (subject === null || last === 0) return null;
    changes.push({ event: last, ...subject });
    event = null;
  }
  return { changes, event };
}

function parseSubject(part: string, configuration: ClusterLayout): ChangeSubject | null {
  const nodeNamed = (name: string): NodeId | undefined =>
    allNodes(configuration).find((each) => encodeURIComponent(labelOf(configuration, each)) === name);
  const [, how, receiver = '', key = ''] = /^(drop|duplicate)-(.+)-(\d{1,9}(?:\.\d{1,9}){3})$/.exec(part) ?? [];
  if (how === 'drop' || how === 'duplicate') {
    const [from = 0, incarnation = 0, step = 0, index = 0] = key.split('.').map(Number);
    const node = nodeNamed(receiver);
    const message = { from: from as NodeId, incarnation, step, part: index };
    return node === undefined ? null : { verb: how, node, message };
  }
  const verb = nodeVerbs.find((each) => part.startsWith(`${each}-`));
  const node = verb && nodeNamed(part.slice(verb.length + 1));
  return verb === undefined || node === undefined ? null : { verb, node };
}
