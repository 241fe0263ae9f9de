/**
 * The keys with which a preset file names faults. These schemas check only the form: read-faults.ts hands the words to
 * the grammar of the `:` prompt, which knows the cluster.
 */
import * as v from 'valibot';
import { crashPoints } from '../../paxos/node-runner.js';
import { idsPerGroup } from '../../paxos/settings/groups.js';
import type { Protocol } from '../../protocols/layouts.js';
import { currentMessageType, releasedMessageTypes } from '../../schema/released-names.js';
import type { NodeFaultVerb } from '../../faults/grammar/node-fault-kinds.js';
import type { RuleMessageType } from '../../faults/settings.js';
import { hostedRuleType } from '../../views/words/json-words.js';
import { messageNamesIn, parseMessageType } from '../../views/words/message-words.js';
import { didYouMean } from '../../views/words/nearest.js';
import { quote } from './problem.js';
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
  quotesAdvice,
} from './quantities.js';

/** Maximum number of nodes in each role. Clients count as a role. */
export const nodesPerRoleMax = 64;
/** The highest number allowed in a node's label, such as the 2 in a2. */
export const idInGroupMax = idsPerGroup - 1;

/** What help texts and error messages show as examples. */
const examplesOf = (protocol: Protocol) =>
  protocol === 'broadcast'
    ? { from: 'p1', to: 'a1', partition: 'p1 a1 | p2 a2 a3' }
    : { from: '0', to: '3', partition: '0 3 | 1 4 5' };

/** Some words of a command. YAML reads a node's id as a number. */
function wordsShape(expected: string, about: string) {
  const message = expectedMessage(expected);
  const text = v.pipe(v.string(message), v.regex(/\S/, message));
  const id = v.pipe(v.number(message), v.integer(message), v.minValue(0, message));
  return describe(v.union([text, id], message), about);
}

const nodeShape = (about: string) => wordsShape("a node's name (such as a2) or id, a role, or all", about);

/** A list stands for its nodes, one after the other. */
function nodesShape(about: string) {
  const words = nodeShape(about);
  const list = v.pipe(
    v.array(nodeShape('One of the nodes.')),
    v.minLength(1, 'expected at least one node, found an empty list'),
    v.transform((nodes) => nodes.join(' ')),
  );
  const either = v.lazy((input) => {
    if (input === undefined) return v.union([words, list]);
    return Array.isArray(input) ? list : words;
  });
  return describe(either, about);
}

/** A fault that is written either in the words of the `:` prompt, or as a mapping or list. */
function wordsOrShape<Shape extends v.GenericSchema>(shape: Shape, example: string, about: string) {
  const words = wordsShape(`a string such as "${example}"`, `${about} Example: "${example}".`);
  // Pick the schema that matches the input, which gives clearer errors than a union. The JSON Schema generator has no
  // input, so it gets the union.
  const either = v.lazy((input) =>
    input === undefined ? v.union([words, shape]) : typeof input === 'object' && input !== null ? shape : words,
  );
  return describe(either, about);
}

export function partitionShape(protocol: Protocol, about: string) {
  const example = examplesOf(protocol).partition;
  const groups = v.pipe(
    v.array(
      v.array(nodeShape('A node on one side of the partition.'), expectedMessage('a list of nodes')),
      expectedMessage(`at least two groups of nodes with "|" between them, such as ${example}`),
    ),
    v.description(about),
    v.minLength(2, `a partition needs at least two groups of nodes. Put "|" between them, as in "${example}"`),
  );
  return wordsOrShape(groups, example, `${about} A "|" separates the groups.`);
}

/**
 * The schema for a message type. Saved presets may have the name that recordings use, such as "p2a". For an unknown
 * name, the error message suggests the most similar name, or lists all names.
 */
function messageTypeShape(protocol: Protocol, about: string): v.GenericSchema<string, RuleMessageType> {
  if (protocol === 'own') {
    const message = expectedMessage('the type of one of your messages');
    return v.pipe(v.string(message), v.nonEmpty(message), v.transform(hostedRuleType));
  }
  const names = messageNamesIn(protocol);
  const known = [...new Set([...names, ...releasedMessageTypes])];
  const message = ({ input }: v.PicklistIssue): string => {
    const guess = typeof input === 'string' ? didYouMean(input, names) : '';
    return `expected a message type, found ${quote(input)}${guess || `. The types are: ${names.join(', ')}`}`;
  };
  return v.pipe(
    // The JSON Schema generator has no input, so editors offer only the names that the screen shows.
    v.lazy((input) => v.picklist(input === undefined ? names : known, message)),
    v.description(about),
    v.transform((name): RuleMessageType => parseMessageType(name, protocol) ?? currentMessageType(name)),
  );
}

const lossBurstShape = sectionShape({
  enter: ratioShape(
    'Probability that a message starts a burst, such as 5% or 0.05. A burst is a period in which messages are lost.',
  ),
  leave: ratioShape(
    'After each message, a burst of losses ends with this probability. With 25%, a burst lasts about 4 messages.',
  ),
  loss: v.optional(ratioShape('Probability that a message is lost during a burst.'), 1),
});

export const faultRuleShape = (protocol: Protocol) =>
  sectionShape({
    from: v.optional(nodesShape('Only messages from this node or role are affected.')),
    to: v.optional(nodesShape('Only messages to this node or role are affected.')),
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
        `Delay of each message, such as 90ms. A range such as 80-120ms gives a random delay. ${slowedDownNote}`,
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

/** A planned crash: with "a3 before-persist accept 2", a3 crashes at its second accept, before it writes to disk. */
export const crashShape = (protocol: Protocol, about: string) =>
  wordsOrShape(crashSectionShape(protocol), `${examplesOf(protocol).to} before-persist accept`, about);

const crashSectionShape = (protocol: Protocol) =>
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

// Timed faults. `do` holds a whole command. The command's first word may also be the key, as in `kill: a2`.

function linkShape(protocol: Protocol, about: string) {
  const { from, to } = examplesOf(protocol);
  const section = sectionShape({ from: nodesShape('The sender.'), to: nodesShape('The receiver.') });
  return wordsOrShape(section, `${from} -> ${to}`, about);
}

/** A ratio alone, or with links and types after it. */
function shareShape(verb: string, about: string) {
  const ratio = ratioShape(about);
  const words = describe(v.pipe(v.string(), v.regex(/\S\s+\S/)), about);
  const either = v.lazy((input) =>
    input === undefined ? v.union([ratio, words]) : v.is(words, input) ? words : ratio,
  );
  return describe(either, `${about} Links and types may follow, as after "${verb}" at the prompt.`);
}

const commandShape = (example: string, about: string) =>
  v.optional(wordsShape(`a string such as "${example}"`, `${about} Example: "${example}".`));

const actionFieldShapes = (protocol: Protocol) => ({
  do: commandShape('loss 20% acceptors -> learners', 'A fault or a request, as you type it at the ":" prompt.'),
  start: v.optional(nodesShape('Starts this node at the time given by "at". Until then, the node is down.')),
  stop: v.optional(nodesShape('Shuts this node down cleanly. To crash the node instead, use "kill".')),
  kill: v.optional(nodesShape('Kills this node (SIGKILL).')),
  restart: v.optional(nodesShape('Restarts this node.')),
  wipe: v.optional(
    describe(
      v.union([v.boolean(), nodesShape('The node that restarts.')], expectedMessage('a node, or true or false')),
      'Restarts this node with an empty disk. You can also add "wipe: true" to a "restart". ' +
        'If the node is an acceptor, it no ' +
        'longer votes, because it has forgotten its promises.',
    ),
  ),
  pause: v.optional(nodesShape('Pauses this node (SIGSTOP).')),
  resume: v.optional(nodesShape('Resumes this node (SIGCONT).')),
  loss: v.optional(
    shareShape('loss', 'From this time on, messages are lost with this probability. Use 0 to end the loss.'),
  ),
  burst: v.optional(shareShape('burst', 'A message begins a burst of losses with this probability.')),
  delay: commandShape('80-120ms', 'Delays messages. Use 0 to end the delay.'),
  duplicate: v.optional(shareShape('duplicate', 'Messages arrive twice with this probability.')),
  reorder: v.optional(shareShape('reorder', 'Messages are overtaken with this probability.')),
  hold: commandShape('promise', 'Holds these messages back. Use "nothing" to end that.'),
  release: commandShape('all', 'Delivers the messages that are held back.'),
  partition: v.optional(partitionShape(protocol, 'Splits the network: messages between groups are lost.')),
  heal: v.optional(describe(v.literal(true, healMessage), 'Ends the partition. "do: heal" ends all network faults.')),
  cut: v.optional(linkShape(protocol, 'Cuts a link in one direction, or all links of a node.')),
  mend: v.optional(linkShape(protocol, 'Repairs a cut link.')),
  ...nodeFaultShapes(protocol),
});

const nodeFaultShapes = (protocol: Protocol) =>
  ({
    crash: v.optional(crashShape(protocol, 'Crashes a node at an exact step, or at once if only the node is named.')),
    spare: v.optional(nodesShape('Cancels the planned crash of this node.')),
    'slow-disk': commandShape(
      `${examplesOf(protocol).to} 500ms`,
      `Every sync of this node's disk takes this much longer. Use 0 to end that. ${slowedDownNote}`,
    ),
    lie: v.optional(
      nodesShape(
        'The disk of this node starts to lie: it reports writes as saved, but loses them when the node stops or crashes.',
      ),
    ),
    honest: v.optional(nodesShape('Undoes the fault "lie": the disk of this node really saves every write again.')),
  }) satisfies { readonly [Verb in NodeFaultVerb]: v.GenericSchema };

export type ActionKey = keyof ReturnType<typeof actionFieldShapes>;
export type PlannedFault = v.InferOutput<ReturnType<typeof plannedFaultShape>>;

const actionKeys = Object.keys(actionFieldShapes('decrees')) as readonly ActionKey[];

/** `wipe: true` is no action, but belongs to "restart". */
export const actionKeysOf = (fault: { readonly [Key in ActionKey]?: unknown }): readonly ActionKey[] =>
  actionKeys.filter((key) => fault[key] !== undefined && (key !== 'wipe' || typeof fault.wipe !== 'boolean'));

function entryKeyAdvice(key: string, value: unknown): string | null {
  if (value === null) return 'between braces, a comma ends a command, so put the whole command in single quotes';
  if (['for', 'until', 'duration'].includes(key))
    return 'an entry has no duration, so remove this key, and plan the end in a later entry, such as "do: heal all"';
  if (!['propose', 'next', 'next decree', 'load', 'members'].includes(key)) return null;
  return typeof value === 'object' ? 'a request is one line of text after "do:"' : `write "do: ${key} ${value}"`;
}

function healMessage({ input }: { readonly input: unknown }): string {
  return `expected true, found ${quote(input)}. To end every fault, and not only the partition, write "do: heal all"`;
}

export function plannedFaultShape(protocol: Protocol) {
  const node = examplesOf(protocol).to;
  return v.pipe(
    sectionShape(
      {
        at: durationShape(`When the fault happens, counted from the moment all nodes are ready. ${slowedDownNote}`),
        ...actionFieldShapes(protocol),
        node: v.optional(nodesShape('Use together with "loss": only messages to and from this node are affected.')),
        client: v.optional(wordsShape("a client's name, such as c3", 'The client that sends the request of "do".')),
      },
      entryKeyAdvice,
    ),
    v.check(
      (fault) => fault.client === undefined || fault.do !== undefined,
      '"client" works only together with a request, such as "do: propose 99"',
    ),
    v.check(
      ({ restart, wipe = false }) => restart === undefined || typeof wipe === 'boolean',
      ({ input }) =>
        `beside "restart", "wipe" must be true or false, found ${quote(input.wipe)}` +
        quotesAdvice({ input: input.wipe, expected: 'boolean' }),
    ),
    v.check(
      (fault) => actionKeysOf(fault).length === 1,
      `each entry in "faults" needs exactly one of these actions: ${actionKeys.join(', ')}`,
    ),
    v.check(
      (fault) => typeof fault.wipe !== 'boolean' || fault.restart !== undefined,
      `"wipe" works only together with "restart". Add "restart: ${node}" (or another node) to this fault, or ` +
        'remove "wipe"',
    ),
    v.check(
      (fault) => fault.node === undefined || fault.loss !== undefined,
      'the setting "node" works only together with "loss". In other faults, write the node after the action. ' +
        `For example, "kill: ${node}" kills node ${node}`,
    ),
  );
}
