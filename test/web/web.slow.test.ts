/** The dashboard's web page, built and opened in a headless Chromium. */
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { build } from 'esbuild';
import { execa } from 'execa';
import type { Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { commandVerbs } from '../../src/tui/keys/command-line.js';
import { withoutNode } from '../../src/web/node/stand-ins.mjs';
import { start } from '../cli/program.js';
import { lacksUnless } from '../needs.js';
import { type Chromium, chromiumPath, setWindow, startChromium } from '../page/chromium.js';
import { openProgram } from '../terminal/terminal.js';
import { WebPage } from './web-page.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-web-'));
const pageFile = path.join(folder, 'paxos-tui.html');
const homeText = 'Simulate a Paxos cluster';

beforeAll(() => execa(process.execPath, ['src/web/build.mjs', pageFile]));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test('the page has at most 2 MB, with the licences of its packages', () => {
  expect(statSync(pageFile).size).toBeLessThanOrEqual(2_000_000);
  const html = readFileSync(pageFile, 'utf8');
  for (const name of ['@xterm/xterm', 'buffer', 'ink', 'yoga-layout']) expect(html).toContain(`\n${name} `);
});

test.each([
  ["import 'node:net';", 'node:net has no stand-in'],
  ["import 'child_process';", 'child_process has no stand-in'],
  ["export { watch } from 'node:fs';", 'No matching export'],
])('%s fails the build', async (contents, message) => {
  const built = build({ stdin: { contents }, bundle: true, write: false, logLevel: 'silent', plugins: [withoutNode] });
  await expect(built).rejects.toThrow(message);
});

describe.skipIf(lacksUnless(chromiumPath !== null, 'a Chromium that starts'))('in Chromium', () => {
  let chromium: Chromium;
  let tab: Page;
  let page: WebPage;
  const requests: string[] = [];
  beforeAll(async () => {
    chromium = await startChromium(chromiumPath ?? '');
    tab = chromium.tab;
    page = new WebPage(chromium, pageFile);
    await setWindow(chromium, { width: 1366, height: 768, isDark: true });
    tab.on('request', (request) => requests.push(request.url()));
    await page.load('', homeText);
  });
  afterAll(() => chromium.browser.close());
  afterEach(() => {
    expect(chromium.problems).toEqual([]);
    expect(requests).toContain(`file://${pageFile}`);
    expect(requests.filter((url) => url !== `file://${pageFile}` && !url.startsWith('data:'))).toEqual([]);
  });

  async function download(command: string, name: string): Promise<string> {
    const file = path.join(folder, name);
    const [download] = await Promise.all([tab.waitForEvent('download'), page.enter(':', `${command} ${name}`)]);
    await page.see(`to your downloads as ${name}`);
    expect(download.suggestedFilename()).toBe(name);
    await download.saveAs(file);
    return file;
  }

  test('run3 decides after a kill and under loss, and its recording passes check', async () => {
    await page.load('#run3 --pace fast', 'DECIDED');
    await page.enter(':', 'kill a1');
    await page.see('killed');
    await page.enter(':', 'loss 20%');
    await page.see('loss 20 %');
    await page.enter('p', 'tea');
    await page.see('DECIDED tea');
    const file = await download('record', 'played.ndjson');
    const check = start(['check', file]);
    expect((await check.exit).code, check.stdout() + check.stderr()).toBe(0);
    expect(readFileSync(file, 'utf8')).toContain('"tea"');
    await page.press('6');
    await page.see('0 picture');
    await page.press('0', 'ArrowLeft');
    await page.see('E: go to the present');
  });

  test('a seed gives the steps that it gives in a terminal', async () => {
    await page.open('#run2 --seed 6 --set loss=20% --pace full', 'DECIDED');
    const inPage = await download('record', 'page.ndjson');
    const inTerminal = path.join(folder, 'terminal.ndjson');
    const words = ['run2', '--sim', '--seed', '6', '--set', 'loss=20%', '--pace', 'full'];
    const terminal = openProgram(words, { columns: 100, rows: 30 });
    try {
      await terminal.until(/DECIDED/);
      terminal.press(`:record ${inTerminal}\r`);
      await terminal.until(/Saved/);
    } finally {
      await terminal.close();
    }
    const [steps, others] = [inPage, inTerminal].map((file) =>
      readFileSync(file, 'utf8')
        .split('\n')
        .filter((line) => line.includes('"kind":"step"')),
    );
    const count = Math.min(steps?.length ?? 0, others?.length ?? 0);
    expect(count).toBeGreaterThan(100);
    expect(steps?.slice(0, count)).toEqual(others?.slice(0, count));
  });

  test('a seed gives the question that it gives in a terminal', async () => {
    const questionIn = (screen: string): readonly string[] =>
      screen
        .slice(screen.indexOf('You are '))
        .split('\n')
        .slice(1, 4)
        .map((row) => row.replaceAll('│', '').trim());
    const inPage = questionIn(await page.open('#tour practice --seed 7', 'question 1 of 12'));
    expect(questionIn(await page.open('#tour practice --seed 8', 'question 1 of 12'))).not.toEqual(inPage);
    const terminal = openProgram(['tour', 'practice', '--seed', '7'], { columns: 124, rows: 35 });
    try {
      await terminal.until(/question 1 of 12[\s\S]*help/);
      expect(questionIn(terminal.screen().join('\n'))).toEqual(inPage);
    } finally {
      await terminal.close();
    }
  });

  test('tasks of the tour can be solved, also one that has processes in a terminal', async () => {
    await page.load('#tour', 'Tour 1 of');
    await page.press('p', 'Enter');
    await page.see('done, press ] for the next task');
    await page.open('#tour one-dies', 'paused, because "prepare"');
    expect(await page.screen()).toContain('Now a simulation runs the nodes.');
    await page.enter(':', 'kill a1');
    await page.see('killed');
    await page.press('Z');
    await page.see('done, press ] for the next task');
  });

  test.each([
    ['#run', 'DECIDED'],
    ['#multicast', 'multicast · simulation, seed 1'],
    ['#replicas --app chat', 'replicas · simulation, seed 1'],
    ['#run3%20--paused', 'PAUSED'],
    ['#tour 5', 'Tour 5 of'],
    ['#tour practice --seed 7', 'question 1 of 12'],
    ['#play --votes "(20,x) - (22,y)"', 'Paxos can reach this state'],
    ['#play --votes "(9,x) (4,z) (8,y)"', 'Paxos cannot reach this state'],
    ['#play --names Zoë,Bob,Cleo', 'Zoë'],
    ['#play case-1', 'play case-1'],
    ['#ask why a majority', 'why a majority'],
    ['#ask 45 --without-rule', '→ step'],
    ['#lecture duel', '→ step'],
    ['#lecture', 'A disk that forgets'],
    ['#gallery forgets-promise', 'forgets-promise'],
  ])('the address "%s" shows %s', async (address, wanted) => {
    await page.open(address, wanted);
    expect(await page.notices()).toBe('');
  });

  test.each([
    ['#rnu3', 'did you mean run3?'],
    ['#hunt --bin x', 'this page opens only presets'],
    ['#tour 99', 'the tour has no task "99"'],
    ['#run3 --seed x', '--seed x: expected a whole number'],
    ['#run3 --record x.ndjson', '--record does not work in a browser'],
    ['#play --as html --out x.html', '--as does not work in a browser'],
    ['#replicas --app ./mine.js', '--app ./mine.js does not work in a browser'],
    ['#play mine.txt', 'opening a file does not work in a browser'],
    ['#play raft.mjs', 'raft.mjs does not work in a browser'],
    ['#ask "why', 'is not closed'],
    ['#%E0%A4%A', 'the address begins with'],
    ['#"<b id=made>%1B[2J"', '"<b id=made>'],
  ])('the address "%s" gets one sentence, and the home screen', async (address, sentence) => {
    await page.open(address, homeText);
    const notices = await page.notices();
    expect(notices).toContain(sentence);
    expect(notices).toMatch(/^[^\n\u001b]+\n$/);
    expect(await tab.evaluate("document.getElementById('made')")).toBeNull();
  });

  test('a new address opens without a reload, and q or Enter leads home', async () => {
    await page.load('#lecture', 'Press Enter or click here for the home screen.');
    await page.press('Enter');
    await page.see(homeText);
    await tab.evaluate("location.hash = '#run3'");
    await page.see('run3 · simulation');
    await tab.evaluate("location.hash = '#tour 2'");
    await page.see('Tour 2 of');
    await page.press('q');
    await page.see(homeText);
    expect(await tab.evaluate('location.hash')).toBe('');
  });

  test.each([
    ['#run2', 'run2 · simulation', ['P', 'y'], homeText, ''],
    ['#run2', 'run2 · simulation', [':', ...'sim run3', 'Enter', 'y'], 'run3 · simulation', ''],
    ['#lecture%20disk', '1 of 8', Array<string>(5).fill('ArrowRight'), /SAFE .*6 of 8/s, '#lecture%20disk'],
  ])('the address %s, which shows %s, names no run that %j leaves', async (address, first, keys, then, hash) => {
    await page.open(address, first);
    await page.press(...keys);
    await page.see(then);
    expect(await tab.evaluate('location.hash')).toBe(hash);
  });

  test('nothing is offered that needs processes or files', async () => {
    const home = await page.open('', 'Enter starts 9 nodes and clients');
    expect(home).not.toMatch(/npx|process|ecordings|Protocols like your own/);
    expect(await tab.evaluate('document.body.innerText')).not.toContain('npx');
    await page.press('o');
    expect(await page.see('Start run3')).not.toContain('real processes');
    await page.press('?');
    await tab.keyboard.insertText('browser');
    await page.see('leave the terminal');
  });

  /**
   * Commands that the prompt takes one after the other, in a run of replicas that holds messages. The clock is stopped
   * first, because the answer to a command depends on the run: `spare` is refused if its node has crashed meanwhile.
   */
  const commandsInRun = [
    ...['stop clock', 'hold nothing', 'release all'],
    ...['kill r2', 'restart r2', 'stop r1', 'wipe r1', 'pause r0', 'resume r0', 'loss 5%', 'burst 5%', 'undo'],
    ...['delay 8-12ms', 'duplicate 5%', 'reorder 5%', 'cut r2', 'mend all', 'partition r0 r1 | r2', 'heal'],
    ...['crash r2 before-send promise', 'spare r2', 'slow-disk r0 5ms'],
    ...['lie r0', 'honest r0', 'heal all', 'pace fast', 'propose put a 1', 'members remove r2', 'load 5', 'load off'],
    ...['slots', 'slot 0', 'filter r0', 'search r0', 'level debug', 'goto slot 0', 'event 20', 'time 0.01s'],
    ...['step', 'back', 'now', 'copy', 'event 20', 'branch', 'run'],
  ];

  /** Commands that open something, save or refuse. Each is typed into a fresh run3. */
  const otherCommands: readonly (readonly [command: string, shown: string | RegExp])[] = [
    ['next decree', 'decree 1'],
    ['compare', 'no second run'],
    ['columns a1 a2', /\[O Columns[\s\S]*accepts 55[\s\S]*accepts 55/],
    ['faults', 'Faults'],
    ['held', 'Held'],
    ['help', 'type to search'],
    ['start run', 'End this simulation'],
    ['sim ./mine.yaml', 'opening a file does not work in a browser'],
    ['start examples/raft.mjs', 'does not work in a browser'],
    ['play', 'End this simulation'],
    ['scenario mine.txt', 'opening a file does not work in a browser'],
    ['gallery forgets-promise', 'End this simulation'],
    ['tour 2', 'End this simulation'],
    ['again', 'End this simulation'],
    ['home', 'End this simulation'],
    ['presets', 'End this simulation'],
    ['quit', homeText],
    ['replay run.ndjson', '"replay" does not work in a browser'],
    ['attach', '"attach" does not work in a browser'],
    ['export html', 'A browser cannot export a web page'],
    ['record', 'records to your downloads'],
    ['save', 'lines to your downloads'],
  ];

  test('each command of the prompt is tried below', () => {
    const tried = [...commandsInRun, ...otherCommands.map(([command]) => command)];
    expect(new Set(tried.map((command) => command.split(' ')[0]))).toEqual(new Set(commandVerbs));
  });

  test('the prompt takes the commands of a run', async () => {
    await page.open('#replicas --pace fast', 'DECIDED');
    await page.enter(':', 'hold');
    await page.see(/\d held/);
    await page.press(':');
    for (const [index, command] of commandsInRun.entries()) {
      await page.enter('Control+u', command);
      // If the command is refused, its prompt stays open, and this word is only appended to it.
      await page.enter(':', `unknown${index}`);
      await page.see(`"unknown${index}" is not a command`);
    }
    expect(await page.notices()).toBe('');
  });

  test.each(otherCommands)(':%s shows %s', async (command, shown) => {
    await page.open('#run3 --pace full', 'DECIDED 55');
    await page.enter(':', command);
    await page.see(shown);
    expect(await page.notices()).toBe('');
  });

  test('commands that do not fit the app get a warning', async () => {
    await page.open('#replicas --app bank', 'replicas · simulation, seed 1');
    expect(await page.notices()).toContain('do not fit the app bank');
  });

  test('what is saved becomes a download', async () => {
    await page.open('#run3 --pace full', 'DECIDED 55');
    await page.enter(':', 'kill a1');
    await page.see('killed');
    for (const [command, name, content] of [
      ['export text', 'a.txt', 'prepare'],
      ['export svg', 'b.svg', '<svg'],
      ['export chart', 'c.svg', '<svg'],
      ['export csv', 'c.csv', ',a1 killed,'],
      ['export mermaid', 'd.mmd', 'sequenceDiagram'],
      ['export shiviz', 'e.log', 'a1'],
      ['save scenario', 'f.txt', 'cluster '],
      ['save preset', 'é.yaml', 'kill'],
    ] as const)
      expect(readFileSync(await download(command, name), 'utf8')).toContain(content);
  });

  test('the link of a saved run decides the same value in a fresh page', async () => {
    const value = `it's "thé" #1 %41`;
    await page.load('#run3 --pace full --seed 5 --set nodes.acceptors=5', 'DECIDED');
    await page.enter(':', 'kill a5');
    await page.see('killed');
    await page.enter('p', value);
    await page.see(`DECIDED ${value}`);
    await download('save preset', 'calm.yaml');
    expect(await page.see('is now a link')).toContain(`DECIDED ${value}`);
    const link = String(await tab.evaluate('location.hash'));
    expect(link).toMatch(/^#[\w%.,:=-]+$/);
    expect(await page.load(link, `DECIDED ${value}`)).toMatch(/seed 5[\s\S]*a5.*killed/);

    await page.enter('p', 'чай');
    await page.see('DECIDED чай');
    await download('save preset', 'longer.yaml');
    const screen = await page.load(String(await tab.evaluate('location.hash')), 'DECIDED чай');
    expect(screen).toContain('decree 2');
  });

  test('the link of a saved run leaves the address when the preset starts again', async () => {
    await page.load('#run3', 'run3 · simulation');
    await page.enter(':', 'kill a1');
    await download('save preset', 'mine.yaml');
    await page.see('is now a link');
    await page.press(':', ...'sim run3', 'Enter', 'y');
    await page.see(/3 of 3 (acceptors )?up/);
    expect(await tab.evaluate('location.hash')).toBe('');
  });

  test('a demo waits at its captions, and its saved link shows the plan instead', async () => {
    await page.load('#adopt --seed 1', /Demo .*\n PAUSED/);
    await page.see(/ 1\/\d .*\n PAUSED/);
    await page.enter(':', 'kill a3');
    await download('save preset', 'demo.yaml');
    await page.see('is now a link');
    await page.load(String(await tab.evaluate('location.hash')), 'Next: kill a3');
  });

  test('a run that is too long for a link says so, and is saved as a file only', async () => {
    await page.load('#run --pace full', 'DECIDED');
    const address = await tab.evaluate('location.hash');
    for (const name of ['one', 'two', 'three']) {
      await page.enter('p', `${name}${'é'.repeat(450)}`);
      await page.see(`DECIDED ${name}`);
    }
    const file = await download('save preset', 'long.yaml');
    expect((await page.screen()).replace(/\s+/g, ' ')).toMatch(
      /This run is too long for a link \(8,\d{3} characters; the limit is 8,000\); run the file in a terminal/,
    );
    expect(await tab.evaluate('location.hash')).toBe(address);
    const run = start(['sim', file]);
    expect((await run.exit).code, run.stderr()).toBe(0);
    expect(run.stdout()).toContain('as expected: three');
  });

  test('the slowest pace goes step by step', async () => {
    await page.open('#run3 --pace slow', 'run3 · simulation');
    await page.press('-');
    await page.see(/step by step/i);
    await page.see('p0 prepares');
  });

  test('paste, copy and the mouse work, and an emoji takes two cells', async () => {
    await page.open('#run3 --pace full', 'DECIDED 55');
    await tab.evaluate("navigator.clipboard.writeText('🎉x')");
    await page.press('p', 'Control+u', 'Control+v');
    await page.see('🎉x');
    await page.press('Enter');
    const rows = (await page.see('DECIDED 🎉x')).split('\n');
    const row = rows.findIndex((each) => each.includes('DECIDED 🎉x'));
    const cell = `terminal.buffer.active.getLine(${row}).getCell(${rows[row]?.indexOf('🎉')})`;
    expect(await tab.evaluate(`[${cell}.getChars(), ${cell}.getWidth()]`)).toEqual(['🎉', 2]);
    await tab.evaluate('terminal.select(2, 0, 4)');
    await page.press('Control+c');
    expect(await tab.evaluate('navigator.clipboard.readText()')).toBe('SAFE');
    await page.click('2 Log');
    await page.see('[2 Log]');
    await page.press('c');
    await page.see('Copied');
    expect(await tab.evaluate('navigator.clipboard.readText()')).toContain('🎉x');
  });

  test.each(['Control+r', 'Control+l', 'Control+c', 'Control+-', 'Control+0', 'F6'])(
    '%s is left to the browser',
    async (key) => {
      await page.load('#run3 --paused', 'PAUSED');
      await tab.evaluate("addEventListener('keydown', (event) => { globalThis.pressed = event; }, true)");
      await page.press('Tab');
      expect(await tab.evaluate('pressed.defaultPrevented')).toBe(true);
      await page.press(key);
      expect(await tab.evaluate('globalThis.pressed?.defaultPrevented ?? false')).toBe(false);
    },
  );

  test.each([
    [1920, 1080, false],
    [1024, 600, false],
    [683, 384, false],
    [390, 844, true],
  ])('80x24 fits into %ix%i; offers a keyboard on the screen: %s', async (width, height, isPhone) => {
    await setWindow(chromium, { width, height, isDark: true });
    await chromium.devTools.send('Emulation.setTouchEmulationEnabled', { enabled: isPhone });
    await page.load('', homeText);
    const { right, bottom } = (await tab.evaluate(
      "document.querySelector('.xterm-screen').getBoundingClientRect().toJSON()",
    )) as { readonly right: number; readonly bottom: number };
    expect(right).toBeLessThanOrEqual(width);
    expect(bottom).toBeLessThanOrEqual(Number(await tab.evaluate("document.querySelector('footer').offsetTop")));
    expect(await tab.evaluate('terminal.cols >= 80 && terminal.rows >= 24')).toBe(true);
    expect(await tab.evaluate("document.getElementById('keyboard').offsetHeight > 0")).toBe(isPhone);
  });
});
