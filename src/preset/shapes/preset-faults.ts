/** Validation schemas for the faults in a preset file: message rules, partitions and crashes. */
import * as v from 'valibot';
import type { FaultSettings } from '../../faults/settings.js';
import { nodeId, type NodeId } from '../../paxos/ballot.js';
import { type Crash, crashPoints } from '../../paxos/node-runner.js';
import type { Protocol } from '../../protocols/layouts.js';
import { currentMessageType, releasedMessageTypes } from '../../schema/released-names.js';
import { partitionGroupsIn, splitFaultWords } from '../../faults/grammar/fault-grammar.js';
import { crashCommandArguments, crashPointByWord } from '../../faults/grammar/node-fault-kinds.js';
import { messageNamesIn, parseMessageType } from '../../views/words/message-words.js';
import {
  delayShape,
  describe,
  durationShape,
  expectedMessage,
  oneOfShape,
  ratioShape,
  sectionShape,
  slowedDownNote,
  wholeNumberShape,
} from './quantities.js';
import { quote } from './problem.js';
import { didYouMean } from '../../views/words/nearest.js';
import { groupNames, groupOf, idsPerGroup, nodeInGroup } from '../../paxos/settings/groups.js';
import type { NodeAction, TimedEvent } from '../../schema/preset.js';
import type { SessionRequest } from '../../schema/session.js';

/** Parses a word that names a node, by number or by label. */
const parseNodeIdOrLabel = (word: string): string | number => (/^\d+$/.test(word) ? Number(word) : word);

/**
 * The schema of a fault that a preset can write in two forms:
 * - a string such as "p0 -> a3", as in the dashboard's `:` commands;
 * - a YAML mapping, as in the first release.
 *
 * `parse` converts the string to the mapping, or returns null if the string is invalid.
 */
function textOrSectionShape<Shape extends v.GenericSchema>(
  shape: Shape,
  expected: string,
  example: string,
  about: string,
  parse: (text: string) => unknown,
) {
  const text = v.pipe(
    v.string(),
    v.description(about.includes(example) ? about : `${about} Example: "${example}".`),
    v.check((typed) => parse(typed) !== null, expectedMessage(`${expected}, such as "${example}"`)),
    v.transform(parse),
    shape,
  );
  // Pick the string schema or the mapping schema to match the input, which gives clearer errors than a union. The JSON
  // Schema generator has no input, so it gets the union.
  const either = v.lazy((input) =>
    input === undefined ? v.union([text, shape]) : typeof input === 'string' ? text : shape,
  );
  return v.pipe(either, v.description(about));
}

/** The shape of a partition: at least two disjoint groups of nodes. */
export const partitionShape = (naming: NodeNaming, about: string) =>
  textOrSectionShape(
    partitionListShape(naming, about),
    'groups of nodes with "|" between them',
    naming.partitionExample,
    `${about} A "|" separates the groups.`,
    (text) => partitionGroupsIn(text)?.map((group) => group.map(parseNodeIdOrLabel)) ?? null,
  );

function partitionListShape({ nodeShape, partitionExample }: NodeNaming, about: string) {
  const message = expectedMessage(`at least two groups of nodes with "|" between them, such as ${partitionExample}`);
  return v.pipe(
    v.array(v.array(nodeShape('A node on one side of the partition.'), expectedMessage('a list of nodes')), message),
    v.description(about),
    v.minLength(2, `a partition needs at least two groups of nodes. Put "|" between them, as in "${partitionExample}"`),
    v.check(
      (lists) => new Set(lists.flat()).size === lists.flat().length,
      'a node is listed twice; list each node only once, in one group',
    ),
  );
}

/**
 * The schema for a message type. It accepts both the name shown on screen and the name that the first release used. For
 * an unknown name, the error message suggests the most similar name, or lists all names.
 */
const messageTypeShape = (protocol: Protocol, about: string) => {
  const names = messageNamesIn(protocol);
  const known = [...new Set([...names, ...releasedMessageTypes])];
  return v.pipe(
    v.picklist(known, ({ input }) => {
      const guess = typeof input === 'string' ? didYouMean(input, names) : '';
      return `expected a message type, found ${quote(input)}${guess || `. The types are: ${names.join(', ')}`}`;
    }),
    v.description(about),
    v.transform((name) => parseMessageType(name, protocol) ?? currentMessageType(name)),
  );
};

const lossBurstShape = sectionShape({
  enter: ratioShape(
    'The chance that a message starts a burst, such as 5% or 0.05. A burst is a period in which messages are lost.',
  ),
  leave: ratioShape(
    'After each message, a burst of losses ends with this probability. With 25%, a burst lasts about 4 messages.',
  ),
  loss: v.optional(ratioShape('Probability that a message is lost during a burst.'), 1),
});

export const faultRuleShape = ({ nodeShape, protocol }: NodeNaming) =>
  sectionShape({
    from: v.optional(nodeShape('Only messages from this node are affected.')),
    to: v.optional(nodeShape('Only messages to this node are affected.')),
    types: v.optional(
      describe(
        v.array(
          messageTypeShape(protocol, 'A message type, such as "prepare" or "accept".'),
          expectedMessage('a list of message types'),
        ),
        'The rule applies only to messages of these types.',
      ),
    ),
    loss: v.optional(ratioShape('Probability that a message is lost, such as 0.2 or 20%.'), 0),
    duplicate: v.optional(ratioShape('Probability that a message arrives twice, such as 0.2 or 20%.'), 0),
    delay: v.optional(
      delayShape(
        `Delay of each message, such as 90ms. A range such as 80ms-120ms gives a random delay. ${slowedDownNote}`,
      ),
      '0ms',
    ),
    reorder: v.optional(
      ratioShape('Probability that a message is overtaken by later messages between the same two nodes.'),
      0,
    ),
    burst: v.optional(
      describe(
        lossBurstShape,
        'Adds bursts: periods in which many messages are lost. On each link, bursts begin and end at random.',
      ),
    ),
    hold: v.optional(
      describe(
        v.boolean(expectedMessage('true or false')),
        'If true, messages are held back: a node gets a message only when you deliver it in the dashboard.',
      ),
      false,
    ),
  });

/**
 * The schema of a planned crash. Example: "a3 before-persist accept 2" means that node a3 crashes on its second accept
 * message, just before it writes to disk.
 */
export const crashShape = (naming: NodeNaming) =>
  textOrSectionShape(
    crashSectionShape(naming),
    'a node, the step at which it crashes, and a message type',
    `${naming.linkExample[1]} before-persist accept`,
    `Crashes a node at an exact step. With "${naming.linkExample[1]} before-persist accept", node ` +
      `${naming.linkExample[1]} receives an accept message and crashes just before it writes to its disk.`,
    (text) => {
      const [node = '', point = '', on, nth = '1', ...more] = splitFaultWords(text);
      return on === undefined || more.length > 0
        ? null
        : { node: parseNodeIdOrLabel(node), point: crashPointByWord.get(point) ?? point, on, nth: Number(nth) };
    },
  );

const crashSectionShape = ({ nodeShape, protocol }: NodeNaming) =>
  sectionShape({
    node: nodeShape('The node that crashes.'),
    point: describe(
      oneOfShape(crashPoints),
      'The step at which the node crashes. "before-persist": just before a disk write. "torn-persist": in the ' +
        'middle of the write. "after-persist": after the write, but before the reply. "before-send": just before ' +
        'the node sends a message.',
    ),
    on: messageTypeShape(
      protocol,
      'Type of the message that triggers the crash. For "before-send", name a message that the node sends. ' +
        'Otherwise, name a message that the node receives.',
    ),
    nth: v.optional(
      describe(
        wholeNumberShape(1, 1_000_000),
        'Which message of the given type triggers the crash: 1 means the first, 2 the second, and so on.',
      ),
      1,
    ),
  });

export const partitionGroupsOf = (partition: readonly (readonly number[])[] | undefined): FaultSettings['groups'] =>
  (partition ?? []).map((group) => group.map(nodeId));

export const omitCrashNode = ({ point, on, nth }: Crash): Crash => ({ point, on, nth });

// The code below defines how presets name nodes: by id, such as 4, or by label, such as a2. Presets of an atomic
// broadcast use labels.

/** Maximum number of nodes in each role. Clients count as a role. */
export const nodesPerRoleMax = 64;
const nodeIdMax = 4 * nodesPerRoleMax - 1;

export type NodeNaming = {
  /** The protocol whose message types the faults may name. */
  readonly protocol: Protocol;
  /** The schema for a reference to a node. `about` is the help text that the user's editor shows. */
  nodeShape(about: string): v.GenericSchema<number | string, number>;
  /** Two groups of nodes, as an example in error messages. */
  readonly partitionExample: string;
  /** A sender and a receiver, for the examples in help texts and error messages. */
  readonly linkExample: readonly [from: string, to: string];
};

export const numericNodeNaming = (protocol: Protocol): NodeNaming => ({
  protocol,
  nodeShape: (about) => {
    const message = expectedMessage(`a node's name (such as a2) or a node's id (0 to ${nodeIdMax})`);
    const label = v.pipe(
      v.string(message),
      v.regex(/^[palrcn]\d{1,3}$/, message),
      v.transform((text) => Number(text.slice(1))),
    );
    return describe(v.union([wholeNumberShape(0, nodeIdMax), label], message), about);
  },
  partitionExample: '0 3 | 1 4 5',
  linkExample: ['0', '3'],
});

/** Names of nodes in an atomic broadcast: the letter of the role and a number, as in c1, p2, a3 or l1. */
export const labelledNodeNaming: NodeNaming = {
  protocol: 'broadcast',
  nodeShape: (about) => {
    const message = expectedMessage('a node such as c1, p2, a3 or l1');
    const label = v.pipe(
      v.string(message),
      v.regex(/^[cpal](?:[1-9]|1\d)$/, message),
      v.transform((text) => {
        const group = groupNames.find((name) => name.startsWith(text.charAt(0)));
        return group === undefined ? Number.NaN : nodeInGroup(group, Number(text.slice(1)));
      }),
    );
    // Numeric node ids are accepted too, since version 0.1.0 saved them in presets.
    const number = v.pipe(
      v.number(message),
      v.check((value) => Number.isInteger(value) && value > 0 && groupOf(nodeId(value)) !== null, message),
    );
    return describe(v.union([label, number], message), about);
  },
  partitionExample: 'p1 a1 | p2 a2 a3',
  linkExample: ['p1', 'a1'],
};

/** The highest number allowed in a node's label, such as the 2 in a2. */
export const idInGroupMax = idsPerGroup - 1;

// Planned faults, such as "kill this node after 2 s". A user can write them in a preset file, or save the faults of a
// run as a preset.

/** The shape of a link, such as "p0 -> a3". */
const linkShape = ({ nodeShape, linkExample }: NodeNaming, about: string) =>
  textOrSectionShape(
    sectionShape({ from: nodeShape('The sender.'), to: nodeShape('The receiver.') }),
    'a sender and a receiver',
    linkExample.join(' -> '),
    about,
    (text) => {
      const [from = '', arrow, to = '', ...more] = splitFaultWords(text);
      return arrow === '->' && more.length === 0
        ? { from: parseNodeIdOrLabel(from), to: parseNodeIdOrLabel(to) }
        : null;
    },
  );
const trueShape = (text: string) => describe(v.literal(true, expectedMessage('true')), text);

const faultFieldShapes = (naming: NodeNaming) => ({
  at: durationShape(`When the fault happens, counted from the moment all nodes are ready. ${slowedDownNote}`),
  start: v.optional(naming.nodeShape('Starts this node at the time given by "at". Until then, the node is down.')),
  stop: v.optional(naming.nodeShape('Shuts this node down cleanly. To crash the node instead, use "kill".')),
  kill: v.optional(naming.nodeShape('Kills this node (SIGKILL).')),
  restart: v.optional(naming.nodeShape('Restarts this node.')),
  wipe: v.optional(
    describe(
      v.boolean(expectedMessage('true or false')),
      'If true, the restarted node comes back with an empty disk. If the node is an acceptor, it no longer votes, ' +
        'because it has forgotten its promises.',
    ),
  ),
  pause: v.optional(naming.nodeShape('Pauses this node (SIGSTOP).')),
  resume: v.optional(naming.nodeShape('Resumes this node (SIGCONT).')),
  loss: v.optional(
    ratioShape(
      'From this time on, messages are lost with this probability. Use 0 to end the loss. ' +
        'To affect only the messages of one node, add the setting "node".',
    ),
  ),
  node: v.optional(naming.nodeShape('Use together with "loss": only messages to and from this node are affected.')),
  partition: v.optional(partitionShape(naming, 'Splits the network: messages between groups are lost.')),
  heal: v.optional(trueShape('Ends the partition.')),
  cut: v.optional(
    linkShape(
      naming,
      'Cuts a link: all messages from one node to another are lost. The opposite direction is not affected.',
    ),
  ),
  mend: v.optional(linkShape(naming, 'Repairs a cut link.')),
  crash: v.optional(crashShape(naming)),
  lie: v.optional(
    naming.nodeShape(
      'The disk of this node starts to lie: it reports writes as saved, but loses them when the node stops or crashes.',
    ),
  ),
  honest: v.optional(naming.nodeShape('Undoes the fault "lie": the disk of this node really saves every write again.')),
});

type FaultFieldShapes = ReturnType<typeof faultFieldShapes>;
export type PlannedFault = v.InferOutput<v.StrictObjectSchema<FaultFieldShapes, undefined>>;

/** The keys that give the parameters of a planned fault. Every other key names an action, such as `kill`. */
type FaultParameterKey = 'at' | 'wipe' | 'node';

/**
 * Maps each action key of a planned fault, such as `kill`, to the function that builds its `NodeAction`. Error messages
 * list the actions in this order.
 */
const nodeActionBuilders: {
  readonly [Key in Exclude<keyof FaultFieldShapes, FaultParameterKey>]: (
    value: NonNullable<PlannedFault[Key]>,
    all: PlannedFault,
  ) => NodeAction;
} = {
  start: (node) => ({ type: 'start', node: nodeId(node) }),
  stop: (node) => ({ type: 'stop', node: nodeId(node) }),
  kill: (node) => ({ type: 'kill', node: nodeId(node) }),
  restart: (node, { wipe }) => ({ type: 'restart', node: nodeId(node), wipe: wipe ?? false }),
  pause: (node) => ({ type: 'pause', node: nodeId(node) }),
  resume: (node) => ({ type: 'resume', node: nodeId(node) }),
  loss: (lossRatio, { node }) => ({ type: 'loss', node: node === undefined ? null : nodeId(node), lossRatio }),
  partition: (groups) => ({ type: 'partition', groups: partitionGroupsOf(groups) }),
  heal: () => ({ type: 'partition', groups: [] }),
  cut: ({ from, to }) => ({ type: 'cut', from: nodeId(from), to: nodeId(to), isCut: true }),
  mend: ({ from, to }) => ({ type: 'cut', from: nodeId(from), to: nodeId(to), isCut: false }),
  crash: (crash) => ({ type: 'plan-crash', node: nodeId(crash.node), crash: omitCrashNode(crash) }),
  lie: (node) => ({ type: 'disk-lies', node: nodeId(node), lies: true }),
  honest: (node) => ({ type: 'disk-lies', node: nodeId(node), lies: false }),
};

const nodeActionNames = Object.keys(nodeActionBuilders) as readonly (keyof typeof nodeActionBuilders)[];

export const plannedFaultShape = (naming: NodeNaming) =>
  v.pipe(
    sectionShape(faultFieldShapes(naming)),
    v.check(
      (fault) => nodeActionNames.filter((name) => fault[name] !== undefined).length === 1,
      `each entry in "faults" needs exactly one of these actions: ${nodeActionNames.join(', ')}`,
    ),
    v.check(
      (fault) => fault.wipe === undefined || fault.restart !== undefined,
      `"wipe" works only together with "restart". Add "restart: ${naming.linkExample[1]}" (or another node) to ` +
        'this fault, or remove "wipe"',
    ),
    v.check(
      (fault) => fault.node === undefined || fault.loss !== undefined,
      'the setting "node" works only together with "loss". In other faults, write the node after the action. ' +
        `For example, "kill: ${naming.linkExample[1]}" kills node ${naming.linkExample[1]}`,
    ),
  );

export function timedEventOf(fault: PlannedFault): TimedEvent {
  const [action] = nodeActionNames.flatMap((name) => buildNodeAction(name, fault) ?? []);
  if (action === undefined) throw new Error('an entry in "faults" has no action, such as "kill" or "restart"');
  return { atMs: fault.at, action };
}

function buildNodeAction<Key extends keyof typeof nodeActionBuilders>(
  name: Key,
  fault: PlannedFault,
): NodeAction | null {
  const value = fault[name];
  return value === undefined ? null : nodeActionBuilders[name](value as NonNullable<PlannedFault[Key]>, fault);
}

type PresetFault = { readonly [key: string]: unknown };
/** Returns the name of a node, as presets of this protocol write it. */
type NodeNameOf = (node: NodeId) => number | string;

const presetFaultWriters: {
  readonly [Type in NodeAction['type']]: (action: NodeAction & { type: Type }, name: NodeNameOf) => PresetFault | null;
} = {
  start: ({ node }, name) => ({ start: name(node) }),
  stop: ({ node }, name) => ({ stop: name(node) }),
  kill: ({ node }, name) => ({ kill: name(node) }),
  restart: ({ node, wipe }, name) => ({ restart: name(node), ...(wipe ? { wipe } : {}) }),
  pause: ({ node }, name) => ({ pause: name(node) }),
  resume: ({ node }, name) => ({ resume: name(node) }),
  loss: ({ node, lossRatio }, name) => ({ loss: lossRatio, ...(node === null ? {} : { node: name(node) }) }),
  partition: ({ groups }, name) =>
    groups.length === 0 ? { heal: true } : { partition: groups.map((group) => group.map(name).join(' ')).join(' | ') },
  cut: ({ from, to, isCut }, name) => ({ [isCut ? 'cut' : 'mend']: `${name(from)} -> ${name(to)}` }),
  'plan-crash': ({ node, crash }, name) =>
    crash === null ? null : { crash: crashCommandArguments(crash, String(name(node))) },
  'disk-lies': ({ node, lies }, name) => ({ [lies ? 'lie' : 'honest']: name(node) }),
};

const isNodeAction = (request: SessionRequest): request is NodeAction =>
  Object.hasOwn(presetFaultWriters, request.type);
const writeNodeAction = <Type extends NodeAction['type']>(
  action: NodeAction & { type: Type },
  name: NodeNameOf,
): PresetFault | null => presetFaultWriters[action.type](action, name);

/**
 * Converts something that the user did during a run, such as killing a node, to a planned fault for a preset file.
 * Returns null if a preset cannot express the request.
 */
export const presetFaultOf = (request: SessionRequest, name: NodeNameOf): PresetFault | null =>
  isNodeAction(request) ? writeNodeAction(request, name) : null;
