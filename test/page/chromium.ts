/** Controls a headless Chromium through its DevTools protocol. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import WebSocket from 'ws';
import { within } from '../waiting.js';

export const chromiumPath: string | null =
  ['chromium', 'chromium-browser', 'google-chrome']
    .map((name) => spawnSync('sh', ['-c', `command -v ${name}`], { encoding: 'utf8' }).stdout.trim())
    .find((found) => found !== '' && canStart(found)) ?? null;

/** A user's Chromium may be a snap, which cannot read our files, or lack the permissions for its sandbox. */
function canStart(program: string): boolean {
  if (process.getuid?.() === 0) return true;
  const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-chromium-'));
  const page = path.join(folder, 'page.html');
  writeFileSync(page, '<p>readable</p>');
  const words = ['--headless', '--disable-background-networking', `--user-data-dir=${folder}`, '--dump-dom', page];
  const { stdout } = spawnSync(program, words, { encoding: 'utf8', timeout: 60_000 });
  rmSync(folder, { recursive: true, force: true, maxRetries: 10 });
  return stdout?.includes('<p>readable</p>') === true;
}

export type Browser = {
  /** Opens a file, and waits until its page has started. */
  open(file: string, hash?: string): Promise<void>;
  /** Sends a command of the DevTools protocol. */
  send<Result>(method: string, params?: object): Promise<Result>;
  evaluate(expression: string): Promise<unknown>;
  press(key: string): Promise<void>;
  /** Clicks with the mouse on the middle of the element that the expression finds. */
  click(expression: string): Promise<void>;
  /** Sets the size of the window, and whether it asks for dark colours. */
  setWindow(window: { readonly width: number; readonly height: number; readonly isDark: boolean }): Promise<void>;
  /** Waits until the expression is true in the page. */
  until(expression: string): Promise<void>;
  /** Exceptions and log entries of the page, such as requests that its content security policy blocked. */
  readonly problems: readonly string[];
  /** The address of every request, also of the page itself. */
  readonly requests: readonly string[];
  close(): Promise<void>;
};

const waitMaxMs = 60_000;

type Reply = { readonly id?: number; readonly method?: string; readonly result?: unknown; readonly params?: unknown };

export async function startChromium(program: string): Promise<Browser> {
  const profile = mkdtempSync(path.join(tmpdir(), 'paxos-tui-chromium-'));
  const offline = ['--disable-background-networking', '--disable-component-update', '--disable-sync', '--no-first-run'];
  // Chromium refuses to start as root unless its sandbox is off.
  const sandbox = process.getuid?.() === 0 ? ['--no-sandbox'] : [];
  const options = ['--headless=new', '--disable-gpu', '--remote-debugging-port=0', ...offline, ...sandbox];
  const child = spawn(program, [...options, `--user-data-dir=${profile}`, '--window-size=1280,720', 'about:blank'], {
    stdio: ['ignore', 'ignore', 'pipe'],
    // Chromium leaves a folder there when it is ended by a signal.
    env: { ...process.env, TMPDIR: profile },
  });
  // 'close' also waits for Chromium's child processes, which share its stderr and keep writing to the profile.
  const exit = once(child, 'close');
  let told = '';
  const listening = new Promise<string>((resolve, reject) => {
    child.stderr.on('data', (chunk) => {
      told += chunk;
      const [, host] = /ws:\/\/([\d.]+:\d+)\//.exec(told) ?? [];
      if (host !== undefined) resolve(host);
    });
    void exit.then(() => reject(new Error(`Chromium ended: ${told}`)));
  });
  const address = await within(listening, { wanted: "Chromium's address", seen: () => told });
  const targets = (await (await fetch(`http://${address}/json`)).json()) as readonly Record<string, string>[];
  const socket = new WebSocket(targets.find(({ type }) => type === 'page')?.webSocketDebuggerUrl ?? '');
  await once(socket, 'open');
  const replies = new Map<number, (result: unknown) => void>();
  const problems: string[] = [];
  const requests: string[] = [];
  let newestId = 0;
  socket.on('message', (data) => {
    const { id, method, result, params } = JSON.parse(String(data)) as Reply;
    if (id !== undefined) replies.get(id)?.(result);
    if (method === 'Runtime.exceptionThrown' || method === 'Log.entryAdded') problems.push(JSON.stringify(params));
    if (method === 'Network.requestWillBeSent') requests.push((params as { request: { url: string } }).request.url);
  });
  const send = <Result>(method: string, params: object = {}): Promise<Result> =>
    within(
      new Promise((resolve) => {
        replies.set(++newestId, resolve as (result: unknown) => void);
        socket.send(JSON.stringify({ id: newestId, method, params }));
      }),
      { wanted: `the reply to ${method} ${JSON.stringify(params).slice(0, 200)}`, seen: () => problems },
    );
  for (const domain of ['Runtime', 'Log', 'Page', 'Network']) await send(`${domain}.enable`);
  const evaluate = async (expression: string): Promise<unknown> => {
    const options = { expression, awaitPromise: true, returnByValue: true };
    return (await send<{ readonly result?: { readonly value?: unknown } }>('Runtime.evaluate', options)).result?.value;
  };
  const until = async (expression: string): Promise<void> => {
    const deadline = Date.now() + waitMaxMs;
    const inNextFrame = `new Promise(requestAnimationFrame).then(() => Boolean(${expression}))`;
    while ((await evaluate(inNextFrame)) !== true) {
      if (Date.now() > deadline) throw new Error(`waited in vain for ${expression}; problems: ${problems.join('\n')}`);
    }
  };
  return {
    problems,
    requests,
    send,
    evaluate,
    until,
    async open(file, hash = '') {
      await send('Page.navigate', { url: 'about:blank' });
      await send('Page.navigate', { url: `file://${file}${hash}` });
      await until("document.documentElement.dataset['openedMs'] !== undefined");
    },
    async press(key) {
      const event = { key, ...(key.length === 1 ? { text: key } : {}) };
      await send('Input.dispatchKeyEvent', { type: 'keyDown', ...event });
      await send('Input.dispatchKeyEvent', { type: 'keyUp', ...event });
    },
    async click(expression) {
      const middle = await evaluate(`(({ x, y, width, height }) => ({ x: x + width / 2, y: y + height / 2 }))(
        ${expression}.getBoundingClientRect())`);
      if (middle === undefined) throw new Error(`there is nothing to click at ${expression}`);
      for (const type of ['mousePressed', 'mouseReleased'])
        await send('Input.dispatchMouseEvent', { type, ...(middle as object), button: 'left', clickCount: 1 });
    },
    async setWindow({ width, height, isDark }) {
      await send('Emulation.setDeviceMetricsOverride', { width, height, deviceScaleFactor: 1, mobile: width < 600 });
      const features = [{ name: 'prefers-color-scheme', value: isDark ? 'dark' : 'light' }];
      await send('Emulation.setEmulatedMedia', { features });
    },
    async close() {
      socket.close();
      child.kill();
      await exit;
      rmSync(profile, { recursive: true, force: true, maxRetries: 5 });
    },
  };
}
