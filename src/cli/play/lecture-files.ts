/** Files of a lecture: a figure for each step, and web pages for students. */
import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { NodeId } from '../../paxos/ballot.js';
import { slideOf } from '../../recording/diagram/slide.js';
import { nodesOfRow, slideRowsOf } from '../../recording/diagram/slide-rows.js';
import { escapeXml } from '../../recording/diagram/svg-element.js';
import { errorReason } from '../../system/system-reason.js';
import { judgeEndedTrace } from '../../sim/scenario/verdict.js';
import { createClusterView } from '../../views/cluster/cluster-view.js';
import { createEventLog } from '../../views/sentences/event-log.js';
import type { Installation } from '../basics/installation.js';
import { runPageText } from '../output/export-page.js';
import type { Lecture, LectureStep } from '../scenarios/lecture.js';

/**
 * Writes one SVG per step. Each SVG shows the events since the previous step. Returns the reason for a failure, or
 * null.
 */
export function writeFigures(folder: string, { title, steps }: Lecture): Promise<string | null> {
  const figures = steps.map((step, index) => figureOf(step, steps[index - 1]));
  // All names have the same length, so that they sort in the order of the steps.
  const digits = Math.max(2, String(steps.length).length);
  const files = figures.map((figure, index) => {
    // All figures of one run show the same nodes, so that the columns do not move from slide to slide.
    const rows = figures.filter(({ records }) => records === figure.records).flatMap((each) => each.rows);
    const slide = slideOf({ ...figure, title, nodes: new Set(rows.flatMap(nodesOfRow)) });
    return [`step-${String(index + 1).padStart(digits, '0')}.svg`, slide] as const;
  });
  return writeFiles(folder, files);
}

/**
 * Returns the diagram rows and the caption for a lecture step. The caption describes the violation that this step
 * reveals or, if there is none, the last event.
 */
function figureOf({ records, event }: LectureStep, previous: LectureStep | undefined) {
  const [run] = records;
  if (run?.kind !== 'run') throw new Error('cannot draw this lecture step: the start of its run was not recorded');
  const layout = run.preset.configuration;
  const shown = records.slice(0, event);
  const after = previous?.records === records && previous.event < event ? previous.event : 0;
  const known = judgeEndedTrace(shown.slice(0, Math.max(1, after))).violations.map(({ text }) => text);
  const violation = judgeEndedTrace(shown).violations.find(({ text }) => !known.includes(text));
  const log = createEventLog(Number.POSITIVE_INFINITY);
  const cluster = createClusterView();
  const downNodes = new Set<NodeId>();
  for (const record of shown) {
    log.fold(record);
    cluster.fold(record);
    if (record.kind === 'process' && record.event.type === 'exited') downNodes.add(record.subject);
    if (record.kind === 'step') downNodes.delete(record.node);
  }
  const lines = log.lines.filter((line) => line.event === event);
  const line = lines.findLast(({ level }) => level !== 'debug') ?? lines.at(-1);
  const lastEvent = line === undefined ? '' : `${line.label === '' ? '' : `${line.label}: `}${line.text}`;
  const caption = violation === undefined ? lastEvent : `VIOLATED ${violation.property}: ${violation.text}`;
  const rows = slideRowsOf(shown, after, layout);
  return { records, layout, downNodes, nodeViews: cluster.nodes, rows, caption, isViolation: violation !== undefined };
}

/** Writes a page for each run, and index.html with the steps. Each step links to its moment in the run. */
export async function writeHandout(
  folder: string,
  { title, steps }: Lecture,
  installation: Installation,
): Promise<string | null> {
  const runs = [...new Set(steps.map(({ records }) => records))];
  const pages: (readonly [string, string])[] = [];
  const pageOf = (records: LectureStep['records']): string => `run-${runs.indexOf(records) + 1}.html`;
  const pageSteps = steps.map(({ records, event, paragraphs }) => ({ page: pageOf(records), event, paragraphs }));
  for (const records of runs) {
    const lecture = { page: pageOf(records), steps: pageSteps };
    const page = runPageText(records, { fromMs: 0, toMs: Number.POSITIVE_INFINITY, lecture }, installation);
    if (!page.ok) return page.reason;
    pages.push([lecture.page, page.text]);
  }
  const items = pageSteps.map(({ page, event, paragraphs }) => {
    const text = paragraphs.map((paragraph) => `<p>${escapeXml(paragraph)}</p>`).join('');
    return `<li>${text}<p><a href="${page}#event-${event}">Open this moment</a></p></li>`;
  });
  const style = 'body{font:1.2em/1.5 sans-serif;max-width:40em;margin:2em auto;padding:0 1em}li{margin-bottom:2em}';
  const meta = '<meta charset="utf-8"><meta name="viewport" content="width=device-width">';
  const body = `<main>\n<h1>${escapeXml(title)}</h1>\n<ol>\n${items.join('\n')}\n</ol>\n</main>`;
  const head = `${meta}\n<title>${escapeXml(title)}</title>\n<style>${style}</style>`;
  const index = `<!doctype html>\n<html lang="en">\n${head}\n${body}\n</html>\n`;
  return writeFiles(folder, [['index.html', index], ...pages]);
}

async function writeFiles(folder: string, files: readonly (readonly [string, string])[]): Promise<string | null> {
  try {
    await makeFolders(path.resolve(folder));
    for (const [name, text] of files) await writeFile(path.join(folder, name), text);
    return null;
  } catch (error) {
    return `${folder}: cannot be written (${errorReason(error)})`;
  }
}

/** Creates a folder and its missing parents. With its option `recursive`, `mkdir` hangs on a path under /proc. */
async function makeFolders(folder: string): Promise<void> {
  if (existsSync(folder)) return;
  await makeFolders(path.dirname(folder));
  await mkdir(folder);
}
