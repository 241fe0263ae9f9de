/** The commands that save or copy what the dashboard shows. */
import { formatQuantity, formatThousands } from '../../views/words/words.js';
import { clipboardText } from '../clipboard.js';
import { diagramPartOf, finishFile, readFirstRecords, recordsToSave, saveEventLog } from '../run-saver.js';
import { longRunEventsMin } from '../state/facts.js';
import { areChartsShown, type Notice, type SaveRequest } from '../state/state.js';
import type { CommandContext } from './context.js';
import { runNowMs } from './requests.js';

export async function saveRun(context: CommandContext, asked: SaveRequest): Promise<void> {
  const { store, run, runSaver, unreportedSaves } = context;
  if (run === null) return;
  const wish: SaveRequest = asked.what === 'svg' && areChartsShown(store.state) ? { ...asked, what: 'chart' } : asked;
  const { session, userRequests } = run;
  const { timeline } = run.feed;
  const { total } = timeline;
  const isLong = total > longRunEventsMin;
  if (wish.what === 'scenario' && isLong) {
    const text =
      `This run is too long to save as a scenario (${formatThousands(total)} events). Type ":record" to save ` +
      'it as a recording.';
    store.dispatch({ type: 'say', text, tone: 'error' });
    return;
  }
  const text = 'Saving the recording. A message will appear here when the file is complete.';
  if (wish.what === 'recording' && isLong) store.dispatch({ type: 'say', text, tone: 'info' });
  const diagramPart = diagramPartOf(store);
  const save = runSaver(wish, {
    readAllRecords: (take, countMax = total) => readFirstRecords(session, Math.min(total, countMax), take),
    records: recordsToSave(wish.what, timeline, diagramPart),
    openedTarget: store.state.openedTarget,
    userRequests,
    savedAtMs: runNowMs(run),
    runningTime: timeline.timeMarks.runningTime,
    diagramPart,
    charts: { series: store.facts.traffic.series, atMs: store.facts.elapsedMs },
  });
  unreportedSaves.set(save, false);
  save.catch(() => unreportedSaves.delete(save)); // The caller reports the error.
  const { isSaved, text: told, shellCommand } = await save;
  unreportedSaves.set(save, true);
  // The screen of a run that is closing shows no notice.
  await context.pendingWork;
  if (context.isQuitting) return;
  // The command is needed in the shell, so it is printed there too.
  if (shellCommand === undefined) unreportedSaves.delete(save);
  if (isSaved && wish.what === 'preset') store.dispatch({ type: 'say-until-key', text: told, shellCommand });
  else store.dispatch({ type: 'say', text: told, tone: isSaved ? 'info' : 'error' });
}

export async function saveLog({ store, run, savePlace }: CommandContext): Promise<void> {
  const { text, isSaved } = await saveEventLog(store, run?.feed.timeline, savePlace);
  store.dispatch({ type: 'say', text, tone: isSaved ? 'info' : 'error' });
}

/** Saves the moves of the playground as a scenario. An existing file is never overwritten. */
export function saveScenario({ store, savePlace }: CommandContext, name: string): Pick<Notice, 'text' | 'tone'> {
  const { playground } = store;
  if (playground === null) return { text: 'There is nothing to save yet: play a step first.', tone: 'error' };
  const what = formatQuantity(playground.state().playedCommands.length, 'command');
  const { isSaved, text } = finishFile(savePlace(name), playground.scenarioText(), what);
  if (isSaved) playground.markSaved();
  return { text, tone: isSaved ? 'info' : 'error' };
}

export async function copyShown({ store, screen, copyText }: CommandContext): Promise<void> {
  const { text, description } = clipboardText(store);
  const told = await copyText(text, description, () => screen.copyToClipboard(text));
  store.dispatch({ type: 'say', text: told, tone: 'info' });
}
