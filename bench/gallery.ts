/**
 * Measures how soon each broken version is caught, and how many steps remain after shrinking its first failing seed.
 * `npm run bench -- gallery` writes bench/gallery.md. `npm run bench -- gallery NAME...` only prints the rows of the
 * named versions, so that all rows of the page come from one run.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { brokenBroadcastVersions } from '../src/protocols/broadcast/lab/broken-versions.js';
import { brokenSingleDecreeVersions } from '../src/protocols/decrees/lab/broken-versions.js';
import { brokenLogVersions } from '../src/protocols/log/lab/broken-versions.js';
import { allBrokenVersions } from '../src/sim/gallery/broken-versions.js';
import type { BrokenVersion } from '../src/sim/gallery/gallery.js';
import {
  breaksAgreement,
  isOfDecrees,
  isSearchedFor,
  type Kill,
  killOf,
  shrinkExhibit,
} from '../test/sim/gallery/kills.js';
import { median, print } from './figures.js';

const beginnings = [1, 10_001, 20_001, 30_001, 40_001];
const seedsMax = 400;

/** A search that missed the bug counts as `seedsMax + 1` seeds. The text says how many searches missed it. */
function medianOf(seeds: readonly (number | null)[]): string {
  const missed = seeds.filter((each) => each === null).length;
  const counted = median(seeds.map((each) => each ?? seedsMax + 1));
  const text = counted > seedsMax ? `over ${seedsMax}` : String(counted);
  return missed === 0 ? text : `${text} (missed in ${missed} of ${seeds.length} searches)`;
}

function rowOf(brokenVersion: BrokenVersion): string {
  if (!isSearchedFor(brokenVersion)) {
    const { name, sentence, breaks } = brokenVersion;
    return `| \`${name}\` | ${sentence} | ${breaks} | – | ${commandsOf(brokenVersion)} | – |`;
  }
  const kills = beginnings.map((first) => killOf(brokenVersion, first, seedsMax));
  const inner = medianOf(kills.map((kill) => kill.inner));
  const { name, sentence, breaks } = brokenVersion;
  const agreement = breaksAgreement(brokenVersion) ? medianOf(kills.map((kill) => kill.agreement)) : '–';
  const third = isOfDecrees(brokenVersion) ? agreement : commandsOf(brokenVersion);
  return `| \`${name}\` | ${sentence} | ${breaks} | ${inner} | ${third} | ${shrunkOf(brokenVersion, kills)} |`;
}

/** Counts the commands in the version's scenario. Each command is followed by `----` and its output. */
function commandsOf({ name }: BrokenVersion): string {
  const scenario = readFileSync(join(root, 'gallery', `${name}.txt`), 'utf8');
  return String(scenario.split('\n').filter((line) => line === '----').length);
}

/** Shrinks the first failing seed. Returns the number of remaining steps, and the property that they violate. */
function shrunkOf(brokenVersion: BrokenVersion, kills: readonly Kill[]): string {
  if (brokenVersion.breaks === 'progress') return '–'; // Shrinking needs a violating event; a stall has none.
  const seed = firstFailing(kills);
  if (seed === null) return 'no seed failed';
  const outcome = shrinkExhibit(brokenVersion, seed);
  if (outcome.type === 'not-by-hand') return 'no scenario';
  if (outcome.type !== 'shrunk') return outcome.type;
  return `${outcome.after.events} (${outcome.property})${outcome.isMinimal ? '' : ', at the limit'}`;
}

function firstFailing(kills: readonly Kill[]): number | null {
  for (const [place, first] of beginnings.entries()) {
    const kill = kills[place];
    const seeds = Math.min(kill?.inner ?? Infinity, kill?.agreement ?? Infinity);
    if (seeds < Infinity) return first + seeds - 1;
  }
  return null;
}

const page = (rows: ReadonlyMap<string, string>): string => `# How soon each broken version of Paxos is caught

The gallery has broken versions of Paxos, each with one wrong rule. Commands and presets call a broken version a
*quirk*, as in \`--quirk forgets-promise\`. \`npm run bench -- gallery\` writes this page. The page shows how soon
random runs expose each bug. Each seed gives one run. For each bug, we chose the cluster and the faults so as
to trigger that bug (\`src/protocols/NAME/lab/bug-setups.ts\`).

- *Property* is the safety or progress property that the broken version violates.
- *Seeds until violated* is the number of seeds that we tried until a run violated that property.
- *Seeds until two values* is the number of seeds that we tried until a run decided two different values.
- We also shrink the first failing run: we remove events for as long as the run still fails. The last column shows how
  many events are left, and which property the short run violates. *At the limit* means that the shrinker used up its
  attempts, so a shorter run may exist.
- A dash means that we did not measure this number. For example, we do not shrink runs in which the cluster gets stuck.

We search for each bug ${beginnings.length} times, and show the median of the results.
A search tries up to ${seedsMax} consecutive seeds. The searches begin at the seeds ${beginnings.join(', ')}.
All rows come from one run of version ${version}, on ${today}. The runs are simulated, so the counts are the same
on every machine. Any change to a protocol changes the run of each seed, and so the counts.

## Single decrees

| quirk | what is wrong | property | seeds until violated | seeds until two values | shrunk to |
| --- | --- | --- | ---: | ---: | ---: |
${tableOf(brokenSingleDecreeVersions, rows)}

## Logs

This table has slightly different columns, because these bugs rarely lead to two decisions for one slot.

- Each bug has a scenario (a scripted run), whose length is under *commands*. To play the scenario,
  run \`npx paxos-tui gallery NAME\`.
- In the last column, *no scenario* means that we could not turn the first failing run into a scenario.
- Random runs hardly ever find some of these bugs. For those, the table has a dash instead of a number of seeds.

| quirk | what is wrong | property | seeds until violated | commands | shrunk to |
| --- | --- | --- | ---: | ---: | ---: |
${tableOf(brokenLogVersions, rows)}

## Atomic broadcasts

This table has the same columns as the previous one.

| quirk | what is wrong | property | seeds until violated | commands | shrunk to |
| --- | --- | --- | ---: | ---: | ---: |
${tableOf(brokenBroadcastVersions, rows)}
`;

const tableOf = (brokenVersions: readonly BrokenVersion[], rows: ReadonlyMap<string, string>): string =>
  brokenVersions.flatMap(({ name }) => rows.get(name) ?? []).join('\n');

const [, , root = '.', ...names] = process.argv;
const unknown = names.find((name) => !allBrokenVersions.some((each) => each.name === name));
if (unknown !== undefined) {
  process.stderr.write(`bench: expected a name that "paxos-tui gallery" lists, found "${unknown}"\n`);
  process.exit(2);
}
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string };
const today = new Date().toISOString().slice(0, 10);
const rows = new Map<string, string>();
for (const brokenVersion of allBrokenVersions) {
  if (names.length > 0 && !names.includes(brokenVersion.name)) continue;
  const row = rowOf(brokenVersion);
  rows.set(brokenVersion.name, row);
  print(row);
}
if (names.length === 0) writeFileSync(join(root, 'bench', 'gallery.md'), page(rows));
