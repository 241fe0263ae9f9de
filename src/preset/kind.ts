/** Determines the protocol of a preset from its keys: single decrees, a replicated log, or an atomic broadcast. */
import type { PaxosProtocol } from '../paxos/configuration.js';
import type { Problem } from './shapes/problem.js';

type PresetKindResult =
  | { readonly ok: true; readonly kind: PaxosProtocol }
  /** The preset has keys of several protocols. */
  | { readonly ok: false; readonly problem: Problem };

const singleDecreeRoleKeys = ['proposers', 'acceptors', 'learners'];
const logRoleKeys = ['replicas', 'joiners'];
const logOnlyKeys = ['f', 'log'];

export function presetKindOf(data: unknown): PresetKindResult {
  const keys = objectKeysOf(data);
  const seats = objectKeysOf((data as { readonly nodes?: unknown } | null)?.nodes);
  const ofDecrees = seats.find((key) => singleDecreeRoleKeys.includes(key));
  const replicas = seats.find((key) => logRoleKeys.includes(key));
  const ofLog = keys.find((key) => logOnlyKeys.includes(key));
  if ((data as { readonly transport?: { readonly type?: unknown } | null } | null)?.transport?.type === 'multicast') {
    return multicastKindOf(replicas, ofLog);
  }
  if (ofDecrees !== undefined && replicas !== undefined) {
    const text =
      `a preset cannot have both "${replicas}" and "${ofDecrees}", because each replica is already proposer, ` +
      'acceptor and learner. Remove one of the two settings';
    return { ok: false, problem: { path: ['nodes'], text } };
  }
  if (ofDecrees !== undefined && ofLog !== undefined) {
    const text =
      `this setting works only with replicas, but this preset has ${ofDecrees} instead. ` +
      'Remove the setting, or use replicas, as in "nodes: {replicas: 3}"';
    return { ok: false, problem: { path: [ofLog], text } };
  }
  return { ok: true, kind: replicas !== undefined || ofLog !== undefined ? 'log' : 'decrees' };
}

function multicastKindOf(replicas: string | undefined, ofLog: string | undefined): PresetKindResult {
  const wish = 'a preset that uses multicast must have proposers, acceptors and learners';
  if (replicas !== undefined) return { ok: false, problem: { path: ['nodes'], text: `${wish}, not ${replicas}` } };
  if (ofLog === undefined) return { ok: true, kind: 'broadcast' };
  return {
    ok: false,
    problem: {
      path: [ofLog],
      text: `this setting works only with replicas, but ${wish} instead. Remove the setting`,
    },
  };
}

const objectKeysOf = (value: unknown): readonly string[] =>
  typeof value === 'object' && value !== null && !Array.isArray(value) ? Object.keys(value) : [];
