/** Reads an operation that is typed at the prompt or planned in a preset, and refuses one that cannot succeed. */
import type { NodeId } from '../../../paxos/ballot.js';
import { operationLengthMax } from '../../../paxos/encoding/command.js';
import { results } from '../../../paxos/recorded/results.js';
import type { AppName } from '../../../paxos/settings/app.js';
import { type LogSettings, replicasOf } from '../../../paxos/settings/log-settings.js';
import { requestRejected } from '../../../schema/session.js';
import type { ReadProposal } from '../../../views/protocol-view.js';
import { nearestName } from '../../../views/words/nearest.js';
import { oddQuoteReason, oddSpaceReason, truncateText } from '../../../views/words/printable.js';
import { failureReason, plainMembershipProblem } from '../../../views/words/recorded-words.js';
import { isMembersOperation, parseMembershipChange, withNodeNumbers } from '../core/membership/membership.js';
import { startApp } from '../core/state-machine.js';
import { appVerbs, operationUsage, usageByApp } from './app-usage.js';
import { workingOperation } from './working-operation.js';

/**
 * Before a run, any replica may be among the `members` of the moment that the operation is for. `prefix` is what must
 * be written before an operation that a refusal offers.
 */
export function readOperation(
  text: string,
  settings: LogSettings,
  { members = replicasOf(settings), prefix = '' },
): ReadProposal {
  const operation = withNodeNumbers(text.trim());
  const { app } = settings;
  if (operation === '') {
    const forms = usageByApp[app].map(({ syntax }) => syntax).join('; ');
    return requestRejected(`Type an operation: ${forms}. To change the members, type for example "members remove r2".`);
  }
  if (operation.length > operationLengthMax) {
    return requestRejected(
      `This operation is too long: it has ${operation.length} characters, and the limit is ${operationLengthMax}.`,
    );
  }
  const problem = isMembersOperation(operation)
    ? membershipChangeProblem(operation, settings, members)
    : operationProblem(operation, app, prefix);
  return problem === null ? { ok: true, value: operation, proposer: null } : requestRejected(problem);
}

/** Operations with these results fail in every state of the app. */
const invalidArgumentKinds = ['invalid-amount', 'value-too-long', 'account-name-too-long', 'empty-message'] as const;
const usageKinds = ['malformed-operation', 'kv-usage', 'register-usage', 'bank-usage', 'other-usage'] as const;

function operationProblem(operation: string, app: AppName, prefix: string): string | null {
  // A user's state machine knows no usage, and a command that never returns would end the dashboard.
  if (app === 'custom') return null;
  const result = startApp(app, null).execute(operation);
  const kind = results.read(result)?.kind;
  if (invalidArgumentKinds.some((each) => each === kind)) return `${capitalized(failureReason(result) ?? result)}.`;
  if (!usageKinds.some((each) => each === kind)) return null;
  const cause = oddSpaceReason(operation) ?? oddQuoteReason(operation);
  if (cause !== null) return `${capitalized(cause)}.`;
  if (operation.startsWith('"')) {
    const bare = operation.replace(/^"(.*)"$|^"([^"]*)"?/, '$1$2');
    const example = isMembersOperation(bare) ? bare : `${prefix}${workingOperation(bare, app)}`;
    return `Leave out the quotes around the operation, as in: ${example}`;
  }
  const [verb = ''] = operation.split(/\s+/);
  const verbs = appVerbs(app);
  const form = operationUsage(app).find((each) => each.split(' ')[0] === verb);
  const offer = workingOperation(operation, app);
  if (form !== undefined) {
    const advice = offer.startsWith(`${verb} `) ? ` Try: ${prefix}${offer}` : '';
    return `Write this operation as "${form}". Put double quotes around text that contains spaces.${advice}`;
  }
  if (nearestName(verb, verbs) === 'members') return `"${verb}" is not an operation; did you mean members?`;
  const ofApp = verbs.filter((each) => each !== 'members').join(', ');
  return `"${truncateText(verb, 20)}" is not an operation (${ofApp}). Try: ${prefix}${offer}`;
}

const capitalized = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

function membershipChangeProblem(operation: string, settings: LogSettings, members: readonly NodeId[]): string | null {
  const [, verb, first, second] = /\b(add|remove)\s+(r?\d+)[\s,]+(r?\d+)/.exec(operation) ?? [];
  if (verb !== undefined) {
    const limit = verb === 'remove' ? ' At least one member must stay.' : '';
    return `Repeat "${verb}" for each replica, as in "members ${verb} ${first} ${verb} ${second}".${limit}`;
  }
  // `withNodeNumbers` leaves the names in an invalid command, but they are not its mistake.
  const parsed = parseMembershipChange(operation.replace(/\b(add|remove)\s+r(?=\d)/g, '$1 '));
  if (!parsed.ok) return `${capitalized(plainMembershipProblem(parsed.reason))}.`;
  const { add, remove } = parsed.change;
  const replicaNames = (nodes: readonly number[]): string => nodes.map((node) => `r${node}`).join(', ');
  const stranger = add.find(({ node }) => !replicasOf(settings).includes(node));
  if (stranger !== undefined) {
    const known = replicaNames(replicasOf(settings));
    const advice = `To get one more, start a preset with --set nodes.joiners=${settings.joiners.length + 1}.`;
    return `There is no replica r${stranger.node} in this cluster. The replicas are ${known}. ${advice}`;
  }
  const gone = remove.find((node) => !members.includes(node));
  return gone === undefined
    ? null
    : `Node ${gone} cannot be removed, because it is not a member. The members are ${replicaNames(members)}.`;
}
