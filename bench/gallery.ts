/**
 * Measures how soon each broken version is caught, and how many steps remain after shrinking its first failing seed.
 * `npm run bench -- gallery` rewrites the tables of bench/gallery.md. `npm run bench -- gallery NAME...` rewrites only
 * the rows of the named versions.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { brokenBroadcastVersions } from '../src/protocols/broadcast/lab/broken-versions.js';
import { brokenSingleDecreeVersions } from '../src/protocols/decrees/lab/broken-versions.js';
import { brokenLogVersions } from '../src/protocols/log/lab/broken-versions.js';
import { createMachine } from '../src/protocols/machines.js';
import { allBrokenVersions } from '../src/sim/gallery/broken-versions.js';
import type { BrokenVersion } from '../src/sim/gallery/gallery.js';
import { breaksAgreement, isOfDecrees, type Kill, killOf } from '../test/sim/gallery/kills.js';
import { hardlyShown } from '../test/protocols/broadcast/lab/broadcast-swarms.js';
import { exhibitPreset } from '../test/sim/gallery/exhibit-preset.js';
import { shownByHandAlone } from '../test/protocols/log/lab/log-swarm-preset.js';
import { shrinkSeed } from '../src/sim/shrink/shrink.js';
import { runWithRandomFaults } from '../src/sim/seeds/run-seed.js';
import { median, print } from './figures.js';
import { verdictAlone } from '../test/sim/judged.js';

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
  if (shownByHandAlone.has(brokenVersion.name) || hardlyShown.has(brokenVersion.name)) {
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
  const preset = exhibitPreset(brokenVersion, [brokenVersion.name]);
  const outcome = shrinkSeed({ preset, seed, createMachine }, (options) => runWithRandomFaults(options, verdictAlone));
  if (outcome.type === 'not-by-hand') return 'no scenario';
  if (outcome.type !== 'shrunk') return outcome.type;
  return `${outcome.after.events} (${outcome.property})`;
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
  many events are left, and which property the short run violates.
- A dash means that we did not measure this number. For example, we do not shrink runs in which the cluster gets stuck.

We search for each bug ${beginnings.length} times, and show the median of the results.
A search tries up to ${seedsMax} consecutive seeds. The searches begin at the seeds ${beginnings.join(', ')}.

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

/** Returns the table rows that the page already has, keyed by the name of the broken version. */
function rowsOn(text: string): Map<string, string> {
  const rows = new Map<string, string>();
  for (const line of text.split('\n')) {
    const [, name] = /^\| `([a-z0-9-]+)` \|/.exec(line) ?? [];
    if (name !== undefined) rows.set(name, line);
  }
  return rows;
}

const [, , root = '.', ...names] = process.argv;
const file = join(root, 'bench', 'gallery.md');
const rows = rowsOn(readFileSync(file, 'utf8'));
for (const brokenVersion of allBrokenVersions) {
  if (names.length > 0 && !names.includes(brokenVersion.name)) continue;
  const row = rowOf(brokenVersion);
  rows.set(brokenVersion.name, row);
  print(row);
  writeFileSync(file, page(rows));
}
