/** Reads a benchmark's options. A bad one ends the process with one sentence. */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';

export function refuse(sentence: string): never {
  process.stderr.write(`bench: ${sentence}\n`);
  process.exit(2);
}

export function readOptions<Name extends string>(defaults: Record<Name, string>): Record<Name, string> {
  const args = process.argv.slice(3);
  const names = Object.keys(defaults);
  const options = Object.fromEntries(names.map((name) => [name, { type: 'string' } as const]));
  try {
    return { ...defaults, ...parseArgs({ args, options }).values };
  } catch {
    return refuse(`expected any of --${names.join(', --')}, each with a value, found "${args.join(' ')}"`);
  }
}

export function wholeNumber(option: string, word: string, max = 1_000): number {
  if (/^[1-9]\d*$/.test(word) && Number(word) <= max) return Number(word);
  return refuse(`${option}: expected a whole number from 1 to ${max}, found "${word}"`);
}

export function builtCheckout(folder: string): string {
  if (existsSync(join(folder, 'dist', 'main.js'))) return resolve(folder);
  return refuse(`--checkout: expected a built checkout, found no dist/main.js in "${folder}"`);
}
