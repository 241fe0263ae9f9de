/** The shape of a preset for a replicated log. */
import * as v from 'valibot';
import { appNames } from '../paxos/app.js';
import { operationLengthMax } from '../paxos/command.js';
import { customApp } from '../paxos/log/apps/custom.js';
import { memberIdStride } from '../paxos/members.js';
import {
  titleFieldShapes,
  traceLevelFieldShape,
  udpTransportFieldShapes,
  runTimeLimitShape,
  runSettingFieldShapes,
} from './common-shape.js';
import { numericNodeNaming, nodesPerRoleMax } from './preset-faults.js';
import {
  delayShape,
  describe,
  durationShape,
  expectedMessage,
  singleLineShape,
  oneOfShape,
  ratioShape,
  sectionShape,
  slowedDownNote,
  wholeNumberShape,
} from './quantities.js';

/** Maximum number of operations of one client. */
export const operationsMax = 10_000;

export const defaultLogSettings = { window: 32, batchMax: 64, snapshotEvery: 1_000 };

const slotMax = 1_000_000_000;

const operationShape = (() => {
  const message = expectedMessage(`an operation on one line, at most ${operationLengthMax} characters`);
  return v.pipe(
    v.union([v.string(message), v.number(message)], message),
    v.transform(String),
    v.trim(),
    v.nonEmpty(message),
    v.maxLength(operationLengthMax, message),
    v.regex(/^[^\n\r]*$/, message),
  );
})();

/**
 * The schema of the `app` key. The value `custom` stands for the user's own state machine. A preset cannot load that
 * code, so `custom` is valid only after --app or the calling program has registered a state machine.
 */
const appShape = v.lazy((input) =>
  input === 'custom' && customApp() !== null ? v.literal('custom') : oneOfShape(appNames),
);

const laneShape = v.pipe(
  v.array(operationShape, expectedMessage('a list of operations, such as [put A 9, get A]')),
  v.minLength(1, expectedMessage('at least one operation')),
);

const clientLoadShape = sectionShape({
  operations: v.optional(describe(wholeNumberShape(1, slotMax), 'Number of operations. Default: no limit.')),
  outstanding: v.optional(describe(wholeNumberShape(1, 100_000), 'Maximum number of operations in flight.'), 1),
  bytes: v.optional(describe(wholeNumberShape(1, operationLengthMax), 'Minimum length of an operation, in bytes.'), 16),
  reads: v.optional(ratioShape('Share of operations that are reads: 0.5 or 50%.'), 0),
});

const laneKeys = ['keys', 'times', 'pause'] as const;

const clientShape = v.pipe(
  sectionShape({
    count: v.optional(
      describe(wholeNumberShape(1, nodesPerRoleMax), 'Number of clients with these settings, one process each.'),
      1,
    ),
    lanes: v.optional(
      describe(
        v.array(laneShape, expectedMessage('lists of operations inside a list, such as [[put A 9, get A], [get B]]')),
        'The operations that the client sends. With [[put A 9, get A], [get B]], it sends "put A 9" and "get B" ' +
          'at the same time. It sends "get A" once "put A 9" is answered. ' +
          'In an operation, you can write $client for the number of the client, counting from 0.',
      ),
    ),
    keys: v.optional(
      describe(
        v.array(singleLineShape('a word'), expectedMessage('a list of words')),
        "Repeats the client's operations once for each key in this list. " +
          'With [A, B], the operation "get $key" is sent as "get A" and as "get B".',
      ),
    ),
    times: v.optional(
      describe(
        wholeNumberShape(1, operationsMax),
        'How many times the client sends its operations. You can use $number as a counter: ' +
          '"put A $number" is sent first as "put A 1", then as "put A 2", and so on.',
      ),
    ),
    pause: v.optional(
      delayShape(`Pause before each operation: 90ms, or 0ms-200ms for a random pause. ${slowedDownNote}`),
    ),
    load: v.optional(describe(clientLoadShape, 'Random operations, each sent as soon as an earlier one is answered.')),
    after: v.optional(durationShape(`How long the client waits before its first request. ${slowedDownNote}`), '0ms'),
  }),
  v.check(
    ({ lanes, load }) => lanes === undefined || load === undefined,
    'a client can have "lanes" (operations that you list) or "load" (random operations), but not both',
  ),
  v.check(
    (client) => client.lanes !== undefined || laneKeys.every((key) => client[key] === undefined),
    '"keys", "times" and "pause" work only if you list the operations to send. ' +
      'Add a line such as "lanes: [[put A 9, get A]]"',
  ),
);

const quorumSizeShape = (phase: 1 | 2) =>
  describe(
    wholeNumberShape(1, nodesPerRoleMax),
    `Quorum size of phase ${phase}. The two sizes must add up to more than the number of members.`,
  );

const quorumsPattern = /^([1-9]\d?)\+([1-9]\d?)$/;
const quorumsMessage = (issue: { readonly input: unknown }): string =>
  `${expectedMessage('two quorum sizes')(issue)}. For example, write {phase1: 4, phase2: 2} or its short form "4+2"`;

/** The schema of the short form of quorum sizes: `4+2` means 4 for phase 1 and 2 for phase 2. */
const quorumsTextShape = v.pipe(
  v.string(quorumsMessage),
  v.regex(quorumsPattern, quorumsMessage),
  v.transform((text) => {
    const [, phase1, phase2] = quorumsPattern.exec(text) ?? [];
    return { phase1: Number(phase1), phase2: Number(phase2) };
  }),
);

const logSettingsShape = sectionShape({
  app: v.optional(describe(appShape, 'The state machine that executes the log.'), 'kv'),
  window: v.optional(
    describe(
      wholeNumberShape(1, 10_000),
      'How many slots the leader may work on at the same time. A membership change takes effect this many ' +
        'slots after it is decided. With 10, a change decided in slot 5 takes effect in slot 15.',
    ),
    defaultLogSettings.window,
  ),
  batch: v.optional(
    describe(wholeNumberShape(1, 10_000), 'Maximum number of commands in a slot.'),
    defaultLogSettings.batchMax,
  ),
  'snapshot-every': v.optional(
    describe(wholeNumberShape(1, slotMax), 'Number of slots between snapshots.'),
    defaultLogSettings.snapshotEvery,
  ),
  quorums: v.optional(
    describe(
      v.union(
        [quorumsTextShape, sectionShape({ phase1: quorumSizeShape(1), phase2: quorumSizeShape(2) })],
        quorumsMessage,
      ),
      'Quorum sizes: 4+2 means 4 replicas in phase 1 and 2 in phase 2. Default: majorities.',
    ),
  ),
  'skip-slot': v.optional(
    describe(wholeNumberShape(0, slotMax), 'The first leader leaves this slot empty, to show how the gap is filled.'),
  ),
  'log-dir': v.optional(
    describe(
      singleLineShape('a folder'),
      'Folder in which each replica writes the chat messages that it has learned: learner0.txt, learner1.txt, ...',
    ),
  ),
});

/** Keys that --set accepts without the prefix `log.`. */
export const logSettingNames: readonly string[] = Object.keys(logSettingsShape.entries);

const replicasMax = Math.min(nodesPerRoleMax, memberIdStride - 1);

export const logShape = sectionShape({
  ...titleFieldShapes,
  f: v.optional(describe(wholeNumberShape(0, 31), 'Number of replicas that may fail. The cluster has 2f+1 replicas.')),
  nodes: v.optional(
    describe(
      sectionShape({
        replicas: v.optional(
          describe(
            wholeNumberShape(1, replicasMax),
            'Number of replicas that are members from the start. They get the lowest ids. The next ids go to ' +
              'replicas that join later, and then to the clients.',
          ),
        ),
        joiners: v.optional(
          describe(
            wholeNumberShape(0, replicasMax),
            'Number of replicas that join later. They vote once a membership change has added them.',
          ),
          0,
        ),
      }),
      'Replicas, one process each. Each is proposer, acceptor and learner.',
    ),
    {},
  ),
  log: v.optional(describe(logSettingsShape, 'Settings of the replicated log.'), {}),
  clients: v.optional(
    describe(
      v.pipe(
        v.array(clientShape, expectedMessage('a list of clients')),
        v.maxLength(nodesPerRoleMax, expectedMessage(`at most ${nodesPerRoleMax} clients`)),
      ),
      'Each client runs in its own process. With the setting "lanes", it sends the operations that you list. ' +
        'With the setting "load", it sends random operations. With neither, it sends what you type.',
    ),
    [],
  ),
  ...udpTransportFieldShapes,
  ...runSettingFieldShapes(numericNodeNaming('log')),
  ...traceLevelFieldShape,
  expect: v.optional(
    describe(
      sectionShape({
        outcome: v.optional(
          describe(
            oneOfShape(['answered']),
            'Each operation is answered, and all running replicas have executed the same slots.',
          ),
          'answered',
        ),
        within: runTimeLimitShape,
      }),
      'What a run without the dashboard (--headless) must achieve to exit with code 0.',
    ),
    {},
  ),
});
