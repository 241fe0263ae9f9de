/** The library's warnings. They go through `process.emitWarning`, so a program can listen to them or silence them. */
import { didYouMean } from '../views/words/nearest.js';

export const warningName = 'PaxosWarning';

/** A loop over seeds would repeat a warning a thousand times. So each appears once, up to this many. */
const warningsMax = 100;
const warned = new Set<string>();

export function warn(text: string): void {
  if (warned.has(text) || warned.size >= warningsMax) return;
  warned.add(text);
  process.emitWarning(text, warningName);
}

/** Warns of each field of `options` that is not among `used`. `call` names what was given the options. */
export function warnOfUnusedFields(call: string, options: object, used: readonly string[]): void {
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined || used.includes(name)) continue;
    warn(`"${name}" has no effect on ${call}${didYouMean(name, used) || `, which takes ${used.join(', ')}`}`);
  }
}
