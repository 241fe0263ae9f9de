/**
 * Draws README's pictures: runs the built program in a pseudo-terminal, presses keys, and renders the emulator's cells
 * as SVG. `npm run picture` writes docs/screen.svg, which moves, docs/play.svg, and the web pages beside them.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import pty from '@lydell/node-pty';
import xterm from '@xterm/headless';
import { frameOf, svgOf } from './terminal-svg.mjs';

const program = fileURLToPath(new URL('../dist/main.js', import.meta.url));
const frameMs = 100;

function open(words, columns, rows) {
  const terminal = new xterm.Terminal({ cols: columns, rows, allowProposedApi: true });
  const env = { ...process.env, FORCE_COLOR: '2', PAXOS_TUI_BACKGROUND: 'dark' };
  const child = pty.spawn(process.execPath, [program, ...words], { cols: columns, rows, name: 'xterm-256color', env });
  const ended = new Promise((resolve) => child.onExit(resolve));
  child.onData((data) => terminal.write(data));
  // A frame may arrive in several pieces. It is incomplete between the two marks of synchronized output (mode 2026).
  let isWhole = true;
  for (const [final, ends] of [
    ['h', false],
    ['l', true],
  ]) {
    terminal.parser.registerCsiHandler({ prefix: '?', final }, (numbers) => {
      if (numbers.includes(2026)) isWhole = ends;
      return false;
    });
  }
  const text = () =>
    Array.from({ length: rows }, (_, row) => terminal.buffer.active.getLine(row)?.translateToString() ?? '').join('\n');
  /** Resolves when the screen shows `pattern`. The screen is checked after each write to the emulator. */
  const shows = (pattern) =>
    new Promise((resolve) => {
      const look = () => {
        if (!isWhole || !pattern.test(text())) return;
        listener.dispose();
        resolve();
      };
      const listener = terminal.onWriteParsed(look);
      look();
    });
  /** Types as a person does, so that a viewer can follow. */
  const type = async (keys) => {
    for (const key of keys) {
      child.write(key);
      await sleep(350);
    }
  };
  const press = async (key, restMs = 1_500) => {
    child.write(key);
    await sleep(restMs);
  };
  const pressUntil = async (key, pattern, restMs) => {
    for (let presses = 0; !pattern.test(text()); presses++) {
      if (presses === 30) throw new Error(`the screen did not come to show ${pattern}:\n${text()}`);
      await press(key, restMs);
    }
  };
  /** Keeps a frame at a fixed rate, until the returned function is called. That returns the frames. */
  const film = () => {
    const frames = [{ atMs: 0, elements: frameOf(terminal) }];
    const startMs = performance.now();
    const timer = setInterval(() => {
      const atMs = frameMs * Math.round((performance.now() - startMs) / frameMs);
      if (isWhole && atMs > frames.at(-1).atMs) frames.push({ atMs, elements: frameOf(terminal) });
    }, frameMs);
    return () => {
      clearInterval(timer);
      return frames;
    };
  };
  const quit = () => {
    child.write('qy');
    return ended;
  };
  return { terminal, child, shows, type, press, pressUntil, film, quit };
}

function save(name, svg) {
  const output = fileURLToPath(new URL(name, import.meta.url));
  writeFileSync(output, svg);
  process.stdout.write(`${output}: ${Math.round(Buffer.byteLength(svg) / 1000)} kB\n`);
}

// A reworded screen would otherwise make the waits below last for ever.
setTimeout(() => {
  throw new Error('a screen did not show the text that this script waits for');
}, 180_000).unref();

// The README's moving picture is the experiment of run2. Only a3 votes for tea, and its proposer dies. The user proposes
// milk, and the next proposer must adopt tea.
const [right, down, backspace] = ['\u001b[C', '\u001b[B', '\u007f'];
const run = open(['run2', '--seed', '1'], 116, 34);
await run.shows(/DECIDED.*all (?:learners and clients )?know/);
await run.type('JZ');
await run.shows(/PAUSED/);
const stopFilm = run.film();
await run.type('ptea\r');
await run.pressUntil(right, /proposes tea/);
await run.pressUntil(down, /Enter deliver/, 300);
for (const key of ['\r', backspace, backspace, 'X']) await run.press(key);
await run.pressUntil(down, /X kill a5/, 300);
await run.press('X');
await run.type('pmilk\r');
await run.pressUntil(right, /must propose tea, not milk/);
await sleep(3_000);
await run.pressUntil(right, /CHOSEN tea/);
const frames = stopFilm();
save('./screen.svg', svgOf(run.terminal, frames, frames.at(-1).atMs + 2_500));
await run.quit();

const play = open(['play', 'case-1'], 120, 34);
for (let step = 1; step <= 16; step++) {
  await play.shows(new RegExp(`step ${step} of`));
  play.child.write(right);
}
await play.shows(/step 17 of/);
// The messages of the last move come to rest.
await sleep(1_000);
save('./play.svg', svgOf(play.terminal, [{ atMs: 0, elements: frameOf(play.terminal) }]));
await play.quit();

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-pages-'));
const recording = path.join(folder, 'run.ndjson');
const pageFile = (name) => fileURLToPath(new URL(`./${name}.html`, import.meta.url));
const command = (...words) =>
  execFileSync(process.execPath, [program, ...words], { stdio: ['ignore', 'ignore', 'inherit'] });
for (const [name, ...words] of [
  ['run2', 'run2'],
  // The first leader is killed when its value is already chosen, and the next leader finds that value.
  ['replicas', 'replicas', '--set', 'faults=[{at: 213ms, kill: 0}]'],
]) {
  command('sim', ...words, '--record', recording);
  command('export', recording, '--as', 'html', '--out', pageFile(name));
}
command('play', 'case-1', '--as', 'html', '--out', pageFile('play'));
rmSync(folder, { recursive: true });
