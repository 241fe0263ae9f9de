/** The rule that a card's value belongs to the decree that is shown, also if its node is dead or has just restarted. */
import type { Preset } from '../../../src/schema/preset.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { cardAt } from './decided.js';
import { type Figure, type Frame, rule } from './reading.js';

/** For single decrees: a figure for each card, which is wrong if the card has a value of another decree. */
export function shownDecreeFigures({ rows, sorted, cardPlaces }: Frame): readonly Figure[] {
  const [run] = sorted;
  if (run?.kind !== 'run' || cardPlaces === null) return [];
  const { log, guests } = run.preset.configuration;
  if (log !== undefined || guests !== undefined) return [];
  const byDecree = valuesByDecree(sorted, run.preset);
  const shown = Math.max(...byDecree.keys());
  const own = [...(byDecree.get(shown) ?? [])];
  const foreign = [...byDecree.values()]
    .flatMap((values) => [...values])
    .filter((value) => !own.some((each) => each.includes(value)));
  return [...cardPlaces.values()].map((place) => {
    const card = cardAt(rows, place).join('\n');
    const isTrue = !foreign.some((value) => wholeValue(value).test(card));
    return rule('card: value of the shown decree', card, isTrue, `only values of decree ${shown}`);
  });
}

/** A number with a unit is no value, nor is a part of a ballot or of a node's name. */
const wholeValue = (value: string): RegExp =>
  new RegExp(`(?<![\\w.])${value.replace(/[^\p{L}\p{N} ]/gu, '.')}(?![\\w.]| ?%| m?s\\b)`, 'u');

/** The values that clients were given in each decree. They get those of the preset unless they are told another plan. */
function valuesByDecree(sorted: readonly TraceRecord[], { clients }: Preset): ReadonlyMap<number, ReadonlySet<string>> {
  const byDecree = new Map([[0, new Set(clients.flatMap(({ value }) => value ?? []))]]);
  const withheld = new Set<string>();
  const add = (decree: number, value: string | null): void => {
    const values = byDecree.get(decree) ?? new Set();
    byDecree.set(decree, value === null ? values : values.add(value));
  };
  for (const record of sorted) {
    if (record.kind === 'decree') add(record.decree, null);
    if (record.kind !== 'step') continue;
    const { node, input } = record;
    if (input.type === 'propose' || input.type === 'plan-value') add(input.decree, input.value);
    if (input.type === 'plan-value') withheld.add(`${node} ${input.decree}`);
    if (input.type === 'open-decree' && !withheld.has(`${node} ${input.decree}`))
      add(input.decree, clients.find((client) => client.node === node)?.value ?? null);
  }
  return byDecree;
}
