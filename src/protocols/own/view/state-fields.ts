/** A node's state, which the trace has as JSON, as named fields for people to read. */

type Collection = { readonly kind: 'list' | 'map'; readonly items: readonly string[] };

export type StateField = {
  readonly name: string;
  readonly text: string;
  /** Set for null. */
  readonly isNone?: true;
  /** Set for a list or a map, which grows at its end. */
  readonly collection?: Collection;
};

/** A state that is no object is one field without a name. */
export function stateFields(json: string): readonly StateField[] {
  let state: unknown;
  try {
    state = JSON.parse(json);
  } catch {
    return [{ name: '', text: json }]; // The recording was edited by hand.
  }
  if (typeof state !== 'object' || state === null || Array.isArray(state)) return [fieldOf('', state)];
  return Object.entries(state).map(([name, value]) => fieldOf(name, value));
}

function fieldOf(name: string, value: unknown): StateField {
  if (value === null) return { name, text: none, isNone: true };
  if (typeof value !== 'object') return { name, text: textOf(value) };
  const collection = collectionOf(value);
  return { name, text: collectionText(collection), collection };
}

const collectionOf = (value: object): Collection =>
  Array.isArray(value)
    ? { kind: 'list', items: value.map((item) => textOf(item, true)) }
    : { kind: 'map', items: Object.entries(value).map(([name, field]) => `${name}: ${textOf(field, true)}`) };

export const collectionText = ({ kind, items }: Collection): string =>
  kind === 'list' ? `[${items.join(' ')}]` : `{${items.join(', ')}}`;

export const changedFields = (fields: readonly StateField[], earlier: readonly StateField[]): readonly StateField[] => [
  ...fields.filter(({ name, text }) => earlier.find((each) => each.name === name)?.text !== text),
  ...earlier.filter(({ name }) => fields.every((each) => each.name !== name)).map(({ name }) => ({ name, text: none })),
];

/** Example: `role leader, term 2, log [1 2]`. */
export const fieldsText = (fields: readonly StateField[]): string =>
  fields.map(({ name, text }) => `${name} ${text}`.trim()).join(', ');

const none = 'none';

/** Leaves out the quotes and commas of JSON, where the value stays clear without them. */
function textOf(value: unknown, isInner = false): string {
  if (value === null) return none;
  if (typeof value === 'string') return isBare(value, isInner) ? value : JSON.stringify(value);
  if (typeof value !== 'object') return String(value);
  return collectionText(collectionOf(value));
}

const isBare = (text: string, isInner: boolean): boolean =>
  (isInner ? /^\p{L}[\p{L}\p{M}\w.-]*$/u : /^\p{L}[\p{L}\p{M}\w .-]*$/u).test(text) &&
  !['none', 'true', 'false'].includes(text);

const standingNames = ['role', 'status', 'state', 'phase'];
const leadingWords = /^(?:leader|primary|coordinator)$/i;

/** The field that says in a word what the node is at the moment, such as `role`; null if there is none. */
export const standingField = (fields: readonly StateField[]): StateField | null =>
  fields.find(
    ({ name, text, isNone }) =>
      standingNames.includes(name) && isNone !== true && /^\p{L}[\p{L}\p{M}\w -]{0,15}$/u.test(text),
  ) ?? null;

export const roleIn = (fields: readonly StateField[]): string | null =>
  standingField(fields.filter(({ name }) => name === 'role'))?.text ?? null;

export const isLeadingState = (fields: readonly StateField[]): boolean =>
  leadingWords.test(standingField(fields)?.text ?? '');
