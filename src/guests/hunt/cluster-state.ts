/** The nodes and the messages of a hunted cluster, as node-start.ts and read-all.ts see them. */
import type { HostedClient } from '../clients/clients.js';
import type { HostedEnvelope } from '../clients/network.js';
import type { PrintedOutput } from '../programs/init.js';
import type { Program } from '../programs/program.js';
import type { NetworkParticipant } from '../programs/trace-reports.js';
import type { SilenceDetector } from './silence.js';

/**
 * A message that has been sent but not yet delivered. A schedule's commands identify it by sender (`from`), receiver
 * (`to`) and content (`words`, such as "write key 3, value 4").
 */
export type InFlight = {
  readonly from: string;
  readonly to: string;
  readonly words: string;
  readonly type: string;
  readonly envelope: HostedEnvelope;
  /** See `HuntStep.request`. */
  readonly request: number | undefined;
};

/** A program that sends more is refused, since its messages would fill the memory. */
export const inFlightMax = 100_000;
/** The trace of a schedule stays in memory. This bounds it if messages arrive as fast as they are sent, as at a client. */
export const scheduleMebibytesMax = 128;

/** The limit that the programs have exceeded. */
export type Flood = 'messages in flight' | 'bytes in flight' | 'bytes in the trace';

export type HuntedNode = NetworkParticipant &
  PrintedOutput & {
    readonly folder: string;
    program: Program | null;
    silence: SilenceDetector | null;
    /** Whether the latest process has answered `init`. */
    isReady: boolean;
    /** Whether the node has sent a message to a peer or a service since `init`. */
    hasSent: boolean;
    /** Whether a message was lost, or a node killed, since `init`. A node that still waits may then wait for ever. */
    mayLackMessage: boolean;
  };

export type ClusterState = {
  readonly nodes: readonly HuntedNode[];
  readonly clients: readonly HostedClient[];
  readonly inFlight: InFlight[];
  readonly isOver: boolean;
  readonly isFlooded: boolean;
  isUp(name: string): boolean;
};
