/** Puts a mark into a worker's socket, for node/network/rules-at-arrival.ts. The worker copes with its loss. */
import { createSocket } from 'node:dgram';
import { multicastGroupOf } from '../../paxos/configuration.js';
import type { ClusterLayout } from '../../paxos/layout.js';
import { encodeRuleMark, type RuleMark } from '../../schema/wire/rule-mark.js';

type MarkedSocket = { readonly cluster: string; readonly configuration: ClusterLayout; readonly port: number };

export function sendMark(mark: RuleMark, { cluster, configuration, port }: MarkedSocket): void {
  const groupName = multicastGroupOf(configuration, mark.node);
  const group = groupName === null ? undefined : configuration.multicast?.groups[groupName];
  const address = configuration.multicast?.interface ?? '127.0.0.1';
  // Without a DNS lookup, the mark has left when we return, and so it is ahead of all that the next request causes.
  const socket = createSocket({ type: 'udp4', lookup: (name, _options, found) => found(null, name, 4) });
  const close = (): void => void socket.close();
  socket.on('error', close);
  socket.bind({ address, exclusive: true }, () => {
    if (group !== undefined) {
      socket.setMulticastInterface(address);
      socket.setMulticastTTL(0);
    }
    socket.send(encodeRuleMark(cluster, mark), port, group?.address ?? address, close);
  });
}
