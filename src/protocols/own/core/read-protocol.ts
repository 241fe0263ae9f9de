/** Where a user's protocol enters: checks what was exported, and sets aside what is not meant for us. */
import { watchCall } from '../../../paxos/user-code-watch.js';
import { fieldsForOwnRequests } from './format-1-guesses.js';
import { userCodeLimitMs } from '../../../paxos/user-error.js';
import type { RunUserCode } from './guarded-machine.js';
import { createNode, protocolProblem, type UserProtocol } from './user-protocol.js';

/** `main` is the protocol. The mark of the format may also stand beside it, among the `exports` of its file. */
type Exported = { readonly main: unknown; readonly exports?: { readonly paxosTuiFormat?: unknown } };

/** Throws an error with one sentence if this is no protocol. */
export function readProtocol({ main, exports }: Exported, runUserCode: RunUserCode): UserProtocol {
  const given = Object(main) as UserProtocol;
  const { paxosTuiFormat = exports?.paxosTuiFormat } = given;
  const protocol = paxosTuiFormat === given.paxosTuiFormat ? given : withFields(given, { paxosTuiFormat });
  const problem = protocolProblem(protocol);
  if (problem !== null) throw new Error(problem);
  const setAside = fieldsForOwnRequests(
    protocol,
    (id) => createNode(protocol, id, undefined, { now: () => 0, random: () => 0.5 }, () => {}),
    // The run reports what escapes.
    (step) =>
      runUserCode(
        () => watchCall(step, () => {}),
        userCodeLimitMs,
        () => {},
      ),
  );
  return setAside === null ? protocol : withFields(protocol, setAside);
}

/** The user's object is not changed, and `create` still has it as `this`. */
function withFields(protocol: UserProtocol, fields: object): UserProtocol {
  const { create } = protocol;
  const bound =
    typeof create === 'function' ? Object.assign(create.bind(protocol), { toString: () => `${create}` }) : 0;
  const own: object = { ...fields, ...(bound === 0 ? {} : { create: bound }) };
  return new Proxy(own, {
    get: (_, name) => Reflect.get(Object.hasOwn(own, name) ? own : protocol, name),
    has: (_, name) => name in own || name in protocol,
  }) as UserProtocol;
}
