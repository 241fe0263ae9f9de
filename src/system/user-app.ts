/**
 * Makes a user's state machine the app `custom` of this thread. Each function throws an Error with a one-sentence
 * message if the state machine cannot be used.
 */
import { resolve } from 'node:path';
import { userCodeLimitMs } from '../paxos/user-error.js';
import { exportedParts } from '../paxos/user-exports.js';
import {
  type AppCalls,
  customApp,
  registerCustomApp,
  stateMachineNames,
  stateMachineProblem,
  type UserStateMachine,
} from '../protocols/log/core/apps/custom.js';
import { appCalls, runRepeatable } from './app-calls.js';
import { importSameModule, type UserModule } from './user-module.js';

type UserFile = { readonly path: string; readonly digests: UserModule['digests'] };

/** `file` is null for a state machine that a program has passed to the library. */
export function installApp(exported: unknown, file: UserFile | null = null): void {
  const given = exportedParts(exported, stateMachineNames);
  const problem = runRepeatable(() => stateMachineProblem(given, appCalls), userCodeLimitMs);
  if (problem !== null) throw new Error(problem);
  registerCustomApp({ stateMachine: given as UserStateMachine, file, calls: appCalls });
}

export const installAppModule = ({ exports, digests }: UserModule, path: string): void =>
  installApp(exports, { path: resolve(path), digests });

/** In a worker or a thread. Replicas with other code than the checker's would be accused of not being deterministic. */
export async function loadSameApp({ path, digests }: UserFile): Promise<void> {
  installAppModule(await importSameModule(path, digests, 'Start paxos-tui again to run the new code'), path);
}

/** From now on, `prepare` runs before each call into the installed state machine. */
export function beforeAppCalls(prepare: () => void): void {
  const app = customApp();
  if (app === null) return;
  const call: AppCalls['call'] = (work, describe) => {
    prepare();
    return app.calls.call(work, describe);
  };
  registerCustomApp({ ...app, calls: { ...app.calls, call } });
}
