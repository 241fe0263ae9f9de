/**
 * Detects presets whose clients send no requests. Without a dashboard, such a preset would wait in vain for a decision.
 */
import { selectByPaxosProtocol } from '../../paxos/configuration.js';
import type { AppName } from '../../paxos/settings/app.js';
import type { Preset } from '../../schema/preset.js';

type MissingWorkload = {
  /** The problem with the preset, such as "has no clients". Printed after the preset's name. */
  readonly reason: string;
  readonly advice: string;
  /** A preset setting that would make the first client send a request, such as `clients.0.value=55`, or null. */
  readonly suggestedOverride: string | null;
};

/** Describes the missing workload. Returns null if a client sends requests, or if no requests are needed. */
export const missingWorkloadOf = (preset: Preset): MissingWorkload | null =>
  selectByPaxosProtocol(preset.configuration, {
    decrees: () => missingProposedValue(preset),
    log: ({ app }) => missingLogWorkload(preset.clients, app),
    broadcast: () => missingBroadcastValues(preset),
  });

const needsTypingReason = (input: string): string =>
  `gives its clients nothing to send, and you can type ${input} only in the dashboard`;

function missingProposedValue({ clients, expect }: Preset): MissingWorkload | null {
  if (expect.outcome !== 'decided' || clients.some(({ value }) => value !== null)) return null;
  const suggestedOverride = 'clients.0.value=55';
  const action = clients.length === 0 ? 'add a client that proposes 55' : 'make the first client propose 55';
  const advice = `to ${action}, use --set ${suggestedOverride}`;
  return clients.length === 0
    ? { reason: 'has no clients', advice, suggestedOverride: null }
    : { reason: needsTypingReason('a value'), advice, suggestedOverride };
}

function missingBroadcastValues({ clients, expect }: Preset): MissingWorkload | null {
  const isSubmitted = clients.some(({ values }) => values !== undefined && values.given.length + values.count > 0);
  if (isSubmitted || expect.outcome === 'undecided') return null;
  if (clients.length === 0) {
    const advice = "to add a client that submits 100 random values, use --set 'clients=[{values: 100}]'";
    return { reason: 'has no clients', advice, suggestedOverride: null };
  }
  const reason = needsTypingReason('values');
  return {
    reason,
    advice: 'to make each client submit 100 random values, use --set values=100',
    suggestedOverride: 'values=100',
  };
}

const exampleCommands: { readonly [app in AppName]: string } = {
  kv: 'put A 9',
  chat: 'hello',
  bank: 'open Ann',
  register: 'write 9',
  custom: 'COMMAND',
};

function missingLogWorkload(clients: Preset['clients'], app: AppName): MissingWorkload | null {
  if (clients.some(({ workload }) => workload?.type === 'load' && workload.operations === null)) {
    const advice = "limit the number of operations, for example with --set 'clients=[{load: {operations: 1000}}]'";
    return {
      reason: 'would never end, because one of its clients sends requests forever',
      advice,
      suggestedOverride: null,
    };
  }
  if (clients.some(({ workload }) => workload !== undefined)) return null;
  const suggestedOverride = `clients.0.lanes=[[${exampleCommands[app]}]]`;
  const action = clients.length === 0 ? 'add a client that sends' : 'make the first client send';
  const advice = `to ${action} "${exampleCommands[app]}", use --set '${suggestedOverride}'`;
  return clients.length === 0
    ? { reason: 'has no clients', advice, suggestedOverride: null }
    : { reason: needsTypingReason('commands'), advice, suggestedOverride };
}
