/** Takes the steps of a recording as `sim --steps` does, for the dashboard to show them. */
import type { LoadedRun, ShownMoment, ShownSteps } from '../../../cli/basics/run-to-start.js';
import { asSentence } from '../../../faults/grammar/fault-command.js';
import { lacksReturn } from '../../../system/object-state/function-text.js';
import { runUserCode } from '../../../system/user-code.js';
import { type Ending, takeSteps } from '../lab/take-steps.js';
import { type Difference, differencesOf } from '../lab/step-difference.js';
import { differenceNames, differenceWords, placeOf } from './difference-words.js';
import { searchAdvice } from './sim-steps.js';
import { momentsOf } from './step-texts.js';
import type { LoadedProtocol } from './load-protocol.js';
import { loadSchedule } from './load-steps.js';
import { userCodeOf } from './user-code.js';

export async function takeStepsToShow(name: string, loaded: LoadedProtocol, recording: string): Promise<LoadedRun> {
  const { protocol } = loaded;
  const read = await loadSchedule(recording, protocol);
  if (!read.ok) return read;
  const { schedule } = read;
  const taken = takeSteps({ protocol, name, watchdog: runUserCode, lacksReturn }, schedule);
  const { run, recordCounts, ending, text, notes } = taken;
  const [start] = run.records;
  if (start?.kind !== 'run') return { ok: false, reason: `${name}: ${text}` };
  // The steps have the times of the nodes' clocks, without slow motion.
  const preset = { ...start.preset, pace: 'full' } as const;
  // The last record ends the run, and belongs to no step.
  const counts = recordCounts.map((count) => Math.min(count, run.records.length - 1));
  const remarks = [...notes, ...run.warnings];
  const differences = differencesOf(protocol, schedule, taken);
  const wordsOf = (difference: Difference): string => differenceWords(difference, run.configuration);
  const changes = differences.map((each) => asSentence(`${placeOf(each)}: ${wordsOf(each)}`));
  const marked = (moment: ShownMoment): ShownMoment => {
    const found = differences.find(({ number }) => number !== null && number === moment.number);
    if (found === undefined) return moment;
    return { ...moment, text: `${asSentence(`${differenceNames[found.kind]}: ${wordsOf(found)}`)} ${moment.text}` };
  };
  const next = searchAdvice(name, recording, protocol, schedule, taken);
  const takenSteps: ShownSteps = {
    recording,
    records: run.records,
    startCount: counts[0] ?? 0,
    moments: momentsOf(run, schedule.steps, counts).map(marked),
    firstChange: changes.at(-1) ?? null,
    total: schedule.steps.length,
    ending: {
      word: endingWords(ending, recordCounts.length),
      text: [...[text, ...remarks].map(asSentence), ...(next === null ? [] : [`Next, ${next}`])].join(' '),
    },
    userCodeAfter: ({ records, count }) =>
      userCodeOf(loaded, preset, runUserCode, { records: records.slice(0, count), clientWaits: schedule.clientWaits }),
  };
  return { ok: true, preset, takenSteps };
}

const endingWords = (ending: Ending, nextStep: number): string =>
  ({
    'still there': 'At the end, the failure is still there',
    'another failure': 'At the end, there is another failure',
    gone: 'At the end, no failure is left',
    'not taken': `Step ${nextStep} cannot be replayed`,
    unknown: 'The result is unknown',
  })[ending];
