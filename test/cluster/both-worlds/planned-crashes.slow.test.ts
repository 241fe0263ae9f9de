/**
 * After a planned crash, the views and the checker say what the run's own disks and receivers show. The crashed node is
 * restarted, so that it reports its disk. A message has left if its receiver reports it.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test, vi } from 'vitest';
import { DecisionCertifier } from '../../../src/checker/certificate/certificate.js';
import { createJudge } from '../../../src/checker/judge.js';
import { decreeNumber, type NodeId, nodeId } from '../../../src/paxos/ballot.js';
import { type CrashPoint, crashPoints } from '../../../src/paxos/node-runner.js';
import { createMachine } from '../../../src/protocols/machines.js';
import { parseTraceRecord } from '../../../src/schema/parse/trace-parser.js';
import type { Preset } from '../../../src/schema/preset.js';
import { recordingLine } from '../../../src/schema/released-names.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { answerRequest } from '../../../src/sim/simulated-session.js';
import { createWorld, simulatedPace } from '../../../src/sim/world/world.js';
import { createClusterView } from '../../../src/views/cluster/cluster-view.js';
import { Activity } from '../../../src/views/trace/activity.js';
import { createMessagesView } from '../../../src/views/trace/messages.js';
import { acceptedBy, createSlotsView } from '../../../src/views/trace/slots.js';
import { withoutFullReport } from '../../checker/interleaving.js';
import { retrace } from '../../sim/retraced.js';
import { deadlineMs } from '../../waiting.js';
import { load, start } from '../live-user.js';
import { processEvent } from '../observer.js';

const decrees = (acceptors: number) =>
  `nodes: {proposers: 1, acceptors: ${acceptors}, learners: 1}, clients: [{value: x}], ` +
  'rules: [{from: p0, types: [decision], loss: 1}]';
const chat = (f: number) => `f: ${f}, log: {app: chat}, clients: [{lanes: [[hello]]}]`;
const broadcast =
  'nodes: {proposers: 1, acceptors: 1, learners: 1}, clients: [{values: [x]}], broadcast: {acceptors-max: 1}, ' +
  'transport: {type: multicast}, rules: [{types: [decisions], loss: 1}]';

type Case = {
  readonly cluster: string;
  readonly node: string;
  /** The received message for the crashes around a disk write. Unless the node crashes, it would vote or learn then. */
  readonly atWrite: string;
  readonly atSend?: string;
  /** Set for the only acceptor of a cluster, whose stored vote chooses a value. */
  readonly isQuorum?: true;
  /** Set if the node has learned the value when it is about to send. */
  readonly knowsAtSend?: true;
};

const cases: Record<string, Case> = {
  'an acceptor': { cluster: decrees(1), node: 'a1', atWrite: 'accept 1', atSend: 'accepted 1', isQuorum: true },
  'a proposer': { cluster: decrees(3), node: 'p0', atWrite: 'request 1', atSend: 'accept 2' },
  'a learner': { cluster: decrees(1), node: 'l2', atWrite: 'accepted 1', atSend: 'decision 1', knowsAtSend: true },
  'a client': { cluster: decrees(1), node: 'c3', atWrite: 'decision 1', atSend: 'request 1' },
  'a replica that votes': { cluster: chat(0), node: 'r0', atWrite: 'accept 1', atSend: 'accepted 1', isQuorum: true },
  'a leader': { cluster: chat(1), node: 'r0', atWrite: 'client-request 1', atSend: 'accept 3' },
  'a chat replica': {
    cluster: chat(0),
    node: 'r0',
    atWrite: 'accepted 1',
    atSend: 'client-reply 1',
    knowsAtSend: true,
  },
  'a client of a log': { cluster: chat(0), node: 'c1', atWrite: 'client-reply 1', atSend: 'client-request 1' },
  'an acceptor of a broadcast': {
    cluster: broadcast,
    node: 'a1',
    atWrite: 'accept 1',
    atSend: 'accepted 1',
    isQuorum: true,
  },
  'a learner of a broadcast': { cluster: broadcast, node: 'l1', atWrite: 'accepted 1' },
  'a client of a broadcast': { cluster: broadcast, node: 'c1', atWrite: 'submit-ack 1', atSend: 'submit 1' },
};

const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

const worlds = { simulated: simulate, real: runForReal };

describe.each(Object.entries(worlds))('%s', (world, open) => {
  describe.each(Object.entries(cases))('%s', (_, { cluster, node: label, atWrite, atSend, isQuorum, knowsAtSend }) => {
    const isPossible = (point: CrashPoint): boolean =>
      point === 'before-send' ? atSend !== undefined : point !== 'torn-persist' || !label.startsWith('c');

    test.each(crashPoints.filter(isPossible))('crashes %s', async (point) => {
      const isAtSend = point === 'before-send';
      const chatFolder = mkdtempSync(join(folder, 'chat-'));
      const crash = `${label} ${point} ${isAtSend ? atSend : atWrite}`;
      const hasChatFile = world === 'real' && cluster.includes('chat') && label === 'r0';
      const preset = await presetOf(cluster, crash, ...(hasChatFile ? [`log.log-dir=${chatFolder}`] : []));
      const run = await open(preset);
      const { records, node } = run;
      const exit = await run.until(processEvent(node, 'exited'));
      const shown = viewsOf(records.slice(0, records.indexOf(exit) + 1));
      const knows = isAtSend && knowsAtSend === true;
      expect(hasLearned(shown, node)).toBe(knows);
      if (hasChatFile) expect(readFileSync(join(chatFolder, 'learner0.txt'), 'utf8').includes('hello')).toBe(knows);

      // Each message that a view shows arrives, and nothing else does.
      const sent = shown.messages.messages.filter(({ key }) => key.from === node).map(({ key }) => key);
      for (const { step, part } of sent)
        await run.until((record) => arrivalOf(record, node)?.step === step && arrivalOf(record, node)?.part === part);
      const disk = await run.restart();
      for (const arrival of records.flatMap((record) => arrivalOf(record, node) ?? []))
        expect(sent.map(({ step }) => step)).toContain(arrival.step);

      const written = records
        .filter((record) => record.node === node && record.incarnation === 1)
        .flatMap((record) => (record.kind === 'step' ? record.effects : []))
        .flatMap((effect) => (effect.type === 'persist' ? effect.record : []));
      expect(written).toEqual(disk);
      const hasVoted = disk.some(({ type }) => type === 'accepted' || type === 'log-accepted');
      expect(showsVote(shown, node)).toBe(hasVoted);
      if (isQuorum) {
        expect(hasVoted).toBe(isAtSend || point === 'after-persist');
        expect(shown.certifier.certificatesFromVotes(decreeNumber(0))).toHaveLength(hasVoted ? 1 : 0);
      }

      expect(exit).toMatchObject({ event: { recordCount: expect.any(Number) } });
      await run.close();
      expect(verdictOf(records)).toMatchObject({ state: 'holds', unknown: [] });
      const recorded = records.map(throughRecording);
      expect(recorded.filter((record) => 'cutOff' in record)).toEqual(records.filter((record) => 'cutOff' in record));
      expect(retrace(recorded, createMachine)).toMatchObject({ skippedSteps: 0, difference: null });
    });
  });

  test('a log that records only its decisions has the vote that was stored', async () => {
    const run = await open(await presetOf(chat(0), 'r0 after-persist accept 1', 'trace=decisions'));
    expect(await run.until(processEvent(run.node, 'exited'))).toMatchObject({
      event: { recordCount: expect.any(Number) },
    });
    expect(viewsOf(run.records).slots.slotAt(0)?.proposals.map(acceptedBy)).toEqual([[run.node]]);
  });

  test('a log that records only its decisions restarts from the snapshot that was stored', async () => {
    const run = await open(
      await presetOf(chat(0), 'r0 after-persist accepted 1', 'trace=decisions', 'log.snapshot-every=1'),
    );
    await run.until(processEvent(run.node, 'exited'));
    await run.ask({ type: 'restart', node: run.node, wipe: false });
    const start = await run.until((record) => record.kind === 'facts' && record.incarnation === 2);
    expect(start).toMatchObject({
      facts: expect.arrayContaining([expect.objectContaining({ type: 'booted', applied: 1 })]),
    });
    await run.close();
    expect(verdictOf(run.records)).toMatchObject({ state: 'holds' });
  });

  test('the checker excuses no list of members that a crashed acceptor has not saved', async () => {
    const cluster =
      'quirks: [founds-alone], nodes: {proposers: 1, acceptors: 3, learners: 1}, transport: {type: multicast}, ' +
      'clients: [{values: [x]}], rules: [{from: l1, loss: 1}]';
    const crashes = 'a2 before-persist acceptor-probe 2, a3 before-persist acceptor-probe 2';
    const run = await open(await presetOf(cluster, crashes));
    for (const { node } of run.preset.crashes) await run.until(processEvent(node, 'exited'));
    await run.until((record) => record.kind === 'step' && record.effects.some(({ type }) => type === 'configured'));
    await run.close();
    expect(verdictOf(run.records).violations.map(({ property }) => property)).toEqual(['membership']);
    // After another kill, or in an older recording, they may have saved it without a report.
    if (world === 'simulated') expect(verdictOf(run.records.map(withoutFullReport)).violations).toEqual([]);
  });
});

test('a crash is fully reported even if its last records wait for a full listener', async () => {
  const cluster = 'nodes: {proposers: 1, acceptors: 1, learners: 1}, clients: [{value: null}]';
  const { session, until, ask } = await start({ preset: await presetOf(cluster, 'p0 after-persist request 1') });
  const node = nodeId(0);
  const spawn = await until(processEvent(node, 'spawned'));
  const pid = spawn.kind === 'process' && spawn.event.type === 'spawned' ? spawn.event.pid : expect.fail('no pid');
  await until(
    (record) => record.node === node && record.kind === 'step' && record.effects.some(({ type }) => type === 'started'),
  );
  const makeRoom = session.subscribe(() => new Promise(() => {}));
  await ask({ type: 'propose', client: null, proposer: node, value: 'x' });
  await vi.waitFor(() => expect(() => process.kill(pid, 0)).toThrow(), deadlineMs);
  // A restart waits until the exit is recorded.
  await ask({ type: 'restart', node, wipe: false });
  makeRoom();
  expect(await until(processEvent(node, 'exited'))).toMatchObject({ event: { recordCount: expect.any(Number) } });
});

async function presetOf(cluster: string, crashes: string, ...overrides: readonly string[]): Promise<Preset> {
  const file = join(folder, 'crash.yaml');
  writeFileSync(
    file,
    `{title: founds-alone or a correct version, teaches: where it cuts, ${cluster}, crashes: [${crashes}]}`,
  );
  return (await load(file, 'seed=1', ...overrides)).preset;
}

type Until = (holds: (record: TraceRecord) => boolean) => Promise<TraceRecord>;
type Restart = { readonly type: 'restart'; readonly node: NodeId; readonly wipe: false };

function runOf(run: {
  preset: Preset;
  records: readonly TraceRecord[];
  until: Until;
  ask(request: Restart): unknown;
  close(): unknown;
}) {
  const node = run.preset.crashes[0]?.node ?? expect.fail('no crash is planned');
  /** Returns the content of the node's disk. */
  const restart = async () => {
    await run.ask({ type: 'restart', node, wipe: false });
    const boot = await run.until(
      (record) => record.kind === 'step' && record.node === node && record.incarnation === 2,
    );
    return boot.kind === 'step' && boot.input.type === 'boot'
      ? boot.input.recovered
      : expect.fail('it has not started');
  };
  return { ...run, node, restart };
}

async function simulate(preset: Preset) {
  const records: TraceRecord[] = [];
  const onRecord = (record: TraceRecord): void => void records.push(record);
  const world = createWorld({ preset, seed: 1, createMachine, pace: simulatedPace('full'), onRecord });
  const until: Until = async (holds) => {
    world.runUntil(() => records.some(holds), { atMs: 60_000, events: 2_000 });
    return records.find(holds) ?? expect.fail(`no record with ${holds}`);
  };
  return runOf({ preset, records, until, ask: (request) => answerRequest(world, preset, request), close: () => {} });
}

async function runForReal(preset: Preset) {
  const { session, records, until, ask } = await start({ preset });
  return runOf({ preset, records, until, ask, close: () => session.close() });
}

function viewsOf(records: readonly TraceRecord[]) {
  const views = {
    cluster: createClusterView(new Activity()),
    messages: createMessagesView(10_000),
    slots: createSlotsView(100),
    certifier: new DecisionCertifier(null),
  };
  for (const record of records) for (const view of Object.values(views)) view.fold(record);
  return views;
}

type Views = ReturnType<typeof viewsOf>;

function hasLearned({ cluster }: Views, node: NodeId): boolean {
  const { decidedProposal, replica, client } = cluster.nodes.get(node) ?? expect.fail(`no node ${node}`);
  const isAnswered = cluster.protocol !== 'broadcast' && cluster.requests.countsOf(node).answered > 0;
  return isAnswered || (decidedProposal ?? replica?.lastAppliedSlot ?? client?.resultOfLast ?? null) !== null;
}

function showsVote({ cluster, slots }: Views, node: NodeId): boolean {
  if (cluster.protocol === 'decrees') return cluster.nodes.get(node)?.acceptedProposal != null;
  return slots.slotAt(0)?.proposals.some((proposal) => acceptedBy(proposal).includes(node)) ?? false;
}

/** The message from the sender's first process that this record receives or loses; null if there is none. */
function arrivalOf(record: TraceRecord, sender: NodeId) {
  if (record.node === sender || (record.kind !== 'step' && record.kind !== 'fate')) return null;
  const key = record.kind === 'step' ? record.cause : record.message;
  return key?.from === sender && key.incarnation === 1 ? key : null;
}

function verdictOf(records: readonly TraceRecord[]) {
  const judge = createJudge();
  for (const record of records) judge.fold(record);
  return judge.finish({ kind: 'over', reason: 'the test has ended it' }).verdict;
}

function throughRecording(record: TraceRecord): TraceRecord {
  const parsed = parseTraceRecord(JSON.parse(recordingLine(record)));
  return parsed.ok ? parsed.record : expect.fail(parsed.reason);
}
