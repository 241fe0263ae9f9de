/** Starts a thread of a search, with a port of its own: `node --watch` sends its messages over the usual one. */
import { MessageChannel, type MessagePort, type ResourceLimits, Worker } from 'node:worker_threads';

/** The other end of `port` is the thread's `workerData`. */
export type TaskThread = { readonly thread: Worker; readonly port: MessagePort };

export function startTaskThread(script: URL, resourceLimits: ResourceLimits = {}): TaskThread {
  const { port1, port2 } = new MessageChannel();
  return { thread: new Worker(script, { workerData: port2, transferList: [port2], resourceLimits }), port: port1 };
}
