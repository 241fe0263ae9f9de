/** The two secret tokens of a run. The view token lets you watch the cluster. The control token lets you change it. */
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

// We accept or refuse a connection, and choose its role, before reading any frame.

export type AdmissionDecision =
  | { readonly admittedAs: 'worker' }
  /** `wantsRecords` is false for a connection that only sends requests. */
  | { readonly admittedAs: 'viewer'; readonly mayControl: boolean; readonly wantsRecords: boolean }
  | { readonly admittedAs: 'nobody'; readonly status: '401 Unauthorized' | '403 Forbidden'; readonly reason: string };

export const viewTokenParameter = 'view';
/** With `stream=none` in the URL, the hub sends no records to the viewer. */
export const recordStreamParameter = 'stream';

/**
 * Decides whether the hub accepts a connection, and in which role.
 *
 * A URL with `?view=` means a viewer, such as a dashboard. Any other URL means a worker. The view token is enough for
 * watching. A worker needs the control token, and so does a viewer that controls the run.
 *
 * A peer that has authenticated with the cluster's shared key (`hasKey`) needs no token.
 */
export function authorizeConnection(request: IncomingMessage, tokens: Tokens, hasKey = false): AdmissionDecision {
  if (request.headers.origin !== undefined) {
    // Refuse web pages. We recognize them by the Origin header, which browsers add to every WebSocket connection.
    return { admittedAs: 'nobody', status: '403 Forbidden', reason: 'a connection from a web page' };
  }
  const control = /^Bearer (.+)$/.exec(request.headers.authorization ?? '')?.[1];
  const parameters = parametersOf(request.url ?? '/');
  const view = parameters.get(viewTokenParameter);
  if (!hasKey && control === undefined && view === null) {
    return { admittedAs: 'nobody', status: '401 Unauthorized', reason: 'a connection without an access token' };
  }
  const mayControl = hasKey || (control !== undefined && isSameToken(control, tokens.controlToken));
  const mayWatch = view !== null && isSameToken(view, tokens.viewToken);
  if (!mayControl && !mayWatch) {
    return { admittedAs: 'nobody', status: '403 Forbidden', reason: 'a connection with a wrong access token' };
  }
  if (view === null) return { admittedAs: 'worker' };
  return { admittedAs: 'viewer', mayControl, wantsRecords: parameters.get(recordStreamParameter) !== 'none' };
}

function parametersOf(address: string): URLSearchParams {
  const base = 'ws://127.0.0.1';
  return URL.canParse(address, base) ? new URL(address, base).searchParams : new URLSearchParams();
}
