/** What each picture of the manual shows: the commands and keys that lead to it. */
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { openTerminal } from './terminal-driver.mjs';

/**
 * @typedef {(file: string, content: string | Buffer) => void} Save
 * @typedef {(folder: string, save: Save, isSimulated?: boolean) => Promise<void> | void} Draw Works in an empty folder.
 * @typedef {(terminal: ReturnType<typeof openTerminal>, save: Save) => Promise<void>} Script
 */

const program = path.join(import.meta.dirname, '../dist/main.js');
const [down, right, backspace] = ['\u001b[B', '\u001b[C', '\u007f'];
/** The time in which moving messages come to rest, and the log catches up with the picture. */
const settleMs = 1_500;
/** @param {string} value */
const allKnow = (value) => new RegExp(`DECIDED ${value}.*all (?:learners and clients )?know`);

/** @type {readonly { files: readonly string[], draw: Draw }[]} */
export const scenes = [
  { files: ['screen.svg'], draw: inCluster('run2', 116, 34, adoptTea) },
  { files: ['caption.svg'], draw: inCluster('adopt', 80, 24, readCaption) },
  { files: ['columns.svg'], draw: inCluster('run2', 116, 28, compareAcceptors) },
  { files: ['dashboard.svg', 'no-quorum.svg', 'node-log.svg'], draw: inCluster('run3', 110, 34, loseQuorum) },
  { files: ['diagram.svg'], draw: inCluster('run3', 120, 36, openDiagram) },
  { files: ['new-leader.svg', 'log-viewer.svg'], draw: inCluster('replicas', 120, 36, killLeader) },
  { files: ['requests.svg', 'loss-charts.svg'], draw: inCluster('replicas', 100, 30, measureLoss) },
  { files: ['charts.svg'], draw: inCluster('replicas', 100, 30, chartFaults) },
  { files: ['play.svg'], draw: inTerminal('play case-1', 120, 34, playCase) },
  { files: ['question.svg', 'answer.svg'], draw: inTerminal('tour 6', 100, 28, answerForCal) },
  { files: ['lecture.svg', 'slide.svg'], draw: giveLecture },
  { files: ['export.svg', 'run2.html', 'replicas.html', 'play.html'], draw: exportRuns },
  { files: ['web-page.png'], draw: openInBrowser },
];

/**
 * Only a5 votes for tea, and its proposer dies. The user proposes milk, and the next proposer must adopt tea.
 * @type {Script}
 */
async function adoptTea({ shows, press, type, film }, save) {
  const step = async (key, result) => {
    await press(key, result);
    await sleep(settleMs);
  };
  await shows(allKnow(''));
  // The losing proposers' last messages must arrive first, or they would take up a step.
  await sleep(8_000);
  await press('JZ', /PAUSED/);
  const stopFilm = film();
  await type('ptea', 350);
  await step('\r', /asks p0 for tea/);
  await step(right, /p0 wants tea/);
  await step(right, /a3, a4 and a5 promise/);
  await step(right, /proposes tea/);
  await type(Array(2).fill(down), 300);
  await step(down, /p0 to a5: accept/);
  await step('\r', /a5 votes for tea/);
  await step(backspace, /7 messages wait/);
  await step(backspace, /6 messages wait/);
  await step('X', /r restart p0/);
  await type(Array(3).fill(down), 300);
  await shows(/X kill a3/);
  await step('X', /r restart a3/);
  await type('pmilk', 350);
  await step('\r', /asks p1 for milk/);
  await step(right, /p1 wants milk/);
  await step(right, /(?:promised 1\.p1.*){2}/s);
  await step(right, /must propose tea, not milk/);
  await sleep(3_000);
  await step(right, /CHOSEN tea/);
  save('screen.svg', stopFilm());
}

/**
 * The steps of getting-started.md in run3, key for key.
 * @type {Script}
 */
async function loseQuorum({ shows, press, screenshot }, save) {
  await shows(allKnow(''));
  await sleep(settleMs);
  save('dashboard.svg', screenshot());
  await press(down, /X kill a1/);
  await press('X', /2 of 3 acceptors up/);
  await press('ptea\r', allKnow('tea'));
  await press(down, /X kill a2/);
  await press('X', /1 of 3 acceptors up/);
  await press('pmilk\r', /BLOCKED milk +no quorum.*promises ○ ○ ●/s);
  await sleep(settleMs);
  save('no-quorum.svg', screenshot());
  await press('r', allKnow('milk'));
  await press('l100\r', /100 ?%/);
  await press('pcoffee\r', /BLOCKED coffee/);
  await press('o', /Log of a2.*is lost.*resends/s);
  await sleep(settleMs);
  save('node-log.svg', screenshot());
  await press('H', /DECIDED coffee/);
}

/** @type {Script} */
async function readCaption({ shows, screenshot }, save) {
  await shows(/ 3\/4 .*\n PAUSED/);
  save('caption.svg', screenshot());
}

/** @type {Script} */
async function compareAcceptors({ shows, press, screenshot }, save) {
  await shows(allKnow(''));
  await press(down.repeat(3), /X kill a3/);
  await press('TO', /\[O Columns/);
  await sleep(settleMs);
  save('columns.svg', screenshot());
}

/** @type {Script} */
async function openDiagram({ shows, press, screenshot }, save) {
  await shows(allKnow(''));
  await press('5', /\[5 Diagram\]/);
  await sleep(settleMs);
  save('diagram.svg', screenshot());
}

/**
 * The steps of getting-started.md in replicas.
 * @type {Script}
 */
async function killLeader({ shows, press, screenshot }, save) {
  await shows(/DECIDED delete A.*got ok.*X kill r0/s);
  await press('X', /DECIDED.*r[12] leads/);
  await press('pput B 1\r', /DECIDED put B 1/);
  await sleep(settleMs);
  save('new-leader.svg', screenshot());
  await press('r', /3 of 3 replicas up/);
  await shows(/(?:executed 0\.\.4.*){3}/s);
  await press(down, /X kill r1/);
  await press('o', /Log of r1.*put B 1/s);
  await sleep(settleMs);
  save('log-viewer.svg', screenshot());
}

/**
 * The last two steps of getting-started.md, key for key.
 * @type {Script}
 */
async function measureLoss({ shows, press, screenshot }, save) {
  const periodMs = 10_000;
  await shows(/DECIDED delete A.*got ok.*X kill r0/s);
  await press('X', /DECIDED.*r[12] leads/);
  await press('pput B 1\r', /DECIDED put B 1/);
  await press('r', /3 of 3 replicas up/);
  await shows(/(?:executed 0\.\.4.*){3}|catches up/s);
  await press('6', /r0 restarted/);
  await sleep(settleMs);
  save('requests.svg', screenshot());
  await press('+', /4x slow/);
  await press('+', /full speed/);
  await press('b', /load 16/);
  await sleep(periodMs);
  await press('L20\r', /\d:\d\d +loss 20%/);
  await sleep(periodMs);
  save('loss-charts.svg', screenshot());
}

/** @type {Script} */
async function chartFaults({ shows, press, screenshot }, save) {
  const periodMs = 8_000;
  await shows(/DECIDED.*r0 leads/);
  await press('+', /4x slow/);
  await press('+', /full speed/);
  await press('T', /\? help/);
  await press('b6', /load 16/);
  await sleep(periodMs);
  await press('X', /r0 killed/);
  await sleep(periodMs);
  await press(':loss 20%\r', /\d +loss 20%/);
  await sleep(periodMs);
  save('charts.svg', screenshot());
}

/** @type {Script} */
async function playCase({ shows, press, screenshot }, save) {
  await shows(/step 1 of/);
  for (let step = 2; step <= 17; step++) await press(right, new RegExp(`step ${step} of`));
  await sleep(settleMs);
  save('play.svg', screenshot());
}

/**
 * The example of practice.md, key for key.
 * @type {Script}
 */
async function answerForCal({ shows, press, screenshot }, save) {
  await shows(/voted +Barbie/);
  await press(`${down}${down}p\r${right}Q${right}`, /Which value do you propose.*1 "Casablanca"/s);
  save('question.svg', screenshot());
  await press('1', /Wrong: "Casablanca"/);
  save('answer.svg', screenshot());
}

/** @type {Draw} */
async function giveLecture(folder, save) {
  const page = readFileSync(path.join(import.meta.dirname, '../docs/lectures.md'), 'utf8');
  writeFileSync(path.join(folder, 'talk.txt'), /```text talk\.txt\n(.*?)```/s.exec(page)[1]);
  run(folder, 'lecture talk.txt --figures slides');
  save('slide.svg', readFileSync(path.join(folder, 'slides/step-02.svg')));
  await inTerminal('lecture talk.txt', 110, 28, async ({ shows, press, screenshot }) => {
    await shows(/1 of 2/);
    await press(right, /killed.*2 of 2/s);
    await sleep(settleMs);
    save('lecture.svg', screenshot());
  })(folder, save);
}

/** @type {Draw} */
function exportRuns(folder, save) {
  run(folder, 'sim run3 --record run3.ndjson');
  save('export.svg', run(folder, 'export run3.ndjson --as svg --node p0 a1 a2 a3'));
  run(folder, 'sim run2 --record run2.ndjson');
  save('run2.html', run(folder, 'export run2.ndjson --as html'));
  // The first leader is killed when its value is already chosen, and the next leader finds that value.
  run(folder, 'sim replicas --record replicas.ndjson --set', 'faults=[{at: 213ms, kill: 0}]');
  save('replicas.html', run(folder, 'export replicas.ndjson --as html'));
  save('play.html', run(folder, 'play case-1 --as html'));
}

/** @type {Draw} */
function openInBrowser(folder, save) {
  const browsers = ['chromium', 'chromium-browser', 'google-chrome'];
  const browser = browsers.find((name) => spawnSync(name, ['--version']).status === 0);
  if (browser === undefined) throw new Error(`web-page.png needs one of ${browsers.join(', ')} on the PATH`);
  run(folder, 'sim run3 --record run3.ndjson');
  run(folder, 'export run3.ndjson --as html --out run3.html');
  const offline = ['--disable-background-networking', '--disable-component-update', '--disable-sync', '--no-first-run'];
  // Chromium refuses to start as root unless its sandbox is off.
  const sandbox = process.getuid?.() === 0 ? ['--no-sandbox'] : [];
  const still = ['--window-size=1200,900', '--force-prefers-reduced-motion', '--virtual-time-budget=5000'];
  const options = [
    '--headless',
    `--user-data-dir=${folder}`,
    '--screenshot=page.png',
    ...offline,
    ...sandbox,
    ...still,
  ];
  const address = `${pathToFileURL(path.join(folder, 'run3.html'))}#event-85`;
  execFileSync(browser, [...options, address], { cwd: folder, stdio: 'pipe' });
  save('web-page.png', readFileSync(path.join(folder, 'page.png')));
}

/** @type {(preset: string, columns: number, rows: number, script: Script) => Draw} */
function inCluster(preset, columns, rows, script) {
  return (folder, save, isSimulated) =>
    inTerminal(`${preset} --seed 1${isSimulated ? ' --sim' : ''}`, columns, rows, script)(folder, save);
}

/** @type {(line: string, columns: number, rows: number, script: Script) => Draw} */
function inTerminal(line, columns, rows, script) {
  return async (folder, save) => {
    const terminal = openTerminal([program, ...line.split(' ')], { columns, rows, folder });
    try {
      await script(terminal, save);
    } finally {
      await terminal.close();
    }
  };
}

/** @type {(folder: string, line: string, ...wordsWithSpaces: string[]) => Buffer} */
function run(folder, line, ...wordsWithSpaces) {
  const words = [program, ...line.split(' '), ...wordsWithSpaces];
  return execFileSync(process.execPath, words, { cwd: folder, stdio: 'pipe', maxBuffer: 2 ** 26 });
}
