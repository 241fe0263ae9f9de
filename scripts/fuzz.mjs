/** Runs the seeded tests with fresh seeds until the time is up. The file that has had the least time goes next. */
import { randomInt } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism, constants } from 'node:os';
import path from 'node:path';
import { InvalidArgumentError, program } from 'commander';
import { readJson, repeatCommand, runTurn } from './fuzz-turn.mjs';

const knownSeedsFile = 'test/fuzz/known-seeds.json';
const seededImport = /^import [^;]*(?:\btestSeeds?\b|'fast-check')/m;
/** Bounds the memory that rounds leave behind. A new process needs several seconds to load and warm up. */
const turnMsMax = 300_000;
/** A timer cannot wait much longer. */
const minutesMax = 30_000;

const say = (text) => process.stdout.write(`${text}\n`);
const counted = (count, noun) => `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;
const clock = (ms) => `${Math.floor(ms / 60_000)}:${String(Math.floor(ms / 1_000) % 60).padStart(2, '0')}`;

program
  .name('npm run fuzz --')
  .description('Runs the seeded tests with fresh seeds, until the time is up.')
  .argument('[folders...]', 'folders or files of tests', ['test'])
  .option('--minutes <number>', 'how long to run', parseMinutes, 10)
  .option('--jobs <count>', 'how many files to run at once', parseJobs, availableParallelism())
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))
  .parse();
if (process.platform === 'win32') program.error('error: the tests need a POSIX system; use WSL');

const { minutes, jobs } = program.opts();
const budgetMs = minutes * 60_000;
const startMs = Date.now();
const untried = { spentMs: 0, testCount: null, visitedCount: 0, passedCount: 0, hasFailed: false };
// The order of the files and the first test of each are random, so that short runs do not always miss the same tests.
const targets = [...new Set(program.processedArgs[0].flatMap(seededFilesIn))]
  .map((file) => ({ ...untried, file, position: randomInt(2 ** 32) }))
  .sort((a, b) => a.position - b.position);
/** Half a file's share, which leaves time for the tests that outlast their turn. */
const turnMs = Math.min(turnMsMax, (budgetMs * jobs) / targets.length / 2);
const failures = [];

const stop = new AbortController();
setMaxListeners(jobs, stop.signal);
setTimeout(() => stop.abort(), budgetMs).unref();
for (const signal of ['SIGHUP', 'SIGINT', 'SIGTERM']) process.on(signal, () => interrupt(signal));
process.stdout.on('error', () => interrupt('SIGPIPE'));

say(`Fuzzing ${counted(targets.length, 'file')} for ${counted(minutes, 'minute')}, ${jobs} at a time.`);
await Promise.all(Array.from({ length: jobs }, takeTurns));
summarize();

function parseMinutes(text) {
  if (Number(text) > 0 && Number(text) <= minutesMax) return Number(text);
  throw new InvalidArgumentError(`Expected a number above 0 and up to ${minutesMax}, such as 10.`);
}

function parseJobs(text) {
  if (/^[1-9]\d{0,2}$/.test(text)) return Number(text);
  throw new InvalidArgumentError('Expected a whole number from 1 to 999.');
}

function seededFilesIn(folder) {
  const files = readdirSync('test', { recursive: true })
    .map((name) => `test/${name}`)
    .filter((file) => /\.test\.tsx?$/.test(file) && !path.relative(folder, file).startsWith('..'))
    .filter((file) => seededImport.test(readFileSync(file, 'utf8')));
  if (files.length === 0)
    program.error(`error: expected seeded tests in "${folder}", found none; try npm run fuzz -- --minutes 10 test/sim`);
  return files;
}

function interrupt(signal) {
  process.exitCode = 128 + constants.signals[signal];
  stop.abort();
}

function isVisited({ testCount, visitedCount }) {
  return testCount !== null && visitedCount >= testCount;
}

/** This happens if the machine lacks a tool that they need. */
function skipsSeededTests(target) {
  return isVisited(target) && target.passedCount === 0;
}

async function takeTurns() {
  while (!stop.signal.aborted) {
    const open = targets.filter((each) => !each.hasFailed && !skipsSeededTests(each));
    const [target] = open.sort((a, b) => a.spentMs - b.spentMs);
    if (target === undefined) return;
    const endMs = Date.now() + turnMs;
    // The turn is charged in advance, so that the other jobs choose other files.
    target.spentMs += turnMs;
    const onProgress = ({ passedCount }) => sayProgress(target.file, `${counted(passedCount, 'test')} so far`);
    const turn = await runTurn(target, { endMs, stop: stop.signal, onProgress });
    target.spentMs += Date.now() - endMs;
    target.position = turn.position;
    target.testCount ??= turn.testCount;
    target.visitedCount += turn.visitedCount;
    target.passedCount += turn.passedCount;
    target.hasFailed ||= turn.hasFailed;
    report(turn);
    if (turn.hasFailed) keepFailure(turn);
  }
}

function sayProgress(file, text) {
  say(`${clock(Date.now() - startMs)} of ${clock(budgetMs)}  ${file}: ${text}`);
}

function report(turn) {
  const outcome = turn.hasFailed ? 'FAILED' : `${counted(turn.passedCount, 'test')} passed`;
  sayProgress(turn.file, outcome);
  if (turn.hasFailed) say(`${turn.output}\nTo repeat it: ${repeatCommand(turn)}\n`);
  else if (turn.quietMs > 60_000)
    say(`A test was stopped after ${clock(turn.quietMs)}. To see whether it hangs: ${repeatCommand(turn)}`);
}

function keepFailure({ file, test, offset }) {
  const failure = { file, test, offset };
  failures.push(failure);
  writeFileSync(knownSeedsFile, `${JSON.stringify([...readJson(knownSeedsFile), failure], null, 2)}\n`);
}

function describe({ file, visitedCount, testCount, passedCount }) {
  return passedCount === 0 ? file : `${file}: ${visitedCount} of ${counted(testCount, 'test')}`;
}

function summarize() {
  const list = (title, lines) => lines.length > 0 && say([`\n${title}:`, ...lines.sort()].join('\n  '));
  const filesWith = (isListed) => targets.filter((each) => !each.hasFailed && isListed(each)).map(describe);
  const unreached = filesWith((each) => !isVisited(each) && each.passedCount === 0);
  const unfinished = filesWith((each) => !isVisited(each) && each.passedCount > 0);
  list('Not reached', unreached);
  list('Reached only in part', unfinished);
  list('No seeded test ran on this machine', filesWith(skipsSeededTests));
  list(`Failed, and added to ${knownSeedsFile}`, failures.map(repeatCommand));
  const passedCount = targets.reduce((sum, each) => sum + each.passedCount, 0);
  const reached = `${targets.length - unreached.length} of ${counted(targets.length, 'file')}`;
  say(`\nReached ${reached}: ${counted(passedCount, 'test')} passed, ${failures.length} failed.`);
  if (failures.length > 0) process.exitCode = 1;
  // A run that has checked nothing is no success.
  else if (passedCount === 0) process.exitCode ??= 4;
}
