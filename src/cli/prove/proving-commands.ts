/** The commands `sim`, `scenario` and `explore`, which run Paxos in a simulated world. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import type { Installation } from '../basics/installation.js';
import { parseSeconds, wholeNumberParser } from '../basics/option-parsers.js';
import type { RunOptions, Shard, SimOptions } from '../basics/run-options.js';
import type { TypedExploreOptions } from './explore-options.js';
import type { ScenarioOptions } from './scenario.js';
import { checkedDecreeProperties, singleDecreeBoundsMax } from '../../protocols/decrees/lab/explore/bounds.js';
import { logBoundsMax, checkedLogProperties } from '../../protocols/log/lab/explore/bounds.js';
import { parseSeedRange, type SeedRange } from '../../system/seed.js';

const simHelpText = `
This command simulates a cluster. The preset describes the cluster. The seed
fixes all random choices, so you can repeat a run exactly.

Each run is checked against the properties of Paxos. A property is a rule that
must never be broken, such as "no two nodes decide different values".

General options that also apply:
  --seed <number>    seed for all random choices; the same preset and seed
                     always give the same run (default: the seed in the preset,
                     or 1)
  --set <key=value>  change a setting of the preset; may be repeated
  --json             print each event as a line of JSON, and the verdict on
                     stderr. With --seeds or --shrink, print only the result,
                     as one JSON object.
  --record <file>    save the run, for "check", "why" and "replay"
  --steps <file>     for your own protocol: replay the steps of this recording.
                     Exit code 0 says that its violation is gone, 1 that
                     it is still there, and 4 that a step cannot be replayed.
                     With --seeds, skip such steps, and then search the seeds.

Examples:
  paxos-tui sim run2 --seed 6          print every message, then the verdict
  paxos-tui sim run2 --seed 6 --swarm  the same cluster with random faults
  paxos-tui sim run2 --seeds 1..10000  ten thousand runs, one for each seed;
                                       stop at the first failure
  paxos-tui sim run2 --seeds 1..99 --quirk skips-prepare
                                       find a seed that exposes this bug
  paxos-tui sim run2 --seed 1 --swarm --quirk skips-prepare --shrink
                                       run the bug "skips-prepare" with random
                                       faults, then print only the steps that
                                       cause the failure
  paxos-tui sim replicas --set nodes.replicas=5 --seeds 1..1000 --strokes
                                       test five replicas with random steps
                                       (see "Testing with random steps")
  paxos-tui sim ./my-protocol.js --seeds 1..1000
                                       search your own protocol for a bug, and
                                       shrink it: see docs/own-protocol.md
  paxos-tui sim duel --seed 3 --json | head
                                       print the events as JSON

Random faults (--seeds, --swarm):
  Both options replace the preset's faults with random ones. Use --seeds for
  many runs, and --swarm for a single run. The random faults are:
  - Messages are lost (up to 30 %), duplicated (up to 50 %), delayed and
    reordered. Links are cut, and the network is partitioned.
  - Nodes crash, even in the middle of a step, and then restart. Some are
    paused, and some lose their disks.
  Safety is checked after every step. Then the faults stop, and a majority of
  the nodes comes back. Now the cluster is expected to make progress: it must
  decide on a value within a minute of simulated time.

Testing with random steps (--strokes):
  In this mode there is no clock and no simulated network. Instead, paxos-tui
  picks each step at random, such as "elect r1", "propose" or "restart".
  - An election can happen at any time, even while the old leader still leads.
    So these runs often test several leaders at once.
  - At the end, all messages are delivered. Every node must then finish its
    pending work.

Testing with turns (--turns):
  One node of your own protocol acts at a time, and only a bare majority hears
  it. This finds bugs that need rival leaders. For a protocol file, --seeds
  does all three kinds of run, unless you choose one. If the file exports
  nodesNeeded, it also has runs in which the other nodes stay down for good.

Exit codes:
  0    every property held, and the run ended as expected
  1    a property was violated
  2    bad usage or input
  3    the run did not end as expected; for example, nothing was decided in time
  4    the run could not be fully checked
  70   the simulator gave two different runs for the same seed
  129  the terminal was closed (SIGHUP)
  130  you pressed ctrl-c (SIGINT)
  141  the output pipe was closed
  143  another process stopped paxos-tui (SIGTERM)
`;

const scenarioHelpText = `
General options that also apply:
  --json  when listing the scenarios, print each one as a line of JSON

A scenario is a text file of commands. Below each command comes a line "----",
and then the expected output, which says what the cluster did. Lines that begin
with # are comments.

paxos-tui runs each command and compares its output with the expected output.
If the two differ, paxos-tui prints the new output and the line number. With
--write, paxos-tui saves the new output in the file.

Examples:
  paxos-tui scenario                           list the scenarios by topic, each
                                               with the rule that it shows
  paxos-tui scenario duels-end-by-backing-off  replay one of them
  paxos-tui scenario ./mine.txt --write        replay your own file, and save
                                               the output in that file

Commands for single-decree Paxos (the nodes agree on one value):
  cluster proposers=1 acceptors=3 learners=1 clients=1
                           Creates the nodes. Add quirk=NAME to run a broken
                           version of Paxos (see "paxos-tui gallery").
                           Here the proposer is p0, the acceptors are a1, a2
                           and a3, the learner is l4, and the client is c5.
  propose c5 value=x       Client c5 asks the cluster to choose the value x.
  deliver c5->p0 request   Delivers one message. Give the sender, the receiver
                           and the first words of the message.
  deliver all prepare      Delivers every prepare message in flight.
  verdict                  Says whether the run so far violated a property.

Commands for a replicated log (replicas agree on a sequence of operations):
  cluster replicas=3 joiners=1 clients=1 app=kv
                           Creates a key-value store. The replicas r0, r1 and r2
                           are members, and the "joiner" r3 may be added later.
                           The client gets the next number, so it is c4.
  lead r0 with r1,r2       Makes r0 the leader, with promises from r1 and r2.
  propose c4 value=put a x
                           Client c4 sends the operation "put a x", which stores
                           x under the key a.
  deliver everything       Delivers messages of all types, until none is left.
  campaign r2 with r1      Makes r2 start an election, and makes r1 give up on
                           the old leader. The prepare messages of r2 stay in
                           flight until you deliver them.
  applied                  Shows how far each replica has executed the log.

Commands for an atomic broadcast (learners print values in the same order):
  cluster broadcast proposers=2 acceptors=3 learners=1 clients=1 late=l1
                           Creates the nodes p1, p2, a1, a2, a3, l1 and c1.
                           With late=l1, the learner l1 stays down until the
                           command "start l1".
  lead p1 with a1,a2       Makes p1 the leader, with promises from a1 and a2.
  submit c1 value=x        Client c1 sends x to all proposers.
  deliver p1->acceptors accept
                           Delivers p1's accept message to all acceptors.
  start p1 again           Starts a second process with the same id as p1.

Other commands:
  in-flight                Lists the messages in flight.
  drop, duplicate          Drops or duplicates a message.
  inject                   Adds a message that nobody sent.
  crash, restart           Crashes or restarts a node.
  pause, resume            Pauses a node, or lets it continue.
  timers                   Lists the timers that are set.
  timer                    Fires a timer of a node.
  state                    Shows what a node has saved on its disk.
  hold-disk                Delays a node's writes to its disk, even after a
                           restart.
  sync                     Completes the writes that hold-disk delayed.
  release-disk             Completes them, and ends the delay.
  election                 Lets the nodes hold their first election.
  open-decree              Starts the next instance of Paxos.

To shorten the output of any command, put the word "quietly" before it.
The file docs/scenarios.md explains every command and setting.

Exit codes:
  0  all output is as expected
  1  some output differs from the expected output
  2  bad usage or input
`;

type SetExitCode = (code: number) => void;

export function addSimCommand(program: Command, installation: Installation, setExitCode: SetExitCode): void {
  program
    .command('sim')
    .description('simulate a cluster: show each message of one run, or test many random runs on all cores')
    .argument('[preset]', "a preset's name or file, or a .js file with your own protocol")
    .option(
      '--seeds <range>',
      'simulate one run for each seed in a range, such as 1..10000; each run has its own random faults',
      parseRange,
    )
    .option('--swarm', `replace the preset's faults with random ones (see "Random faults" below)`)
    .option(
      '--strokes',
      'pick every step at random, instead of simulating a clock and a network (see "Testing with random steps" below)',
    )
    .option('--turns', 'for your own protocol: let one node act at a time (see "Testing with turns" below)')
    .option('--small', 'for a replicated log: use a small cluster and a short log, which makes rare cases more likely')
    .option('--shrink', 'if a property is violated, shorten the run and print its steps as a scenario')
    .option('--out <file>', 'with --shrink: save the shortened run in this file')
    .option(
      '--quirk <name>',
      'run a broken version of Paxos (see "paxos-tui gallery"); repeat the option for several bugs',
      appendValue,
    )
    .option('--keep-going', 'with --seeds: continue after a failure')
    .option(
      '--repeat-every <n>',
      'with --seeds: run every n-th seed twice, to check that the result is repeatable. Use 0 for never (default: ' +
        '50)',
      wholeNumberParser(0, 999_999),
    )
    .option('--cores <n>', 'with --seeds: number of cores to use (default: all)', wholeNumberParser(1, 999_999))
    .option(
      '--shard <k/n>',
      'with --seeds: run only a part of the seeds, such as 3/8 for part 3 of 8. Use this to share the work among ' +
        'machines',
      parseShard,
    )
    .option(
      '--report <file>',
      'with --seeds: save the results to this file; after an interruption, run the same command to continue',
    )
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
    .description('list or replay scenarios: scripted runs that each show one rule of Paxos')
    .argument('[name...]', 'the scenarios to replay: built-in ones, or files of your own')
    .option('--write', 'replace the expected output in the scenario file with the actual output')
    .option('--quiet', 'print only the output that differs from the expected output')
    .addHelpText('after', scenarioHelpText)
    .action(async (names: readonly string[], own: ScenarioOptions) => {
      if (names.length === 0) {
        const { printShippedScenarios } = await import('../scenarios/shipped-scenarios.js');
        setExitCode(await printShippedScenarios(scenariosFolder, program.opts<RunOptions>().json === true));
        return;
      }
      const { playScenarios } = await import('./scenario.js');
      setExitCode(await playScenarios(names, own, scenariosFolder));
    });
}

const appendValue = (name: string, before: readonly string[] = []): readonly string[] => [...before, name];

function parseRange(text: string): SeedRange {
  const range = parseSeedRange(text);
  if ('expected' in range) throw new InvalidArgumentError(range.expected);
  return range;
}

function parseShard(text: string): Shard {
  const [, part = '', parts = ''] = /^(\d{1,6})\/(\d{1,6})$/.exec(text) ?? [];
  if (Number(part) >= 1 && Number(part) <= Number(parts)) return { part: Number(part), parts: Number(parts) };
  throw new InvalidArgumentError('expected PART/TOTAL; 3/64 splits the seeds into 64 parts and runs part 3');
}

/** Help for the command `explore`, the model checker. */
const exploreHelpText = `
This command is a model checker: it runs the nodes' real code, and tries every
order of events in a small cluster. The options limit the number of ballots and
crashes. If the search finds a violation, it prints the shortest run that leads
there. To see it find a bug, choose a broken version of Paxos with --quirk.
With a file, it explores your own protocol (see "What is explored for a file").

The size of the search:
  The number of states grows very fast with more proposers, rounds, learners,
  crashes or duplicates. To limit the search, set --states-max. In the progress
  line, "depth" is the length of the runs that are being checked, in steps.

General options that also apply:
  --json  print the result as one JSON object. It gives the bounds of the
          search, why it ended, the number of states visited, and any violation.
  --record <file>  with a file: the same as --out

What is explored for a file (see docs/protocol-reference.md):
  - Messages may arrive in any order, twice or never, unless the file assumes
    otherwise. Agreement, the invariants and the model's answers are checked.
  - Without --timers and --crash, a random search for safety violations comes
    first, for 1,000 seeds or a third of the time limit.
  - A failing run is shrunk, but a shorter one may exist.
  - The search raises its bounds on timeouts and crashes automatically, the
    cheapest first. It never raises a bound that you set. Retransmission timers
    are unlimited unless you pass --timers.
  - The search uses one core. It stops after a minute, or when it uses 2,000 MB
    or half of the memory, and reports the largest bounds that it completed.
  - It does not cover progress, clocks, pauses, or state outside the nodes, such
    as module variables. It tries only three values of host.random().
  - The order of a Set or Map is part of the state. To get far fewer states, use
    a bit mask or a sorted array instead, and keep no counters for statistics.

What is explored for basic Paxos (the nodes agree on one value):
  - The nodes are proposers, acceptors and learners. No leader is elected. Each
    proposer wants a different value.
  - Messages may arrive in any order, or get lost.
  - A node that crashes restarts from its disk at once. It may also crash
    between saving to its disk and sending its messages.
  - If two states differ only in the names of the acceptors, only one of them is
    explored (symmetry reduction).

What is explored for a replicated log (--log):
  - Every replica is an acceptor, so --acceptors sets the number of replicas.
  - Some replicas are also proposers: they try to become leader. --proposers
    sets how many. Each proposer has one client.
  - A proposer's message may arrive late, several times, or never.
  - A quorum's promises or votes arrive in one step, with no other event between
    them. This keeps the search small.
  - A rejection is never delayed: it either arrives at once or is lost.
  - If a replica asks for decisions that it missed (--catch-up), the answer
    arrives without delay.
  - A leader sends a heartbeat only to announce that a slot is decided.
  - Reads, snapshots, membership changes and cluster startup are not explored.

Examples:
  paxos-tui explore --acceptors 3 --proposers 2 --rounds 1
                                check two proposers, with one ballot each
  paxos-tui explore --crash 1 --duplicate 1 --proposers 1 --rounds 2
                                allow one crash and one duplicated message
  paxos-tui explore --quirk forgets-promise --crash 1 --out found.txt
                                find a run that exposes this bug, and save it
  paxos-tui scenario found.txt  replay the saved run
  paxos-tui explore --log --slots 2 --acceptors 3
                                check a log with two slots and three replicas
  paxos-tui explore --log --quirk claims-above-its-ballot
                                check a broken version of the replicated log
  paxos-tui explore ./my-protocol.js
                                check your own protocol for a minute
  paxos-tui explore ./my-protocol.js --timers election=2 --crash 1
                                at most two timeouts of "election", one crash

Exit codes:
  0    every state was visited, and every property holds
  1    a property is violated; a run that violates it is printed
  2    bad usage or input
  4    no violation was found, but a limit ended the search; or, for a file, the
       result is unknown
  70   paxos-tui had an internal error
  129  the terminal was closed (SIGHUP)
  130  you pressed ctrl-c (SIGINT)
  143  another process stopped paxos-tui (SIGTERM)
`;

export function addExploreCommand(program: Command, installation: Installation, setExitCode: SetExitCode): void {
  const { proposers, acceptors, learners, rounds, crashes } = singleDecreeBoundsMax;
  const { slots, catchUps } = logBoundsMax;
  program
    .command('explore')
    .description('check every reachable state of a small cluster (model checking)')
    .argument('[file]', 'a protocol of your own (default: the built-in Paxos)')
    .option('--log', 'explore a replicated log (default: basic Paxos, which agrees on one value)')
    .option(
      '--acceptors <n>',
      'number of acceptors (default: 3). With --log: number of replicas (default: 5)',
      wholeNumberParser(1, acceptors),
    )
    .option('--proposers <n>', 'number of proposers, each with its own value', wholeNumberParser(1, proposers), 2)
    .option(
      '--learners <n>',
      'number of extra nodes that are only learners (default: 0)',
      wholeNumberParser(0, learners),
    )
    .option('--rounds <n>', 'highest round that a proposer may use in its ballots', wholeNumberParser(1, rounds), 1)
    .option('--duplicate <n>', 'maximum number of duplicated messages per run, or "any" (default: 0)', parseDuplicates)
    .option(
      '--crash <n>',
      'maximum number of crashes per run (default: 0; for a file: automatic)',
      wholeNumberParser(0, crashes),
    )
    .option(
      '--timers <n>',
      'allow resending after a timeout: each timer may fire up to n times (default: 0). For a file: maximum number ' +
        'of all timeouts per run, or as NAME=n, of those of one name; may be repeated',
      (text: string, before: readonly string[] = []) => [...before, text],
    )
    .option(
      '--loss',
      'add steps that drop a message. Rarely needed: the search already covers loss by leaving messages undelivered',
    )
    .option('--slots <n>', 'with --log: number of slots to fill (default: 1)', wholeNumberParser(1, slots))
    .option(
      '--catch-up <n>',
      'with --log: how many times a replica may ask another replica for missed decisions (default: 1)',
      wholeNumberParser(0, catchUps),
    )
    .addOption(
      new Option('--only <property>', 'check only this property').choices([
        ...new Set([...checkedDecreeProperties, ...checkedLogProperties]),
      ]),
    )
    .option('--quirk <name>', 'explore a broken version of Paxos (see "paxos-tui gallery")')
    .option(
      '--states-max <n>',
      'stop the search once it has visited about this many states',
      wholeNumberParser(1, 1_000_000_000),
    )
    .option('--time-limit <seconds>', 'for a file: how long to search (default: 60)', parseSeconds)
    .option('--cores <n>', 'number of cores to use (default: all)', wholeNumberParser(1, 64))
    .option(
      '--out <file>',
      'if a run violates a property, save it to this file as a scenario; for a file, as a recording',
    )
    .addHelpText('after', exploreHelpText)
    .action(async (file: string | undefined, own: TypedExploreOptions) => {
      const { runExploreCommand } = await import('./explore.js');
      setExitCode(await runExploreCommand(file, { ...program.opts<RunOptions>(), ...own }, installation));
    });
}

function parseDuplicates(text: string): number | 'any' {
  if (text === 'any') return text;
  if (/^\d{1,2}$/.test(text)) return Number(text);
  throw new InvalidArgumentError(
    `expected a whole number from 0 to ${singleDecreeBoundsMax.duplicates}, or the word "any"`,
  );
}
