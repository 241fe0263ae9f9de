/**
 * The load generator. Operations are derived from the app, the session and the sequence number, so they are
 * reproducible. Each written value is unique, so a read's result shows which write the read saw.
 */
import { formatBase36 } from '../../../../paxos/encoding/base-36.js';
import type { AppName } from '../../../../paxos/settings/app.js';
import { customApp } from '../apps/custom.js';
import { detachedCopy } from '../apps/words.js';

type GeneratedOperation = { readonly operation: string; readonly isRead: boolean };

type LoadOptions = { readonly app: AppName; readonly bytes: number; readonly readsPercent: number };

const keyCount = 64;

const accountCount = 8;

export function generateOperation(
  { app, bytes, readsPercent }: LoadOptions,
  session: number,
  sequence: number,
): GeneratedOperation {
  const chance = pseudoRandomNumber(session, sequence);
  const isRead = chance % 100 < readsPercent;
  const choice = Math.floor(chance / 100);
  const number = formatBase36(sequence);
  const { tag: first, puts } = operationPartsOf(session);
  switch (app) {
    case 'kv': {
      const key = choice % keyCount;
      return isRead
        ? { operation: `get k${key}`, isRead }
        : { operation: padOperation((puts[key] ?? '') + number, bytes, '.'), isRead };
    }
    case 'register':
      return isRead
        ? { operation: 'read', isRead }
        : { operation: padOperation(`write ${first}${number}`, bytes, '.'), isRead };
    case 'chat':
      return isRead
        ? { operation: 'history 1', isRead }
        : { operation: padOperation(`${first}${number}: hello `, bytes, '.'), isRead };
    case 'bank':
      return isRead
        ? { operation: 'total', isRead }
        : { operation: padOperation(bankOperation(choice, sequence), bytes, ' '), isRead };
    case 'custom': {
      const { commands = [] } = customApp()?.stateMachine ?? {};
      return { operation: commands[choice % commands.length] ?? `command ${number}`, isRead: false };
    }
  }
}

/** Caches the prefixes of generated operations (`put k0 TAG`, ...) for the most recently used session. */
let cachedOperationParts = { session: Number.NaN, tag: '', puts: [''] };

function operationPartsOf(session: number): typeof cachedOperationParts {
  if (session === cachedOperationParts.session) return cachedOperationParts;
  const tag = `${session.toString(36)}.`;
  cachedOperationParts = {
    session,
    tag,
    puts: Array.from({ length: keyCount }, (_, key) => detachedCopy(`put k${key} ${tag}`)),
  };
  return cachedOperationParts;
}

/** Padding strings, cached by length. Without the cache, padding would double the time to generate an operation. */
const cachedPaddings = { '.': [''], ' ': [''] };

const cachedPaddingLengthMax = 1024;

function padOperation(operation: string, bytes: number, filler: keyof typeof cachedPaddings): string {
  const missing = bytes - operation.length;
  if (missing <= 0 || missing >= cachedPaddingLengthMax) return operation.padEnd(bytes, filler);
  const known = cachedPaddings[filler];
  while (known.length <= missing) known.push(filler.repeat(known.length));
  return operation + (known[missing] ?? '');
}

/**
 * Generates a bank operation. Each session first opens the accounts and deposits money, then makes transfers. It does
 * no harm if another client has already opened the accounts.
 */
function bankOperation(choice: number, sequence: number): string {
  if (sequence <= accountCount) return `open a${sequence}`;
  if (sequence <= 2 * accountCount) return `deposit a${sequence - accountCount} 1000`;
  const from = choice % accountCount;
  const to = (from + 1 + (Math.floor(choice / accountCount) % (accountCount - 1))) % accountCount;
  return `transfer a${from + 1} a${to + 1} ${1 + (Math.floor(choice / 64) % 50)}`;
}

/** Returns an unsigned 32-bit number that looks random (the final step of MurmurHash3). */
function pseudoRandomNumber(session: number, sequence: number): number {
  let hash = session ^ Math.imul(sequence, 0x9e3779b1);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}
