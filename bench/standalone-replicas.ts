/** Three replicas of a key-value store, started with `replica`. The ports are fixed, so use a new network namespace. */
import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import type * as Library from '../src/library.js';

export type Store = {
  put(key: string, value: string): Promise<unknown>;
  /** `restartAndAwait` resolves once the follower has executed the write of this key. */
  killFollower(): Promise<{ restartAndAwait(key: string): Promise<unknown> }>;
  close(): Promise<void>;
};

const ids = [0, 1, 2];
/** Replica 0 founds the cluster, and leads it first. */
const follower = 2;

export async function startStandaloneReplicas(checkout: string): Promise<Store> {
  const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-replicas-'));
  const config = join(folder, 'config.txt');
  writeFileSync(config, ids.map((id) => `127.0.0.1 ${23_820 + id}\n`).join(''));
  const running = new Map<number, ChildProcessByStdio<null, Readable, null>>();
  /** A replica prints the commands that it executes. */
  const startAndAwait = (id: number, key: string): Promise<void> => {
    const words = [join(checkout, 'dist', 'main.js'), 'replica', `--id=${id}`, `--config=${config}`, '--app=kv'];
    const child = spawn(process.execPath, words, { cwd: folder, stdio: ['ignore', 'pipe', 'inherit'] });
    running.set(id, child);
    return new Promise((resolve) =>
      createInterface(child.stdout).on('line', (line) => line.includes(key) && resolve()),
    );
  };
  const kill = async (id: number): Promise<void> => {
    const child = running.get(id);
    if (child?.kill('SIGKILL') === true) await once(child, 'exit');
  };
  const close = async (): Promise<void> => {
    await Promise.all(ids.map(kill));
    rmSync(folder, { recursive: true, force: true });
  };
  const library: typeof Library = createRequire(import.meta.url)(join(checkout, 'dist', 'library.cjs'));
  try {
    const started = ids.map((id) => startAndAwait(id, 'all-up'));
    const client = await library.connect({ config, app: 'kv', timeoutMs: 60_000 });
    await Promise.all([client.put('all-up', '1'), ...started]);
    return {
      put: (key, value) => client.put(key, value, { timeoutMs: 3_600_000 }),
      async killFollower() {
        await kill(follower);
        return { restartAndAwait: (key) => startAndAwait(follower, key) };
      },
      close,
    };
  } catch (failure) {
    await close();
    throw failure;
  }
}
