/** Tells the user which of the given options have no effect. */
import type { Command } from 'commander';
import { printNotice } from './say.js';

/** `reasons` has, for the name of each option, why it has no effect in this run, or false if it has one. */
export function reportIgnoredOptions(command: Command, reasons: { readonly [name: string]: string | false }): void {
  for (const owner of [command, command.parent]) {
    for (const option of owner?.options ?? []) {
      const name = option.attributeName();
      const reason = reasons[name] ?? false;
      // --ascii and --no-ascii have the same name. Only the value tells which of them was given.
      const isGiven =
        owner?.getOptionValueSource(name) === 'cli' && option.negate === (owner.getOptionValue(name) === false);
      if (reason !== false && isGiven) printNotice(`${option.long} is ignored: ${reason}`);
    }
  }
}

/** Web pages and word processors turn hyphens into dashes. The parser takes such an option for an ordinary argument. */
export function reportDashedOptions(program: Command, command: Command, words: readonly string[]): void {
  // The help's list includes --help.
  const options = [...command.options, ...program.createHelp().visibleOptions(program)];
  for (const word of words) {
    if (word === '--') return;
    const [, name] = /^[–—][-–—]?([^=]+)/.exec(word) ?? [];
    const flag = options
      .flatMap(({ long, short }) => [long, short])
      .find((each) => name !== undefined && (each === `--${name}` || each === `-${name}`));
    if (flag !== undefined)
      printNotice(`"${word}" begins with a typographic dash, so it is not an option; did you mean ${flag}?`);
  }
}

/** Returns the reason to ignore an option that only some workloads use, or false. In 'txn-*', the * is a wildcard. */
export const unlessWorkload = (workload: string, ...wanted: readonly string[]): string | false =>
  !wanted.some((each) => workload.startsWith(each.replace('*', ''))) &&
  `it applies only if the workload (-w) is ${wanted.join(' or ')}`;
