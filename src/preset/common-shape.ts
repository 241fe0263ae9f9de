/** The keys that presets of all protocols share. */
import * as v from 'valibot';
import { paceNames } from '../faults/pace.js';
import { crashShape, faultRuleShape, type NodeNaming, partitionShape, plannedFaultShape } from './preset-faults.js';
import { traceLevels } from '../schema/preset.js';
import {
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
import { bugNames } from '../paxos/bugs.js';
import { didYouMean } from '../views/words/nearest.js';
import { quote } from './problem.js';

const portShape = wholeNumberShape(1, 65_535);

const bugNameShape = v.picklist(bugNames, ({ input }) => {
  const guess = typeof input === 'string' ? didYouMean(input, bugNames) : '';
  return `expected the name of a broken version from the gallery, found ${quote(input)}${guess}`;
});

/** The schemas of the keys that describe a preset to the user. They come first in a preset file. */
export const titleFieldShapes = {
  title: describe(
    singleLineShape('a title on one line, at most 200 characters'),
    'Shown beside the name of the preset.',
  ),
  teaches: describe(
    singleLineShape('one line of at most 200 characters'),
    'What this preset teaches, in one sentence.',
  ),
  lesson: v.optional(
    describe(
      wholeNumberShape(1, 999),
      'A number that sorts the list of presets, lowest first. Presets without this key come last.',
    ),
  ),
};

/** The preset keys for nodes that communicate over UDP. */
export const udpTransportFieldShapes = {
  transport: v.optional(
    describe(
      sectionShape({
        type: v.optional(describe(oneOfShape(['udp']), 'UDP datagrams that stay on this machine.'), 'udp'),
        ports: v.optional(
          describe(
            v.union(
              [portShape, v.array(portShape, expectedMessage('a list of ports'))],
              expectedMessage('a port number (the first of a range), or a list of ports'),
            ),
            'The first port of a range, or a list with one port for each node and client. Default: free ports.',
          ),
        ),
      }),
      'How nodes send messages.',
    ),
    {},
  ),
};

/**
 * The schemas of the general settings of a run, such as `storage`. In a preset file, they come just before `expect`.
 */
export const runSettingFieldShapes = (naming: NodeNaming) => ({
  storage: v.optional(
    describe(
      oneOfShape(['memory', 'disk']),
      'Where promises and votes are stored. With "memory", a node forgets them when its process ends.',
    ),
    'disk',
  ),
  pace: v.optional(
    describe(
      oneOfShape(paceNames),
      'Speed of the run in the dashboard. "full" is real time; the others slow the run down so that you can follow it.',
    ),
    'normal',
  ),
  headless: v.optional(
    describe(
      oneOfShape(paceNames),
      'Speed of the run with --headless, which shows no dashboard. The setting "pace" gives the speed with a ' +
        'dashboard. Make the two equal if a fault at a fixed time should hit the same step of Paxos in both runs.',
    ),
    'full',
  ),
  seed: v.optional(
    describe(
      wholeNumberShape(0, 4_294_967_295),
      'Seed for random faults and timers. Default: a new seed for each run.',
    ),
  ),
  loss: v.optional(ratioShape('Probability that a message is lost, on every link: 0.2 or 20%.'), 0),
  rules: v.optional(
    describe(
      v.array(faultRuleShape(naming), expectedMessage('a list of rules')),
      'Message faults, such as loss and delay, that apply from the start of the run.',
    ),
    [],
  ),
  partition: v.optional(
    partitionShape(naming, 'From the start of the run, messages between these groups of nodes are lost.'),
  ),
  crashes: v.optional(
    describe(
      v.array(crashShape(naming), expectedMessage('a list of crashes')),
      'Nodes that crash at a chosen step of the protocol.',
    ),
    [],
  ),
  faults: v.optional(
    describe(
      v.array(plannedFaultShape(naming), expectedMessage('a list of faults')),
      'Faults that happen at a given time.',
    ),
    [],
  ),
  quirks: v.optional(
    describe(
      v.array(bugNameShape, expectedMessage('a list of quirks')),
      'Makes all nodes run a broken version of Paxos. List one or more names from "paxos-tui gallery". ' +
        'Each name must also appear in the "title" of this preset, so that nobody runs a broken version by accident.',
    ),
    [],
  ),
});

/**
 * The `trace` key, which sets how much detail is recorded. Only replicated logs and atomic broadcasts have this key,
 * since their runs can be long.
 */
export const traceLevelFieldShape = {
  trace: v.optional(
    describe(
      oneOfShape(traceLevels),
      'What the trace records: every step, only the steps that decisions depend on, or only counters.',
    ),
    'steps',
  ),
};

export const runTimeLimitShape = v.optional(
  durationShape(`Time limit of a run without the dashboard (--headless). ${slowedDownNote}`),
  '10s',
);
