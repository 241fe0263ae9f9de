/** What a trace says has happened to one node: counts and order, and no durations. */
import type { NodeId } from '../../../src/paxos/ballot.js';
import type { MessageKey } from '../../../src/paxos/node-runner.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { createClusterView } from '../../../src/views/cluster/cluster-view.js';

/** Gives a name to the messages that were sent within this time. */
export type NamedSends = { readonly name: string; readonly fromMs: number; readonly toMs: number };

export type Experience = ReturnType<typeof experienceOf>;

export function experienceOf(all: readonly TraceRecord[], node: NodeId, sends: readonly NamedSends[]) {
  const end = all.findIndex((each) => each.kind === 'process' && each.event.type === 'ending' && each.event.isShutdown);
  const records = end < 0 ? all : all.slice(0, end);
  const clients = records.find((each) => each.kind === 'run')?.preset.configuration.clients ?? [];
  const steps = records.filter((each) => each.kind === 'step');
  const stepsByKey = new Map(steps.map((step) => [`${step.node} ${step.incarnation} ${step.sequence}`, step]));
  // A client repeats its requests as often as the machine makes it.
  const senderOf = (key: MessageKey | null) =>
    key === null || key.from === node || clients.includes(key.from)
      ? undefined
      : stepsByKey.get(`${key.from} ${key.incarnation} ${key.step}`);
  const namesOf = (key: MessageKey | null) => {
    const step = senderOf(key);
    if (step === undefined || step.input.type === 'boot') return [];
    return sends.find(({ fromMs, toMs }) => step.atMs > fromMs && step.atMs <= toMs)?.name ?? [];
  };
  const own = records.filter((each) => each.node === node);
  const ownSteps = own.filter((each) => each.kind === 'step');
  const fates = own.filter((each) => each.kind === 'fate');
  const struck = (kind: string) =>
    listOf(fates.flatMap(({ fate, message }) => (fate === kind ? namesOf(message) : [])));
  const got = ownSteps.flatMap(({ cause }) => namesOf(cause));
  const events = records.flatMap((each) => (each.kind === 'process' && each.subject === node ? each.event : []));
  const boot = ownSteps.map(({ input }) => input).findLast((input) => input.type === 'boot');
  const cluster = createClusterView();
  for (const record of records.filter(({ node }) => node === null)) cluster.fold(record);
  return {
    /** The nodes of the whole cluster that are marked as not responding at the end. */
    notResponding: [...cluster.nodes.values()].flatMap(({ isSilent, label }) => (isSilent ? label : [])),
    names: new Set([...got, ...fates.flatMap(({ message }) => namesOf(message))]),
    got: listOf(got),
    gotCount: got.length,
    gotFromStart: ownSteps.some(({ cause }) => senderOf(cause)?.input.type === 'boot'),
    lost: struck('lost'),
    held: struck('held'),
    delayed: struck('delayed'),
    syncs: own.filter(({ kind }) => kind === 'sync').length,
    writesPerSync: own.flatMap((each) => (each.kind === 'sync' ? each.records : [])).join(' '),
    life: events.flatMap(({ type }) => (['ready', 'paused', 'resumed', 'exited'].includes(type) ? type : [])).join(' '),
    disks: new Set(events.flatMap((event) => (event.type === 'ready' ? event.disk : []))).size,
    /** Whether the latest process has found data on its disk. */
    recovers: (boot?.recovered.length ?? 0) > 0,
    skipped: records.flatMap((each) => (each.kind === 'note' ? (each.skipped?.command ?? []) : [])),
    garbage: records.filter((each) => each.kind === 'refused' && each.reason === 'garbage').length,
  };
}

/** A name stands once for a whole series of its messages. */
const listOf = (names: readonly string[]) => names.filter((name, index) => name !== names[index - 1]).join(' ');
