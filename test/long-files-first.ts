/** In a fresh clone, vitest begins with the largest files. A small one that takes minutes would run last, and alone. */
import { BaseSequencer, type TestSpecification } from 'vitest/node';

const isSmallButLong = ({ moduleId }: TestSpecification): boolean =>
  /\/(?:manual\/pictures|manual\/examples|fuzz\/known-seeds)\.slow\.test\.ts$/.test(moduleId);

export class LongFilesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    return [...sorted.filter(isSmallButLong), ...sorted.filter((file) => !isSmallButLong(file))];
  }
}
