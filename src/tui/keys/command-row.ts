/** The type of a row in the table of `:` commands. The prompt, its completion, the help and the manual read that table. */
import { requestRejected } from '../../schema/session.js';
import { isInBrowser } from '../../system/platform.js';
import type { RunFacts } from '../state/facts.js';
import { type KeyEffect, type ParsedCommand, parsedEffect, type State } from '../state/state.js';
import type { Permission } from './key-row.js';

export type TypedCommand = {
  /** The whole line, as it was typed. */
  readonly text: string;
  /** The words after the command's name. */
  readonly words: readonly string[];
  /** The text after the command's name, with its spaces as they were typed. */
  readonly rest: string;
  readonly state: State;
  readonly facts: RunFacts;
};

export type CommandRow = {
  /** The syntax of each form. */
  readonly usage: readonly string[];
  /** What a line must begin with; by default, the first word of a form. A name of two words comes before one of one. */
  readonly names?: readonly string[];
  /** What it does, for the manual's table, in Markdown. Null for a fault, since docs/faults.md explains those. */
  readonly help: string | null;
  /** The help and the prompt show this beside a syntax that does not explain itself. */
  readonly note?: string;
  /** Whether it is about processes or the user's files. The web page refuses it, and does not list it. */
  readonly needsComputer?: true;
  readonly whyUnavailable: Permission;
  parse(typed: TypedCommand): ParsedCommand;
  /** The words that may follow `words`. By default, Tab offers the nodes or keywords that `usage` has. */
  complete?(typed: Pick<TypedCommand, 'words' | 'state' | 'facts'>): readonly string[];
};

export const isOffered = ({ needsComputer }: CommandRow): boolean => !(isInBrowser && needsComputer);

export const verbOf = (form: string): string => form.split(' ')[0] ?? '';

/** The parser of a command that takes no arguments, and does what a key does. */
export const asKey =
  (effect: KeyEffect): CommandRow['parse'] =>
  ({ rest }) =>
    rest === '' ? parsedEffect(effect) : requestRejected(`"${rest}" is not understood.`);
