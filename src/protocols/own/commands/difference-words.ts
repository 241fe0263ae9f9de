/** Says what a node did in a step of the recording, and what it does there now. */
import { getOrAdd } from '../../../collections/update.js';
import type { NodeId } from '../../../paxos/ballot.js';
import { labelOf } from '../../../paxos/configuration.js';
import type { ClusterLayout } from '../../../paxos/layout.js';
import { secondsOf } from '../../../sim/traffic-words.js';
import { hasEffect } from '../../../views/trace/step.js';
import { formatNodes } from '../../../views/words/words.js';
import type { Action, Difference } from '../lab/step-difference.js';
import { firstStart } from '../lab/steps.js';
import { stateWords } from '../view/own-protocol-words.js';

const actionsShownMax = 4;
const valueLengthMax = 100;
/** Of two long values, this much is shown before the first character that differs. */
const contextLength = 30;

export const noDifferenceText = 'each replayed step has the same effects as in the recording';

export const differenceNames = { state: 'first different state', effects: 'first different effects' } as const;

export function placeOf({ number, record }: Difference): string {
  return number === null ? `at ${secondsOf(record.atMs)} s` : number === firstStart ? 'at the start' : `step ${number}`;
}

/** Example: `n0 sent accept to n1; now it does nothing`. */
export function differenceWords(difference: Difference, layout: ClusterLayout): string {
  const node = labelOf(layout, difference.record.node);
  if (difference.kind === 'state') {
    const { before, now } = difference;
    return `${node} had ${excerpt(before, now)}; now it has ${excerpt(now, before)}`;
  }
  const { removed, added, kept, record } = difference;
  const before = listWords(removed, added, 'past', layout);
  const now = listWords(added, removed, 'present', layout);
  if (removed.length === 0 && kept.length === 0) return `${node} returned no effects; now it ${now}`;
  if (removed.length === 0) return `${node} ${listWords(kept, [], 'past', layout)}; now it also ${now}`;
  const nothing = kept.length > 0 ? 'does not' : hasEffect(record, 'state') ? 'only changes its state' : 'does nothing';
  return `${node} ${before}; now it ${now || nothing}`;
}

const verbs = {
  past: { send: 'sent', save: 'saved', decide: 'decided', timer: 'set', cancel: 'cancelled', error: 'failed' },
  present: { send: 'sends', save: 'saves', decide: 'decides', timer: 'sets', cancel: 'cancels', error: 'fails' },
} as const;

/** `others` are the actions that these are compared with. */
function listWords(
  actions: readonly Action[],
  others: readonly Action[],
  tense: keyof typeof verbs,
  layout: ClusterLayout,
): string {
  const receivers = new Map<string, NodeId[]>();
  for (const action of actions) {
    const alike = others.filter(({ kind, name }) => kind === action.kind && name === action.name);
    const other = alike.find(({ to }) => to === action.to) ?? alike[0];
    const nodes = getOrAdd(receivers, `${verbs[tense][action.kind]} ${objectWords(action, other?.data)}`, () => []);
    if (action.to !== undefined && !nodes.includes(action.to)) nodes.push(action.to);
  }
  const all = [...receivers].map(([words, to]) =>
    to.length === 0 ? words : `${words} to ${formatNodes(to, (node) => labelOf(layout, node))}`,
  );
  const more = all.length > actionsShownMax ? [`${all.length - actionsShownMax} more`] : [];
  return [...all.slice(0, actionsShownMax), ...more].join(', and ');
}

function objectWords({ kind, name, data }: Action, other: string | undefined): string {
  const fields = (): string => excerpt(stateWords(data, other) || data, stateWords(other ?? '', data));
  switch (kind) {
    case 'send':
      return name === '' ? fields() : other === undefined || other === data ? name : `${name} with ${fields()}`;
    case 'save':
      return fields();
    case 'decide':
      return `${excerpt(data, other ?? '')}${name === '0' ? '' : ` in slot ${name}`}`;
    case 'timer':
      return `the timer "${name}" to ${data} ms`;
    case 'cancel':
      return `the timer "${name}"`;
    case 'error':
      return 'with an error';
  }
}

/** Cuts a long text down to the part in which it first differs from the other. */
function excerpt(text: string, other: string): string {
  if (text.length <= valueLengthMax) return text;
  let same = 0;
  while (same < text.length && text[same] === other[same]) same++;
  const start = Math.max(0, same - contextLength);
  const end = start + valueLengthMax;
  return `${start > 0 ? '...' : ''}${text.slice(start, end).toWellFormed()}${end < text.length ? '...' : ''}`;
}
