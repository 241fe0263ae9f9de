/** The shape of a preset for an atomic broadcast, whose nodes send to multicast groups. */
import * as v from 'valibot';
import type { GroupName } from '../../../paxos/settings/groups.js';
import { bytesOfText, textOfBytes } from '../../../paxos/encoding/value-bytes.js';
import { batchLengthMax, operationLengthMax } from '../../../paxos/encoding/command.js';
import {
  titleFieldShapes,
  traceLevelFieldShape,
  runTimeLimitShape,
  runSettingFieldShapes,
} from '../../../preset/shapes/common-shape.js';
import { idInGroupMax } from '../../../preset/shapes/preset-faults.js';
import {
  describe,
  durationShape,
  expectedMessage,
  oneOfShape,
  sectionShape,
  slowedDownNote,
  wholeNumberShape,
} from '../../../preset/shapes/quantities.js';

export const defaultBroadcastSettings = { window: 64, batchMax: 256, acceptorsMax: 3 };

/** Maximum number of values that one client submits by itself. */
export const valuesMax = 1_000_000;

/** The shape of a value that a client submits. A number is converted to a string: 42 becomes "42". */
const valueShape = (() => {
  const message = expectedMessage(`a value on one line, at most ${operationLengthMax} bytes`);
  return v.pipe(
    v.union([v.string(message), v.number(message)], message),
    v.transform((written) => bytesOfText(String(written))),
    v.check(
      (bytes) => bytes.length <= operationLengthMax && !bytes.includes('\n'),
      ({ input }) => message({ input: textOfBytes(input) }),
    ),
  );
})();

const valueCountShape = wholeNumberShape(0, valuesMax);

const clientShape = sectionShape({
  count: v.optional(
    describe(
      wholeNumberShape(1, idInGroupMax),
      'How many clients to start with these settings. Each runs in its own process.',
    ),
    1,
  ),
  values: v.optional(
    describe(
      v.union(
        [valueCountShape, v.array(valueShape, expectedMessage('a list of values'))],
        expectedMessage(`a whole number from 0 to ${valuesMax}, or a list of values`),
      ),
      'The values that this client submits. Give a list, or a count: 100 means 100 random numbers from 0 to 32767. ' +
        'Default: the setting "values" at the top level of the preset.',
    ),
  ),
  after: v.optional(durationShape(`How long the client waits before its first request. ${slowedDownNote}`), '0ms'),
});

const nodeCountShape = (role: string) =>
  describe(wholeNumberShape(1, idInGroupMax), `Number of ${role}. They are numbered from 1.`);

const addressPattern = /^(?:25[0-5]|2[0-4]\d|1?\d?\d)(?:\.(?:25[0-5]|2[0-4]\d|1?\d?\d)){3}$/;
const isMulticastAddress = (text: string): boolean => {
  const first = Number(text.slice(0, text.indexOf('.')));
  return addressPattern.test(text) && first >= 224 && first <= 239;
};

const groupAddressShape = (about: string) => {
  const message = expectedMessage('a multicast address and a port, such as "239.0.0.1 5000"');
  return v.pipe(
    v.string(message),
    v.description(about),
    v.regex(/^\S+\s+\d{1,5}$/, message),
    v.transform((text) => {
      const [address = '', port = ''] = text.split(/\s+/);
      return { address, port: Number(port) };
    }),
    v.check(
      ({ address }) => isMulticastAddress(address),
      'expected a multicast address from 224.0.0.0 to 239.255.255.255',
    ),
    v.check(({ port }) => port >= 1 && port <= 65_535, 'expected a port from 1 to 65535'),
  );
};

const groupAddressesShape = sectionShape({
  clients: groupAddressShape('Multicast address and port on which the clients listen, such as "239.0.0.1 5000".'),
  proposers: groupAddressShape('Multicast address and port on which the proposers listen.'),
  acceptors: groupAddressShape('Multicast address and port on which the acceptors listen.'),
  learners: groupAddressShape('Multicast address and port on which the learners listen.'),
} satisfies { readonly [Name in GroupName]: unknown });

const transportShape = sectionShape({
  type: describe(
    oneOfShape(['multicast']),
    'The nodes use IP multicast: a message is sent to all nodes of one role, such as all acceptors.',
  ),
  interface: v.optional(
    describe(
      v.pipe(
        v.string(expectedMessage('the IPv4 address of a network interface, such as 127.0.0.1')),
        v.regex(addressPattern, expectedMessage('the IPv4 address of a network interface, such as 127.0.0.1')),
      ),
      'IPv4 address of the network interface that the nodes use for multicast.',
    ),
    '127.0.0.1',
  ),
  ttl: v.optional(
    describe(
      wholeNumberShape(0, 255),
      'Time to live: how many network hops a message may travel. With 0, messages stay on this computer.',
    ),
    0,
  ),
  groups: v.optional(
    describe(
      groupAddressesShape,
      'The multicast address and port of each role. Default: different for each run, so that runs do not disturb ' +
        'each other.',
    ),
  ),
});

const broadcastSettingsShape = sectionShape({
  window: v.optional(
    describe(wholeNumberShape(1, 10_000), 'How many slots the leader may work on at the same time.'),
    defaultBroadcastSettings.window,
  ),
  batch: v.optional(
    describe(
      wholeNumberShape(1, batchLengthMax),
      'The leader may combine several values into one batch, which is decided in a single slot. This is the ' +
        'maximum number of values in a batch.',
    ),
    defaultBroadcastSettings.batchMax,
  ),
  'acceptors-max': v.optional(
    describe(
      wholeNumberShape(1, idInGroupMax),
      'Total number of acceptors, including those that are not started. A quorum is a majority of this total, ' +
        'such as 3 out of 5.',
    ),
  ),
});

/**
 * Maps each short key of --set to its section of the preset. For example, `acceptors` is short for `nodes.acceptors`.
 */
export const sectionsByShortName: ReadonlyMap<string, string> = new Map([
  ...['proposers', 'acceptors', 'learners'].map((key) => [key, 'nodes'] as const),
  ...Object.keys(broadcastSettingsShape.entries).map((key) => [key, 'broadcast'] as const),
  ...['interface', 'ttl'].map((key) => [key, 'transport'] as const),
]);

export const multicastShape = sectionShape({
  ...titleFieldShapes,
  nodes: describe(
    sectionShape({
      proposers: nodeCountShape('proposers'),
      acceptors: nodeCountShape('acceptors'),
      learners: nodeCountShape('learners'),
    }),
    'Number of nodes in each role. Each node (p1, p2, a1 and so on) runs in its own process.',
  ),
  values: v.optional(
    describe(
      valueCountShape,
      'Number of random values that each client submits. If 0, the clients submit what you type.',
    ),
    0,
  ),
  clients: v.optional(
    describe(
      v.pipe(
        v.array(clientShape, expectedMessage('a list of client settings, such as [{count: 2}]')),
        v.maxLength(idInGroupMax, expectedMessage(`at most ${idInGroupMax} clients`)),
      ),
      'Each client (c1, c2 and so on) runs in its own process.',
    ),
    [{}],
  ),
  broadcast: v.optional(
    describe(
      broadcastSettingsShape,
      'Settings of the atomic broadcast, which gives all learners the same values in the same order.',
    ),
    {},
  ),
  transport: describe(
    transportShape,
    'Network settings for IP multicast, such as the address on which each role listens.',
  ),
  ...runSettingFieldShapes('broadcast'),
  ...traceLevelFieldShape,
  expect: v.optional(
    describe(
      sectionShape({
        outcome: v.optional(
          describe(
            oneOfShape(['learned', 'undecided']),
            '"learned" means that all clients are answered and all running learners print every value, in one order. ' +
              '"undecided" means that no value is chosen within the time limit.',
          ),
          'learned',
        ),
        within: runTimeLimitShape,
      }),
      'The expected outcome. A run without the dashboard (--headless) exits with code 0 only if it has this outcome.',
    ),
    {},
  ),
});

export type MulticastShape = v.InferOutput<typeof multicastShape>;
