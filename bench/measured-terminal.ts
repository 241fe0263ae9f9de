/** Runs a program in a pseudo-terminal, and measures its output and the latency of its keys. */
import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const frameEnd = '\u001b[?2026l';
/** Is no multiple of the time between two frames, so that keys meet every phase of a frame. */
const keyGapMs = 83;

export type MeasuredTerminal = ReturnType<typeof openTerminal>;

/** Only changed cells are written, so it takes an emulator to know what the screen shows. */
export function openTerminal(root: string, args: readonly string[], size: { cols: number; rows: number }) {
  const require = createRequire(join(root, 'package.json'));
  const pty: typeof import('@lydell/node-pty') = require('@lydell/node-pty');
  const xterm: typeof import('@xterm/headless') = require('@xterm/headless');
  const emulator = new xterm.Terminal({ ...size, allowProposedApi: true });
  const { NO_COLOR: _, ...env } = process.env;
  const child = pty.spawn(process.execPath, [...args], { ...size, name: 'xterm-256color', env });
  const exited = new Promise<void>((resolve) => child.onExit(() => resolve()));
  const written = { bytes: 0, frames: 0 };
  let onDrawn: ((arrivedAtMs: number) => void) | null = null;
  child.onData((data) => {
    const arrivedAtMs = performance.now();
    written.bytes += Buffer.byteLength(data);
    written.frames += data.split(frameEnd).length - 1;
    emulator.write(data, () => onDrawn?.(arrivedAtMs));
  });
  const screen = (): string =>
    Array.from({ length: size.rows }, (_, y) => emulator.buffer.active.getLine(y)?.translateToString(true)).join('\n');

  /** Presses the keys. Returns the milliseconds until the output that puts `text` on the screen has arrived. */
  const answerTo = (keys: string, text: string | RegExp, waitMaxMs = 60_000): Promise<number> =>
    new Promise((resolve, reject) => {
      const pressedAtMs = performance.now();
      const timer = setTimeout(() => {
        child.kill('SIGTERM');
        reject(new Error(`the screen never showed "${text}":\n${screen()}`));
      }, waitMaxMs);
      onDrawn = (arrivedAtMs) => {
        if (!(typeof text === 'string' ? screen().includes(text) : text.test(screen()))) return;
        onDrawn = null;
        clearTimeout(timer);
        resolve(arrivedAtMs - pressedAtMs);
      };
      onDrawn(pressedAtMs);
      child.write(keys);
    });

  return {
    pid: child.pid,
    written,
    screen,
    answerTo,
    press: (keys: string): void => child.write(keys),
    /**
     * Kills a node, and waits until its card says so: in its frame or behind its name, as a word or a mark. Neither
     * "killing…" counts, nor a sentence such as "r2 is killed".
     */
    killLatencyMs: (label: string, waitMaxMs?: number): Promise<number> =>
      answerTo(
        `:kill ${label}\r`,
        new RegExp(`\\[0 Cluster\\](?:.*\\n│)+.*(?:[╭┏] ${label} [^╮┓\\n]*killed [╮┓]|[ ›]${label} +(?:killed|✕))`),
        waitMaxMs,
      ),
    /** Switches between the table and the picture, which changes most of the screen, and ends on the picture. */
    async keyLatenciesMs(count: number, waitMaxMs?: number): Promise<readonly number[]> {
      const latencies: number[] = [];
      while (latencies.length < count) {
        for (const [key, title] of [
          ['1', '[1 Table]'],
          ['0', '[0 Cluster]'],
        ] as const) {
          latencies.push(await answerTo(key, title, waitMaxMs));
          await sleep(keyGapMs);
        }
      }
      return latencies;
    },
    /** Types `text`, which the screen repeats behind `prefix`. */
    async typingLatenciesMs(prefix: string, text: string): Promise<readonly number[]> {
      const latencies: number[] = [];
      for (const key of text) {
        latencies.push(await answerTo(key, prefix + text.slice(0, latencies.length + 1)));
        await sleep(keyGapMs);
      }
      return latencies;
    },
    /** Waits for the program to exit, and returns what it has left on the screen. */
    async finalScreen(): Promise<string> {
      await exited;
      await new Promise<void>((resolve) => emulator.write('', resolve));
      return screen();
    },
    close(signal = 'SIGTERM'): Promise<void> {
      child.kill(signal);
      return exited;
    },
  };
}

/** A process and all its descendants. */
export function familyOf(pid: number): readonly number[] {
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? [];
  return [pid, ...children.flatMap((child) => familyOf(Number(child)))];
}

/** The resident memory of a process: now (VmRSS), or at its peak (VmHWM). */
export function residentMBOf(pid: number, field: 'VmRSS' | 'VmHWM'): number {
  return Number(new RegExp(`${field}:\\s*(\\d+)`).exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1_024;
}

/** The processor time of all threads of a process. */
export function cpuMsOf(pid: number): number {
  return readdirSync(`/proc/${pid}/task`)
    .map((task) => threadMsOf(pid, task))
    .reduce((sum, ms) => sum + ms, 0);
}

function threadMsOf(pid: number, task: string): number {
  try {
    return Number.parseInt(readFileSync(`/proc/${pid}/task/${task}/schedstat`, 'utf8'), 10) / 1e6;
  } catch {
    return 0; // The thread has just ended, as the watchdog of a user's code does after each call.
  }
}
