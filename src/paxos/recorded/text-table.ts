/**
 * Converts between values with a kind and fields, and the texts that stand for them in recordings, in messages and on
 * disks. Both directions follow from one template for each kind, such as `node {node:number} is a member already`.
 */

/** What a field may contain. A field without a type, such as `{value}`, is any text. */
const fieldPatterns = {
  number: String.raw`\d+`,
  /** Numbers, separated by commas. */
  numbers: String.raw`[\d, ]+`,
  /** Text without spaces, or text in quotes. */
  word: String.raw`\S+|".*"`,
  text: '.*',
};

type FieldOf<Field extends string> = Field extends `${infer Name}:${infer Type}`
  ? { readonly [Key in Name]: Type extends 'number' ? number : string }
  : { readonly [Key in Field]: string };

type FieldsOf<Template extends string> = Template extends `${string}{${infer Field}}${infer Rest}`
  ? FieldOf<Field> & FieldsOf<Rest>
  : unknown;

type Templates = { readonly [kind: string]: string };

type ValueOf<Table extends Templates> = {
  [Kind in keyof Table]: { readonly kind: Kind } & FieldsOf<Table[Kind]>;
}[keyof Table];

export type TextTable<Value> = {
  readonly templates: Templates;
  textOf(value: Value): string;
  /** Returns the value of the first template that fits the whole text, or null if none does. */
  read(text: string): Value | null;
};

/** The values of a table. */
export type EntryOf<Table> = Table extends TextTable<infer Value> ? Value : never;

const fieldSyntax = /\{(\w+)(?::(\w+))?\}/g;

export function createTextTable<const Table extends Templates>(templates: Table): TextTable<ValueOf<Table>> {
  // Most workers never read a text, so the patterns are compiled at the first use.
  let readers: readonly Reader[] | null = null;
  return {
    templates,
    textOf(value) {
      const fields = value as { readonly kind: string; readonly [name: string]: unknown };
      return (templates[fields.kind] ?? '').replace(fieldSyntax, (_, name: string) => String(fields[name]));
    },
    read(text) {
      readers ??= Object.entries(templates).map(([kind, template]) => readerOf(kind, template));
      for (const read of readers) {
        const value = read(text);
        if (value !== null) return value as ValueOf<Table>;
      }
      return null;
    },
  };
}

type Reader = (text: string) => object | null;

function readerOf(kind: string, template: string): Reader {
  const numberNames: string[] = [];
  const source = template
    .replace(/[.*+?^$()|[\]\\]/g, '\\$&')
    .replace(fieldSyntax, (_, name: string, type: keyof typeof fieldPatterns = 'text') => {
      if (type === 'number') numberNames.push(name);
      return `(?<${name}>${fieldPatterns[type]})`;
    });
  const pattern = new RegExp(`^${source}$`, 's');
  return (text) => {
    const match = pattern.exec(text);
    if (match === null) return null;
    const numbers = numberNames.map((name) => [name, Number(match.groups?.[name])]);
    return { kind, ...match.groups, ...Object.fromEntries(numbers) };
  };
}
