/** Exported pages in a headless Chromium. The tests are skipped if there is none. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import axe from 'axe-core';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { broadcastScreen } from '../../src/protocols/broadcast/screen/screen.js';
import { start } from '../cli/program.js';
import { type Chromium, chromiumPath, load, setWindow, startChromium, waitFor } from './chromium.js';
import { lacksUnless } from '../needs.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-page-'));
const file = (name: string): string => path.join(folder, name);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

async function run(...words: readonly string[]): Promise<void> {
  const program = start(words);
  const { code } = await program.exit;
  if (code !== 0) throw new Error(`${words.join(' ')}: ${program.stderr()}`);
}

const textOf = (id: string): string => `document.getElementById('${id}').textContent`;
/** Finds the first piece of text on the picture that contains these words. */
const drawn = (words: string): string =>
  `[...document.querySelectorAll('#cells text')].find((text) => text.textContent.includes(${JSON.stringify(words)}))`;
const isMoving = "document.getElementById('cells').classList.contains('moving')";
const heightOf = (id: string): string => `document.getElementById('${id}').offsetHeight`;
const wide = { width: 1280, height: 800, isDark: false };

describe.skipIf(lacksUnless(chromiumPath !== null, 'a Chromium that starts'))('in Chromium', () => {
  let chromium: Chromium;
  let tab: Page;
  beforeAll(async () => {
    chromium = await startChromium(chromiumPath ?? '');
    tab = chromium.tab;
  });
  afterAll(() => chromium.browser.close());
  const shown = (id: string): Promise<unknown> => tab.evaluate(textOf(id));
  async function open(page: string, hash = ''): Promise<void> {
    await load(tab, page, hash);
    await waitFor(tab, "document.documentElement.dataset['openedMs'] !== undefined");
  }
  /** Clicks on the middle of the element that the expression finds. */
  async function click(expression: string): Promise<void> {
    const box = await (await tab.evaluateHandle(expression)).asElement()?.boundingBox();
    if (!box) throw new Error(`there is nothing to click at ${expression}`);
    await tab.mouse.click(box.x + box.width / 2, box.y + box.height / 2);
  }
  async function openRun2(hash: string): Promise<void> {
    if (!existsSync(file('picture.html'))) {
      await run('sim', 'run2', '--record', file('picture.ndjson'));
      await run('export', file('picture.ndjson'), '--as', 'html', '--out', file('picture.html'));
    }
    await setWindow(chromium, wide);
    await open(file('picture.html'), hash);
    await waitFor(tab, `location.hash === '${hash}' && ${textOf('actions')} !== ''`);
  }

  test('an exception and a blocked request count as problems', async () => {
    const policy = `<meta http-equiv="Content-Security-Policy" content="img-src 'none'">`;
    writeFileSync(file('faulty.html'), `${policy}<script>throw new Error('broken')</script><img src="blocked.png">`);
    await load(tab, file('faulty.html'));
    expect(chromium.problems.splice(0)).toEqual(
      expect.arrayContaining([expect.stringContaining('Error: broken'), expect.stringContaining('blocked.png')]),
    );
  });

  test('a simulated run can be branched by its URL and browsed with keys', async () => {
    await run('sim', 'run2', '--record', file('run2.ndjson'));
    await run('export', file('run2.ndjson'), '--as', 'html', '--out', file('run2.html'));
    await open(file('run2.html'), '#event-187,kill-p2');
    await waitFor(tab, `${textOf('sentence')} === 'p2 is killed (SIGKILL).'`);
    await tab.keyboard.press('G');
    expect(await tab.evaluate(textOf('verdict'))).toBe('✓ Safety holds');
    expect(await tab.evaluate(textOf('outcome'))).toContain('DECIDED 57');
    await waitFor(tab, '/^#event-187,kill-p2,event-[0-9]+$/.test(location.hash)');
    await tab.keyboard.press('y');
    await waitFor(
      tab,
      `/57 was chosen in decree 0 .*? had accepted it in ballot 1[.]p2/.test(${textOf('certificate')})`,
    );
    await tab.evaluate("document.querySelector('#certificate [data-who=a4]').click()");
    expect(await tab.evaluate(textOf('sentence'))).toMatch(/^a4 accepts 57 in ballot 1\.p2/);
    expect(chromium.problems).toEqual([]);
  });

  test('a click selects a card, and the actions apply to it', async () => {
    await openRun2('#event-187');
    await click(drawn(' a4 '));
    await tab.keyboard.press('>');
    expect(await shown('sentence')).toMatch(/^a4 accepts 57/);
    await tab.keyboard.press('X');
    await waitFor(tab, `${textOf('sentence')} === 'a4 is killed (SIGKILL).'`);
    expect(chromium.problems).toEqual([]);
  });

  test("a node's card says that it is killed at the row of the kill, which has the number of its address", async () => {
    await openRun2('#event-187');
    await click(drawn(' p2 '));
    expect(await tab.evaluate(`Boolean(${drawn('killed')})`)).toBe(false);
    await tab.keyboard.press('X');
    await waitFor(tab, `${textOf('sentence')} === 'p2 is killed (SIGKILL).' && !${isMoving}`);
    expect(await tab.evaluate(`${drawn('killed')}?.textContent`)).toContain('killed');
    expect(await shown('when')).toContain('event 188 ');
  });

  test('a message is selected by a click or by keys, and can be followed or lost', async () => {
    await openRun2('#event-187');
    await click(drawn('p2 accept 57'));
    const clicked = await shown('chosen');
    expect(clicked).toMatch(/^Selected: p2 to a\d: accept 1\.p2 = 57\.$/);
    for (const key of ['Escape', 'f', 'f']) await tab.keyboard.press(key);
    expect(await shown('chosen')).toBe('Selected: p2 to a4: accept 1.p2 = 57.');
    await tab.keyboard.press('>');
    expect(await shown('sentence')).toMatch(/^a4 accepts 57/);
    await openRun2('#event-187');
    for (const key of 'fx') await tab.keyboard.press(key);
    await waitFor(tab, `${drawn('✕')} && ${textOf('outcomes')}.includes("Branch, with p2's message to a3 lost")`);
    await waitFor(tab, "location.hash.includes('drop')");
    const address = String(await tab.evaluate('location.hash'));
    expect(address).toMatch(/^#event-187,drop-a3-[\d.]+$/);
    await open(file('picture.html'), address);
    await waitFor(tab, drawn('✕'));
    expect(chromium.problems).toEqual([]);
  });

  test('the picture moves in a replay, and nothing below it jumps', async () => {
    await openRun2('#event-187');
    const height = await tab.evaluate(heightOf('diagram'));
    expect(await shown('play')).toBe('Play m');
    await tab.keyboard.press('m');
    await waitFor(tab, isMoving);
    expect(await shown('play')).toBe('Pause m');
    await waitFor(tab, `!${textOf('when')}.includes('event 187 ') && ${drawn('accepted 57')}`);
    for (const key of 'mG') await tab.keyboard.press(key);
    await waitFor(tab, `!${isMoving}`);
    expect(await tab.evaluate(heightOf('diagram'))).toBe(height);
    await tab.keyboard.press('t');
    expect(await tab.evaluate(heightOf('cells'))).toBe(0);
    expect(await tab.evaluate(heightOf('table'))).toBeGreaterThan(100);
  });

  test('however many arrows are in sight, those around the selected event are drawn', async () => {
    await openRun2('#event-197');
    await setWindow(chromium, { ...wide, height: 1400 });
    for (const key of 't.') await tab.keyboard.press(key);
    expect(await shown('sentence')).toMatch(/^57 is CHOSEN/);
    await waitFor(tab, `${textOf('undrawn')}.includes('more arrows')`);
    expect(await tab.evaluate("document.querySelectorAll('#diagram g.phase-2').length")).toBeGreaterThan(10);
    await setWindow(chromium, wide);
  });

  test('the verdict is green only once the run is judged', async () => {
    await openRun2('#event-187');
    const colour = "getComputedStyle(document.getElementById('verdict')).backgroundColor";
    const green = await tab.evaluate(colour);
    const page = readFileSync(file('picture.html'), 'utf8');
    const neverLoads = "<script>document.documentElement.dataset.openedMs = '0'</script>";
    writeFileSync(
      file('loading.html'),
      page.replace(/<script>.*<\/script>/s, neverLoads).replace(/<meta http-equiv.*/, ''),
    );
    await open(file('loading.html'));
    expect(await shown('verdict')).toBe('Loading…');
    expect(await tab.evaluate(colour)).not.toBe(green);
    writeFileSync(file('damaged.html'), page.replace('id="data">H4sI', 'id="data">AAAA'));
    await open(file('damaged.html'));
    expect(await shown('verdict')).toBe('? Unknown');
    expect(await shown('cause')).toMatch(/^This page cannot be opened/);
  });

  test('a page with two values says so on opening, also after an earlier violation', async () => {
    await start(['sim', 'run2', '--seed', '11', '--quirk', 'skips-prepare', '--record', file('two.ndjson')]).exit;
    await run('export', file('two.ndjson'), '--as', 'html', '--out', file('two.html'));
    await open(file('two.html'));
    expect(await shown('evidence')).toMatch(/^safe-at/);
    expect(await shown('warning')).toMatch(/^This run violates agreement: .*230 and 232/);
    expect(await shown('teaches')).toBe('');
    await tab.keyboard.press('v');
    expect(await shown('evidence')).toMatch(/^agreement/);
    expect(await shown('warning')).toBe('');
  });

  test('lost disks are named before any violation', async () => {
    const wipes = ['a1', 'a2', 'a3'].map((node) => `{ at: 1s, restart: ${node}, wipe: true }`);
    const preset = {
      title: 'Lost disks',
      teaches: 'Paxos needs its disks.',
      nodes: '{ proposers: 2, acceptors: 3, learners: 2 }',
      clients: '[{ values: [x] }, { values: [y], after: 3s }]',
      transport: '{ type: multicast }',
      faults: `[${wipes.join()}, { at: 2s, restart: p1 }, { at: 2s, restart: p2 }]`,
      expect: '{ within: 5s }',
    };
    writeFileSync(
      file('disks.yaml'),
      Object.entries(preset)
        .map(([key, value]) => `${key}: ${value}\n`)
        .join(''),
    );
    await start(['sim', file('disks.yaml'), '--record', file('disks.ndjson')]).exit;
    await run('export', file('disks.ndjson'), '--as', 'html', '--out', file('disks.html'));
    await open(file('disks.html'));
    expect(await tab.evaluate('document.body.innerText')).toMatch(/more disks were lost.*This run violates/s);
  });

  test('the tick for promises allows for the disk that a3 has lost', async () => {
    await run('lecture', 'disk', '--handout', file('disk'));
    await open(file('disk/run-2.html'), '#event-61');
    await waitFor(tab, `${textOf('outcome')}.includes('has forgotten its promise')`);
    expect(await shown('properties')).toContain('✓ no acceptor lowered or forgot its promised ballot, unless it lost');
  });

  test('in the playground, a click selects a friend or a message, and the keys act on it', async () => {
    await run('play', 'case-1', '--as', 'html', '--out', file('clicks.html'));
    await open(file('clicks.html'), '#step-7');
    await click(drawn('Cal promise'));
    await tab.keyboard.press('d');
    expect(await shown('when')).toContain('from Cal');
    await waitFor(tab, `!${isMoving}`);
    expect(await tab.evaluate(`[${drawn('Cal promise')}, ${drawn('Ben promise')}].map(Boolean)`)).toEqual([
      false,
      true,
    ]);
    await click(drawn(' Dan '));
    await tab.keyboard.press('X');
    expect(await shown('when')).toContain('Dan');
    await waitFor(tab, drawn('down'));
    await tab.keyboard.press('*');
    expect(await shown('when')).toContain('duplicated');
    expect(chromium.problems).toEqual([]);
  });

  test.each([false, true])('every look but that of frames has a contrast of 4.5 (dark: %s)', async (isDark) => {
    await openRun2('#event-187');
    await setWindow(chromium, { ...wide, isDark });
    const contrasts = await tab.evaluate(`['', 'dim', 'good', 'voted', 'warn', 'bad', 'accent', 'faint'].map((look) => {
      const sample = document.getElementById('cells').appendChild(document.createElement('span'));
      sample.className = look;
      const colours = [getComputedStyle(sample).color, getComputedStyle(document.body).backgroundColor];
      const [text, ground] = colours.map((colour) => {
        const [r, g, b] = colour.match(/\\d+/g).map((part) => ((part / 255 + 0.055) / 1.055) ** 2.4);
        return 0.2126 * r + 0.7152 * g + 0.0722 * b + 0.05;
      });
      return Math.max(text / ground, ground / text) >= 4.5;
    })`);
    expect(contrasts).toEqual([true, true, true, true, true, true, true, false]);
  });

  test("the legend of a user's protocol names no message of Paxos", async () => {
    const legend = "document.getElementById('legend').innerText";
    for (const name of ['run2', 'examples/raft.mjs']) {
      await run('sim', name, '--record', file('legend.ndjson'));
      const page = file(`legend-${path.basename(name)}.html`);
      await run('export', file('legend.ndjson'), '--as', 'html', '--out', page);
      await open(page);
      expect(await tab.evaluate(`${legend}.includes('promise')`)).toBe(name === 'run2');
    }
    expect(chromium.problems).toEqual([]);
  });

  /** The words after `paxos-tui` that write each kind of page to OUT, in one or two commands. */
  const sim = (...words: readonly string[]) => [
    ['sim', ...words, '--record', 'OUT.ndjson'],
    ['export', 'OUT.ndjson', '--as', 'html', '--out', 'OUT'],
  ];
  writeFileSync(file('forged.txt'), 'cluster friends=Amy,Ben,Cal\ninject Amy->Ben accept 1.Amy = x\ndeliver all\n');
  writeFileSync(file('roles.txt'), 'cluster proposers=1 acceptors=3 learners=1 clients=1\npause c5\n');
  const makers = {
    run2: sim('run2'),
    run3: sim('run3', '--seed', '4'),
    multicast: sim('multicast', '--seed', '4'),
    counted: sim('replicas', '--set', 'trace=decisions'),
    adopt: sim('adopt', '--seed', '4'),
    raft: sim('examples/raft.mjs'),
    live: [['export', path.join(import.meta.dirname, 'recordings/live-run.ndjson'), '--as', 'html', '--out', 'OUT']],
    duel: [['lecture', 'duel', '--handout', 'OUT']],
    forged: [['play', file('forged.txt'), '--as', 'html', '--out', 'OUT']],
    roles: [['play', file('roles.txt'), '--as', 'html', '--out', 'OUT']],
    play: [['play', 'case-1', '--as', 'html', '--out', 'OUT']],
    votes: [['play', '--votes', '(20,x) (20,x) -', '--as', 'html', '--out', 'OUT']],
  };
  async function openKind(kind: keyof typeof makers, hash = ''): Promise<void> {
    const out = file(`kind-${kind}${kind === 'duel' ? '' : '.html'}`);
    if (!existsSync(out))
      for (const words of makers[kind]) await run(...words.map((word) => word.replace(/^OUT/, out)));
    await setWindow(chromium, { ...wide, height: 720 });
    await open(kind === 'duel' ? path.join(out, 'run-1.html') : out, hash);
    // The page follows its address in a timer, which is ahead of this one.
    await tab.evaluate('new Promise((resolve) => setTimeout(resolve))');
  }
  async function press(...keys: readonly string[]): Promise<void> {
    for (const key of keys) await tab.keyboard.press(key);
  }
  const select = (label: string): Promise<unknown> =>
    tab.evaluate(`[...document.querySelectorAll('#nodes button')].find((b) => b.textContent === '${label}').click()`);
  const tableRow = (selector: string): Promise<unknown> =>
    tab.evaluate(`[...document.querySelector('#nodes ${selector}').cells].map((c) => c.colSpan + ' ' + c.textContent)`);

  test("the table has the dashboard's columns, and a client's request spans those before its decision", async () => {
    await openKind('multicast');
    const titles = broadcastScreen.columns(120).map(({ title }) => `1 ${title.trim()}`);
    expect(await tableRow('thead tr')).toEqual(titles);
    await openKind('live');
    await press('G');
    expect(await tableRow('tbody tr:last-child')).toEqual(
      expect.arrayContaining(['1 client', '3 wants "210" to be chosen', '1 210']),
    );
  });

  test('a killed node is dead at once, a blocked branch reads BLOCKED, and V twice returns to its place', async () => {
    await openKind('run2', '#event-187,kill-p2');
    expect(await shown('actions')).toContain('restarted r');
    await openKind('run3');
    expect(await shown('shown')).toBe('Original run');
    for (const label of ['a1', 'a2']) {
      await select(label);
      await press('X');
    }
    await press('G');
    expect(await shown('outcome')).toContain('BLOCKED');
    expect(await shown('outcomes')).toContain('Branch, with a1 killed and a2 killed✓ Safety holds: BLOCKED');
    expect(await shown('properties')).toMatch(/was chosenprogress is blocked: .* a1 and a2 stayed down$/);
    await select('a1');
    await press('r', 'G');
    const end = await shown('when');
    await press('V');
    expect(await shown('shown')).toBe('Original run');
    await press('V');
    expect([await shown('shown'), await shown('when')]).toEqual(['Branch', end]);
  });

  test.each([
    ['run3', '', [], /✓ every running learner and client learned a value$/],
    ['run3', '', ['h'], /was chosenprogress is not judged: the run has not ended yet$/],
    ['votes', '', [], /was chosenprogress is not judged: the run has not ended yet$/],
    ['counted', '', [], /not checked: every client got an answer/],
    ['forged', '#step-3', [], /^[^✓]+$/],
  ] as const)('the page %s%s, after %j, ticks only what was judged', async (kind, hash, keys, list) => {
    await openKind(kind, hash);
    await press(...keys);
    expect(await shown('properties')).toMatch(list);
    expect(await shown('verdict')).toBe(kind === 'forged' ? '? Unknown' : '✓ Safety holds');
  });

  test.each([800, 480])('after a change, both outcomes are in a window %i high, the branch first', async (height) => {
    await openRun2('#event-133');
    await setWindow(chromium, { ...wide, height });
    await press('f', 'x');
    expect(await shown('outcomes')).toMatch(/^Branch, with c13's .*DECIDED 232.*Original run.*DECIDED 57/);
    const outcomes = await tab.locator('#outcomes').boundingBox();
    const footer = await tab.locator('footer').boundingBox();
    expect(Math.floor((outcomes?.y ?? 0) + (outcomes?.height ?? 0))).toBeLessThanOrEqual(Math.ceil(footer?.y ?? -1));
  });

  test.each([
    [['.'], undefined],
    [[','], 'a4 killed'],
    [['V'], 'a3 killed and a4 killed'],
  ])('after two kills and %j, a third one names what it replaces: %s', async (keys, replaced) => {
    await openKind('run2', '#event-150,kill-a3,event-170,kill-a4');
    await press(...keys);
    await select('a5');
    await press('X');
    expect(await shown('outcomes')).toContain('a5 killed');
    expect(/It replaces what you changed before: (.*)\.$/.exec(String(await shown('notice')))?.[1]).toBe(replaced);
  });

  test("} goes to the leader and the decisions of a user's protocol, and denies no others", async () => {
    await openKind('raft');
    await press('g');
    for (const sentence of [/role leader/, /decides no-op/, /decides .* in slot 1/]) {
      await press('}');
      expect(await shown('sentence')).toMatch(sentence);
    }
    await openKind('counted');
    await press('{');
    expect(await shown('notice')).toBe('No marked event comes earlier.');
  });

  test.each([
    ['run2', '#event-187,kill-p2.', 'expected an event'],
    ['run2', '#event-187,kill-zz', 'expected an event'],
    ['run2', '#event-187,kill-p2,kill-p2', 'p2'],
    ['run2', '#event-9999', 'the run has only'],
    ['live', '#event-40,kill-p0', 'real processes'],
    ['play', '#step-999', 'expected a step'],
  ] as const)('the page %s says why it cannot open %s, and keeps the address', async (kind, hash, reason) => {
    await openKind(kind, hash);
    expect(await shown('notice')).toMatch(new RegExp(`^This page cannot open the link "${hash}": .*${reason}`));
    await waitFor(tab, `location.hash === '${hash}'`);
  });

  test.each([
    ['live', 'real processes'],
    ['raft', "a user's code"],
    ['duel', 'a scenario'],
  ] as const)('the page %s says that it cannot branch, and lists no key for that', async (kind, reason) => {
    await openKind(kind);
    expect(await shown('actions')).toContain(reason);
    expect(await shown('help')).not.toContain('see what happens if');
  });

  test.each([
    ['raft', 'This page cannot tell'],
    ['counted', 'did not record each step'],
  ] as const)('y does not deny the decisions of %s', async (kind, reason) => {
    await openKind(kind);
    await press('G', 'y');
    await waitFor(tab, `${textOf('certificate')} !== ''`);
    expect(await shown('certificate')).toContain(reason);
  });

  test("a lecture's text follows the event that is shown", async () => {
    const isAt = (step: string): Promise<void> => waitFor(tab, `${textOf('lecture')}.startsWith('${step} of 7')`);
    await openKind('duel');
    await isAt('Step 1');
    await tab.click('#lecture a:last-child');
    await isAt('Step 2');
    await tab.goBack();
    await isAt('Step 1');
    await press('G');
    await isAt('Step 7');
    await press('g');
    await isAt('Before step 1');
  });

  test('the arrows and playing stop at each step of a lecture, also at steps of one event', async () => {
    const moments = ['p0 proposes', 'event 90', 'event 90', 'event 90', '9s', '9s'];
    const steps = moments.map((moment) => `until ${moment}\nSome text.\n`).join('\n');
    writeFileSync(file('talk.txt'), `# Talk\nformat 2\n\nrun run3\n\n${steps}`);
    await run('lecture', file('talk.txt'), '--handout', file('talk'));
    await open(file('talk/run-1.html'));
    const step = async (): Promise<number> => Number(/^Step (\d)/.exec(String(await shown('lecture')))?.[1] ?? 0);
    async function stepsSeen(key: string): Promise<readonly number[]> {
      const seen = new Set([await step()]);
      for (let count = 0; count < 20; count++) {
        await press(key);
        seen.add(await step());
      }
      return [...seen];
    }
    expect(await stepsSeen('ArrowRight')).toEqual([1, 2, 3, 4, 5, 6]);
    expect(await stepsSeen('ArrowLeft')).toEqual([6, 5, 4, 3, 2, 1, 0]);
    await open(file('talk/run-1.html'));
    for (const next of [2, 3, 4]) {
      await press('m');
      await waitFor(tab, `${textOf('play')} === 'Play m'`);
      expect(await step()).toBe(next);
    }
    await press('G', 'm');
    expect([await step(), await shown('play')]).toEqual([6, 'Play m']);
  });

  test('h keeps the current row in view, and tells nothing of the future', async () => {
    await openKind('run3');
    await press('h');
    const isInView = `(([row, pane]) => row?.top >= pane.top && row.bottom <= pane.bottom)(
      ['.row[aria-selected=true]', '#diagram'].map((each) => document.querySelector(each)?.getBoundingClientRect()))`;
    for (let step = 0; step < 7; step++) {
      await press('ArrowRight');
      expect(await tab.evaluate(isInView)).toBe(true);
    }
    await openKind('adopt');
    await press('n', 'n', ',', ',');
    const texts = (): Promise<string[]> =>
      Promise.all(['#sentence', '.row[aria-selected=true]', 'header'].map((each) => tab.innerText(each)));
    const future = /has not reached|hears of that vote/;
    expect((await texts()).filter((text) => future.test(text))).toHaveLength(3);
    await press('h');
    expect((await texts()).filter((text) => future.test(text))).toEqual([]);
  });

  test('in the playground, undo stays under the mouse, and a changed address is played', async () => {
    await openKind('play', '#step-3');
    await click("[...document.querySelectorAll('.move')].findLast((each) => each.dataset.message).children[1]");
    const { x = 0, y = 0 } = (await tab.locator('[data-key=u]').boundingBox()) ?? {};
    for (const count of ['3', '2']) {
      await tab.mouse.click(x + 10, y + 10);
      expect(await shown('when')).toMatch(new RegExp(`^${count} `));
    }
    await tab.evaluate("location.hash = '#step-5'");
    await waitFor(tab, `${textOf('when')}.startsWith('5 ')`);
  });

  test.each([
    ['play', 'E=mc2', 'when', 'submits "E=mc2".'],
    ['votes', 'a round=3', 'when', 'submits "a round=3", for round 21.'],
    ['play', '', 'notice', 'the field is empty'],
    ['play', 'a  b', 'notice', 'single spaces'],
    ['play', 'a round=3', 'notice', 'reads as an option'],
    ['play', 'a to=Ben', 'notice', 'reads as an option'],
  ] as const)('the page %s proposes %j as typed, or says why not', async (kind, value, id, text) => {
    await openKind(kind);
    await tab.fill('#film', value);
    await tab.click('[data-act=propose]');
    expect(await shown(id)).toContain(text);
  });

  test('in the playground, what is typed after p replaces the value in the field', async () => {
    await openKind('play');
    await press('p', ...'Barbie', 'Enter');
    expect(await shown('when')).toContain('submits "Barbie".');
  });

  test.each([
    ['play', '', ['X', 'p', 'Enter'], 'Amy is down; restart it first'],
    ['play', '', ['X', 'n'], 'Amy is down; restart it first'],
    ['play', '', ['X', 'X'], 'Amy is down; restart it first'],
    ['roles', '', ['p', 'Enter'], 'p0 is not a client; select a client to submit a value'],
    ['roles', '#step-2', [...'fffff', 'p', 'Enter'], 'c5 is paused'],
    ['votes', '', ['n'], 'A1 has not started a ballot since its restart; propose a value first'],
  ] as const)('the page %s%s refuses %j with the true reason', async (kind, hash, keys, reason) => {
    await openKind(kind, hash);
    await press(...keys);
    expect(await shown('notice')).toBe(`Not possible: ${reason}.`);
  });

  /** Clicks each button, each time from the state of `hash`. Returns the labels of those that changed nothing. */
  const idleButtons = (hash: string): Promise<unknown> =>
    tab.evaluate(`(async () => {
      const all = (selector) => [...document.querySelectorAll(selector)];
      const look = () =>
        all('header, main, footer').map((each) => each.outerHTML) + help.open + document.documentElement.style.cssText;
      const settle = () => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
      const reset = async () => {
        for (const each of all('#hide[aria-pressed=true], #tabled[aria-pressed=true]')) each.click();
        if (window.play?.textContent.startsWith('Pause')) play.click();
        help.close();
        diagram.dispatchEvent(new KeyboardEvent('keydown', { key: 'Escape', bubbles: true }));
        history.replaceState(null, '', '${hash}');
        dispatchEvent(new Event('hashchange'));
        checked.open = false;
        why.open = true;
        await settle();
        notice.replaceChildren();
      };
      await reset();
      const idle = [];
      for (let index = 0; index < all('button').length; index++) {
        const each = all('button')[index];
        const before = look();
        each.click();
        if (look() === before) idle.push(each.textContent);
        await reset();
      }
      return idle;
    })()`);

  test.each([
    ['run3', '#event-1'],
    ['run3', '#event-65,kill-a1,event-120'],
    ['adopt', '#event-114'],
    ['raft', '#event-261'],
    ['live', '#event-80'],
    ['duel', '#event-104'],
    ['play', '#step-1'],
    ['play', '#step-7'],
    ['votes', ''],
  ] as const)('each button of the page %s%s changes something, or gives a reason', async (kind, hash) => {
    await openKind(kind, hash);
    await tab.emulateMedia({ reducedMotion: 'reduce' });
    await tab.evaluate(
      "document.querySelector('header').append(Object.assign(document.createElement('button'), { textContent: 'idle' }))",
    );
    expect(await idleButtons(hash)).toEqual(['idle']);
    await tab.emulateMedia({ reducedMotion: null });
    expect(chromium.problems).toEqual([]);
  });

  test('HTML in titles and values is shown as text, and no character reverses text', async () => {
    const hostile = '</script><img src=x onerror="document.title=1"><b>\u202e';
    const [first = '', ...rest] = readFileSync(
      path.join(import.meta.dirname, 'recordings/live-run.ndjson'),
      'utf8',
    ).split('\n');
    const record = JSON.parse(first);
    record.preset.title = hostile;
    const lines = [JSON.stringify(record), ...rest]
      .join('\n')
      .replaceAll('"value":"210"', `"value":${JSON.stringify(hostile)}`);
    writeFileSync(file('hostile.ndjson'), lines);
    await run('export', file('hostile.ndjson'), '--as', 'html', '--out', file('hostile.html'));
    await open(file('hostile.html'));
    await tab.keyboard.press('G');
    expect(await tab.evaluate(textOf('title'))).toBe(hostile.replace('\u202e', '\\u202e'));
    const shown = await tab.evaluate(
      "document.title + document.querySelector('main').outerHTML + document.body.innerText",
    );
    expect(shown).not.toContain('\u202e');
    expect(await tab.evaluate(`Boolean(${drawn('</script>')})`)).toBe(true);
    expect(await tab.evaluate("document.querySelectorAll('img, #title b').length")).toBe(0);
    expect(chromium.problems).toEqual([]);
  });

  test('a game from given votes opens at that state, with the answer', async () => {
    await run('play', '--votes', '(4,v) (1,w) (3,w)', '--as', 'html', '--out', file('votes.html'));
    await open(file('votes.html'));
    await waitFor(tab, `${textOf('teaches')}.includes('Paxos can reach this state')`);
    expect(await shown('title')).toBe('Can Paxos reach the votes (4,v) (1,w) (3,w)?');
    await tab.keyboard.press('u');
    expect(await shown('controls')).toContain('next:');
    expect(chromium.problems).toEqual([]);
  });

  test.each(['Enter', ' '])('%j plays the scenario case-1 until a film is chosen', async (key) => {
    await run('play', 'case-1', '--as', 'html', '--out', file('play.html'));
    await open(file('play.html'));
    await waitFor(tab, `${textOf('controls')}.includes('next: Amy submits')`);
    for (let step = 0; step < 100 && (await tab.evaluate(`${textOf('controls')}.includes('next:')`)); step++)
      await tab.keyboard.press(key);
    expect(await tab.evaluate(textOf('outcome'))).toMatch(/CHOSEN|DECIDED/);
    expect(chromium.problems).toEqual([]);
  });

  const findings = async (): Promise<unknown> => {
    await tab.evaluate(axe.source);
    const rules = "{ 'label-content-name-mismatch': { enabled: true }, 'target-size': { enabled: true } }";
    return tab.evaluate(`axe.run({ rules: ${rules} }).then(({ violations }) =>
        violations.map(({ id, nodes }) => id + ' ' + nodes[0].target))`);
  };

  test('a demo shows its captions as text, and a what-if hides the later ones', async () => {
    const markup = '<b>Grüße</b> &amp; </script> 茶';
    const captions = [
      { when: 'a1 receives prepare', say: markup },
      { when: 'a1 promises', say: 'Promised.' },
      { when: 'chosen', say: 'Chosen.' },
    ];
    const cluster = { nodes: { proposers: 1, acceptors: 3, learners: 1 }, clients: [{ value: 'tea' }] };
    writeFileSync(file('demo.yaml'), JSON.stringify({ title: 'Demo', teaches: 'A lesson.', ...cluster, captions }));
    await run('sim', file('demo.yaml'), '--record', file('demo.ndjson'));
    await run('export', file('demo.ndjson'), '--as', 'html', '--out', file('demo.html'));
    await setWindow(chromium, wide);
    await open(file('demo.html'));
    await waitFor(tab, `${textOf('actions')} !== ''`);
    await click("document.querySelector('[data-key=n]')");
    const shared = `1/3 ${markup}2/3 Promised.`;
    expect(await shown('caption')).toBe(shared);
    const sizeOf = (selector: string) => `parseFloat(getComputedStyle(document.querySelector('${selector}')).fontSize)`;
    await waitFor(tab, `${sizeOf('#caption p')} > Math.max(${sizeOf('#sentence')}, ${sizeOf('h1')})`);
    expect(await findings()).toEqual([]);
    for (const key of 'n,') await tab.keyboard.press(key);
    expect(await shown('caption')).toBe('');
    await tab.keyboard.press('m');
    expect([await shown('caption'), await shown('play')]).toEqual(['3/3 Chosen.No caption follows.', 'Play m']);
    // A duplicated message leaves no fault in the trace, and tea is still chosen.
    for (const key of 'Nf*') await tab.keyboard.press(key);
    await waitFor(tab, `${textOf('caption')}.startsWith('Your change hides')`);
    for (const key of 'GN') await tab.keyboard.press(key);
    expect(await shown('caption')).toContain(shared);
    for (const key of 'Vn') await tab.keyboard.press(key);
    expect(await shown('caption')).toContain('3/3');
    await setWindow(chromium, { ...wide, width: 375 });
    await waitFor(tab, "document.querySelector('main > #captions')");
    await setWindow(chromium, wide);
    await waitFor(tab, "document.querySelector('#moment > #captions')");
    expect(chromium.problems).toEqual([]);
  });

  const isInSight = (id: string): string => `(({ top }) => top >= 0 && top + 20 < innerHeight)(
      document.getElementById('${id}').getBoundingClientRect())`;

  describe.each([
    { width: 1280, height: 720, isDark: false },
    { width: 1280, height: 720, isDark: true },
    { width: 375, height: 720, isDark: false },
    { width: 375, height: 720, isDark: true },
  ])('in a window of $width pixels (dark: $isDark)', (window) => {
    beforeAll(() => setWindow(chromium, window));
    const named = (name: string): string => file(`${window.width}-${window.isDark}-${name}`);
    /** A phone shows the table. Beside the picture, the table is there for screen readers only. */
    async function expectPictureOrTable(): Promise<void> {
      const sizes = await tab.evaluate(
        `[${heightOf('cells')} > 100, ${heightOf('table')} > 100, ${heightOf('nodes')} > 100]`,
      );
      expect(sizes).toEqual([window.width > 600, window.width < 600, true]);
    }

    test('the page of a run shows what a key opens, has no two buttons alike, and passes axe', async () => {
      await run('sim', 'run2', '--set', 'loss=25%', '--record', named('loss.ndjson'));
      await run('export', named('loss.ndjson'), '--as', 'html', '--out', named('loss.html'));
      await open(named('loss.html'));
      await expectPictureOrTable();
      for (const key of 'Gy') await tab.keyboard.press(key);
      await waitFor(tab, `${textOf('certificate')}.includes('was chosen') && ${isInSight('certificate')}`);
      const labels = await tab.evaluate("[...document.querySelectorAll('footer button')].map((b) => b.innerText)");
      expect(new Set(labels as string[]).size).toBe(6);
      expect(await tab.evaluate('document.documentElement.scrollWidth')).toBe(window.width);
      await tab.evaluate("scrollTo(0, 1e6); document.getElementById('diagram').scrollTop = 0");
      await waitFor(tab, "document.getElementById('row-0') !== null");
      await tab.evaluate("document.getElementById('reading').open = true");
      expect(await findings()).toEqual([]);
      await tab.keyboard.press('?');
      expect(await findings()).toEqual([]);
      await tab.evaluate("document.getElementById('help').append(document.createElement('button'))");
      expect(await findings()).toEqual([expect.stringContaining('button-name')]);
    });

    test('the playground passes axe', async () => {
      await run('play', 'case-1', '--as', 'html', '--out', named('play.html'));
      await open(named('play.html'), '#step-7');
      await expectPictureOrTable();
      await tab.evaluate('scrollTo(0, 1e6)');
      expect(await findings()).toEqual([]);
    });

    test("a handout's page shows the text of the step, leads to the next one, and passes axe", async () => {
      await run('lecture', 'disk', '--handout', named('handout'));
      await open(named('handout/run-1.html'));
      expect(await tab.evaluate(isInSight('lecture'))).toBe(true);
      await tab.evaluate("document.querySelector('#lecture a:last-child').click()");
      await waitFor(tab, `${textOf('lecture')}.startsWith('Step 2 of')`);
      await tab.evaluate('scrollTo(0, 1e6)');
      expect(await findings()).toEqual([]);
    });
  });
});
