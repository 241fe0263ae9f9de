/**
 * Notices the timers, callbacks, promises and I/O that a call of a user's code starts, and calls them off, so that they
 * can neither end our process nor keep it alive. An async hook sees them however they were imported. It costs nothing
 * in code that starts none, and it is enabled only while that code runs, since it slows every promise.
 */
import * as asyncHooks from 'node:async_hooks';
import timers from 'node:timers';
import { inspect, types } from 'node:util';
import type { MessagePort } from 'node:worker_threads';
import { type EscapedWork, rejectionText } from '../paxos/user-code-watch.js';
import { placeOfStack } from '../paxos/user-error.js';
import { replaceValues } from './replace-property.js';
import { captureConsole } from './user-console.js';

type Resource = { [name: string]: unknown };
/** V8 makes the text of a stack only when it is read. */
type Started = { readonly type: string; readonly resource: Resource; readonly origin: { readonly stack?: string } };

/** Taken at once, since a test runner may fake the module's functions later. */
const { clearImmediate, clearTimeout, setImmediate, setInterval, setTimeout } = timers;

const kindsByType: { readonly [type: string]: EscapedWork['kind'] } = {
  Timeout: 'timer',
  Immediate: 'timer',
  TickObject: 'callback',
  Microtask: 'callback',
  PROMISE: 'promise',
};

/** Where Node.js keeps the function that it will call for a resource. */
const callbackNames = ['callback', 'cb', 'oncomplete', 'ondone', 'onexit', 'onconnection', 'onmessage', 'onchange'];
/** Functions such as `crypto.sign` and `zlib.gzipSync` make these too, but without a callback. */
const maybeSynchronous = /REQUEST$|^(?:ZLIB|DIRHANDLE|INSPECTORJSBINDING)$/;
/** Printing, a warning, and loading a part of Node.js. A test runner's console writes its lines later. */
const framesOfNoWork = /\bnode:internal\/(?:console\/|process\/warning|bootstrap\/realm)/;
/** Enough to get from the depths of `fetch` to its caller. */
const framesMax = 50;
/** A loop may make millions of promises, and the first ones tell what there is to say. */
const promisesReadMax = 100;
const rejectionsMax = 5;
const rejectionLengthMax = 300;

let openCalls = 0;
const started: Started[] = [];
let openWatches = 0;
const startHook = asyncHooks.createHook({ init: noteStart });

/** Watches the calls between `beginCall` and `endCall`, until the result is called. */
export function watchForEscapes(): () => void {
  const outerCalls = openCalls;
  if (openWatches++ === 0) startHook.enable();
  const restoreTimers = replaceValues(globalThis, realTimers);
  return () => {
    // A call that the watchdog interrupts never ends.
    while (openCalls > outerCalls) endCall();
    restoreTimers();
    if (--openWatches === 0) startHook.disable();
  };
}

/** No hook sees the fake timers of a test runner, and a wrapper would be named in place of the user's line. */
const realTimers = { setTimeout, setInterval, setImmediate, queueMicrotask };

export function beginCall(): void {
  openCalls++;
}

export function endCall(): EscapedWork | null {
  const work = closeCall();
  // A promise or a callback may be only the wrapping of I/O.
  const first = work.find(({ type }) => !(type in kindsByType)) ?? work[0];
  if (first === undefined) return null;
  const promises = work.filter(({ type }) => type === 'PROMISE').slice(0, promisesReadMax);
  const rejection = promises.map(({ resource }) => rejectionOf(resource)).find((text) => text !== null) ?? null;
  if (rejection !== null) knownRejections.add(rejection);
  return { kind: kindsByType[first.type] ?? 'I/O', place: placeOfStack(first.origin.stack ?? ''), rejection };
}

function noteStart(_id: number, type: string, _triggerId: number, resource: object): void {
  if (openCalls === 0) return;
  const origin = {};
  if (type !== 'PROMISE' || started.length < promisesReadMax) {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = framesMax;
    Error.captureStackTrace(origin, noteStart);
    Error.stackTraceLimit = stackTraceLimit;
  }
  started.push({ type, resource: resource as Resource, origin });
}

/** Returns the work of the call, which is called off by then. */
function closeCall(): readonly Started[] {
  const outerCalls = --openCalls;
  if (started.length === 0) return started;
  const work = started.splice(0).filter(isWork);
  // Calling off makes promises too.
  openCalls = 0;
  for (const each of work) callOff(each);
  openCalls = outerCalls;
  return work;
}

function isWork({ type, resource, origin }: Started): boolean {
  // Any other type is an `AsyncResource` of some package, which starts nothing by itself.
  if (!Object.hasOwn(kindsByType, type) && !(type in asyncHooks.asyncWrapProviders)) return false;
  if (maybeSynchronous.test(type) && callbacksOf(resource).length === 0) return false;
  return !framesOfNoWork.test(origin.stack ?? '');
}

const callbacksOf = (resource: Resource): readonly string[] =>
  callbackNames.filter((name) => typeof resource[name] === 'function');

function callOff({ type, resource }: Started): void {
  hasEscaped = true;
  if (types.isPromise(resource)) follow(resource);
  else if (type === 'Timeout') clearTimeout(resource as unknown as NodeJS.Timeout);
  else if (type === 'Immediate') clearImmediate(resource as unknown as NodeJS.Immediate);
  else if (type === 'MESSAGEPORT') (resource as unknown as MessagePort).removeAllListeners().close();
  else {
    for (const name of callbacksOf(resource)) resource[name] = () => {};
    if (typeof resource.unref === 'function') resource.unref();
  }
}

let hasEscaped = false;
const escapedPromises = new WeakSet<object>();
const knownRejections = new Set<string>();
const lateRejections: string[] = [];
let releaseConsole: (() => void) | null = null;

/** Nothing can call off what follows an `await`. So it counts as one more call, whose lines go nowhere. */
const continuationHook = asyncHooks.createHook({
  before() {
    if (releaseConsole !== null || !escapedPromises.has(asyncHooks.executionAsyncResource())) return;
    releaseConsole = captureConsole(() => {});
    beginCall();
  },
  after() {
    if (releaseConsole === null) return;
    closeCall();
    releaseConsole();
    releaseConsole = null;
  },
});
let isFollowing = false;

function follow(promise: Promise<unknown>): void {
  // A promise may go on at any time, so from here on the hooks stay enabled.
  if (!isFollowing) {
    isFollowing = true;
    openWatches++;
    continuationHook.enable();
  }
  escapedPromises.add(promise);
  try {
    Promise.prototype.then.call(promise, undefined, () => noteRejection(promise));
  } catch {
    // `then` constructs the promise's own class, which may refuse. The promise is reported all the same.
  }
}

function noteRejection(promise: object): void {
  const rejection = lateRejections.length < rejectionsMax ? rejectionOf(promise) : null;
  if (rejection === null || knownRejections.has(rejection)) return;
  knownRejections.add(rejection);
  lateRejections.push(rejectionText(rejection));
}

/** A run never waits, and only `inspect` shows the state of a promise at once. Hooks add the symbols that it cuts off. */
function rejectionOf(promise: object): string | null {
  const shown = inspect(promise, { depth: 2, breakLength: Number.POSITIVE_INFINITY });
  const [, reason] = /^[^{]*\{\s*<rejected> (.*?)(?:,\s+\[?Symbol\(|\s*\}$)/s.exec(shown) ?? [];
  if (reason === undefined) return null;
  const line = reason.replace(/\n +at .*/s, '').replace(/\s+/g, ' ');
  const place = placeOfStack(reason.replace(/ \{$/gm, ''));
  const text = line.length <= rejectionLengthMax ? line : `${line.slice(0, rejectionLengthMax)}...`;
  return place === null ? text : `${text} (at ${place})`;
}

/** Returns a sentence for each promise that was rejected only after its call had ended. */
export const takeLateRejections = (): readonly string[] => lateRejections.splice(0);

/** Takes over those of another thread. */
export const addLateRejections = (sentences: readonly string[]): void => {
  for (const sentence of sentences) lateRejections.push(sentence);
};

/** Calls `then` once the promises that escaped have gone as far as they can; at once if nothing has escaped. */
export function afterEscapedWork(then: (lateRejections: readonly string[]) => void): void {
  if (hasEscaped) setImmediate(() => then(takeLateRejections()));
  else then([]);
}
