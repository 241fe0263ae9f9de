/**
 * What a test's process and the owner of its cluster say to each other, as JSON. See start-cluster.ts for why there is
 * an owner.
 */
import type { NodeId } from '../../paxos/ballot.js';
import type { Preset } from '../../schema/preset.js';
import type { TraceRecord } from '../../schema/trace.js';
import type { FinishedRun } from '../paxos-tui.js';

export type ClusterPlan = {
  /** The folder of the installed package. */
  readonly packageFolder: string;
  readonly preset: string | object;
  /** The name of a built-in app, or the file of a state machine. */
  readonly app: string | null;
  /** Settings in the form of `--set`. */
  readonly overrides: readonly string[];
  readonly record: string | null;
};

export type StoppedCluster = { readonly run: FinishedRun; readonly recordingNotice: string | null };

export type StartedCluster = { readonly preset: Preset; readonly url: string };

/** The functions of a running cluster. Nodes are named as the user named them. A refusal is a thrown PaxosError. */
export type ClusterCalls = {
  leader(timeoutMs: number): Promise<string>;
  kill(node: string): Promise<void>;
  restart(node: string, wipe: boolean): Promise<void>;
  pause(node: string): Promise<void>;
  resume(node: string): Promise<void>;
  partition(groups: readonly (readonly string[])[]): Promise<void>;
  setLoss(lossRatio: number, node: string | null): Promise<void>;
  slowDisk(node: string, delayMs: number): Promise<void>;
  propose(value: string, requestId: string, proposer: NodeId | null): Promise<void>;
  nextDecree(): Promise<void>;
  stop(): Promise<StoppedCluster>;
};

export type OwnerCalls = ClusterCalls & { start(plan: ClusterPlan): Promise<StartedCluster> };

export type Call = { readonly id: number; readonly name: keyof OwnerCalls; readonly input: readonly unknown[] };

export type OwnerMessage =
  | { readonly type: 'returned'; readonly id: number; readonly value: unknown }
  /** `isBadInput` tells a mistake in the options from a refusal of the cluster. */
  | { readonly type: 'thrown'; readonly id: number; readonly reason: string; readonly isBadInput: boolean }
  | { readonly type: 'warning'; readonly text: string }
  /** The records in which a client finds its answers. */
  | { readonly type: 'records'; readonly records: readonly TraceRecord[] };
