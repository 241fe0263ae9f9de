/**
 * Compiles a Valibot schema into a fast check. Valibot copies each value that it validates; the fast check only reads.
 * - True means that the value is valid, and Valibot would return it unchanged.
 * - False means "unknown": the caller must run Valibot. For example, Valibot may have to fill in a default.
 */
import type { GenericSchema } from 'valibot';
import { nodeId } from '../../paxos/ballot.js';

export type FastValidator = (value: unknown) => boolean;

/** The kinds of Valibot schema that can be compiled. Any other kind compiles to a check that always returns false. */
type SchemaShape =
  | { readonly type: 'number' | 'string' | 'boolean' | 'null' }
  | { readonly type: 'literal'; readonly literal: unknown }
  | { readonly type: 'picklist'; readonly options: readonly unknown[] }
  | {
      readonly type: 'nullable' | 'optional' | 'exact_optional';
      readonly wrapped: SchemaShape;
      readonly default: unknown;
    }
  | { readonly type: 'array'; readonly item: SchemaShape }
  | { readonly type: 'object'; readonly entries: Readonly<Record<string, SchemaShape>> }
  | { readonly type: 'variant'; readonly key: string; readonly options: readonly SchemaShape[] };

/** The Valibot actions that a fast check supports, such as `v.integer()` in `v.pipe(v.number(), v.integer())`. */
type PipeAction =
  | { readonly type: 'integer' }
  | { readonly type: 'min_value' | 'max_value' | 'max_length'; readonly requirement: number }
  | { readonly type: 'regex'; readonly requirement: RegExp }
  | { readonly type: 'transform'; readonly operation: unknown };

type FieldCheck = { readonly check: FastValidator; readonly isRequired: boolean };

const rejectAll: FastValidator = () => false;

export function compileValidator(schema: GenericSchema): FastValidator {
  const made = new Map<SchemaShape, FastValidator>();
  const checkOf = (shape: SchemaShape): FastValidator => {
    const known = made.get(shape);
    if (known !== undefined) return known;
    const check =
      'pipe' in shape ? pipeCheck(shape.pipe as readonly [SchemaShape, ...PipeAction[]]) : shapeCheck(shape);
    made.set(shape, check);
    return check;
  };

  const pipeCheck = ([shape, ...rules]: readonly [SchemaShape, ...PipeAction[]]): FastValidator => {
    if (shape.type === 'number') return numberCheck(rules);
    return rules.reduce((check, rule) => withPipeAction(check, rule), checkOf(shape));
  };

  const shapeCheck = (shape: SchemaShape): FastValidator => {
    switch (shape.type) {
      case 'number':
        return numberCheck([]);
      case 'string':
      case 'boolean':
        return (value) => typeof value === shape.type;
      case 'null':
        return (value) => value === null;
      case 'literal':
        return (value) => value === shape.literal;
      case 'picklist':
        return (value) => shape.options.includes(value);
      case 'nullable': {
        const check = checkOf(shape.wrapped);
        return (value) => value === null || check(value);
      }
      case 'array': {
        const check = checkOf(shape.item);
        return (value) => Array.isArray(value) && value.every(check);
      }
      case 'object':
        return objectCheck(new Map(Object.entries(shape.entries).map(([name, entry]) => [name, fieldOf(entry)])));
      case 'variant':
        return variantCheck(shape.key, shape.options);
      default:
        return rejectAll;
    }
  };

  const fieldOf = (entry: SchemaShape): FieldCheck => {
    if (entry.type !== 'optional' && entry.type !== 'exact_optional') {
      return { check: checkOf(entry), isRequired: true };
    }
    return { check: checkOf(entry.wrapped), isRequired: entry.default !== undefined };
  };

  const variantCheck = (key: string, options: readonly SchemaShape[]): FastValidator => {
    const byName = new Map<unknown, FastValidator>();
    for (const option of options) {
      if (option.type !== 'object') return rejectAll;
      const tag = option.entries[key];
      const names = tag?.type === 'literal' ? [tag.literal] : tag?.type === 'picklist' ? tag.options : [];
      for (const name of names) byName.set(name, byName.has(name) ? rejectAll : checkOf(option));
    }
    return (value) => {
      if (typeof value !== 'object' || value === null) return false;
      return byName.get((value as Readonly<Record<string, unknown>>)[key])?.(value) ?? false;
    };
  };

  return checkOf(schema as unknown as SchemaShape);
}

function numberCheck(rules: readonly PipeAction[]): FastValidator {
  let min = Number.NEGATIVE_INFINITY;
  let max = Number.POSITIVE_INFINITY;
  let isWhole = false;
  for (const rule of rules) {
    if (rule.type === 'integer') isWhole = true;
    else if (rule.type === 'min_value') min = Math.max(min, rule.requirement);
    else if (rule.type === 'max_value') max = Math.min(max, rule.requirement);
    else if (!isBrandTransform(rule)) return rejectAll;
  }
  if (!isWhole) return (value) => typeof value === 'number' && value >= min && value <= max;
  return (value) => typeof value === 'number' && value >= min && value <= max && Number.isInteger(value);
}

function withPipeAction(check: FastValidator, rule: PipeAction): FastValidator {
  if (rule.type === 'max_length') {
    return (value) => check(value) && (value as string | readonly unknown[]).length <= rule.requirement;
  }
  if (rule.type === 'regex') return (value) => check(value) && rule.requirement.test(value as string);
  return isBrandTransform(rule) ? check : rejectAll;
}

/**
 * Whether the rule is the `nodeId` transform. That transform only casts to a branded type and leaves the number
 * unchanged.
 */
const isBrandTransform = (rule: PipeAction): boolean => rule.type === 'transform' && rule.operation === nodeId;

function objectCheck(fields: ReadonlyMap<string, FieldCheck>): FastValidator {
  const requiredCount = [...fields.values()].filter(({ isRequired }) => isRequired).length;
  return (value) => {
    if (typeof value !== 'object' || value === null) return false;
    let required = 0;
    for (const name in value) {
      const field = fields.get(name);
      if (field === undefined || !field.check((value as Readonly<Record<string, unknown>>)[name])) return false;
      if (field.isRequired) required++;
    }
    return required === requiredCount;
  };
}
