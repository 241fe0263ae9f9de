/** How runs of students' atomic broadcasts are shown: by the values that clients are given and learners print. */
import { LearnedValuesFold } from '../../views/trace/learned.js';
import type { Mark } from '../../views/diagram/event-marks.js';
import { type MutableNode, type NodeView, emptyClientView } from '../../views/trace/node-view.js';
import { type Naming, type Sentence, forgetfulNarrator, info } from '../../views/sentences/sentence.js';
import type { NodeCell, ShownRun } from '../../views/cluster/node-cells.js';
import { type NodeTracker, sentCopiesCount } from '../../views/cluster/node-steps.js';
import { learnedState, type RunOutcome } from '../../views/cluster/outcome.js';
import { type ProtocolView, plainView } from '../../views/protocol-view.js';
import type { StepEvent } from '../../views/trace/step-events.js';
import type { StepRecord } from '../../schema/trace.js';
import { courseChecksOutcome } from '../../views/cluster/course-checks.js';
import { emptyHostedNode } from '../../views/cluster/plain-tracker.js';
import { staged, summaryOf } from '../../views/sentences/value-phrases.js';
import { phrase } from '../../views/words/phrase.js';
import { formatThousands } from '../../views/words/words.js';
import {
  printedLinesSentence,
  receivedMessageSentence,
  sentMessageSentence,
} from '../../views/sentences/plain-sentences.js';
import { storedAsBytes } from '../../paxos/encoding/value-bytes.js';
import { truncateText } from '../../views/words/printable.js';

/** A learner can print a line of megabytes, and decoding it would take many times as much memory. */
const shownBytesMax = 16_000;

export const courseProgramCells: readonly [NodeCell, NodeCell] = [
  ['values', valueCountText],
  ['latest', ({ hostedNode }) => hostedNode?.lastPrintedLine ?? ''],
];

export const courseView: ProtocolView = {
  ...plainView,
  createNarrator: () =>
    forgetfulNarrator((record, naming) => (record.kind === 'step' ? studentProgramSentences(record, naming) : null)),
  createTracker: (preset) => courseTracker(new LearnedValuesFold(preset, true)),
  shortNodeText: courseCellText,
  outcome: courseOutcome,
  markOf: studentProgramMark,
};

/**
 * Describes one step of a student's program: the values that it was given, the lines that it printed, and the messages
 * that it received or sent.
 */
function studentProgramSentences(record: StepRecord, naming: Naming): readonly Sentence[] {
  const values = record.effects.flatMap((effect) => (effect.type === 'invoke' ? [effect.operation] : []));
  const given =
    values.length === 0 ? null : info(phrase`is given ${staged(summaryOf({ values, isBytes: true }), 'requested')}`);
  const printed = record.effects.flatMap((effect) => (effect.type === 'print' ? [info(`| ${effect.text}`)] : []));
  const sent = record.effects.map((effect) => (effect.type === 'send' ? sentMessageSentence(effect, naming) : null));
  return [receivedMessageSentence(record, naming), given, ...printed, printedLinesSentence(record), ...sent].filter(
    (each) => each !== null,
  );
}

const courseTracker = (learnedValues: LearnedValuesFold): NodeTracker => ({
  learnedValues,
  initialize(node) {
    node.hostedNode = emptyHostedNode;
    if (node.roles.includes('client')) node.client = emptyClientView;
  },
  foldStep: foldStudentProgramStep,
  fold: (record) => learnedValues.fold(record),
  fork: () => courseTracker(learnedValues.fork()),
});

function foldStudentProgramStep(node: MutableNode, record: StepRecord): void {
  for (const effect of record.effects) {
    if (effect.type === 'send') node.sentMessages += sentCopiesCount(effect, node.node);
    else if (effect.type === 'print')
      node.hostedNode = { ...(node.hostedNode ?? emptyHostedNode), lastPrintedLine: effect.text };
    else if (effect.type === 'invoke')
      node.client = { ...(node.client ?? emptyClientView), lastOperation: storedAsBytes(effect.operation) };
  }
}

/** Returns "12 given" for a client that was given 12 values to submit, or "12 learned" for a learner. */
export function valueCountText({ node, client }: NodeView, { cluster }: ShownRun): string {
  if (client !== null) return `${formatThousands(cluster.requests.countsOf(node).asked)} given`;
  const learned = cluster.learnedValues?.linesLearnedBy(node) ?? 0;
  return learned === 0 ? '' : `${formatThousands(learned)} learned`;
}

/** Returns the cell text for a student's program. Clients and learners count values; others count messages. */
function courseCellText(node: NodeView, { cluster }: ShownRun): string {
  if (node.client !== null) return formatThousands(cluster.requests.countsOf(node.node).asked);
  return node.roles.includes('learner')
    ? formatThousands(cluster.learnedValues?.linesLearnedBy(node.node) ?? 0)
    : `${formatThousands(node.receivedMessages)} in`;
}

function courseOutcome(run: ShownRun): RunOutcome {
  return { state: learnedState(run), notes: [courseChecksOutcome(run)] };
}

function studentProgramMark(event: StepEvent): Mark | null {
  if (event.type === 'invoke') return { type: 'submit', text: `submits ${storedAsBytes(event.operation)}` };
  if (event.type !== 'chat-log' || event.lines.length === 0) return null;
  return {
    type: 'decide',
    text: `learns ${event.lines.map((line) => storedAsBytes(truncateText(line, shownBytesMax))).join(', ')}`,
  };
}
