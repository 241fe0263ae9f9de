/** The schema of a preset of single-decree Paxos. */
import * as v from 'valibot';
import {
  titleFieldShapes,
  udpTransportFieldShapes,
  runTimeLimitShape,
  runSettingFieldShapes,
} from '../../../preset/shapes/common-shape.js';
import { nodesPerRoleMax } from '../../../preset/shapes/preset-faults.js';
import {
  clientValueShape,
  describe,
  durationShape,
  expectedMessage,
  oneOfShape,
  sectionShape,
  slowedDownNote,
  wholeNumberShape,
} from '../../../preset/shapes/quantities.js';

const nodeCountShape = (role: string) =>
  describe(
    wholeNumberShape(1, nodesPerRoleMax),
    `Number of ${role}. Node ids count from 0: first the proposers, then the acceptors, learners and clients.`,
  );

const clientShape = sectionShape({
  value: describe(
    clientValueShape(),
    'The value that this client proposes. If the value is null, the client proposes what you type.',
  ),
  proposer: v.optional(
    describe(
      wholeNumberShape(0, 1_000_000),
      'The proposer that this client asks first. 0 means the first proposer. Numbers that are too high wrap ' +
        'around: with three proposers, 3 is the same as 0.',
    ),
    0,
  ),
  after: v.optional(
    durationShape(`Time from the start of the cluster until the client sends its value. ${slowedDownNote}`),
    '0ms',
  ),
});

export const singleDecreeShape = sectionShape({
  ...titleFieldShapes,
  nodes: describe(
    sectionShape({
      proposers: nodeCountShape('proposers'),
      acceptors: nodeCountShape('acceptors'),
      learners: nodeCountShape('learners'),
    }),
    'Number of nodes in each role. Each node runs in its own process.',
  ),
  clients: describe(
    v.pipe(
      v.array(clientShape, expectedMessage('a list with one entry for each client, such as [{value: 55}]')),
      v.maxLength(nodesPerRoleMax, expectedMessage(`at most ${nodesPerRoleMax} clients`)),
    ),
    'The clients, each in its own process. They get the highest node ids.',
  ),
  ...udpTransportFieldShapes,
  ...runSettingFieldShapes('decrees'),
  expect: v.optional(
    describe(
      sectionShape({
        outcome: v.optional(
          describe(
            oneOfShape(['decided', 'undecided']),
            'What must happen within the time limit. With "decided", a value must be chosen, and every running ' +
              'learner and client must learn it. With "undecided", no value may be chosen.',
          ),
          'decided',
        ),
        within: runTimeLimitShape,
      }),
      'The expected outcome. A run without the dashboard (--headless) exits with code 0 only if it has this outcome.',
    ),
    {},
  ),
});

export type SingleDecreeShape = v.InferOutput<typeof singleDecreeShape>;
