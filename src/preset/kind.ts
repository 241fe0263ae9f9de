/** Finds the protocol of a preset, before and after it is checked. */
import * as v from 'valibot';
import { type Protocol, protocolOf } from '../protocols/layouts.js';
import { protocolPresets } from '../protocols/presets.js';
import type { Preset } from '../schema/preset.js';
import type { MissingWorkload, ProtocolPresets } from './protocol-presets.js';
import type { Problem } from './shapes/problem.js';
import { hasEndlessLoad, plansRequests } from '../schema/planned-requests.js';
import { endsLoad, isWorkRequest } from '../schema/work-request.js';
import { type BugName, nodeRunnerBug } from '../paxos/bugs.js';

type Registry = typeof protocolPresets;

export type PresetFamily = Registry[keyof Registry]['family'];

/** The data of a preset file of one protocol, as a user writes it. */
export type PresetInput<Name extends keyof Registry> = v.InferInput<Registry[Name]['shape']>;

type PresetKind = ProtocolPresets & { readonly family: PresetFamily };

type PresetKindResult =
  | { readonly ok: true; readonly kind: PresetKind }
  /** The preset has keys of several protocols. */
  | { readonly ok: false; readonly problem: Problem };

const kindsByProtocol: { readonly [Name in Protocol]?: PresetKind } = protocolPresets;
const kinds = Object.values(kindsByProtocol);

export function presetKindOf(data: unknown): PresetKindResult {
  for (const kind of kinds) {
    const answer = kind.recognises(data);
    if (answer !== false) return answer === true ? { ok: true, kind } : { ok: false, problem: answer };
  }
  throw new Error('the last entry of the registry must recognise every preset');
}

/**
 * The schema that accepts a preset of any protocol. The JSON Schema for editors is generated from it. Do not validate
 * files with it, because a union gives unclear error messages.
 */
export const presetShape = v.pipe(v.union(kinds.map(({ shape }) => shape).reverse()), v.title('A preset of paxos-tui'));

export const kindOfPreset = ({ configuration }: Preset): PresetKind | undefined =>
  kindsByProtocol[protocolOf(configuration)];

/** Detects a preset whose clients send no requests. Without a dashboard, it would wait in vain for a decision. */
export const missingWorkloadOf = (preset: Preset): MissingWorkload | null =>
  preset.events.some(({ action }) => isWorkRequest(action) && !endsLoad(action)) ||
  (plansRequests(preset) && preset.clients.some(hasEndlessLoad))
    ? null
    : (kindOfPreset(preset)?.missingWorkload?.(preset) ?? null);

export const presetWarningOf = (preset: Preset): string | null => kindOfPreset(preset)?.warning?.(preset) ?? null;

/** The preset's bugs, without those that its protocol does not have. */
export const actingBugsOf = (preset: Preset): readonly BugName[] =>
  (preset.quirks ?? []).filter((bug) => bug === nodeRunnerBug || kindOfPreset(preset)?.bugs?.includes(bug));
