/** A plan that drops a client's work, or repairs the wrong node, gets a warning. Other plans get none. */
import { expect, test } from 'vitest';
import { readPreset } from '../../src/library/preset.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { runPreset } from '../../src/sim/seeds/run-seed.js';
import { createEventLog } from '../../src/views/sentences/event-log.js';
import { idleFaultWarnings, idleInBoth } from '../../src/views/trace/idle-faults.js';
import { repeatDescribe, repeatTest } from '../repeats.js';

/** `plan` is written as "1s kill r0; 2s heal all". */
function run(plan: string, settings: object = {}, name = 'replicas') {
  const faults = plan.split('; ').map((entry) => ({ at: entry.split(' ')[0], do: entry.replace(/^\S+ /, '') }));
  const preset = readPreset(name, 'presets', 1, { faults, ...settings });
  const records: TraceRecord[] = [];
  const untilMs = (preset.events.at(-1)?.atMs ?? 0) + 1;
  const { idleFaults = [], outcome } = runPreset({
    preset,
    seed: 1,
    createMachine,
    untilMs,
    onRecord: (each) => records.push(each),
  });
  return {
    records,
    outcome,
    idleFaults,
    warnings: idleFaultWarnings(idleFaults.filter(({ cause }) => cause === 'plan')),
  };
}

repeatDescribe(['steps', 'decisions', 'counters'])('at trace=%s', (trace) => {
  test.each(['load off', 'load 3'])('"%s" names the commands that it drops', (load) => {
    expect(run(`10ms propose get B; 50ms ${load}`, { trace }).warnings).toEqual([
      `"${load}" drops 5 of c3's 6 commands: "get A", "cas A 9 10", "append A 1" and 2 more. ` +
        'Let c3 finish first, or name another client',
    ]);
  });

  test.each(['1010ms restart all', '1010ms kill c4; 1020ms heal all'])('a load does not outlive "%s"', (restart) => {
    expect(run(`1s load 1 c4; ${restart}; 1100ms load 2 c4`, { trace }).warnings).toEqual([
      'c4 restarts without its load. To keep it, repeat "load 1" at the time of the restart',
    ]);
  });

  test('a proposal that goes down with its client is named', () => {
    expect(run('1s propose put B 茶; 1s restart all; 1100ms propose put B 茶', { trace }).warnings).toEqual([
      `"propose put B 茶" at 1 s ${trace === 'steps' ? 'got' : 'may have got'} no answer before the client went down. ` +
        'Let the client finish first, or repeat the request',
    ]);
  });

  test.each([
    '1s load 1',
    '50ms load off; 300ms restart c3',
    '1s restart c3; 1010ms kill c3',
    '1s propose put B 1; 1500ms restart all',
    '50ms load 1 c4',
    '50ms kill c3; 60ms heal all',
    '50ms kill c3; 60ms restart c3',
    '50ms restart c3; 2s kill c3',
    '1s load 1 c4; 1010ms restart c4; 1010ms load 1 c4',
    '1s load 1 c4; 1010ms kill c4; 1020ms load off; 1030ms restart c4',
  ])('"%s" drops nothing', (plan) => {
    expect(run(plan, { trace }).warnings).toEqual([]);
  });
});

test('a "load off" that nobody wrote is not quoted', () => {
  expect(run('10ms load 1; 20ms restart c3').warnings[0]).toMatch(/^the load's end after the last entry drops /);
  expect(run('1s load 1; 1010ms kill clients').idleFaults).toEqual([]);
});

test("a broadcast's killed client drops values, and is not told of those that it has sent", () => {
  expect(run('1ms kill c1', {}, 'multicast').warnings).toEqual([
    expect.stringContaining("drops 20 of c1's 100 values"),
  ]);
  expect(run('0s cut c1; 300ms kill c1', { trace: 'counters' }, 'multicast').outcome.text).toMatch(
    /told that 100 of 180 /,
  );
});

test.each([
  ['3s kill c5; 4s heal; 5s next decree milk', true],
  ['3s kill c5; 4s heal; 5s propose milk', true],
  ['3s kill c5; 4s next decree milk; 5s heal all', true],
  ['3s restart c5; 5s next decree milk; 6s heal', false],
  ['3s kill c6; 5s next decree milk; 6s heal', false],
  ['3s heal; 9s kill c5', false],
])('the waiting value of a next decree, and then "%s": named is %s', (rest, isNamed) => {
  const { warnings } = run(`1s cut clients; 2s next decree 茶; ${rest}`, {}, 'run3');
  expect(warnings).toEqual(isNamed ? [expect.stringContaining('"next decree 茶" at 2 s got no answer')] : []);
});

test('a value that is decided without its client is not named', () => {
  expect(run('2s next decree tea; 2s kill clients', {}, 'run3').warnings).toEqual([]);
});

test('a load keeps a replica from joining', () => {
  expect(run('50ms load 1', {}, 'join').warnings.at(-1)).toContain(`c6's only command: "members add 3"`);
});

test.each([
  ['load off', { load: { operations: 40, outstanding: 2 } }],
  ['load off', { lanes: [['put A 1'], ['get B']], times: 20 }],
  ['kill c3', { lanes: [['put A 1'], ['get B']], times: 20 }],
])('"%s" drops all that %j never finishes', (command, client) => {
  const { records, warnings } = run(`150ms ${command}`, { clients: [client] });
  const answers = records
    .flatMap((each) => (each.kind === 'step' ? each.effects : []))
    .filter(({ type }) => type === 'respond');
  expect(warnings).toEqual([expect.stringContaining(`"${command}" drops ${40 - answers.length} of c3's 40 commands`)]);
});

test('without steps, a killed client may have sent more than it has reported', () => {
  expect(run('50ms kill c3', { trace: 'decisions' }).warnings).toEqual([expect.stringContaining('drops up to ')]);
});

repeatTest([
  ['kill leader', 'restart leader'],
  ['pause leader', 'restart leader'],
  ['cut leader', 'mend leader'],
  ['delay 5s leader', 'delay 0 leader'],
  ['loss 99% leader', 'loss 0% leader'],
  ['slow-disk leader 5s; 1s propose put B 1', 'slow-disk leader 0'],
])('after "%s", "%s" misses, and "heal all" does not', (fault, repair) => {
  expect(run(`1s ${fault}; 4s ${repair}`).warnings.map((text) => text.replace('r2', 'r1'))).toEqual([
    `"${repair}" at 4 s does not repair r0, since r1 leads by then. Write "heal all", or name the node`,
  ]);
  expect(run(`1s ${fault}; 4s heal all`).warnings).toEqual([]);
});

test('a repair during the election misses too', () => {
  expect(run('1s kill leader; 1010ms restart leader').warnings).toEqual([
    expect.stringContaining('r0, since no node leads'),
  ]);
});

test.each([
  '1s restart leader; 3s restart leader',
  '1s kill leader; 3s kill leader; 4s heal all',
  '1s kill leader; 3s restart leader r0',
  '1s kill c4; 2s restart leader',
  '1s kill r2; 2s restart leader',
  '1s cut r2; 2s mend leader',
  '1s slow-disk replicas 1ms; 2s slow-disk leader 0',
  '1s loss 1% r1; 2s loss 2% leader',
])('"%s" misses nothing', (plan) => {
  expect(run(plan).warnings).toEqual([]);
});

test('the log has the same warnings, also in its forks', () => {
  const { records, warnings } = run(
    '100ms load 1 c3; 110ms propose get B; 110ms restart c3; 120ms kill leader; 130ms restart leader',
  );
  let log = createEventLog(10_000);
  for (const record of records) {
    const fork = log.fork();
    log.fold(record);
    log = fork;
    log.fold(record);
  }
  expect(warnings).toHaveLength(4);
  expect(log.lines.map(({ text }) => text)).toEqual(expect.arrayContaining([...warnings]));
});

test('a search warns once, even if only some of its runs drop commands', () => {
  const runs = ['1s', '50ms', '1s', '80ms'].map((time) => run(`${time} load off`).idleFaults);
  expect(runs.reduce((all, each) => idleInBoth(all, each) ?? [])).toEqual(runs[1]);
});
