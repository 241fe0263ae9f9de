/** The network addresses of this host. */
import { networkInterfaces } from 'node:os';

/** Returns the IPv4 addresses of all interfaces except loopback. */
export const localAddresses = (): readonly string[] =>
  Object.values(networkInterfaces())
    .flatMap((all = []) => all)
    .flatMap(({ family, internal, address }) => (family === 'IPv4' && !internal ? [address] : []));
