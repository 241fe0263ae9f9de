/** The dashboard's web page without a keyboard, and inside another page. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { execa } from 'execa';
import type { Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { lacksUnless } from '../needs.js';
import { type Chromium, chromiumPath, load, setWindow, startChromium, waitFor } from '../page/chromium.js';
import { WebPage } from './web-page.js';

const homeText = 'Simulate a Paxos cluster';
const devices = {
  laptop: { width: 1366, height: 768, isTouched: false },
  'small window': { width: 890, height: 545, isTouched: false },
  tablet: { width: 820, height: 1180, isTouched: true },
  phone: { width: 390, height: 750, isTouched: true },
  'turned phone': { width: 750, height: 390, isTouched: true },
};

describe.skipIf(lacksUnless(chromiumPath !== null, 'a Chromium that starts'))('in Chromium', () => {
  let folder: string;
  let chromium: Chromium;
  let tab: Page;
  let page: WebPage;
  beforeAll(async () => {
    folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-web-'));
    chromium = await startChromium(chromiumPath ?? '');
    tab = chromium.tab;
    page = new WebPage(chromium, path.join(folder, 'paxos-tui.html'));
    await execa(process.execPath, ['src/web/build.mjs', page.file]);
  });
  afterAll(async () => {
    await chromium.browser.close();
    rmSync(folder, { recursive: true, force: true });
  });
  afterEach(() => expect(chromium.problems).toEqual([]));

  async function use(device: keyof typeof devices): Promise<void> {
    const { isTouched, ...size } = devices[device];
    page.isTouched = isTouched;
    await setWindow(chromium, { ...size, isDark: true });
    await chromium.devTools.send('Emulation.setTouchEmulationEnabled', { enabled: isTouched });
  }

  const run3 = { preset: 'run3', node: 'a1', value: 'tea', logged: /learns.*"tea"/ };
  const replicas = { preset: 'replicas', node: 'r1', value: 'put B 1', logged: /decides "put B 1"/ };

  test.each([
    { ...run3, device: 'laptop' },
    { ...replicas, device: 'small window' },
    { ...run3, device: 'tablet' },
  ] as const)(
    'a visitor breaks $preset on a $device, without a key',
    async ({ preset, node, value, logged, device }) => {
      await use(device);
      await page.load('', homeText);
      await page.click('run2 ');
      await page.see('› run2');
      await page.click(new RegExp(`(?<=^│ +)${preset} `, 'm'), `› ${preset}`);
      await page.see(/DECIDED[\s\S]*P home/);
      await page.click(new RegExp(`(?<=╭.{0,3})${node}`), `X kill ${node}`);
      await page.see(new RegExp(`${node} .*━ killed`));
      await page.click(`r restart ${node}`);
      // The end of the notice moves the hints.
      await page.see(new RegExp(`X kill ${node} .*P home`));
      await page.click('l loss', '[30%]');
      await page.see(/loss 30 ?%/);
      await page.click('p propose', `[${value}]`);
      await page.see('p propose');
      await page.click('2 Log');
      await page.see('[2 Log]');
      await page.see(logged);
      await page.click('P home', '[cancel]', 'P home', '[yes]');
      await page.see(homeText);
      await page.click('Learn', 'Practice: be', '› Practice: be');
      const [, answer = ''] = /^│ {3}2 (.*?) *│$/m.exec(await page.see(/question 1 of 12[\s\S]*end quiz/)) ?? [];
      await page.click(`2 ${answer}`);
      const [, graded] = /(?:Right|Wrong|unhelpful): (.*)/.exec(await page.see('Enter go on')) ?? [];
      expect(graded).toContain(answer.slice(0, 40));
      await page.click('Enter go on');
      await page.see(/question 2 of 12[\s\S]*\d answer +Esc/);
      await page.click('Esc end quiz', 'Enter home');
      await page.see(homeText);
    },
  );

  test.each(['small window', 'tablet'] as const)(
    'clicks lead from the preview to a partition on a %s',
    async (device) => {
      await use(device);
      await page.load('', homeText);
      await page.click('Try this');
      await page.see(/DECIDED[\s\S]*P home/);
      await page.click('B faults', 'Messages between groups');
      await page.click(/[›>] partition/, '[ok]');
      await page.see('1 of 3 voters, no quorum');
      await page.click(/\((press )?B\)/);
      await page.see('Faults to add');
    },
  );

  test('only an upright phone is told that it is too narrow', async () => {
    await page.load('', homeText);
    for (const device of ['phone', 'turned phone', 'tablet', 'small window'] as const) {
      await use(device);
      await waitFor(tab, `document.body.innerText.includes('Turn your phone') === ${device === 'phone'}`);
    }
  });

  test('only an answer answers a question', async () => {
    await use('small window');
    await page.load('#tour practice --seed 7', 'question 1 of 12');
    await page.click('Do you vote', '1-3 answer');
    expect(await page.see('Click one of the answers')).toContain('Do you vote');
  });

  test.each(['laptop', 'small window'] as const)('clicks set the options of a preset on a %s', async (device) => {
    await use(device);
    await page.load('', homeText);
    await page.click('o options', /acceptors +3/, /(?<=‹ 3 )›/, /(?<=‹ 4 )›/, '‹ 5');
    await page.see('acceptors=4');
  });

  test('clicks lead through printed text, the tour and the results of a search', async () => {
    await use('small window');
    await page.load('#lecture', 'click here');
    await page.click('click here', 'starts the tour', 'p propose', '[Oppenheimer]', '] next task');
    await page.see('Tour 2 of');
    await page.open('#ask why a majority', 'Ask:');
    await page.click('Why is a majority', '› Why is a majority');
    await page.see('→ step');
  });

  test('a drag selects text only with Shift, as the page says', async () => {
    await use('laptop');
    await page.load('', homeText);
    expect(await tab.evaluate("document.querySelector('footer').innerText")).toMatch(/(Shift|Option)-drag selects/);
    const places = [await page.placeOf('Simulate'), await page.placeOf('break it')];
    await page.drag(places);
    expect(await tab.evaluate('terminal.getSelection()')).toBe('');
    await page.drag(places, { selects: true });
    expect(await tab.evaluate('terminal.getSelection()')).toContain('a Paxos cluster');
  });

  test('a swipe scrolls, and only the button asks for a keyboard', async () => {
    await use('tablet');
    await page.load('#run2 --pace full', 'DECIDED');
    const inputMode = 'document.activeElement === terminal.textarea && terminal.textarea.inputMode';
    await page.click('? help');
    await page.see('What you see');
    expect(await tab.evaluate(inputMode)).toBe('none');
    const button = await tab.evaluate("document.getElementById('keyboard').getBoundingClientRect().toJSON()");
    const { x, y } = button as { readonly x: number; readonly y: number };
    await page.drag([{ x: x + 10, y: y + 10 }]);
    await waitFor(tab, `${inputMode} === 'text'`);
    await page.drag([900, 700, 500, 300].map((y) => ({ x: 400, y })));
    await page.see(/ \d\d+ to \d+ of /);
  });

  test('in a frame, the keys and the wheel belong to the outer page, except after a click inside', async () => {
    await use('laptop');
    const notes = path.join(folder, 'notes.html');
    writeFileSync(
      notes,
      '<!doctype html><body style="height:9000px"><iframe width="1000" height="600" style="position:sticky;top:0">',
    );
    await load(tab, notes);
    await waitFor(tab, 'frames.length === 1');
    // Unlike a second file, this gives the frame the origin of the outer page, so the test can look inside.
    await tab.evaluate(
      `void (document.querySelector('iframe').srcdoc = ${JSON.stringify(readFileSync(page.file, 'utf8'))})`,
    );
    await waitFor(tab, '(globalThis.terminal = frames[0].terminal)');
    await page.see('› run3');
    const inside = { x: 200, y: 400 };
    const turnWheel = async (): Promise<void> => {
      await tab.mouse.move(inside.x, inside.y);
      await tab.mouse.wheel(0, 100);
    };
    await turnWheel();
    await waitFor(tab, 'scrollY === 100');
    expect(await tab.evaluate('document.activeElement.tagName')).toBe('BODY');

    await page.drag([inside]);
    await turnWheel();
    await page.see('› multicast');
    await page.press('ArrowDown');
    await page.see('› replicas');
    expect(await tab.evaluate('scrollY')).toBe(100);

    await page.drag([{ x: 1200, y: 400 }]);
    await turnWheel();
    await waitFor(tab, 'scrollY === 200');
    await page.press('PageDown');
    await waitFor(tab, 'scrollY > 500');
    expect(await page.screen()).toContain('› replicas');
  });
});
