/** Files of a lecture: a figure for each step, and web pages for students. */
import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { type Arrow, type Diagram, diagramOf } from '../../recording/diagram/diagram.js';
import { withSharedLifelines } from '../../recording/diagram/folded.js';
import { slideOf } from '../../recording/diagram/svg.js';
import { escapeXml } from '../../recording/diagram/svg-element.js';
import { errorReason } from '../../schema/system-reason.js';
import { messagePhase } from '../../views/message-words.js';
import type { Installation } from '../installation.js';
import { runPageText } from '../recordings/export-page.js';
import type { Lecture, LectureStep } from './lecture.js';

/**
 * Writes an SVG for each step, which shows the events since the previous step. Returns the reason for a failure, or
 * null.
 */
export const writeFigures = (folder: string, lecture: Lecture): Promise<string | null> =>
  writeFiles(
    folder,
    lecture.steps.map((step, index) => {
      const name = `step-${String(index + 1).padStart(2, '0')}.svg`;
      return [name, slideOf(figureOf(step, lecture.steps[index - 1]), lecture.title)];
    }),
  );

function figureOf(step: LectureStep, previous: LectureStep | undefined): Diagram {
  const { records, event } = step;
  const [run] = records;
  if (run?.kind !== 'run') throw new Error('expected a run record first');
  const shown = records.slice(0, event);
  const fromMs = previous?.records === records ? (records[previous.event]?.atMs ?? 0) : 0;
  const toMs = records[event - 1]?.atMs ?? 0;
  const diagram = withoutResends(diagramOf(run, shown, { fromMs, toMs, nodes: null }));
  return withSharedLifelines(diagram, run.preset.configuration);
}

/**
 * Simplifies a diagram. Removes these messages:
 * - resends and duplicates;
 * - messages that belong to no phase of the protocol;
 * - messages for which the trace shows neither an arrival nor a loss.
 *
 * Then removes the moments and lifelines that have become empty.
 */
function withoutResends(diagram: Diagram): Diagram {
  const sent = new Set<string>();
  const arrows = diagram.arrows.filter(({ from, to, message, isDuplicate, deliveryOutcome }) => {
    const key = JSON.stringify([from, to, message]);
    if (isDuplicate || sent.has(key) || deliveryOutcome === 'unseen') return false;
    if (messagePhase(message.type) === 'other') return false;
    sent.add(key);
    return true;
  });
  const touched = new Set(arrows.flatMap(({ sentMomentIndex, endMomentIndex }) => [sentMomentIndex, endMomentIndex]));
  const newIndexes = new Map<number, number>();
  const moments = diagram.moments.filter(({ marks }, index) => {
    const isKept = marks.length > 0 || touched.has(index);
    if (isKept) newIndexes.set(index, newIndexes.size);
    return isKept;
  });
  const indexOf = (moment: number | null): number | null => (moment === null ? null : (newIndexes.get(moment) ?? null));
  const moved = arrows.map(
    (arrow): Arrow => ({
      ...arrow,
      sentMomentIndex: indexOf(arrow.sentMomentIndex),
      endMomentIndex: indexOf(arrow.endMomentIndex),
    }),
  );
  const busy = new Set([...moments.map(({ node }) => node), ...moved.flatMap(({ from, to }) => [from, to])]);
  const lifelines = diagram.lifelines.filter(({ node }) => busy.has(node));
  return { ...diagram, moments, arrows: moved, lifelines };
}

/** Writes a page for each run, and index.html with the steps. Each step links to its moment in the run. */
export async function writeHandout(
  folder: string,
  { title, steps }: Lecture,
  installation: Installation,
): Promise<string | null> {
  const runs = [...new Set(steps.map(({ records }) => records))];
  const pages: (readonly [string, string])[] = [];
  for (const [index, records] of runs.entries()) {
    const page = runPageText(records, { fromMs: 0, toMs: Number.POSITIVE_INFINITY }, installation);
    if (!page.ok) return page.reason;
    pages.push([`run-${index + 1}.html`, page.text]);
  }
  const items = steps.map(({ records, event, text }) => {
    const address = `run-${runs.indexOf(records) + 1}.html#event-${event}`;
    return `<li><p>${escapeXml(text)}</p><p><a href="${address}">Open this moment</a></p></li>`;
  });
  const style = 'body{font:1.2em/1.5 sans-serif;max-width:40em;margin:2em auto;padding:0 1em}li{margin-bottom:2em}';
  const meta = '<meta charset="utf-8"><meta name="viewport" content="width=device-width">';
  const body = `<h1>${escapeXml(title)}</h1>\n<ol>\n${items.join('\n')}\n</ol>`;
  const head = `${meta}\n<title>${escapeXml(title)}</title>\n<style>${style}</style>`;
  const index = `<!doctype html>\n<html lang="en">\n${head}\n${body}\n</html>\n`;
  return writeFiles(folder, [['index.html', index], ...pages]);
}

async function writeFiles(folder: string, files: readonly (readonly [string, string])[]): Promise<string | null> {
  try {
    // The folder is created without the option `recursive`. With this option, `mkdir` would never return for a folder
    // in /proc.
    if (!existsSync(folder)) await mkdir(folder);
    for (const [name, text] of files) await writeFile(path.join(folder, name), text);
    return null;
  } catch (error) {
    return `${folder}: cannot be written (${errorReason(error)})`;
  }
}
