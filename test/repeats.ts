/**
 * `test.each` and `describe.each` for cases that repeat one check with other data, such as seeds, sizes or presets.
 * `npm test` runs the first case, and `test:slow` the others.
 */
import { describe, test } from 'vitest';

type Each = typeof test.each;

function withSlowRepeats(runner: Pick<typeof test, 'each'>): Each {
  const each = (cases: readonly unknown[]) => (name: string, body: () => void) => {
    if (typeof body !== 'function') throw new Error(`${name}: expected a function; repeated cases take no options`);
    runner.each(cases.slice(0, 1))(name, body);
    runner.each(cases.slice(1))(name, { tags: 'slow' }, body);
  };
  return each as Each;
}

export const repeatTest = withSlowRepeats(test);
export const repeatDescribe = withSlowRepeats(describe);
