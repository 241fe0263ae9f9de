/** The commands `sim`, `scenario`, `gallery` and `explore`, which run Paxos in a simulated world. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import type { Installation } from '../installation.js';
import { wholeNumberParser } from '../option-parsers.js';
import type { RunOptions, SeedRange, Shard, SimOptions } from '../run-options.js';
import type { ScenarioOptions } from './scenario.js';
import { decreePropertyNames } from '../../checker/verdict.js';
import { singleDecreeBoundsMax } from '../../sim/explore/single/bounds.js';
import { logBoundsMax, checkedLogProperties } from '../../sim/explore/log/bounds.js';
import type { ExploreOptions } from './explore-options.js';

const simHelpText = `
Also for this command:
  --seed <number>    the seed to run (default: the preset's, or 1); the same
                     preset and seed always give the same run
  --set <key=value>  change a setting of the preset; may be repeated
  --json             print the trace as NDJSON, and the verdict on stderr; with
                     --seeds or --shrink: one object
  --record <file>    save the trace for the commands check, why and replay

Examples:
  paxos-tui sim run2 --seed 6          print every message, then the verdict
  paxos-tui sim run2 --seed 6 --swarm  the same cluster with random faults
  paxos-tui sim run2 --seeds 1..10000  ten thousand seeds on all cores; stop at
                                       the first failure
  paxos-tui sim run2 --seeds 1..99 --quirk skips-prepare
                                       which seed finds this bug?
  paxos-tui sim run2 --seed 1 --swarm --quirk skips-prepare --shrink
                                       show the bug in as few steps as possible
  paxos-tui sim replicas --set nodes.replicas=5 --seeds 1..1000 --strokes
                                       random walks with several leaders at once
  paxos-tui sim ./my-protocol.js --seeds 1..1000
                                       a protocol of your own, with random
                                       faults: see docs/library.md
  paxos-tui sim duel --seed 3 --json | head
                                       print the trace itself

Random faults (--seeds, --swarm) come in two phases. First, messages are lost
(up to 30 %), duplicated (up to 50 %), delayed and reordered; links are cut,
networks are partitioned; nodes are killed, crash at chosen points, restart,
pause and lose their disks. Safety is checked after every step. Then the faults
stop, a majority of the nodes comes back, and the open decree must be decided
within a minute of virtual time.

A random walk (--strokes) has no clock and no network. It picks random steps
such as "elect r1 with the promises of r0 and r2", "propose" and "restart", so
several nodes may lead at once. At the end all messages are delivered, and every
node must finish its pending work.

Exit codes:
  0 every property and the expectation held   1 a property was violated
  2 bad usage or input                        3 the expectation failed
  4 the verdict is unknown                    70 two runs of one seed differ
  129, 130, 143 ended by a signal             141 the output pipe was closed
`;

const scenarioHelpText = `
Also for this command:
  --json  without a name: print the list as one object per line

Examples:
  paxos-tui scenario                           list the scenarios by topic, each
                                               with the rule that it shows
  paxos-tui scenario duels-end-by-backing-off  replay one of them
  paxos-tui scenario ./mine.txt --write        replay your own, and write the
                                               answers into it

A scenario is a text file of commands. Each command is followed by ---- and its
answer, which says what the cluster did. Lines that begin with # are comments.

  cluster proposers=1 acceptors=3 learners=1 clients=1
  propose c5 value=x
  deliver c5->p0 request
  deliver all prepare

To select a message in flight, give FROM->TO and the first words of the message;
"all" selects every message that matches.

Other commands are drop, duplicate, inject, timer, crash, restart, pause,
resume, hold-disk, sync, state, in-flight, timers, open-decree, election, and
verdict, which checks the whole run. A cluster with quirk=NAME is broken on
purpose (see "paxos-tui gallery"). An answer that differs from the file is
printed with its line number; --write updates such answers and adds missing
ones.

For a replicated log, \`lead\` elects a leader in one command, and \`quietly\`
shortens an answer:

  cluster replicas=3 joiners=1 clients=1 app=kv window=4 snapshot-every=100
  lead r0 with r1,r2
  propose c4 value=put a x filled=5000
  quietly deliver everything
  campaign r2 with r1
  applied

In an atomic broadcast, messages go to groups, and a proposer may be started
twice:

  cluster broadcast proposers=2 acceptors=3 learners=1 clients=1 late=l1
  lead p1 with a1,a2
  submit c1 value=x
  deliver p1->acceptors accept
  start p1 again

docs/scenarios.md in the repository has every command.

Exit codes:
  0 every answer matches the file   1 an answer differs
  2 bad usage or input
`;

type SetExitCode = (code: number) => void;

export function addSimCommand(program: Command, installation: Installation, setExitCode: SetExitCode): void {
  program
    .command('sim')
    .description('simulate a preset: show each message of one run, or test many seeds on all cores')
    .argument('[preset]', "a preset's name or file, or a .js file with your own protocol")
    .option('--seeds <range>', 'run a range of seeds, such as 1..10000, each with its own random faults', parseRange)
    .option('--swarm', "with --seed: replace the preset's faults with random faults, as --seeds always does")
    .option('--strokes', 'take random steps without a clock, so several nodes may lead at once (logs and broadcasts)')
    .option('--small', 'use only a few members, commands and slots of a log, so that rare cases happen sooner')
    .option('--shrink', 'if the run violates a property, reduce it to a scenario with as few commands as possible')
    .option('--out <file>', 'with --shrink: write the scenario to this file')
    .option('--quirk <name>', 'run a broken version of Paxos (see "paxos-tui gallery"); may be repeated', appendValue)
    .option('--keep-going', 'with --seeds: continue after a failure')
    .option(
      '--repeat-every <n>',
      'with --seeds: run every n-th seed twice and compare the traces; 0 turns this off (default: 1)',
      wholeNumberParser(0, 999_999),
    )
    .option('--cores <n>', 'with --seeds: number of cores to use (default: all)', wholeNumberParser(1, 999_999))
    .option('--shard <k/n>', 'with --seeds: split the seeds into n parts, one per machine, and run part k', parseShard)
    .option('--report <file>', 'with --seeds: save the results to this file; rerun the command to resume')
    .option('--merge <files...>', 'combine the --report files of several machines')
    .addHelpText('after', simHelpText)
    .action(async (preset: string | undefined, own: SimOptions) => {
      const { runSimCommand } = await import('./sim.js');
      setExitCode(await runSimCommand(preset, { ...program.opts<RunOptions>(), ...own }, installation));
    });
}

export function addScenarioCommand(
  program: Command,
  { scenariosFolder }: Installation,
  setExitCode: SetExitCode,
): void {
  program
    .command('scenario')
    .description('replay scenarios that show the rules of the protocol; list them if no name is given')
    .argument('[name...]', 'names of scenarios, or files of your own')
    .option('--write', "write the cluster's answer to each command into the file")
    .option('--quiet', 'print only the answers that differ from the file')
    .addHelpText('after', scenarioHelpText)
    .action(async (names: readonly string[], own: ScenarioOptions) => {
      if (names.length === 0) {
        const { printShippedScenarios } = await import('./shipped-scenarios.js');
        setExitCode(await printShippedScenarios(scenariosFolder, program.opts<RunOptions>().json === true));
        return;
      }
      const { playScenarios } = await import('./scenario.js');
      setExitCode(await playScenarios(names, own, scenariosFolder));
    });
}

const appendValue = (name: string, before: readonly string[] = []): readonly string[] => [...before, name];

const seedMax = 4_294_967_295;

function parseRange(text: string): SeedRange {
  const [, from, to] = /^(\d{1,10})\.\.(\d{1,10})$/.exec(text) ?? [];
  const [first, last] = [Number(from ?? Number.NaN), Number(to ?? Number.NaN)];
  if (first <= last && last <= seedMax) return { first, last };
  throw new InvalidArgumentError('expected a range such as 1..10000');
}

function parseShard(text: string): Shard {
  const [, part = '', parts = ''] = /^(\d{1,6})\/(\d{1,6})$/.exec(text) ?? [];
  if (Number(part) >= 1 && Number(part) <= Number(parts)) return { part: Number(part), parts: Number(parts) };
  throw new InvalidArgumentError('expected k/n, such as 3/64 for the third of 64 parts');
}

// The command `gallery`: broken versions of Paxos, each with a run that shows the bug.

const galleryHelpText = `
Also for this command:
  --headless  no dashboard: print the run and why a property is violated
  --json      print the run, or the list of broken versions, as JSON

Examples:
  paxos-tui gallery                  list the broken versions
  paxos-tui gallery forgets-promise  show one in the dashboard, step by step
  paxos-tui gallery forgets-promise --headless
                                     print the same run
  paxos-tui sim run2 --seeds 1..100 --quirk forgets-promise
                                     find the bug with random faults

Exit codes:
  0 the list was printed, or the run was shown in the dashboard
  1 the run was printed; it violates a property, as expected
  2 bad usage
`;

export function addGalleryCommand(
  program: Command,
  installation: Installation,
  setExitCode: (code: number) => void,
): void {
  program
    .command('gallery')
    .description('show broken versions of Paxos, each with a run that violates safety')
    .argument('[quirk]', 'name of a broken version (default: list all of them)')
    .addHelpText('after', galleryHelpText)
    .action(async (name: string | undefined) => {
      const { listGallery, showBrokenVersion } = await import('./gallery.js');
      const options = program.opts<RunOptions>();
      setExitCode(name === undefined ? listGallery(options) : await showBrokenVersion(name, options, installation));
    });
}

// The command `explore`: a model checker that visits every reachable state within bounds.

const exploreHelpText = `
Also for this command:
  --json  print one object: how the search ended, its bounds and counts, and the
          scenario of a violation

This is a model checker for the code that the nodes run. It visits the states
breadth first, so the run that it prints for a violation is a shortest one.

The search covers proposers, acceptors and learners. It starts after the
election, and each proposer has one request with its own value. Messages arrive
in any order, or never, so every loss is covered. --loss makes each loss an
explicit step, which adds states but gives the same verdict. A node that crashes
restarts from its disk at once; it may also crash after its disk is synced and
before it sends anything. States that differ only in the names of acceptors
count once (symmetry reduction). Each proposer, round, learner, crash and
duplicate multiplies the number of states, so you may want to set --states-max.

With --log, the nodes are replicas of a log. --proposers sets how many of them
may lead, each with one client. A message from a candidate or leader may arrive
at any time, and any number of times or never. The replies of a quorum arrive
together. A rejection arrives immediately or never. A replica that asks for
decisions (--catch-up) gets them immediately. Not explored: heartbeats that
carry no decision, reads, snapshots, membership changes, and bootstrapping.

Examples:
  paxos-tui explore --acceptors 3 --proposers 2 --rounds 1
  paxos-tui explore --crash 1 --duplicate 1 --proposers 1 --rounds 2
  paxos-tui explore --quirk forgets-promise --crash 1 --out found.txt
  paxos-tui scenario found.txt
  paxos-tui explore --log --slots 2 --acceptors 3
  paxos-tui explore --log --quirk claims-above-its-ballot

Exit codes:
  0 every state was visited, and every property holds
  1 a property is violated; a shortest run to it is printed
  2 bad usage or input
  4 the search stopped at --states-max, without a violation
  70 an internal error
  129, 130, 143 ended by a signal
`;

export function addExploreCommand(program: Command, setExitCode: (code: number) => void): void {
  const { proposers, acceptors, learners, rounds, crashes, timers } = singleDecreeBoundsMax;
  const { slots, catchUps } = logBoundsMax;
  program
    .command('explore')
    .description('check every reachable state of a small cluster (model checking)')
    .option('--log', 'explore replicas of a log instead of single decrees')
    .option(
      '--acceptors <n>',
      'number of acceptors (default: 3), or of replicas with --log (default: 5)',
      wholeNumberParser(1, acceptors),
    )
    .option('--proposers <n>', 'number of proposers, each with its own value', wholeNumberParser(1, proposers), 2)
    .option(
      '--learners <n>',
      'number of learners (default: 0, since proposers count the votes themselves)',
      wholeNumberParser(0, learners),
    )
    .option('--rounds <n>', 'highest round number that a ballot may have', wholeNumberParser(1, rounds), 1)
    .option('--duplicate <n>', 'maximum number of duplicated messages per run, or "any" (default: 0)', parseDuplicates)
    .option('--crash <n>', 'maximum number of crashes per run', wholeNumberParser(0, crashes), 0)
    .option(
      '--timers <n>',
      'how many times each retransmission timer may fire (default: 0)',
      wholeNumberParser(0, timers),
    )
    .option('--loss', 'make each message loss an explicit step')
    .option('--slots <n>', 'with --log: number of slots to fill (default: 1)', wholeNumberParser(1, slots))
    .option(
      '--catch-up <n>',
      'with --log: how many times a replica may ask another one for decisions (default: 1)',
      wholeNumberParser(0, catchUps),
    )
    .addOption(
      new Option('--only <property>', 'check only this property').choices([
        ...new Set([...decreePropertyNames, ...checkedLogProperties]),
      ]),
    )
    .option('--quirk <name>', 'explore a broken version of Paxos (see "paxos-tui gallery")')
    .option('--states-max <n>', 'stop after this many states', wholeNumberParser(1, 1_000_000_000))
    .option('--cores <n>', 'number of cores to use (default: all)', wholeNumberParser(1, 64))
    .option('--out <file>', 'save a run that violates a property to this file, as a scenario')
    .addHelpText('after', exploreHelpText)
    .action(async (own: ExploreOptions) => {
      const { runExploreCommand } = await import('./explore.js');
      setExitCode(await runExploreCommand({ ...program.opts<RunOptions>(), ...own }));
    });
}

function parseDuplicates(text: string): number | 'any' {
  if (text === 'any') return text;
  if (/^\d{1,2}$/.test(text)) return Number(text);
  throw new InvalidArgumentError(`expected a whole number from 0 to ${singleDecreeBoundsMax.duplicates}, or any`);
}
