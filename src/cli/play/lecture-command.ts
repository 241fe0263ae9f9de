/** The command `lecture`: shows a lecture to a class, or writes its figures and pages. */
import type { Command } from 'commander';
import { maxOf } from '../../collections/long-lists.js';
import { formatQuantity } from '../../views/words/words.js';
import { exitCodes } from '../basics/exit-codes.js';
import type { Installation } from '../basics/installation.js';
import { isHeadless } from '../basics/output-mode.js';
import type { RunOptions } from '../basics/run-options.js';
import { exitWithUsageError, printNotice } from '../basics/say.js';
import { ownCommand } from '../../system/own-command.js';

const helpText = `
A lecture is a text file that lists steps. Each step plays a simulated run up to
a certain moment, and shows your text to the class. Press Right to continue,
Left to go back, and q to end the lecture. The run is the same every time.

Examples:
  paxos-tui lecture                   list the built-in lectures
  paxos-tui lecture duel              two proposers in a duel
  paxos-tui lecture leader            a leader that dies
  paxos-tui lecture takeover          a new leader fills the log
  paxos-tui lecture disk              acceptors that forget their promises
  paxos-tui lecture mine.txt          a lecture that you wrote
  paxos-tui lecture duel --figures ./slides
                                      save a picture of each step in ./slides
  paxos-tui lecture duel --handout ./pages
                                      save the lecture as web pages in ./pages

A lecture file looks like this:
  # Two proposers in a duel
  format 2

  run duel
  seed: 3

  until 1.p1
  Another proposer has a higher ballot.

The first line is the title. The "run" line says what to simulate: a preset, a
scenario or a broken version of Paxos. Directly below that line, you can change
settings of the preset, such as "seed: 3".

Each "until" line pauses the run. Below that line, write the text that your
students should read during the pause. For example:
  "until 2.0s"      pauses 2 seconds into the run
  "until 1.p1"      pauses when ballot 1.p1 next appears
  "until slot 7"    pauses when a value is chosen for slot 7
  "until event 92"  pauses at event number 92
  "until r0 leads"  pauses at the next fact of the form [NODE] VERB [DETAIL],
                    such as "a3 promises 1.p1", "chosen x" or "r0 crashes"
`;

type LectureOptions = { readonly figures?: string; readonly handout?: string };

export function addLectureCommand(
  program: Command,
  installation: Installation,
  setExitCode: (code: number) => void,
): void {
  program
    .command('lecture')
    .description('show a lecture step by step, or export it as slides or web pages')
    .argument('[lecture]', 'a built-in lecture or a file; leave it out to list the built-in lectures')
    .option('--figures <folder>', 'write one slide (a 16:9 SVG picture) per step to this folder')
    .option('--handout <folder>', 'write the lecture as web pages to this folder')
    .addHelpText('after', helpText)
    .action(async (name: string | undefined, own: LectureOptions) => {
      const options = program.opts<RunOptions>();
      const isWriting = own.figures !== undefined || own.handout !== undefined;
      if (name === undefined && isWriting)
        setExitCode(
          exitWithUsageError(`name the lecture that you want to export; run "${ownCommand} lecture" for a list`),
        );
      else if (name === undefined) setExitCode(await printLectures(installation, options.json === true));
      else if (isWriting || isHeadless(options)) {
        if (!isWriting && options.json === true) printNotice('a lecture has no JSON form, so --json prints its text');
        setExitCode(await writeLecture(name, own, installation));
      } else {
        const { showTarget } = await import('../dashboard/dashboard.js');
        const { readLecture } = await import('../scenarios/lecture.js');
        // The notes stay on the terminal, where they are seen when the lecture ends.
        const played = await readLecture(name, installation);
        for (const note of played.ok ? played.lecture.notes : []) printNotice(note);
        setExitCode(await showTarget({ type: 'lecture', file: name, step: 0 }, options, installation));
      }
    });
}

async function printLectures(installation: Installation, isJson: boolean): Promise<number> {
  const { listShippedLectures } = await import('../scenarios/lecture.js');
  const lectures = await listShippedLectures(installation);
  const width = maxOf(lectures.map(({ name }) => name.length));
  const lines = isJson
    ? lectures.map((lecture) => JSON.stringify(lecture))
    : [
        ...lectures.map(({ name, title }) => `${name.padEnd(width)}  ${title}`),
        '',
        `To show one, run "${ownCommand} lecture NAME".`,
      ];
  process.stdout.write(`${lines.join('\n')}\n`);
  return exitCodes.success;
}

/** Writes the requested files. If no files are requested, prints the steps. */
async function writeLecture(
  name: string,
  { figures, handout }: LectureOptions,
  installation: Installation,
): Promise<number> {
  const { readLecture } = await import('../scenarios/lecture.js');
  const played = await readLecture(name, installation);
  if (!played.ok) return exitWithUsageError(played.reason);
  const { lecture } = played;
  for (const note of lecture.notes) printNotice(note);
  if (figures === undefined && handout === undefined) {
    const { indentText, reportColumns } = await import('../output/why-lines.js');
    const steps = lecture.steps.flatMap(({ paragraphs }, index) => [
      '',
      `${index + 1}.`,
      ...paragraphs.flatMap((text, place) => [...(place === 0 ? [] : ['']), ...indentText(text, reportColumns())]),
    ]);
    process.stdout.write(`${[lecture.title, ...steps].join('\n')}\n`);
    return exitCodes.success;
  }
  const { writeFigures, writeHandout } = await import('./lecture-files.js');
  const problem =
    (figures === undefined ? null : await writeFigures(figures, lecture)) ??
    (handout === undefined ? null : await writeHandout(handout, lecture, installation));
  if (problem !== null) return exitWithUsageError(problem);
  if (figures !== undefined) printNotice(`wrote ${formatQuantity(lecture.steps.length, 'figure')} to ${figures}`);
  if (handout !== undefined)
    printNotice(`wrote the handout to the folder "${handout}"; students should open index.html`);
  return exitCodes.success;
}
