/**
 * Writes the whole state of a user's object as a text, so that two objects with one text behave alike. It has all that
 * code can notice: every kind of field, captured variables, classes, the order of keys and members, and which parts
 * are the same object. No code of the user's is called. What cannot be read is refused.
 *
 * An object that all nodes share is written by its identity. Its content counts only if a field holds it.
 */
import { types } from 'node:util';
import { getOrAdd } from '../../collections/update.js';
import { capturedThisOf, thisReaders } from './captured-this.js';
import { type HeldObject, type Hidden, HiddenState } from './hidden-state.js';
import { isObject, membersOf } from './shared-objects.js';

/** `unreadable` completes "the node holds ...". `advice` is a sentence, if keeping to plain data is not the cure. */
type Written = { readonly text: string } | { readonly unreadable: string; readonly advice?: string };

/** `fields` are those of the root in which the object lies, such as `state` and `state.votes`. */
type Part = HeldObject & { readonly role: 'field' | 'variable' | 'prototype'; readonly fields: readonly string[] };

const fieldDepthMax = 2;
const noFields: readonly string[] = [];
const partsMax = 100_000;
const thoroughWritingsAtFirst = 50;
const builtInFieldsOfFunctions = new Set<PropertyKey>(['length', 'name', 'arguments', 'caller']);
const tagsOfPlainObjects = new Set(['Object', 'Arguments', 'Error']);

export class StateWriter {
  /** A module may keep the private fields of its objects in these. */
  readonly #sharedWeakCollections: readonly (WeakMap<object, unknown> | WeakSet<object>)[];
  readonly #sharedIds = new Map<unknown, number>();
  readonly #hidden: HiddenState;
  #numbers = new Map<unknown, number>();
  #parts: Part[] = [];
  #holder: object | null = null;
  #writings = 0;
  #fields = noFields;
  /** Null unless `fieldsOf` is running. */
  #fieldTexts: Map<string, string> | null = null;

  constructor(private readonly shared: ReadonlySet<unknown>) {
    const isWeak = (each: unknown): each is WeakSet<object> => types.isWeakMap(each) || types.isWeakSet(each);
    this.#sharedWeakCollections = [...this.shared].filter((each) => each !== thisReaders).filter(isWeak);
    this.#hidden = new HiddenState(shared);
  }

  noteStart(node: object, given: readonly unknown[], key: string): void {
    if (!types.isProxy(node)) this.#hidden.noteStart(node, given, key);
  }

  /** `ours` are functions that we have handed to the code. A thorough writing takes no shortcut. */
  write(root: object, ours: readonly unknown[], isThorough: boolean): Written {
    return this.#write(root, ours, ++this.#writings <= thoroughWritingsAtFirst || isThorough);
  }

  /** Returns a text for the value of each field and variable. It serves statistics, and ignores identities. */
  fieldsOf(root: object, ours: readonly unknown[]): ReadonlyMap<string, string> {
    const texts = new Map<string, string>();
    this.#fieldTexts = texts;
    this.#write(root, ours, this.#writings <= thoroughWritingsAtFirst);
    this.#fieldTexts = null;
    return texts;
  }

  #write(root: object, ours: readonly unknown[], isThorough: boolean): Written {
    this.#numbers = new Map(ours.map((each, index) => [each, index]));
    this.#parts = [];
    this.#holder = null;
    this.#fields = noFields;
    let text = this.#reference(root, 'this', 'field');
    const parts = this.#parts;
    // One question to the inspector serves all the parts that are known by then.
    for (let done = 0; done < parts.length;) {
      if (parts.length > partsMax) return { unreadable: `over ${partsMax.toLocaleString('en')} objects` };
      const round = parts.slice(done);
      done = parts.length;
      for (const part of round) {
        const content = this.#contentOf(part);
        if (content === null) return { unreadable: `${kindOf(part.object)} in "${part.name}"` };
        text += content;
      }
      const hiding = round.filter(
        ({ object, role }) => (role !== 'prototype' || typeof object === 'function') && this.#hidden.mayHide(object),
      );
      const hidden = hiding.length === 0 ? [] : this.#hidden.read(hiding, isThorough);
      if ('name' in hidden)
        return { unreadable: `a function in "${hidden.name}" that shares its variables with others only at times` };
      for (const [at, part] of hiding.entries()) text += this.#hiddenText(part, hidden[at] ?? null);
    }
    const arrow = parts.find(({ object }) => typeof object === 'function' && this.#hasUnseenThis(object));
    if (arrow === undefined) return { text };
    return {
      unreadable: `an arrow function in "${arrow.name}" whose "this" cannot be seen`,
      advice: 'Write it as a method or with "function", or let it use a variable, such as const self = this',
    };
  }

  #reference(value: unknown, name: string, role: Part['role']): string {
    const text = this.#textOf(value, name, role);
    // The number of an object depends on the other fields.
    if (this.#fieldTexts !== null) this.#addToFields(text[0] === '^' ? '*' : text);
    return text;
  }

  #addToFields(text: string): void {
    for (const field of this.#fields) this.#fieldTexts?.set(field, `${this.#fieldTexts.get(field) ?? ''},${text}`);
  }

  #enterField(outer: readonly string[], name: string | null): void {
    const isNamed = this.#fieldTexts !== null && name !== null && outer.length < fieldDepthMax;
    this.#fields = isNamed ? [...outer, [...outer.slice(-1), name].join('.')] : outer;
  }

  #textOf(value: unknown, name: string, role: Part['role']): string {
    if (typeof value === 'string') return `${value.length}"${value}`;
    if (typeof value === 'bigint') return `${value}n`;
    if (!isObject(value) && typeof value !== 'symbol') return Object.is(value, -0) ? '-0' : String(value);
    const known = this.#numbers.get(value);
    if (known !== undefined) return `^${known}`;
    const isShared = this.shared.has(value) || (typeof value === 'symbol' && Symbol.keyFor(value) !== undefined);
    const identity = isShared ? `@${getOrAdd(this.#sharedIds, value, () => this.#sharedIds.size)}` : '';
    if (isShared && (role !== 'field' || typeof value !== 'object')) return identity;
    this.#numbers.set(value, this.#numbers.size);
    if (typeof value === 'symbol') return `*${this.#reference(value.description, name, role)}`;
    this.#parts.push({ object: value, holder: this.#holder, name, role, fields: this.#fields });
    return `*${identity}`;
  }

  /** Returns null for a kind of object whose content JavaScript does not show. */
  #contentOf({ object, name, role, fields }: Part): string | null {
    this.#holder = object;
    this.#fields = fields;
    const inner = types.isProxy(object) ? null : this.#innerTextOf(object, name, role);
    if (inner === null) return this.shared.has(object) ? '{}' : null;
    if (inner[0] !== '(') this.#addToFields(inner);
    const prototype = this.#reference(Object.getPrototypeOf(object), name, 'prototype');
    let text = `{${prototype}${Object.isExtensible(object) ? ' ' : '!'}${inner}`;
    const isFunction = typeof object === 'function';
    const isList = Array.isArray(object);
    for (const key of Reflect.ownKeys(object)) {
      // The stack of an error tells how we have called the user's code.
      if (isFunction ? builtInFieldsOfFunctions.has(key) : key === 'stack' && types.isNativeError(object)) continue;
      const { value, get, set, writable, enumerable, configurable } =
        Object.getOwnPropertyDescriptor(object, key) ?? {};
      const field = isList ? name : String(key);
      this.#enterField(fields, isList ? null : field);
      const flags = writable && enumerable && configurable ? '' : `${writable}/${enumerable}/${configurable}`;
      const content =
        writable === undefined
          ? `${this.#reference(get, field, 'field')}/${this.#reference(set, field, 'field')}`
          : this.#reference(value, field, isFunction && key === 'prototype' ? 'prototype' : 'field');
      text += `,${this.#reference(key, field, 'field')}:${flags}=${content}`;
    }
    this.#fields = fields;
    const captured = isFunction ? capturedThisOf(object) : null;
    if (captured !== null) text += `,t=${this.#reference(captured.value, name, 'variable')}`;
    for (const [index, weak] of this.#sharedWeakCollections.entries())
      if (weak.has(object))
        text += `,w${index}=${'get' in weak ? this.#reference(weak.get(object), name, 'field') : ''}`;
    return `${text}}`;
  }

  /** What the object holds apart from its fields. */
  #innerTextOf(object: object, name: string, role: Part['role']): string | null {
    if (typeof object === 'function') return `f${this.#hidden.sourceOf(object).id}`;
    if (Array.isArray(object)) return 'a';
    if (role === 'prototype') return '';
    if (types.isMap(object) || types.isSet(object))
      return `(${membersOf(object).map((member) => this.#reference(member, name, 'field'))})`;
    if (tagsOfPlainObjects.has(tagOf(object))) return '';
    if (types.isDate(object)) return `d${Date.prototype.getTime.call(object)}`;
    if (types.isRegExp(object)) return `r${this.#reference(RegExp.prototype.toString.call(object), name, 'field')}`;
    if (types.isArrayBuffer(object)) return `b${Buffer.from(object).toString('hex')}`;
    if (!ArrayBuffer.isView(object)) return null;
    // Small Buffers are cut from one pool, whose other bytes are not theirs.
    if (Buffer.isBuffer(object)) return 'v';
    return `v${object.byteOffset} ${object.byteLength} ${this.#reference(object.buffer, name, 'field')}`;
  }

  #hiddenText({ object, name: field, fields }: Part, hidden: Hidden): string {
    if (hidden === null) return '';
    if ('object' in hidden) return `<${this.#numbers.get(object)}=${this.#numbers.get(hidden.object)}>`;
    this.#holder = object;
    const variables = hidden.own.map(([name, value]) => {
      const isBound = name[0] === '[';
      const isPrivate = name[0] === '#';
      this.#enterField(isBound || isPrivate ? fields : noFields, isBound ? null : name);
      return `${name}=${this.#reference(value, isBound ? field : name, isPrivate ? 'field' : 'variable')}`;
    });
    return `<${this.#numbers.get(object)} ${hidden.place} ${variables}>`;
  }

  #hasUnseenThis(code: object): boolean {
    return this.#hidden.sourceOf(code).capturesThis && capturedThisOf(code) === null;
  }
}

const tagOf = (object: object): string => Object.prototype.toString.call(object).slice('[object '.length, -1);

function kindOf(object: object): string {
  const kind = types.isProxy(object) ? 'Proxy' : tagOf(object);
  return `${/^[AEIO]/.test(kind) ? 'an' : 'a'} ${kind}`;
}
