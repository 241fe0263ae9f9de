/** The two secrets of a run. The control token allows requests. The view token allows only watching. */
import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';

export type Tokens = { readonly controlToken: string; readonly viewToken: string };

export function createTokens(): Tokens {
  return { controlToken: randomBytes(24).toString('base64url'), viewToken: randomBytes(24).toString('base64url') };
}

/** Compares digests in constant time, so that timing reveals nothing about the token. */
function isSameToken(given: string, expected: string): boolean {
  return timingSafeEqual(digest(given), digest(expected));
}

const digest = (text: string): Buffer => createHash('sha256').update(text).digest();

// The hub decides whether it accepts a connection, and in which role, before it reads any frame.

export type AdmissionDecision =
  | { readonly admittedAs: 'worker' }
  /** `wantsRecords` is false for a connection that only sends requests. */
  | { readonly admittedAs: 'viewer'; readonly mayControl: boolean; readonly wantsRecords: boolean }
  | { readonly admittedAs: 'nobody'; readonly status: '401 Unauthorized' | '403 Forbidden'; readonly reason: string };

export const viewTokenParameter = 'view';
/** With `stream=none` in the URL, the hub sends no records to the viewer. */
export const recordStreamParameter = 'stream';

/**
 * Decides in which role the hub accepts a connection. Without a view parameter in the URL, the connection is a worker,
 * and needs the control token in its header. With a view parameter, it is a viewer, such as a dashboard. A viewer that
 * also sends the control token may control the run.
 *
 * `hasKey` means that the other side has proven that it knows the shared key of a multi-host cluster, so it needs no
 * token.
 */
export function authorizeConnection(request: IncomingMessage, tokens: Tokens, hasKey = false): AdmissionDecision {
  if (request.headers.origin !== undefined) {
    // Browsers add the Origin header to every WebSocket connection that a web page opens.
    return { admittedAs: 'nobody', status: '403 Forbidden', reason: 'a connection from a web page' };
  }
  const control = /^Bearer (.+)$/.exec(request.headers.authorization ?? '')?.[1];
  const parameters = parametersOf(request.url ?? '/');
  const view = parameters.get(viewTokenParameter);
  if (!hasKey && control === undefined && view === null) {
    return { admittedAs: 'nobody', status: '401 Unauthorized', reason: 'a connection without a token' };
  }
  const mayControl = hasKey || (control !== undefined && isSameToken(control, tokens.controlToken));
  const mayWatch = view !== null && isSameToken(view, tokens.viewToken);
  if (!mayControl && !mayWatch) {
    return { admittedAs: 'nobody', status: '403 Forbidden', reason: 'a connection with a wrong token' };
  }
  if (view === null) return { admittedAs: 'worker' };
  return { admittedAs: 'viewer', mayControl, wantsRecords: parameters.get(recordStreamParameter) !== 'none' };
}

function parametersOf(address: string): URLSearchParams {
  const base = 'ws://127.0.0.1';
  return URL.canParse(address, base) ? new URL(address, base).searchParams : new URLSearchParams();
}
