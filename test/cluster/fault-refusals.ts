/** Invalid fault requests, each with its error message. Live and simulated clusters refuse the same requests. */
import { noFault } from '../../src/faults/settings.js';
import { nodeId } from '../../src/paxos/ballot.js';
import type { SessionRequest } from '../../src/schema/session.js';

const at = nodeId;
export const crash = { point: 'torn-persist', on: 'prepare', nth: 1 } as const;
const key = { from: at(0), incarnation: 1, step: 3, part: 0 };

/** Each request assumes a fresh cluster from preset-of.ts, with disk storage. */
export const faultRefusals: readonly (readonly [SessionRequest, string])[] = [
  [{ type: 'faults', rules: [{ ...noFault, to: at(9) }], groups: [] }, 'there is no node 9 in this cluster'],
  [
    { type: 'faults', rules: [{ ...noFault, delayMinMs: 9, delayMaxMs: 3 }], groups: [] },
    'invalid delay from 9 to 3 ms: write the smaller number first',
  ],
  [
    { type: 'faults', rules: [{ ...noFault, delayMaxMs: 3_600_001 }], groups: [] },
    'a delay of 3600001 ms is too long: the limit is one hour',
  ],
  [{ type: 'partition', groups: [[at(0)], [at(9)]] }, 'there is no node 9 in this cluster'],
  [{ type: 'partition', groups: [[at(0), at(1)], [at(1)]] }, 'a1 cannot be in two groups of a partition'],
  [{ type: 'partition', groups: [[at(0)]] }, 'a partition needs at least two groups'],
  [{ type: 'cut', from: at(0), to: at(8), isCut: true }, 'there is no node 8 in this cluster'],
  [{ type: 'held', node: at(8), message: key, how: 'drop' }, 'there is no node 8 in this cluster'],
  [{ type: 'held', node: at(1), message: key, how: 'drop' }, 'this message to a1 has already been released or dropped'],
  [{ type: 'plan-crash', node: at(8), crash }, 'there is no node 8 in this cluster'],
  [{ type: 'plan-crash', node: at(1), crash: null }, 'no crash is planned for a1'],
  [{ type: 'plan-crash', node: at(5), crash }, 'c5 never gets prepare messages: only acceptors do'],
  [
    { type: 'plan-crash', node: at(5), crash: { ...crash, on: 'decision' } },
    'c5 is a client and keeps nothing on disk, so it cannot crash during a disk write',
  ],
  [
    { type: 'plan-crash', node: at(1), crash: { ...crash, point: 'before-send' } },
    'a1 never sends prepare messages: only proposers do',
  ],
  [
    { type: 'plan-crash', node: at(1), crash: { ...crash, nth: 0 } },
    'the message count must be 1 or more, not 0. Use 1 to crash at the next message of this type',
  ],
  [{ type: 'disk-lies', node: at(8), lies: true }, 'there is no node 8 in this cluster'],
  [{ type: 'disk-lies', node: at(1), lies: false }, 'a1 has an honest disk already'],
  [{ type: 'disk-lies', node: at(5), lies: true }, 'c5 is a client and keeps nothing on disk'],
];
