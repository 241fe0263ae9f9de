/** Refuses an option of `sim` that needs a part which the protocol's lab lacks. */
import type { BugName } from '../../paxos/bugs.js';
import { allLabs, labNamed } from '../../protocols/labs.js';
import { protocolOfBug } from '../../sim/gallery/broken-versions.js';
import type { Lab } from '../../sim/lab.js';
import type { SimOptions } from '../basics/run-options.js';

type PartOptions = Pick<SimOptions, 'small' | 'strokes' | 'swarm' | 'seeds' | 'shrink'>;

/** Returns why the options or bugs do not fit the protocol of the preset, or null if they do. */
export function missingPartProblem(
  presetName: string,
  lab: Lab,
  { small, strokes, swarm, seeds, shrink }: PartOptions,
  bugs: readonly BugName[],
): string | null {
  const found = `the preset ${presetName} uses ${lab.name.withArticle}`;
  const needs: readonly (readonly [isAsked: boolean, option: string, part: keyof Lab])[] = [
    [small === true, '--small (fewer replicas and slots)', 'smallPresetOf'],
    [strokes === true, '--strokes (testing with random steps)', 'walk'],
    [swarm === true, '--swarm (testing with random faults)', 'scheduleFor'],
    [seeds !== undefined && strokes !== true, '--seeds (testing with random faults)', 'scheduleFor'],
    [shrink === true, '--shrink (shortening a failing run)', 'shrinker'],
  ];
  for (const [isAsked, option, part] of needs)
    if (isAsked && lab[part] === undefined) return `${option} works only for ${protocolsWith(part)}, but ${found}`;
  const misfit = bugs.find((bug) => labOfBug(bug) !== lab && lab.borrowedBugs?.includes(bug) !== true);
  return misfit === undefined ? null : `${misfit} breaks ${labOfBug(misfit).name.withArticle}, but ${found}`;
}

/** Example: "a replicated log or atomic broadcast". */
const protocolsWith = (part: keyof Lab): string =>
  allLabs
    .filter((lab) => lab[part] !== undefined)
    .map(({ name }, place, { length }) => (place === 0 || length > 2 ? name.withArticle : name.bare))
    .join(' or ');

const labOfBug = (bug: BugName): Lab => labNamed(protocolOfBug(bug));
