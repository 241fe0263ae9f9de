/**
 * Lets a cluster run on several hosts, whose datagrams are authenticated with a shared key. src/by-hand uses this
 * feature when `replica`, `client` or `attach` is given `--key`. The command `key` writes the key.
 *
 * Read node-socket.ts (a node's socket) first, then sealed-socket.ts and message-authentication.ts (its datagrams),
 * then host-addresses.ts (host names). remote-dashboards.ts lets the nodes find a dashboard on another host.
 */
export { readKeyFile, writeKeyFile } from './key-file.js';
export { openHostSocket } from './node-socket.js';
export { createRemoteAccess, type RemoteAccess, type RemoteDashboards } from './remote-dashboards.js';
