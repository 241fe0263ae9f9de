/**
 * Lets a cluster run on several hosts. Datagrams are authenticated with a shared key. The user creates the key with the
 * command `key`, and passes it as `--key` to `replica`, `client` or `attach` (see src/standalone).
 *
 * Suggested reading order:
 * 1. node-socket.ts: opens a node's socket.
 * 2. sealed-socket.ts and message-authentication.ts: send and authenticate datagrams.
 * 3. host-addresses.ts: resolves host names.
 * 4. remote-dashboards.ts: lets the nodes find a dashboard on another host.
 */
export { readKeyFile, writeKeyFile } from './key-file.js';
export { openHostSocket } from './node-socket.js';
export { createRemoteAccess, type RemoteAccess, type RemoteDashboards } from './remote-dashboards.js';
