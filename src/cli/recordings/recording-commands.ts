/** The commands that read a recording: `replay`, `check`, `why` and `export`. */
import { type Command, Option } from 'commander';
import type { CheckCourseOptions } from '../../standalone/commands/course/check-course.js';
import type { ExportOptions } from './export.js';
import { exportFormats } from '../../views/diagram/export-formats.js';
import type { Installation } from '../basics/installation.js';
import { parseAcceptors, wholeNumberParser } from '../basics/option-parsers.js';
import type { RunOptions } from '../basics/run-options.js';
import { exitWithUsageError } from '../basics/say.js';

const recordingArgument = 'a recording of a run (it may be incomplete)';

const replayHelpText = `
General options that also apply:
  --headless  print the events and the verdict
  --json      print each recorded event as a line of JSON

Examples:
  paxos-tui run3 --headless --record run3.ndjson
  paxos-tui replay run3.ndjson

Exit codes:
  the same as for the recorded run, see "paxos-tui --help"
`;

const checkHelpText = `
General options that also apply:
  --json  print the verdict, and each property with its violations, as one JSON
          object

Examples:
  paxos-tui sim run3 --seed 1 --record run3.ndjson
  paxos-tui check run3.ndjson
  paxos-tui check --course learn1 learn2 --proposed prop1 prop2
  paxos-tui check --course learn1 learn2 --proposed prop1 prop2 --acceptors 1

For a recording, paxos-tui checks the properties of Paxos. It also replays the
recorded steps, and compares the results with the recording.

Checking the output of your own Paxos (--course):
  Give the files that your learners wrote. paxos-tui checks three rules:
  1. All learners must write the same values in the same order.
  2. A learner must write only values that were proposed.
  3. Each learner must write every value that was proposed.
  paxos-tui also checks that each value is learned exactly as often as it was
  proposed, and that no file ends in the middle of a line.

  Without a quorum of acceptors, Paxos must not decide anything. So if too few
  acceptors ran (see --acceptors), the learners' files must be empty. Empty
  files are then the correct result, and give exit code 0.

Exit codes:
  0  every property holds
  1  a property is violated, or (with --course) the learners' files are wrong
  2  bad usage or input
  4  the verdict is unknown, because events are missing from the recording
  5  paxos-tui replayed the recorded steps, and got different results. This
     check applies only to recordings from the same version of paxos-tui
`;

const whyHelpText = `
General options that also apply:
  --json  print one JSON object with the votes behind each decision and any
          violations. If nothing was decided, the object says why.

Examples:
  paxos-tui sim run3 --seed 1 --record run3.ndjson
  paxos-tui why run3.ndjson      explain the last decision
  paxos-tui why run3.ndjson 0    explain decree (or slot) number 0

Exit codes:
  0  a value was decided, or the preset expects no decision
  1  a property is violated
  2  bad usage or input
  3  an expected decision was not reached
  4  the verdict is unknown, because events are missing from the recording
`;

const exportHelpText = `
General options that also apply:
  --log-level debug  add acknowledgements, heartbeats and resent messages to a
                     text diagram (--as text)

Choosing a period:
--from and --to take real times, which "why" prints. In a run of real processes
they include pauses, which the dashboard's clock leaves out.

Exporting charts:
With --as chart, you get an SVG file with a bar for each request. Above 40
requests, it has the answers, waits and lost messages over time, and a table of
what each fault cost. With --as csv, you get that table for a spreadsheet.

Exporting a web page:
With --as html, you get a web page that steps through the run. In a simulated
run, you can also kill a node on the page, and watch how the run changes. This
does not work if the run has random faults.

Examples:
  paxos-tui sim run3 --seed 1 --record run3.ndjson
  paxos-tui export run3.ndjson --as text
  paxos-tui export run3.ndjson --as html --out run3.html
  paxos-tui export run3.ndjson --as svg --out run3.svg
  paxos-tui export run3.ndjson --as chart --out run3-chart.svg
  paxos-tui export run3.ndjson --as csv --out run3.csv
  paxos-tui export run3.ndjson --as mermaid --from 10ms --to 0.1s --node p0 a1

Exit codes:
  0  the export was written
  2  bad usage or input
`;

type CheckOptions = CheckCourseOptions & { readonly junit?: true };

export function addRecordingCommands(
  program: Command,
  installation: Installation,
  setExitCode: (code: number) => void,
): void {
  program
    .command('replay')
    .description('open a recording in the dashboard')
    .argument('<file>', recordingArgument)
    .option('--evidence', 'if a property was violated, first show the events that prove it')
    .addHelpText('after', replayHelpText)
    .action(async (file: string, own: { readonly evidence?: true }) => {
      const { replayRecording } = await import('./replay.js');
      setExitCode(await replayRecording(file, { ...program.opts<RunOptions>(), ...own }, installation));
    });
  program
    .command('check')
    .description('check that a recorded run was safe, or check the output files of your own Paxos program (--course)')
    .argument('[file]', recordingArgument)
    .option('--junit', 'print a JUnit report in XML, with a test case for each property')
    .option(
      '--course <file...>',
      'check a course project: a university assignment in which students build atomic broadcast with Paxos. ' +
        'Give one file per learner, with one learned value per line',
    )
    .option('--proposed <file...>', 'with --course: what the clients proposed, one file for each client')
    .option(
      '--acceptors <n>',
      'with --course: how many acceptors ran. Examples: "2" if 2 of 3 acceptors ran, "4/5" if 4 of 5 ran ' +
        '(default: all ran)',
      parseAcceptors,
    )
    .addHelpText('after', checkHelpText)
    .action(async (file: string | undefined, options: CheckOptions) => {
      setExitCode(await runCheck(file, options, program.opts<RunOptions>()));
    });
  program
    .command('why')
    .description('explain why a value was chosen, or why none was')
    .argument('<file>', recordingArgument)
    .argument(
      '[number]',
      'which decision to explain: the number of a decree or log slot, counting from 0 (default: the last one ' +
        'decided)',
    )
    .addHelpText('after', whyHelpText)
    .action(async (file: string, decree: string | undefined) => {
      const { runWhyCommand } = await import('./why.js');
      setExitCode(await runWhyCommand(file, decree ?? null, program.opts<RunOptions>().json === true));
    });
  program
    .command('export')
    .description('draw a recording as a diagram or as charts, or write its numbers as CSV')
    .argument('<file>', recordingArgument)
    .addOption(new Option('--as <format>', 'what to write').choices(exportFormats).makeOptionMandatory())
    .option('--from <time>', 'begin at this time, counted from the start of the run: 1.2s or 350ms')
    .option('--to <time>', 'end at this time')
    .option('--node <label...>', 'draw only these nodes (such as p0 a3 a4) and the messages between them')
    .option(
      '--width <columns>',
      'with --as text: width in columns, at least 60 (default: terminal width, or 120)',
      wholeNumberParser(60, 9_999),
    )
    .option('--out <file>', 'write to this file (default: standard output)')
    .addHelpText('after', exportHelpText)
    .action(async (file: string, options: ExportOptions) => {
      const { exportRecording } = await import('./export.js');
      setExitCode(await exportRecording(file, options, program.opts<RunOptions>(), installation));
    });
}

/** Runs `check`. Returns the exit code. */
async function runCheck(
  file: string | undefined,
  { junit, ...course }: CheckOptions,
  options: RunOptions,
): Promise<number> {
  if (Object.keys(course).length === 0) {
    if (file === undefined)
      return exitWithUsageError(
        "nothing to check: give a recording file. To check your own Paxos, give the learners' files with --course " +
          "and the clients' files with --proposed",
      );
    const { checkRecording } = await import('./check.js');
    return checkRecording(file, { ...options, ...(junit === true ? { junit } : {}) });
  }
  if (file !== undefined) return exitWithUsageError('give a recording or --course, not both');
  if (junit === true)
    return exitWithUsageError('--junit works only for a recording, not with --course; use --json instead');
  return (await import('../../standalone/commands/course/check-course.js')).checkCourse(course, options.json === true);
}
