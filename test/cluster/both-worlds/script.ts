/**
 * Runs a script in the simulator or on real processes. ";" separates its moments, and "," the commands of one moment.
 * `$` is the node under test. Beside the commands of a plan, a script has these, which wait at the end of their moment:
 *
 *   send NAME    makes a request, and waits for the answer. What the node is sent meanwhile is called NAME
 *   await NAME   waits until the node has got such a message, or a fault has struck one
 *   in a pause   pauses the cluster around the moment's commands, if those are requests
 *   go on        ends the probe's step `stall`
 *
 * On real processes, the plan's clock is virtual. It moves on when a moment is over, however busy the machine is.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, vi } from 'vitest';
import { faultsAfter, isNetworkChange } from '../../../src/faults/grammar/network-change.js';
import type { NetworkFaults } from '../../../src/faults/grammar/fault.js';
import { allNodes, labelOf } from '../../../src/paxos/configuration.js';
import { createMachine } from '../../../src/protocols/machines.js';
import type { TimedAction } from '../../../src/schema/preset.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { createMonitoredWorld } from '../../../src/sim/monitored-world.js';
import { answerRequest, type WorldRequest } from '../../../src/sim/simulated-session.js';
import { createWorld, simulatedPace } from '../../../src/sim/world/world.js';
import { until } from '../../waiting.js';
import { load, start } from '../live-user.js';
import { type Experience, experienceOf, type NamedSends } from './experience.js';

export type Stage = {
  readonly run: string;
  readonly overrides: readonly string[];
  readonly subject: string;
  request(name: string): string;
};

export type Script = {
  readonly stage: Stage;
  readonly text: string;
  /** Keys and the library send requests to the session, one after the other. */
  readonly by: 'plan' | 'requests';
};

export type Played = { readonly records: readonly TraceRecord[]; readonly experience: Experience };

const momentMs = 2_000;

async function prepare({ stage, text, by }: Script) {
  const written = text.replaceAll('$', stage.subject).split(';');
  const faults = written.flatMap((moment, index) =>
    moment
      .split(',')
      .map((command) => command.trim().replace(/^send (.*)/, (_, name) => `propose ${stage.request(name)}`))
      .filter((command) => !/^(await |go on$|in a pause$|$)/.test(command))
      .map((command) => ({ at: `${index * momentMs}ms`, do: command })),
  );
  const run = await load(stage.run, ...stage.overrides, `faults=${JSON.stringify(faults)}`);
  const { events, configuration } = run.preset;
  const moments = written.map((moment, index) => ({
    atMs: index * momentMs,
    actions: events.filter(({ atMs }) => atMs === index * momentMs).map(({ action }) => action),
    dueCount: events.filter(({ atMs }) => atMs <= index * momentMs).length,
    sent: /send ([^\s,]+)/.exec(moment)?.[1],
    awaited: /await (\S+)/.exec(moment)?.[1],
    isInPause: moment.includes('in a pause'),
    goesOn: moment.includes('go on'),
  }));
  const node = allNodes(configuration).find((each) => labelOf(configuration, each) === stage.subject);
  const preset = by === 'plan' ? run.preset : { ...run.preset, events: [] };
  return { ...run, preset, moments, node: node ?? expect.fail(`no node ${stage.subject}`) };
}

const requestOf = (action: TimedAction, faults: NetworkFaults) =>
  (isNetworkChange(action) ? { type: 'faults', ...faultsAfter(action, faults) } : action) as WorldRequest;

export async function playSimulated(script: Script): Promise<Played> {
  const { preset, userProtocol, moments, node } = await prepare(script);
  const records: TraceRecord[] = [];
  const onRecord = (record: TraceRecord) => void records.push(record);
  const options = {
    preset,
    seed: preset.seed,
    wire: 'bytes',
    createMachine,
    pace: simulatedPace('full'),
    onRecord,
  } as const;
  const world = userProtocol
    ? createMonitoredWorld(options, userProtocol.createUserCode, (reason) => expect.fail(reason))
    : createWorld(options);
  const sends: NamedSends[] = [];
  for (const { atMs, actions, sent, isInPause } of moments) {
    if (isInPause) world.pause.pause(null);
    if (script.by === 'requests')
      for (const action of actions)
        expect(answerRequest(world, preset, requestOf(action, world.faults()))).toEqual({ ok: true });
    if (isInPause) world.pause.resume();
    const fromMs = world.nowMs();
    world.schedule(atMs + momentMs - 1, () => {});
    world.runUntil(() => false, { atMs: atMs + momentMs - 1, events: Number.POSITIVE_INFINITY });
    if (sent !== undefined) sends.push({ name: sent, fromMs, toMs: world.nowMs() });
  }
  return { records, experience: experienceOf(records, node, sends) };
}

export async function playReal(script: Script): Promise<Played> {
  const goOn = stallsUntilCall();
  const { moments, node, ...run } = await prepare(script);
  const user = await start(run);
  const { session, records } = user;
  let planMs = 0;
  session.runningMs = () => planMs;
  await session.ready;
  const sends: NamedSends[] = [];
  const experience = () => experienceOf(records, node, sends);
  const waitFor = (wanted: string, holds: () => boolean) => until(holds, { wanted, seen: experience, everyMs: 5 });
  const isSteady = () => !session.isRestarting() && user.cluster().nodes.get(node)?.processState !== 'starting';
  const isAnswer = (record: TraceRecord) =>
    record.kind === 'step' &&
    run.preset.configuration.clients.includes(record.node) &&
    record.effects.some(({ type }) => type === 'respond' || type === 'decide');

  for (const { atMs, actions, dueCount, sent, awaited, isInPause, goesOn } of moments) {
    // A hold waits until the workers have heard all so far, and its end carries out the entries that are due.
    await user.hold(async () => {
      planMs = atMs;
    });
    const fromMs = records.at(-1)?.atMs ?? 0;
    if (isInPause) await user.ask({ type: 'pause-cluster' });
    if (script.by === 'requests')
      for (const action of actions) await user.ask(requestOf(action, user.cluster().faultSettings ?? run.preset));
    else if (dueCount > 0) await user.until((record) => record.kind === 'note' && record.plannedEvent === dueCount - 1);
    if (isInPause) await user.ask({ type: 'resume-cluster' });
    if (goesOn) goOn();
    if (sent !== undefined) {
      await waitFor(`the answer to ${sent}`, () => records.filter(isAnswer).length > sends.length);
      sends.push({ name: sent, fromMs, toMs: session.nowMs() });
    }
    if (awaited !== undefined) await waitFor(awaited, () => experience().names.has(awaited));
    await session.whenComplete();
    // A key that comes during a start is refused. A plan has to wait by itself.
    if (script.by === 'requests' || atMs === moments.at(-1)?.atMs) await waitFor('the start of the process', isSteady);
  }
  // A busy machine may keep a healthy worker from answering for a while, but its mark must go again.
  await waitFor('the answers of all workers', () => experience().notResponding.length === 0);
  await session.stop?.();
  return { records, experience: experience() };
}

function stallsUntilCall(): () => void {
  const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
  const file = join(folder, 'go-on');
  vi.stubEnv('PROBE_GO_ON', file);
  // Under a debugger, no watchdog ends the step, however slowly this test runs.
  vi.stubEnv('VSCODE_INSPECTOR_OPTIONS', '{}');
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
  return () => writeFileSync(file, '');
}
