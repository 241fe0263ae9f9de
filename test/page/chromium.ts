/** Opens a tab in the Chromium that is installed. Playwright drives it, and downloads no browser of its own. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { type Browser, type CDPSession, chromium, type Page } from 'playwright-core';
import { expect } from 'vitest';
import { deadlineMs } from '../waiting.js';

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

export type Chromium = {
  readonly browser: Browser;
  readonly tab: Page;
  /** For what Playwright lacks: swipes, and turning an open tab into a phone's. */
  readonly devTools: CDPSession;
  /** The page's exceptions and console lines, such as requests that its content security policy blocked. */
  readonly problems: string[];
};

export async function startChromium(executablePath: string): Promise<Chromium> {
  // Chromium refuses to start as root unless its sandbox is off.
  const chromiumSandbox = process.getuid?.() !== 0;
  const browser = await chromium.launch({ executablePath, chromiumSandbox, args: ['--disable-gpu', '--disable-quic'] });
  const tab = await browser.newPage({ viewport: null, permissions: ['clipboard-read', 'clipboard-write'] });
  tab.setDefaultTimeout(deadlineMs);
  const problems: string[] = [];
  tab.on('pageerror', (error) => problems.push(String(error.stack)));
  tab.on('console', (line) => problems.push(line.text()));
  const started = { browser, tab, devTools: await tab.context().newCDPSession(tab), problems };
  await setWindow(started, { width: 1280, height: 720, isDark: false });
  return started;
}

type Window = { readonly width: number; readonly height: number; readonly isDark: boolean };

export async function setWindow({ tab, devTools }: Chromium, { width, height, isDark }: Window): Promise<void> {
  await devTools.send('Emulation.setDeviceMetricsOverride', {
    width,
    height,
    deviceScaleFactor: 1,
    mobile: width < 600,
  });
  await tab.emulateMedia({ colorScheme: isDark ? 'dark' : 'light' });
}

/** Loads the file afresh, also if only the hash differs from the open one's. */
export async function load(tab: Page, file: string, hash = ''): Promise<void> {
  await tab.goto('about:blank');
  await tab.goto(`file://${file}${hash}`);
}

/** Waits until the expression is true. `waitForFunction` needs `eval`, which the pages' security policy forbids. */
export async function waitFor(tab: Page, expression: string): Promise<void> {
  const inNextFrame = `new Promise(requestAnimationFrame).then(() => Boolean(${expression}))`;
  await expect
    .poll(() => tab.evaluate(inNextFrame), { interval: 0, timeout: deadlineMs, message: expression })
    .toBe(true);
}
