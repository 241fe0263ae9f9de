/**
 * Runs a launch script in a real bash, in a temporary folder. Its path has only stubs, which note their arguments, and
 * a few tools for text and files. Nothing is started or signalled, and `sleep` only adds to a variable.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { readRunScript } from '../../src/preset/foreign/run-script.js';

/** What a script comes to. Times are whole seconds from its first launch. */
export type Reading = {
  readonly hosts: readonly string[];
  readonly launches: readonly string[];
  readonly faults: readonly string[];
};

export function ourReading(script: string): Reading & { readonly problemLines: readonly (number | null)[] } {
  const { hostsLines, launches, faults, warnings, mistakes } = readRunScript(script);
  return {
    hosts: hostsLines.map(({ text }) => text),
    launches: launches
      .map(({ id, client, atMs }) => launchText(id, client?.value, client?.proposerIndex, atMs / 1000))
      .sort(),
    faults: faults.map(({ action, id, atMs }) => `${action} ${id} at ${atMs / 1000}`).sort(),
    problemLines: [...warnings, ...mistakes].map(({ lineNumber }) => lineNumber),
  };
}

const launchText = (id: number, value: string | undefined, proposer: number | undefined, at: number): string =>
  value === undefined ? `node ${id}` : `client ${id} with <${value}> to ${proposer} at ${at}`;

const tools = 'cat cp dirname env expr grep head mkdir mv nohup rm sed seq sort tee touch tr wc xargs'.split(' ');

const stub = `#!/bin/sh
line=; for word; do line="$line\u001f$word"; done
printf '%s\\036' "\${0##*/}\u001f$$\u001f$STUB_CLOCK$line" >> "$STUB_LOG"
`;

/** Without its built-in `kill`, bash can reach only the stub. A sleep lets the stubs before it write their notes. */
const prelude = `enable -n kill
sleep() { [[ $1 =~ ^[0-9]+$ ]] || return 1; wait; STUB_CLOCK=$((STUB_CLOCK + $1)); }
exec 9>&1
`;

const programPath = (name: string): string =>
  (process.env.PATH ?? '')
    .split(delimiter)
    .map((folder) => join(folder, name))
    .find((path) => existsSync(path)) ?? name;

export class RealBash {
  readonly #root = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));

  constructor() {
    const bin = join(this.#root, 'bin');
    mkdirSync(bin);
    for (const name of ['python3', 'kill', 'pkill', 'killall']) writeFileSync(join(bin, name), stub, { mode: 0o755 });
    for (const name of tools) symlinkSync(programPath(name), join(bin, name));
    writeFileSync(join(this.#root, 'prelude'), prelude);
  }

  close = (): void => rmSync(this.#root, { recursive: true });

  /** It returns when all of the script's jobs have closed its output. */
  read(script: string): Reading {
    const [cwd, log] = [join(this.#root, 'run'), join(this.#root, 'log')];
    rmSync(cwd, { recursive: true, force: true });
    mkdirSync(cwd);
    for (const path of [log, join(cwd, 'condriver.py'), join(cwd, 'clidriver.py')]) writeFileSync(path, '');
    writeFileSync(join(cwd, 'run.sh'), script);
    const env = {
      PATH: join(this.#root, 'bin'),
      BASH_ENV: join(this.#root, 'prelude'),
      STUB_LOG: log,
      STUB_CLOCK: '0',
    };
    const { error } = spawnSync(programPath('bash'), ['run.sh'], {
      cwd,
      env,
      stdio: ['ignore', 'pipe', 'ignore'],
      timeout: 60_000,
    });
    if (error !== undefined) throw new Error(`${error.message} in:\n${script}`);
    const hosts = existsSync(join(cwd, 'hosts.txt')) ? readFileSync(join(cwd, 'hosts.txt'), 'utf8') : '';
    return { hosts: hosts === '' ? [] : hosts.replace(/\n$/, '').split('\n'), ...eventsOf(readFileSync(log, 'utf8')) };
  }
}

type Note = { readonly name: string; readonly pid: string; readonly at: number; readonly words: readonly string[] };

/** Plays the notes of the stubs, as the system would. Within one second, launches come first. */
function eventsOf(log: string): Omit<Reading, 'hosts'> {
  const notes = log
    .split('\u001e')
    .slice(0, -1)
    .map((line): Note => {
      const [name = '', pid = '', at, ...words] = line.split('\u001f');
      return { name, pid, at: Number(at), words };
    })
    .sort((a, b) => a.at - b.at || Number(b.name === 'python3') - Number(a.name === 'python3'));
  const [launches, faults] = [new Map<number, string>(), [] as string[]];
  const [running, paused] = [new Map<number, Note>(), new Set<number>()];
  for (const note of notes) {
    if (note.name === 'python3') {
      const [driver, id, value, proposer = '0'] = note.words.filter((word, at) => at > 0 || word !== '-u');
      if (launches.has(Number(id))) faults.push(`restart ${id} at ${note.at}`);
      else
        launches.set(
          Number(id),
          launchText(Number(id), driver === 'clidriver.py' ? value : undefined, Number(proposer), note.at),
        );
      running.set(Number(id), note);
      continue;
    }
    const [, signal = 'TERM'] = /^-(?:s )?(?:SIG)?([A-Z\d]+)\b/.exec(note.words.join(' ')) ?? [];
    const action = actions[signal];
    for (const [id, launch] of running) {
      if (action === undefined || !hits(note, launch)) continue;
      if (action !== 'kill' && paused.has(id) === (action === 'pause')) continue;
      faults.push(`${action} ${id} at ${note.at}`);
      if (action === 'kill') running.delete(id);
      if (action === 'pause') paused.add(id);
      else paused.delete(id);
    }
  }
  return { launches: [...launches.values()].sort(), faults: faults.sort() };
}

/** A job of a script ignores INT and QUIT, and all processes ignore CHLD and WINCH. */
const actions: { readonly [signal: string]: string } = {
  TERM: 'kill',
  15: 'kill',
  KILL: 'kill',
  9: 'kill',
  HUP: 'kill',
  STOP: 'pause',
  CONT: 'resume',
};

function hits({ name, words }: Note, launch: Note): boolean {
  if (name === 'kill') return words.includes(launch.pid);
  if (name === 'killall') return words.includes('python3');
  return new RegExp(words.at(-1) ?? '').test(words.includes('-f') ? ['python3', ...launch.words].join(' ') : 'python3');
}
