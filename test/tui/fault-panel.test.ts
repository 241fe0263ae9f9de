/** The faults panel and the list of held messages: their content at every size, and their keys. */
import { describe, expect, test } from 'vitest';
import type { MessageKey } from '../../src/paxos/node-runner.js';
import { faultCommandExample, faultItems, faultKinds, listClipboardText } from '../../src/tui/screens/fault-panel.js';
import { parseCommand } from '../../src/tui/keys/command-line.js';
import { parseFaultCommand } from '../../src/tui/keys/fault-requests.js';
import { nodesOf } from '../../src/tui/state/facts.js';
import { currentPage, plainPageText } from '../../src/tui/screens/page.js';
import { type State, withPane } from '../../src/tui/state/state.js';
import { problemOfCrash, problemOfGroups, problemOfRules } from '../../src/faults/grammar/request-problems.js';
import { a2, a3, p0, TraceScript } from '../checker/trace-script.js';
import { FaultyRun } from './faulty-run.js';
import { factsOf, feedAt, screenOf, stateAt, widthOf, headerRows, footerRows, listRows } from './scene.js';

const sized = (run: FaultyRun, columns: number, rows: number): State => ({ ...run.state, columns, rows });
const textOf = (run: FaultyRun, columns = 80, rows = 24): string =>
  listRows(sized(run, columns, rows), run.facts).join('\n');
const pointedAt = (run: FaultyRun): string =>
  textOf(run, 160, 48)
    .split('\n')
    .find((row) => row.startsWith(' ›'))
    ?.slice(3)
    .split('  ')[0]
    ?.trim() ?? '';

describe('the panel', () => {
  test('first lists the active faults, each as a sentence and as a command', () => {
    const run = new FaultyRun();
    run
      .command('loss 20%')
      .command('cut p0 -> a3')
      .command('crash a4 before-persist accept')
      .command('lie a2')
      .press('B');
    const text = textOf(run);
    expect(text).toMatch(/In force now\n › loss 20 % on all links +loss 20%\n/);
    expect(text).toMatch(/cut from p0 to a3 +cut p0 -> a3\n/);
    expect(text).toMatch(/a4 will crash while handling the next accept message, before writing to disk/);
    expect(text).toMatch(/a2 has a lying disk now: a crash erases data that the disk reported as saved/);
  });

  test('lists dead and paused nodes first, and x brings each back', () => {
    const run = new FaultyRun();
    run.command('loss 20%').command('kill a2').command('pause a3').press('B');
    expect(textOf(run)).toMatch(/now\n › a2 is down: it was killed +kill a2\n +a3 is paused +pause a3\n +loss 20 %/);
    expect(footerRows(run.state, run.facts)[0]).toMatch(/x restart {2}H heal all/);
    expect(listClipboardText(run.state, run.facts)).toBe('kill a2\npause a3\nloss 20%');
    expect(run.press('x', 'enter').requests.slice(3)).toEqual([
      { type: 'restart', node: a2, wipe: false },
      { type: 'resume', node: a3 },
    ]);
    expect(pointedAt(run)).toBe('loss 20 % on all links');
  });

  test("the run's details name a dead node too", () => {
    const run = new FaultyRun().command('kill a2').press('i');
    expect(currentPage(run.state, run.facts)?.rows).toContainEqual({
      name: 'faults',
      text: 'a2 is down: it was killed',
    });
  });

  test('a second x does not kill the node that the first has restarted', () => {
    const run = new FaultyRun().command('kill a2');
    run.recordsAreLate = true;
    expect(run.press('B', 'x', 'x').requests.map(({ type }) => type)).toEqual(['kill', 'restart']);
  });

  test('does not take the nodes that the end of the run has stopped for faults', () => {
    const run = new FaultyRun();
    run.script.process(a2, { type: 'exited', code: 0, signal: null, expected: true, crashPoint: null, stderrTail: '' });
    expect(textOf(run.press('B'))).toContain('a2 is down: it was stopped');
    run.script.supervisor({ kind: 'end', reason: 'the user quit' });
    expect(textOf(run)).toContain('No fault is in force');
  });

  test('x removes the selected fault, and the cursor keeps its position', () => {
    const run = new FaultyRun();
    run.command('loss 20%').command('reorder 30%').command('delay 80ms').press('B', 'j', 'x');
    expect(run.notice).toBe('Removed the fault "reorder 30%".');
    expect(pointedAt(run)).toBe('delay of 80 ms on all links');
    run.press('backspace', 'k', 'x');
    expect(run.rules).toEqual([]);
    expect(run.press('x').notice).toBe('To remove a fault, first select it in the upper list, "In force".');
  });

  test('the selection stays on its entry when another entry is inserted above it', () => {
    const run = new FaultyRun();
    run.press('B', 'G');
    expect(pointedAt(run)).toBe('heal the network');
    run.fromElsewhere({ type: 'loss', node: null, lossRatio: 0.2 });
    expect(pointedAt(run)).toBe('heal the network');
    run.press('enter');
    expect([run.rules, run.state.overlay]).toEqual([[], null]);
  });

  test('Enter on an active fault opens its command for editing, and replaces the fault', () => {
    const run = new FaultyRun();
    run.command('cut p0 -> a3').press('B', 'enter');
    expect(run.state.overlay).toMatchObject({ type: 'input', text: 'cut p0 -> a3' });
    run.press('ctrl-u').type('loss 30% p0 -> a4').press('enter');
    expect(run.rules).toMatchObject([{ from: p0, to: 4, lossRatio: 0.3 }]);
    expect(run.state.overlay).toBeNull();
  });

  test('editing a planned crash to another node removes it from the first node', () => {
    const run = new FaultyRun();
    run.command('crash a3 torn accept').press('B', 'enter', 'ctrl-u').type('crash a4 torn accept').press('enter');
    expect(textOf(run.press('B'))).toMatch(/In force now\n.*a4 will crash/);
    expect(textOf(run)).not.toContain('a3 will crash');
  });

  test('an invalid command stays in the input line with an error, and Esc returns to the panel', () => {
    const run = new FaultyRun();
    run.press('B', 'enter', 'ctrl-u').type('loss 200').press('enter');
    expect(run.state.overlay).toMatchObject({ type: 'input', text: 'loss 200' });
    expect(footerRows(run.state, run.facts).join('\n')).toContain('A loss must be from 0 to 100%, such as 20% or 0.2.');
    expect(run.press('esc').state.overlay?.type).toBe('faults');
    expect(run.press('esc').state.overlay).toBeNull();
  });
});

describe('the list of faults to add', () => {
  test('each example uses the selected node and can be parsed', () => {
    const run = new FaultyRun();
    for (const node of nodesOf(run.facts)) {
      for (const kind of faultKinds) {
        const example = faultCommandExample(kind, node.node, run.facts);
        if (example.startsWith('wipe')) continue; // A process command, which parseFaultCommand does not handle.
        expect({ example, read: parseFaultCommand(example, run.state, run.facts, null)?.ok }).toEqual({
          example,
          read: true,
        });
        const isAboutIt = kind.needsArguments && !(kind.name === 'crash mid-write' && node.roles.includes('client'));
        if (isAboutIt) expect(example).toMatch(new RegExp(`\\b${node.label}\\b`));
      }
    }
    const examples = faultKinds.map((kind) => faultCommandExample(kind, a3, run.facts));
    expect(examples.slice(0, 8)).toContain('hold promise a3 -> p0');
    expect(examples[0]).toBe('loss 20% p0 -> a3');
  });

  test.each(['run2', 'replicas', 'multicast'])(
    'a run of %s accepts every example',
    { tags: 'slow' },
    async (preset) => {
      const facts = factsOf(await feedAt(preset, 3_000));
      const configuration = facts.cluster.preset?.configuration ?? expect.fail('no run');
      for (const node of nodesOf(facts)) {
        for (const kind of faultKinds) {
          const example = faultCommandExample(kind, node.node, facts);
          const parsed = parseCommand(example, stateAt(80, 24), facts);
          if (!parsed.ok) expect.fail(`${node.label}: ${example}: ${parsed.reason}`);
          const problems = parsed.commands.map((command) => {
            if (command.type !== 'request') return null;
            const { request } = command;
            if (request.type === 'faults') {
              return problemOfRules(configuration, request.rules) ?? problemOfGroups(configuration, request.groups);
            }
            if (request.type !== 'plan-crash' || request.crash === null) return null;
            return problemOfCrash(configuration, request.node, request.crash);
          });
          expect({ example, problems }).toEqual({ example, problems: problems.map(() => null) });
          expect(example).not.toMatch(/\ball\b/);
        }
      }
    },
  );

  test('no row is truncated at 80 columns', () => {
    expect(textOf(new FaultyRun().press('B'))).not.toContain('…');
  });

  test('fits and keeps the selected line visible, at every size and cursor position', { tags: 'slow' }, () => {
    const run = new FaultyRun();
    run.command('burst 5% acceptors -> learners').command('cut p0 -> a3').command('crash a4 torn accept').press('B');
    const count = faultItems(run.facts).length;
    for (let line = 0; line < count; line++) {
      for (const [columns, rows] of [
        [40, 10],
        [60, 13],
        [80, 24],
        [160, 48],
      ] as const) {
        const shown = listRows(sized(run, columns, rows), run.facts);
        expect(shown.length).toBe(rows - 1);
        expect(shown.filter((row) => row.startsWith(' ›')).length).toBe(1);
        for (const row of shown) expect(widthOf(row)).toBeLessThanOrEqual(columns);
      }
      run.press('j');
    }
  });

  test.each(['recorded', 'watching'])('opens on a %s run, and says why nothing can be changed', (how) => {
    const run = new FaultyRun();
    run.command('loss 20%').press('B');
    const facts = { ...run.facts, ...(how === 'recorded' ? { kind: 'recorded' as const } : { mayControl: false }) };
    const said = how === 'recorded' ? 'This is a recording' : 'You can watch this run but not change it';
    for (const key of ['enter', 'x', 'u', 'H']) expect(run.refusalOf(key, facts)).toContain(said);
    run.press('h');
    for (const key of ['enter', 'x', '*', 'a']) expect(run.refusalOf(key, facts)).toContain(said);
  });
});

/** A trace in which p0 prepared 1.0 and its prepares to a2 and a3 are held. */
function heldRun(): { readonly run: FaultyRun; readonly keys: readonly MessageKey[] } {
  const script = new TraceScript();
  const prepared = script.prepares('1.0', 'x');
  const keys = [0, 1].map((part) => ({ from: p0, incarnation: 1, step: prepared.sequence, part }));
  const run = new FaultyRun(script);
  run.command('hold prepare p0 -> a2 a3');
  keys.forEach((message, index) => {
    run.fate(index === 0 ? a2 : a3, message, 'held');
  });
  return { run, keys };
}

describe('held messages', () => {
  test('are listed in order of arrival, with sender, receiver and the time they were held', () => {
    const { run } = heldRun();
    expect(textOf(run.press('h'))).toMatch(
      /2 messages waiting[\s\S]* › p0 +→ a2 +prepare 1\.p0 +since 0:00\.\d+[\s\S]* p0 +→ a3 +prepare 1\.p0/,
    );
    expect(textOf(run, 40, 10)).toMatch(/p0 +→ a2 +prepare 1\.p0/);
    expect(textOf(run.press('B'), 120)).toContain('prepare messages from p0 to a2 and a3 are held (2 waiting)');
  });

  test('stay in the faults panel when their hold has ended, where x releases them', () => {
    const { run } = heldRun();
    expect(textOf(run.press('B'))).not.toContain('still held');
    expect(pointedAt(run.press('x'))).toBe('2 messages still held');
    expect(run.press('x').requests.slice(-2)).toMatchObject([{ how: 'deliver' }, { how: 'deliver' }]);
  });

  test('scroll below their heading, and the title says which ones are visible', () => {
    const script = new TraceScript();
    const { sequence } = script.prepares('1.0', 'x');
    const run = new FaultyRun(script).command('hold prepare');
    for (let part = 0; part < 30; part++) run.fate(a2, { from: p0, incarnation: 1, step: sequence, part }, 'held');
    expect(textOf(run.press('h'))).toMatch(/1-21 of 30 messages waiting.*\n Held until.*\n › p0/);
    const rows = textOf(run.press('G')).split('\n');
    expect(rows).toHaveLength(23);
    expect(rows[0]).toContain('10-30 of 30 messages waiting');
    expect(rows[1]).toContain('Held until you release them');
    expect(rows.at(-1)).toMatch(/^ › p0/);
  });

  test('Enter delivers the selected one, and a second Enter the next, even before an update', () => {
    const { run, keys } = heldRun();
    run.press('h', 'enter', 'enter');
    expect(run.requests.slice(1)).toEqual([
      { type: 'held', node: a2, message: keys[0], how: 'deliver' },
      { type: 'held', node: a3, message: keys[1], how: 'deliver' },
    ]);
    expect(run.notice).toBe('Released: prepare 1.p0 from p0 to a3.');
  });

  test('x drops a message, * duplicates it, and a delivers all that are not dropped', () => {
    const { run, keys } = heldRun();
    run.press('h', '*', 'x');
    expect(run.requests.slice(1)).toEqual([
      { type: 'held', node: a2, message: keys[0], how: 'duplicate' },
      { type: 'held', node: a2, message: keys[0], how: 'drop' },
    ]);
    run.press('a');
    expect(run.requests.slice(3).map((request) => request.type === 'held' && request.how)).toEqual(['deliver']);
  });

  test('a lost message leaves the list, and an empty list says how to hold messages', () => {
    const { run, keys } = heldRun();
    run.press('h');
    const [first, second] = keys;
    if (first !== undefined) run.fate(a2, first, 'lost');
    expect(pointedAt(run)).toMatch(/^p0/);
    expect(textOf(run)).toContain('1 message waiting');
    if (second !== undefined) run.fate(a3, second, 'lost');
    expect(textOf(run)).toMatch(/Nothing is held\.[\s\S]*press B and choose "hold"[\s\S]*:hold promise a2 -> p0/);
    expect(run.press('enter').notice).toBe('Nothing is held.');
  });

  test('show as held among the messages, and are counted in the header', () => {
    const { run } = heldRun();
    const state = withPane(sized(run, 80, 24), 'messages');
    const screen = screenOf(state, run.feed, run.facts).join('\n');
    expect(screen).toMatch(/p0→ a2 +prepare +1\.p0 +held/);
    expect(screen).toContain('2 held (h)');
    expect(headerRows(state, run.facts, 3).join('\n')).toMatch(
      /1 fault \(B\) · 2 held \(h\) +3 of 3 (?:acceptors )?up/,
    );
  });
});

describe('faults are shown at the affected nodes', () => {
  const run = new FaultyRun();
  run.command('cut p0 -> a3').command('partition p0 a2 | p1 a4').command('lie a2').command('crash a4 torn accept');
  const wide = screenOf(sized(run, 160, 48), run.feed, run.facts).join('\n');

  test.each([
    ['p0', /p0 +proposer.* cut to a3 +side 1 of 2/],
    ['p1', /p1 +proposer.* side 2 of 2/],
    ['a2', /a2 +acceptor.* lying disk +side 1 of 2/],
    ['a3', /a3 +acceptor.* cut from p0/],
    ['a4', /a4 +acceptor.* will crash +side 2 of 2/],
  ])('in the row of %s', (_label, row) => {
    expect(wide).toMatch(row);
  });

  test('only the most serious fault if the row has room for just one', () => {
    const narrow = screenOf(sized(run, 80, 24), run.feed, run.facts).join('\n');
    expect(narrow).toMatch(/a2 +acceptor\?? +up lying disk/);
    expect(narrow).toMatch(/a3 +acceptor\?? +up cut from p0/);
  });

  test('on the page of a node, in whole sentences', () => {
    const page = currentPage({ ...run.state, selected: a2, overlay: { type: 'node' } }, run.facts);
    const text = page === null ? '' : plainPageText(page);
    expect(text).toContain('partition p0 a2 | p1 a4');
    expect(text).toContain('a2 has a lying disk');
    expect(text).not.toContain('cut');
  });
});
