/**
 * Parses frames from a dashboard to a node that was started by hand. The dashboard may be of another version, so each
 * frame is checked.
 */
import * as v from 'valibot';
import { releaseActions } from '../faults/held-messages.js';
import { paceNames } from '../faults/pace.js';
import { faultGroups, faultRules, messageKey } from '../schema/parse/fault-shapes.js';
import { decree, node, text, uint32 } from '../schema/parse/basic-shapes.js';
import type { HubToWorker } from '../schema/control.js';
import { workload } from '../schema/parse/recorded-preset.js';
import { nodeId } from '../paxos/ballot.js';

const frameShape = v.variant('type', [
  v.object({
    type: v.literal('faults'),
    settings: v.object({ seed: uint32, rules: faultRules, groups: faultGroups }),
  }),
  v.object({ type: v.literal('pace'), pace: v.picklist(paceNames) }),
  v.object({
    type: v.literal('propose'),
    decree,
    value: text,
    proposer: v.nullable(v.pipe(node, v.transform(nodeId))),
  }),
  v.object({ type: v.literal('load'), workload: v.nullable(workload) }),
  v.object({ type: v.literal('held'), message: messageKey, how: v.picklist(releaseActions) }),
  v.object({ type: v.literal('stop') }),
  v.object({ type: v.literal('kill') }),
]);

export type DashboardFrame = Extract<HubToWorker, { type: v.InferOutput<typeof frameShape>['type'] }>;

/** Parses a frame. Returns null if the frame is invalid, or if only a newer version knows its type. */
export function parseDashboardFrame(frame: string): DashboardFrame | null {
  try {
    const parsed = v.safeParse(frameShape, JSON.parse(frame));
    return parsed.success ? (parsed.output as DashboardFrame) : null;
  } catch {
    return null; // The frame is not JSON.
  }
}
