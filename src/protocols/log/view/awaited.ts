/** What a request to a log waits for. */
import type { Awaited } from '../../../views/cluster/awaited.js';
import type { DecidingRun } from '../../../views/cluster/outcome.js';
import type { ClientRequest } from '../../../views/requests/request.js';
import { slotAwaited } from '../../slots/view/awaited.js';
import { isMembersOperation } from '../core/membership/membership.js';

/** Counts do not tell whether the request changes the members. */
export const logAwaited = (request: ClientRequest | null, run: DecidingRun): Awaited => ({
  ...slotAwaited(request, run),
  mayNeedOthers: request === null || isMembersOperation(request.text),
});
