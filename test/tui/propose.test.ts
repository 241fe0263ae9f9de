/** The key `p` from the prompt to the decision, in simulated runs. */
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import type { SessionRequest } from '../../src/schema/session.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { nodeNamed, nodesOf } from '../../src/tui/state/facts.js';
import { repeatDescribe } from '../repeats.js';
import { factsOf, feedOf, footerRows, presetNamed, press, stateAt, headline } from './scene.js';
import { createWorldSession } from './world-session.js';
import { clientRequestCell } from '../../src/protocols/decrees/view/cells.js';
import { openDashboard } from './simulated-dashboard.js';

async function openRun(preset: string, atMs: number) {
  const session = createWorldSession(await presetNamed(preset));
  const records: TraceRecord[] = [];
  session.subscribe((batch) => records.push(...batch));
  let nowMs = 0;
  const facts = () => factsOf(feedOf(records));
  const run = {
    records,
    facts,
    wait(ms: number): void {
      nowMs += ms;
      session.advanceTo(nowMs);
    },
    async request(request: SessionRequest): Promise<void> {
      expect(await session.request(request)).toEqual({ ok: true });
      // The clock of a world stands at its last event.
      nowMs = records.at(-1)?.atMs ?? 0;
    },
    /** Presses the keys, types the text, and presses Enter. */
    async enter(keys: readonly string[], text: string): Promise<void> {
      const typed = [...text].map((key) => (key === ' ' ? 'space' : key));
      const { commands } = press(stateAt(80, 24), facts(), ...keys, ...typed, 'enter');
      expect(commands).toHaveLength(1);
      for (const command of commands) if (command.type === 'request') await run.request(command.request);
    },
    sentence: () => headline(facts()),
    node: (label: string) => nodeNamed(facts(), label)?.node ?? nodeId(-1),
    submitted: (decree: number) =>
      records
        .flatMap((record) => (record.kind === 'step' ? record.effects : []))
        .flatMap((effect) => (effect.type === 'submit' && effect.decree === decree ? [effect.value] : [])),
  };
  run.wait(atMs);
  return run;
}

repeatDescribe(['run', 'run2', 'run3'])('after the decision of %s', (preset) => {
  test('a typed value opens the next decree alone, and every learner and client learns it', {
    tags: 'slow',
  }, async () => {
    const run = await openRun(preset, 15_000);
    await run.enter(['p'], '99');
    expect(run.facts().cluster.typedValue).toMatchObject({ decree: 1, value: '99', outcome: null });
    run.wait(15_000);
    const facts = run.facts();
    expect(run.submitted(1)).toEqual(['99']);
    expect(facts.cluster.typedValue?.outcome).toMatchObject({ winner: { value: '99' }, lostReason: null });
    expect(facts.cluster.decidedNodesCount).toBe(facts.cluster.decisionReceiversCount);
    expect(nodesOf(facts).flatMap((node) => clientRequestCell[1](node, facts) || [])).toEqual([
      'wants "99" to be chosen',
    ]);
    expect(run.sentence()).toMatch(/^DECIDED 99 .* all learners and clients know$/);
    expect(facts.verdict.state).toBe('holds');
  });

  test('the value wins although its request is lost and all clients restart', async () => {
    const run = await openRun(preset, 15_000);
    const clients = run.facts().cluster.preset?.configuration.clients ?? [];
    await run.request({ type: 'loss', node: null, lossRatio: 1 });
    await run.enter(['p'], '99');
    run.wait(1_000);
    for (const node of clients) await run.request({ type: 'restart', node, wipe: false });
    await run.request({ type: 'loss', node: null, lossRatio: 0 });
    run.wait(60_000);
    expect(run.submitted(1)).toEqual(['99', '99']);
    expect(run.facts().cluster.chosenProposal?.value).toBe('99');
  });

  test('d brings back the values of the preset', async () => {
    const run = await openRun(preset, 15_000);
    await run.enter(['p'], '99');
    await run.request({ type: 'next-decree' });
    run.wait(1_000);
    expect(run.submitted(2)).toEqual(run.facts().cluster.preset?.clients.flatMap(({ value }) => value ?? []));
    expect(run.facts().cluster.typedValue).toBeNull();
  });
});

test.each([
  { keys: ['p', 'tab'], text: '99' },
  { keys: [':'], text: 'propose 99' },
])('$keys sends the value to the decided decree, where it loses', async ({ keys, text }) => {
  const run = await openRun('run', 15_000);
  await run.enter(keys, text);
  run.wait(5_000);
  expect(run.facts().cluster.typedValue).toMatchObject({ decree: 0, outcome: { lostReason: { kind: 'late' } } });
  expect(run.sentence()).toContain('DECIDED 210  99 is not chosen: 210 was already decided, and that never changes');
});

test('the prompt names its decree, and Tab switches between the next and the decided one', async () => {
  const promptAfter = async (atMs: number, ...keys: string[]) => {
    const facts = (await openRun('run', atMs)).facts();
    return footerRows(press(stateAt(80, 24), facts, ...keys).state, facts)[0];
  };
  expect(await promptAfter(1_000, 'p', 'tab')).toContain('Propose for decree 0:');
  expect(await promptAfter(15_000, 'p')).toContain('Propose for decree 1:');
  expect(await promptAfter(15_000, 'p', 'tab')).toContain('Propose for decree 0:');
  expect(await promptAfter(15_000, 'p', 'tab', 'tab')).toContain('Propose for decree 1:');
});

describe('a value that loses an open decree', () => {
  test('to the first value of its proposer', async () => {
    const run = await openRun('run2', 15_000);
    await run.enter(['p'], '1 p0');
    run.wait(700);
    await run.enter(['p'], '2 p0');
    run.wait(10_000);
    expect(run.facts().cluster.typedValue?.outcome?.lostReason).toEqual({ kind: 'kept-first', proposer: 0 });
  });

  test('to a higher ballot', async () => {
    const run = await openRun('run2', 15_000);
    await run.enter(['p'], '1 p2');
    await run.enter(['p'], '2 p0');
    run.wait(10_000);
    expect(run.facts().cluster.typedValue?.outcome).toMatchObject({
      winner: { value: '1' },
      lostReason: { kind: 'outrun' },
    });
  });

  test('to a vote that its proposer must adopt', { tags: 'slow' }, async () => {
    const run = await openRun('run2', 15_000);
    await run.enter(['p'], '1 p0');
    while (!nodesOf(run.facts()).some(({ ballotPhase }) => ballotPhase === 'accepting')) run.wait(100);
    // Only a3 hears the accept. Then its proposer dies, and a3 is needed for the next quorum.
    for (const label of ['p0', 'a4', 'a5']) await run.request({ type: 'kill', node: run.node(label) });
    run.wait(1_500);
    await run.request({ type: 'restart', node: run.node('a4'), wipe: false });
    await run.enter(['p'], '2 p1');
    run.wait(30_000);
    expect(run.facts().cluster.typedValue?.outcome?.lostReason).toEqual({
      kind: 'adopted',
      proposer: 1,
      from: { round: 1, node: 0 },
    });
  });
});

test('in a log, an operation is followed to its slot and its answer, and a read takes no slot', async () => {
  const run = await openRun('replicas', 10_000);
  await run.enter(['p'], 'put colour red');
  run.wait(5_000);
  const { slots, cluster } = run.facts();
  const slot = cluster.typedCommand?.slot ?? -1;
  expect(slots.slotAt(slot)?.decision?.value).toContain('put colour red');
  expect(run.sentence()).toContain(`"put colour red" is answered: "ok", in slot ${slot}`);
  await run.enter(['p'], 'get colour');
  run.wait(5_000);
  expect(run.facts().cluster.typedCommand).toMatchObject({
    slot: null,
    isRead: true,
    answer: expect.stringContaining('red'),
  });
});

test.each(['hello', 'grüße'])(
  'in a broadcast, %s is followed to its place in the order',
  { tags: 'slow' },
  async (value) => {
    const run = await openRun('multicast', 5_000);
    await run.enter(['p'], value);
    run.wait(10_000);
    const learner = nodesOf(run.facts()).find(({ roles }) => roles.includes('learner'))?.node;
    const printed = run.records
      .flatMap((record) => (record.kind === 'step' && record.node === learner ? record.effects : []))
      .flatMap((effect) => (effect.type === 'chat-log' ? effect.lines : []));
    const place = printed.indexOf(Buffer.from(value).toString('latin1')) + 1;
    expect(place).toBeGreaterThan(0);
    expect(run.facts().cluster.typedCommand?.place).toBe(place);
    expect(run.sentence()).toContain(`"${value}" is number ${place} `);
  },
);

test.each([
  ['replicas', 'put k 1'],
  ['replicas', 'get A'],
  ['multicast', 'hello'],
])(
  'in %s, "%s" is followed although its client reports before or after all others',
  { tags: 'slow' },
  async (preset, text) => {
    const run = await openRun(preset, 30_000);
    const earlier = [...run.records];
    await run.enter(['p'], text);
    run.wait(10_000);
    const { typedCommand } = run.facts().cluster;
    expect(typedCommand?.answer).toBeTypeOf('string');
    const later = run.records.slice(earlier.length);
    const own = later.filter(({ node }) => node === typedCommand?.client);
    const others = later.filter((record) => !own.includes(record));
    expect(feedOf([...earlier, ...own, ...others]).cluster.typedCommand).toEqual(typedCommand);
    expect(feedOf([...earlier, ...others, ...own]).cluster.typedCommand).toEqual(typedCommand);
  },
);

test('the answer to a command stays until the next fault, unless that came while it was under way', async () => {
  const run = await openRun('replicas', 15_000);
  await run.enter(['p'], 'put k 1');
  await run.request({ type: 'restart', node: run.node('r2'), wipe: false });
  run.wait(15_000);
  expect(run.sentence()).toContain('DECIDED put k 1  slot 4 · it is answered: "ok"');
  await run.request({ type: 'kill', node: run.node('r2') });
  expect(run.sentence()).toContain('r2 goes down');
});

describe('a value that cannot get through', () => {
  const isolate = (run: Awaited<ReturnType<typeof openRun>>, label: string) =>
    run.request({ type: 'loss', node: run.node(label), lossRatio: 1 });

  test('goes to a client that reaches a proposer', async () => {
    const run = await openRun('run3', 15_000);
    await isolate(run, 'c5');
    await run.enter(['p'], '99');
    run.wait(5_000);
    expect(run.facts().cluster.typedValue).toMatchObject({ client: run.node('c6'), outcome: { lostReason: null } });
  });

  test.each([
    ['replicas', 'partition c3 r0 | c4 r1 r2', 'put a 1', 'c4'],
    ['multicast', 'cut c1', 'x', 'c2'],
    ['run3', 'loss 100% c5 -> all of request', '99', 'c6'],
  ])(
    'in %s, after "%s", goes to a client on the side of the quorum',
    { tags: 'slow' },
    async (preset, fault, value, client) => {
      const run = await openRun(preset, 60_000);
      await run.enter([':'], fault);
      await run.enter(['p'], value);
      const { typedValue, typedCommand } = run.facts().cluster;
      expect((typedValue ?? typedCommand)?.client).toBe(run.node(client));
    },
  );

  test('is called stuck while its only client is cut off, and decided after the repair', async () => {
    const run = await openRun('run', 15_000);
    await isolate(run, 'c3');
    await run.enter(['p'], '99');
    run.wait(5_000);
    expect(run.sentence()).toBe('BLOCKED 99  99 is stuck: c3 reaches no running proposer');
    await run.enter([':'], 'mend all');
    run.wait(60_000);
    expect(run.sentence()).toMatch(/^DECIDED 99/);
  });

  test('is not said to be with a proposer that has not received it', async () => {
    const run = await openRun('run3', 15_000);
    await run.enter(['p'], '99');
    expect(run.sentence()).toBe('OPEN  decree 1 begins');
  });

  test('is called stuck in a log whose clients are apart from the leader', { tags: 'slow' }, async () => {
    const run = await openRun('replicas', 60_000);
    await run.enter([':'], 'partition clients | replicas');
    await run.enter(['p'], 'put a 1');
    expect(run.sentence()).toMatch(/^BLOCKED put a 1 {2}the partition separates c3 from the leader r\d/);
  });

  test('is not called undecided when only a dead learner lacks it', async () => {
    const run = await openRun('run', 15_000);
    await run.request({ type: 'kill', node: run.node('l2') });
    await run.enter(['p'], '5');
    run.wait(15_000);
    expect(run.sentence()).toMatch(/^DECIDED 5 {2}.*l2 is down/);
  });
});

test('a preset that is about to propose does not ask the user to', async () => {
  const headerOf = async (...overrides: string[]): Promise<string> => {
    const { pass, header } = await openDashboard('adopt', 1, false, undefined, overrides);
    await pass(2_800);
    return header();
  };
  expect(await headerOf('faults=[]')).toContain('press p');
  expect(await headerOf()).not.toContain('press p');
});

test.each([
  ['"green tea"', '"green tea"'],
  ['Zürich', '"Zürich"'],
  ['"a \\"b\\""', `'a "b"'`],
  ['"(none)"', `'"(none)"'`],
])('the stored value %s is answered as %s', { tags: 'slow' }, async (stored, shown) => {
  const run = await openRun('replicas', 10_000);
  for (const operation of [`put k ${stored}`, 'get k']) {
    await run.enter(['p'], operation);
    run.wait(5_000);
  }
  expect(run.facts().cluster.typedCommand?.answer).toBe(stored);
  expect(headline(run.facts(), 200)).toContain(`"get k" is answered: ${shown}.`);
  const lines = [...feedOf(run.records).eventLog.lines].filter(({ text }) => text.includes('answer to "get k"'));
  expect(lines.at(-1)?.text.split(': ').at(-1)).toBe(shown);
});

test('a node that is down is not said to know the decision', async () => {
  const { type, pass, header } = await openDashboard('run3');
  const after = async (line: string): Promise<string> => {
    await type(':', ...line, 'enter');
    await pass(30_000);
    return header();
  };
  expect(await after('pace full')).toContain('all learners and clients know');
  expect(await after('kill c5')).toMatch(/\d+ of \d+ (?:learners and clients )?know/);
  expect(await after('kill all')).not.toMatch(/\bknows?\b/);
});
