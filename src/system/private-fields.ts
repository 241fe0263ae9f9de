/** Tells whether an object has `#private` fields. The language hides even that, so we ask the debugger of this thread. */
import type { Runtime, Session } from 'node:inspector';
import { runInThisContext } from 'node:vm';
import { nodeModule } from './modules/source.js';

type Properties = { readonly privateProperties?: readonly { readonly value?: Runtime.RemoteObject }[] };

/** All instances of a class have the same private fields. */
const answersByPrototype = new WeakMap<object, boolean>();
const globalName = 'paxosTuiInspected';

export function inspectForPrivateFields(instance: object): boolean {
  const prototype: object = Object.getPrototypeOf(instance);
  const answer = answersByPrototype.get(prototype) ?? askDebugger(instance);
  answersByPrototype.set(prototype, answer);
  return answer;
}

/** A session of the same thread answers before `post` returns. */
function askDebugger(instance: object): boolean {
  const session = openSession();
  if (session === null) return false;
  const mainRealm: { [globalName]?: object } = runInThisContext('globalThis');
  let found: Properties | undefined;
  mainRealm[globalName] = instance;
  session.post('Runtime.evaluate', { expression: globalName }, (_error, evaluated) => {
    const objectId = evaluated?.result.objectId ?? '';
    session.post('Runtime.getProperties', { objectId, ownProperties: true }, (_failure, properties) => {
      found = properties as Properties | undefined;
    });
  });
  delete mainRealm[globalName];
  session.disconnect();
  // Private methods and accessors hold no data.
  return found?.privateProperties?.some(({ value }) => value !== undefined && value.type !== 'function') ?? false;
}

function openSession(): Session | null {
  try {
    const inspector: typeof import('node:inspector') = nodeModule.createRequire(process.execPath)('node:inspector');
    const session = new inspector.Session();
    session.connect();
    return session;
  } catch {
    return null; // Node.js may have no debugger. An instance without public fields is still refused.
  }
}
