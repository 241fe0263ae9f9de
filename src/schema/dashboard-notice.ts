/**
 * Nodes on other hosts find their cluster's dashboard through a notice: a datagram with the dashboard's TCP port. The
 * cluster's key authenticates both the notice (sealed-socket.ts) and the TLS connection to that port.
 */
import * as v from 'valibot';
import { type DiscoveryRecord, runStartShapes } from './discovery-file.js';

export type DashboardNotice = {
  readonly cluster: string;
  /** The TCP port of the dashboard. */
  readonly port: number;
  /**
   * The dashboard's IP address. The dashboard leaves this out, since it cannot tell which of its addresses other hosts
   * can reach. A replica adds the address when it forwards the notice.
   */
  readonly address?: string;
  readonly startedAtMs: number;
  readonly clock?: { readonly name: string; readonly zeroMs: number };
};

const noticeShape = v.object({
  cluster: v.string(),
  port: v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(65_535)),
  address: v.optional(v.pipe(v.string(), v.regex(/^[\d.]*$/))),
  ...runStartShapes,
});

/** Interval between notices. Each notice expires after `noticeLifetimeMs`. */
export const noticeIntervalMs = 1_000;
export const noticeLifetimeMs = 4_000;

export const encodeNotice = (notice: DashboardNotice): Buffer => Buffer.from(JSON.stringify(notice));

/** Decodes a notice. Returns null if the bytes are invalid, or if the notice is about another cluster. */
export function decodeNotice(bytes: Uint8Array, cluster: string): DashboardNotice | null {
  try {
    const value: unknown = JSON.parse(Buffer.from(bytes).toString('utf8'));
    return v.is(noticeShape, value) && value.cluster === cluster ? (value as DashboardNotice) : null;
  } catch {
    return null; // Not JSON. The notice may come from a newer version of paxos-tui.
  }
}

/**
 * Converts a notice to a `DiscoveryRecord`, as if it had been read from a local discovery file. No `controlToken` is
 * needed, since the cluster's key protects the connection. `pid` is unknown and set to 0.
 */
export const discoveryRecordOf = ({ port, startedAtMs, clock }: DashboardNotice, address: string): DiscoveryRecord => ({
  url: `wss://${address}:${port}/`,
  controlToken: '',
  pid: 0,
  startedAtMs,
  ...(clock === undefined ? {} : { clock }),
});

/**
 * TLS with a pre-shared key, so both sides prove that they have the cluster's key. ECDHE adds forward secrecy: even
 * with that key, nobody can decrypt a recorded connection later.
 */
const cipherOptions = { ciphers: 'ECDHE-PSK-CHACHA20-POLY1305', maxVersion: 'TLSv1.2' } as const;

export type TlsClientOptions = ReturnType<typeof tlsClientOptions>;

export const tlsClientOptions = (cluster: string, key: Buffer) => ({
  ...cipherOptions,
  pskCallback: () => ({ psk: key, identity: cluster }),
  // There are no certificates. The server authenticates itself by knowing the pre-shared key.
  checkServerIdentity: () => undefined,
});

export const tlsServerOptions = (cluster: string, key: Buffer) => ({
  ...cipherOptions,
  pskCallback: (_socket: unknown, identity: string): Buffer | null => (identity === cluster ? key : null),
});
