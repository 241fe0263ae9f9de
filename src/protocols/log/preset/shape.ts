/** The shape of a preset for a replicated log. */
import * as v from 'valibot';
import { appNames } from '../../../paxos/settings/app.js';
import { operationLengthMax } from '../../../paxos/encoding/command.js';
import { customApp } from '../core/apps/custom.js';
import { memberIdStride } from '../../../paxos/members.js';
import {
  titleFieldShapes,
  traceLevelFieldShape,
  udpTransportFieldShapes,
  runTimeLimitShape,
  runSettingFieldShapes,
} from '../../../preset/shapes/common-shape.js';
import { nodesPerRoleMax } from '../../../preset/shapes/preset-faults.js';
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
} from '../../../preset/shapes/quantities.js';
import { defaultLogSettings } from '../../../paxos/settings/log-settings.js';

/** Maximum number of operations of one client. */
export const operationsMax = 10_000;

const slotMax = 1_000_000_000;

const operationShape = (() => {
  const message = expectedMessage('an operation such as "put A 9"');
  return v.pipe(
    v.union([v.string(message), v.number(message)], message),
    v.transform(String),
    v.trim(),
    v.nonEmpty('this operation is empty. Write an operation such as "put A 9"'),
    v.maxLength(operationLengthMax, expectedMessage(`an operation of at most ${operationLengthMax} characters`)),
    v.regex(/^[^\n\r]*$/, expectedMessage('an operation on one line')),
  );
})();

/**
 * The schema of the `app` key. `custom` means the user's own state machine. It is valid only if one has been
 * registered, by --app or by the calling program. A preset cannot load code itself.
 */
const appShape = v.lazy((input) =>
  input === 'custom' && customApp() !== null ? v.literal('custom') : oneOfShape(appNames),
);

const laneShape = v.pipe(
  v.array(operationShape, expectedMessage('a list of operations, such as [put A 9, get A]')),
  v.minLength(1, 'this list of operations is empty. Add an operation such as "put A 9"'),
);

const clientLoadShape = sectionShape({
  operations: v.optional(
    describe(wholeNumberShape(1, slotMax), 'How many operations the client sends in total. Default: no limit.'),
  ),
  outstanding: v.optional(
    describe(wholeNumberShape(1, 100_000), 'How many operations may be waiting for an answer at the same time.'),
    1,
  ),
  bytes: v.optional(describe(wholeNumberShape(1, operationLengthMax), 'Minimum size of an operation, in bytes.'), 16),
  reads: v.optional(ratioShape('Share of the operations that are reads, such as 0.5 or 50%.'), 0),
});

const laneKeys = ['keys', 'times', 'pause'] as const;

const clientShape = v.pipe(
  sectionShape({
    count: v.optional(
      describe(
        wholeNumberShape(1, nodesPerRoleMax),
        'Number of clients that have these settings. Each runs in its own process.',
      ),
      1,
    ),
    lanes: v.optional(
      describe(
        v.array(laneShape, expectedMessage('a list of lists of operations, such as [[put A 9, get A], [get B]]')),
        'The operations that the client sends. With [[put A 9, get A], [get B]], the client sends "put A 9", waits ' +
          'for the answer, and then sends "get A". It sends the second list, [get B], in parallel. ' +
          "You can write $client for the client's number (0, 1, and so on).",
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
      delayShape(
        `Pause before each operation, such as 90ms. A range such as 0ms-200ms gives a random pause. ${slowedDownNote}`,
      ),
    ),
    load: v.optional(
      describe(
        clientLoadShape,
        'Makes the client send random operations. Whenever one is answered, the client sends the next.',
      ),
    ),
    after: v.optional(durationShape(`How long the client waits before its first request. ${slowedDownNote}`), '0ms'),
  }),
  v.check(
    ({ lanes, load }) => lanes === undefined || load === undefined,
    'a client cannot have both "lanes" (a list of operations to send) and "load" (random operations). ' +
      'Remove one of the two settings',
  ),
  v.check(
    (client) => client.lanes !== undefined || laneKeys.every((key) => client[key] === undefined),
    'this client has no list of operations for "keys", "times" or "pause" to apply to. ' +
      'To send "put A 9" and then "get A", add "lanes: [[put A 9, get A]]"',
  ),
);

const quorumSizeShape = (phase: 1 | 2) =>
  describe(
    wholeNumberShape(1, nodesPerRoleMax),
    `How many replicas form a quorum in phase ${phase}. ` +
      '"phase1" plus "phase2" must be more than the number of replicas.',
  );

const quorumsPattern = /^([1-9]\d?)\+([1-9]\d?)$/;
const quorumsMessage = (issue: { readonly input: unknown }): string =>
  `${expectedMessage('two quorum sizes')(issue)}. Write the size for each phase, as in {phase1: 4, phase2: 2}, or ` +
  'in the short form "4+2"';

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
  app: v.optional(
    describe(appShape, 'The application that executes the commands in the log. "kv" is a key-value store.'),
    'kv',
  ),
  window: v.optional(
    describe(
      wholeNumberShape(1, 10_000),
      'How many slots the leader may work on at the same time. A membership change must not affect slots in ' +
        'progress, so it waits this many slots. With 10, a change decided in slot 5 takes effect in slot 15.',
    ),
    defaultLogSettings.window,
  ),
  batch: v.optional(
    describe(wholeNumberShape(1, 10_000), 'Maximum number of commands in a slot.'),
    defaultLogSettings.batchMax,
  ),
  'snapshot-every': v.optional(
    describe(
      wholeNumberShape(1, slotMax),
      'How often a replica saves a snapshot (a copy of its state): 1000 means every 1000 slots.',
    ),
    defaultLogSettings.snapshotEvery,
  ),
  quorums: v.optional(
    describe(
      v.union(
        [quorumsTextShape, sectionShape({ phase1: quorumSizeShape(1), phase2: quorumSizeShape(2) })],
        quorumsMessage,
      ),
      'Quorum sizes. "4+2" means that phase 1 needs 4 replicas, and phase 2 needs 2 replicas. Default: a majority.',
    ),
  ),
  'skip-slot': v.optional(
    describe(
      wholeNumberShape(0, slotMax),
      'The first leader skips this slot on purpose. You can then watch how the gap in the log is filled.',
    ),
  ),
  'log-dir': v.optional(
    describe(
      singleLineShape('a folder'),
      'If the replicas run the chat application, each one saves the chat in this folder. The file of replica 0 ' +
        'is named learner0.txt, and so on.',
    ),
  ),
});

/** Keys that --set accepts without the prefix `log.`. */
export const logSettingNames: readonly string[] = Object.keys(logSettingsShape.entries);

const replicasMax = Math.min(nodesPerRoleMax, memberIdStride - 1);

export const logShape = sectionShape({
  ...titleFieldShapes,
  f: v.optional(describe(wholeNumberShape(0, 31), 'The cluster has 2f+1 replicas, of which f may fail.')),
  nodes: v.optional(
    describe(
      sectionShape({
        replicas: v.optional(
          describe(
            wholeNumberShape(1, replicasMax),
            'Number of replicas at the start. Node ids count from 0: first these replicas, then the replicas that ' +
              'join later, then the clients.',
          ),
        ),
        joiners: v.optional(
          describe(
            wholeNumberShape(0, replicasMax),
            'Number of replicas that can join later. Such a replica votes only after you add it with "members add".',
          ),
          0,
        ),
      }),
      'How many replicas there are. Each replica runs in its own process, and is proposer, acceptor and learner.',
    ),
    {},
  ),
  log: v.optional(describe(logSettingsShape, 'Settings of the replicated log.'), {}),
  clients: v.optional(
    describe(
      v.pipe(
        v.array(clientShape, expectedMessage('a list of client settings, such as [{count: 2}]')),
        v.maxLength(nodesPerRoleMax, expectedMessage(`at most ${nodesPerRoleMax} clients`)),
      ),
      'The clients, each in its own process. By default, a client sends what you type. To make it send a fixed ' +
        'list of operations, set "lanes". For random operations, set "load".',
    ),
    [],
  ),
  ...udpTransportFieldShapes,
  ...runSettingFieldShapes('log'),
  ...traceLevelFieldShape,
  expect: v.optional(
    describe(
      sectionShape({
        outcome: v.optional(
          describe(
            oneOfShape(['answered', 'available']),
            '"answered" means that every operation is answered, and all running replicas have executed the same ' +
              'slots. With "available", replicas that faults keep behind are named, but fail nothing.',
          ),
          'answered',
        ),
        within: runTimeLimitShape,
      }),
      'The expected outcome. A run without the dashboard (--headless) exits with code 0 only if it has this outcome.',
    ),
    {},
  ),
});

export type LogShape = v.InferOutput<typeof logShape>;
