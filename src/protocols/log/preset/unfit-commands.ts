/** Finds the commands of a preset's clients that its app does not understand, as after `replicas --app bank`. */
import { logSettingsOf } from '../../../paxos/layout.js';
import type { AppName } from '../../../paxos/settings/app.js';
import { quote } from '../../../preset/shapes/problem.js';
import type { Preset } from '../../../schema/preset.js';
import { isNotUnderstood } from '../../../views/words/recorded-words.js';
import { formatThousands } from '../../../views/words/words.js';
import { isMembersOperation } from '../core/membership/membership.js';
import { endSessionCommand, startApp } from '../core/state-machine.js';

/** A chat understands every line, and only its author knows what a user's state machine understands. */
const adviceByApp: { readonly [app in AppName]: string | null } = {
  kv: 'see the preset "replicas"',
  bank: 'see the preset "bank"',
  register: "give others, as with --set 'clients=[{lanes: [[write 9, read]]}]'",
  chat: null,
  custom: null,
};

export function unfitCommandsWarning({ clients, configuration }: Preset): string | null {
  const { app } = logSettingsOf(configuration);
  const advice = adviceByApp[app];
  if (advice === null) return null;
  const unfit = clients
    .flatMap(({ workload }) => (workload?.type === 'lanes' ? workload.lanes.flat() : []))
    .filter((command) => command !== endSessionCommand && !isMembersOperation(command))
    .filter((command) => isNotUnderstood(startApp(app, null).execute(command)));
  if (unfit.length === 0) return null;
  const first = quote(unfit[0]);
  const subject =
    unfit.length === 1
      ? `the command ${first} does`
      : `${formatThousands(unfit.length)} commands, such as ${first}, do`;
  return `${subject} not fit the app ${app}; ${advice}`;
}
