/** The tables of docs/preset-keys.md, made from the published schema of presets. */
import { readFileSync } from 'node:fs';

type Schema = {
  readonly $ref?: string;
  readonly anyOf?: readonly Schema[];
  readonly items?: Schema;
  readonly properties?: { readonly [key: string]: Schema };
  readonly description?: string;
  readonly default?: unknown;
  readonly enum?: readonly string[];
};

const published: { readonly anyOf: readonly Schema[]; readonly $defs: { readonly [name: string]: Schema } } =
  JSON.parse(readFileSync(new URL('../../schemas/preset.schema.json', import.meta.url), 'utf8'));

/** In the order of the schema's alternatives. */
const kinds = ['Single decrees', 'Replicated logs', 'Atomic broadcasts'];
/** Longer lists, such as the types of messages, would fill the page. */
const listedValuesMax = 5;

/** A key that means the same for all kinds of preset is listed once, and one that two kinds share under the first. */
export function presetKeyTables(): string {
  if (published.anyOf.length !== kinds.length) throw new Error('a kind of preset has no heading');
  const ofKinds = published.anyOf.map((kind) => withoutRepeats([...new Set(rowsOf(kind, ''))]));
  const common = (ofKinds[0] ?? []).filter((row) => ofKinds.every((rows) => rows.includes(row)));
  const table = (heading: string | undefined, rows: readonly string[]): string =>
    [`## ${heading}\n`, '| key | meaning |', '| --- | --- |', ...rows].join('\n');
  const own = ofKinds.map((rows, index) => {
    const left = rows.filter((row) => !common.includes(row));
    const shared = ofKinds.slice(0, index).map((earlier) => left.filter((row) => earlier.includes(row)));
    const references = shared.flatMap((each, at) => joinedRow(each, `As for ${kinds[at]?.toLowerCase()}.`));
    return [...left.filter((row) => !shared.flat().includes(row)), ...references];
  });
  const all = withCommandsJoined(common);
  return [table('All presets', all), ...own.map((rows, index) => table(kinds[index], rows))].join('\n\n');
}

/** The keys of each kind of preset, such as `clients[].load.bytes`. */
export const presetKeys = (): readonly (readonly string[])[] =>
  published.anyOf.map((kind) => [...new Set(rowsOf(kind, '').map((row) => keyOf(row).slice(1, -1)))]);

const keyOf = (row: string): string => row.split(' ')[1] ?? '';

const joinedRow = (rows: readonly string[], meaning: string): string[] =>
  rows.length === 0 ? [] : [`| ${rows.map(keyOf).join(', ')} | ${meaning} |`];

/** Most keys of a timed fault are commands, which faults.md explains. */
function withCommandsJoined(rows: readonly string[]): readonly string[] {
  const commands = rows.filter((row) => /^`faults\[\]\.(?!(?:at|do|start|wipe|node|client)`)/.test(keyOf(row)));
  const meaning =
    'The [command](faults.md#in-a-preset) of this name, as a shorthand for "do". The value holds its arguments.';
  return withJoined(rows, commands, meaning);
}

/** An editor shows one key at a time, so the schema repeats itself, and other pages. Here such keys share a row. */
const sharedMeanings: readonly (readonly [RegExp, string])[] = [
  [
    /^`rules\[\]\.burst/,
    'The three probabilities of [the fault `burst`](faults.md#messages). The last is 1 by default.',
  ],
  [/^`log\.quorums\./, 'The same sizes, one by one. Their sum must be more than the number of replicas.'],
  [/^`trace`/, 'How much of the run is recorded: [the trace level](checker.md#trace-levels). Default: steps.'],
  [
    /^`transport\.groups\./,
    'Multicast address and port on which the nodes of this role listen, such as "239.0.0.1 5000".',
  ],
];

const withoutRepeats = (all: readonly string[]): readonly string[] =>
  sharedMeanings.reduce(
    (rows, [keys, meaning]) =>
      withJoined(
        rows,
        rows.filter((row) => keys.test(keyOf(row))),
        meaning,
      ),
    all,
  );

function withJoined(rows: readonly string[], alike: readonly string[], meaning: string): readonly string[] {
  return rows.flatMap((row) => {
    if (row === alike[0]) return joinedRow(alike, meaning);
    return alike.includes(row) ? [] : row;
  });
}

/** Returns the schema, what it refers to, and all its alternatives. */
function formsOf(schema: Schema): Schema[] {
  const referred = published.$defs[schema.$ref?.split('/').at(-1) ?? ''];
  return [schema, ...[...(referred === undefined ? [] : [referred]), ...(schema.anyOf ?? [])].flatMap(formsOf)];
}

function rowsOf(schema: Schema, path: string): string[] {
  return formsOf(schema).flatMap(({ items, properties = {} }) => [
    ...(items === undefined ? [] : rowsOf(items, `${path}[]`)),
    ...Object.entries(properties).flatMap(([name, value]) => {
      const key = path === '' ? name : `${path}.${name}`;
      // A timed fault is shown in its form as text, such as "p0 -> a3".
      const inner = key.startsWith('faults[].') ? [] : rowsOf(value, key);
      const isOnlyMapping = value.properties !== undefined && !key.includes('[]');
      return isOnlyMapping ? inner : [`| \`${key}\` | ${meaningOf(value)} |`, ...inner];
    }),
  ]);
}

/** The page says these once for all keys. */
const repeatedWords =
  / If the run is slowed down .*| Node ids count .*| Each runs in its own process\.|, such as 0\.\d or \d+%/g;

function meaningOf(schema: Schema): string {
  const forms = formsOf(schema);
  const description = forms.find((form) => form.description !== undefined)?.description ?? '';
  const values = forms.flatMap((form) => form.enum ?? []);
  const areExplained = values.every((value) => description.includes(`"${value}"`));
  const isListed = !areExplained && values.length > 1 && values.length <= listedValuesMax;
  const fallback = typeof schema.default === 'object' ? undefined : schema.default;
  return [
    description.replaceAll(repeatedWords, '').replaceAll('|', '\\|').replaceAll('$', '\\$'),
    isListed ? ` One of ${values.map((value) => `\`${value}\``).join(', ')}.` : '',
    fallback === undefined ? '' : ` Default: ${String(fallback)}.`,
  ].join('');
}
