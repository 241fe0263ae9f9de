/** The type of a trace that breaks a rule of an atomic broadcast, and a function that checks it. */
import type { PropertyName } from '../../../../src/checker/verdict/verdict.js';
import type { TraceLevel } from '../../../../src/schema/preset.js';
import { b } from '../../../checker/trace-script.js';
import { verdictOf } from '../../../checker/verdict-of.js';
import { type BroadcastScript, c1, c2, l2, slot, value } from './broadcast-script.js';

export const both: readonly TraceLevel[] = ['steps', 'decisions'];
export const steps: readonly TraceLevel[] = ['steps'];
export const x = value(c1, 2, 'x');
export const y = value(c2, 2, 'y');
export const seven = value(c1, 1, '7');

export type Case = {
  readonly property: PropertyName;
  readonly rule: string;
  readonly levels: readonly TraceLevel[];
  readonly text?: string;
  readonly breaks: (script: BroadcastScript) => void;
};

export function report(number: number, text: string) {
  return { slot: slot(number), proposal: { ballot: b('1.21'), value: text } };
}

/** Lets `forMs` milliseconds pass, in which only a timer of p1 fires. */
export function waits(script: BroadcastScript, forMs: number): void {
  const from = script.records.at(-1)?.atMs ?? 0;
  for (let passed = 0; passed < forMs; passed += 500) {
    const record = script.acts(passed % 1_000 === 0 ? c1 : l2);
    script.records[script.records.length - 1] = { ...record, atMs: from + passed };
  }
}

export const judged = (script: BroadcastScript, level: TraceLevel) => {
  const { state, violations, unknown, pending } = verdictOf(script.told(level));
  return { state, unknown, pending, found: violations.map(({ property, text }) => ({ property, text })) };
};
