/** Sentences about processes, faults and undelivered messages. */
import type { PaceName } from '../../faults/pace.js';
import { delayTexts, formatRatio } from '../../faults/grammar/fault-grammar.js';
import { isEqual } from '../../faults/grammar/fault.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { Input } from '../../paxos/effect.js';
import { type CutRule, isCutRule } from '../../faults/rules.js';
import type { BurstLoss, FaultRule, FaultSettings } from '../../faults/settings.js';
import { faultOfEvent, isNodeFaultEvent } from '../../schema/node-faults.js';
import type { ProcessEvent, ProcessRecord, ActivityCountsRecord } from '../../schema/trace.js';
import { ruleTypeName } from '../words/message-words.js';
import { breaksPaxos, crashedText, nodeFaultText, paceNoteOf } from '../../faults/grammar/node-fault-kinds.js';
import { debug, fault, info, type Sentence, warning, standingAlone } from './sentence.js';
import { formatGroups, formatList, formatOrdinal, formatQuantity, restartText } from '../words/words.js';
import type { ProcessState } from '../trace/node-view.js';

export type ProcessContext = {
  /** Whether nodes report their starts themselves. Their narrator then tells of a restart. */
  hasBootRecords(): boolean;
  /** Whether the log has said that the node is killed or stopped. */
  isEnding(node: NodeId): boolean;
  pace(): PaceName;
  crashText(node: NodeId, crashPoint: string, exit: ExitEvent): string;
};

export function processSentence(
  { event, subject, subjectIncarnation }: ProcessRecord,
  context: ProcessContext,
): Sentence {
  if (isNodeFaultEvent(event)) {
    const nodeFault = faultOfEvent(event);
    const text = nodeFaultText(nodeFault) + paceNoteOf(nodeFault, context.pace());
    return fault(breaksPaxos(event) ? warning(text) : info(text));
  }
  switch (event.type) {
    case 'spawned':
      return debug(`runs as process ${event.pid} (the node's ${formatOrdinal(subjectIncarnation)} start)`);
    case 'ready': {
      // Port 0 means that the node is a hosted program (a user's own implementation), which has no port.
      if (event.port === 0 && subjectIncarnation === 1) return debug('is ready');
      if (subjectIncarnation > 1 && (event.port === 0 || !context.hasBootRecords()))
        return restartSentence(subjectIncarnation);
      const disk = event.canVote
        ? `its disk has the id ${event.disk}`
        : `it has a new disk (id ${event.disk}), so its earlier promises and votes are lost`;
      return debug(`is ready on port ${event.port}; ${disk}`);
    }
    case 'paused':
      return fault(warning('is paused: its incoming messages wait until it resumes'));
    case 'resumed':
      return fault(info('resumes and handles the messages that were waiting'));
    case 'ending': {
      const sentence = info(event.how === 'kill' ? 'is killed (SIGKILL)' : 'is asked to stop');
      return event.isShutdown === true ? sentence : fault(sentence);
    }
    case 'exited': {
      if (event.crashPoint !== null)
        return fault(standingAlone(warning(context.crashText(subject, event.crashPoint, event))));
      if (event.expected) {
        const text = `has ended (${formatExit(event)})`;
        if (!context.isEnding(subject)) return fault(info(text));
        return (event.code ?? 0) === 0 ? debug(text) : info(text);
      }
      if (event.signal !== null) {
        const origin = outsideSignalText(event) === null ? '' : ' (from outside)';
        return fault(warning(`was killed by an unexpected signal: ${formatExit(event)}${origin}`));
      }
      const words = event.stderrTail === '' ? '' : `: ${event.stderrTail}`;
      return fault(standingAlone(warning(`exited with code ${event.code ?? 'unknown'}${words}`)));
    }
    case 'reporting':
      return info(`is now connected to the dashboard (port ${event.port}, disk id ${event.disk})`);
    case 'not-reporting':
      if (event.how === 'not yet')
        return info('is not connected to the dashboard yet (a running node tries to connect every second)');
      if (event.how === 'left') return fault(info('was stopped in its own terminal'));
      return fault(warning('is no longer connected to the dashboard: it has exited, or the connection broke'));
  }
}

/** Every node's log shows this line. So what the node finds on its disk gets another one. */
export const restartSentence = (incarnation: number): Sentence => fault(info(restartText(incarnation)));

/** A restart of a node that has lost its disk, now or before an earlier start. An empty disk does not tell which. */
export function restartAfterLossSentence({ incarnation, recovered }: Extract<Input, { type: 'boot' }>): Sentence {
  const disk = recovered.length === 0 ? 'without its original disk' : 'with its new disk';
  return fault(info(`${restartText(incarnation)} ${disk}`));
}

export const recoveredSentence = (held: string): Sentence =>
  info(held === '' ? 'finds nothing on its disk' : `finds on its disk ${held}`);

/** Like `faultsSentence`, but says once what happens both from and to a node. */
export function shortFaultsSentence(settings: FaultSettings, label: (node: NodeId) => string, pace: PaceName): string {
  const { rules } = settings;
  const isMirror = (outgoing: FaultRule, incoming: FaultRule): boolean =>
    outgoing.from !== null && outgoing.to === null && isEqual(incoming, { ...outgoing, from: null, to: outgoing.from });
  const texts = rules
    .filter((rule) => !isCutRule(rule) && !rules.some((other) => isMirror(other, rule)))
    .map((rule) =>
      ruleText(rule, { label, pace, isShort: true, isBothWays: rules.some((other) => isMirror(rule, other)) }),
    );
  return networkSentence(texts, settings, label);
}

/** Says each rule by itself. Verdicts contain these words. */
export function faultsSentence(settings: FaultSettings, label: (node: NodeId) => string): string {
  const texts = settings.rules
    .filter((rule) => !isCutRule(rule))
    .map((rule) => ruleText(rule, { label, pace: 'full' }));
  return networkSentence(texts, settings, label);
}

function networkSentence(
  others: readonly string[],
  { rules, groups }: FaultSettings,
  label: (node: NodeId) => string,
): string {
  const texts = [...others, cutLinksText(rules.filter(isCutRule), label), groupsText(groups, label)].filter(
    (text) => text !== '',
  );
  return texts.length === 0 ? 'all network faults have ended' : `the network ${texts.join('. It also ')}`;
}

/** Returns a text such as "loses all messages between the groups {p0} and {p1}". Empty if there are no groups. */
function groupsText(groups: FaultSettings['groups'], label: (node: NodeId) => string): string {
  if (groups.length === 0) return '';
  const isPair = groups.length === 2 && groups.every(({ length }) => length === 1);
  if (isPair) return `loses all messages between ${formatList(groups.flat().map(label))}`;
  return `loses all messages between ${formatGroups(groups, label)}`;
}

/**
 * Returns a text such as "loses every message from p0 to a3 and a4, from a3 to p0". The text is empty if no link is
 * disconnected.
 */
function cutLinksText(cuts: readonly CutRule[], label: (node: NodeId) => string): string {
  if (cuts.length === 0) return '';
  const byFrom = new Map<NodeId, Set<NodeId>>();
  for (const { from, to } of cuts) byFrom.set(from, (byFrom.get(from) ?? new Set()).add(to));
  const texts = [...byFrom].map(([from, to]) => `from ${label(from)} to ${formatList([...to].map(label))}`);
  return `loses every message ${texts.join(', ')}`;
}

type RuleWording = {
  readonly label: (node: NodeId) => string;
  readonly pace: PaceName;
  /** Whether "100 % of" is left out. */
  readonly isShort?: boolean;
  /** Whether the same happens to the messages that go to the rule's sender. */
  readonly isBothWays?: boolean;
};

/**
 * Returns a text such as "loses 20 % of all prepare messages from p0 to a3 and delays them by 10 to 20 ms". The text
 * is empty for a rule without effect.
 */
function ruleText(rule: FaultRule, { label, pace, isShort, isBothWays }: RuleWording): string {
  const kinds = rule.types === null ? 'messages' : `${formatList(rule.types.map(ruleTypeName))} messages`;
  const direction = isBothWays ? 'from and to' : 'from';
  const from = rule.from === null ? '' : ` ${direction} ${label(rule.from)}`;
  const to = rule.to === null ? '' : ` to ${label(rule.to)}`;
  const messages = `${kinds}${from}${to}`;
  let what = `all ${messages}`;
  const does: string[] = [];
  const say = (text: string): void => {
    does.push(text);
    what = 'them';
  };
  if (rule.lossRatio === 1 && isShort) say(`loses ${what}`);
  else if (rule.lossRatio > 0) say(`loses ${formatRatio(rule.lossRatio)} of ${what}`);
  if (rule.duplicateRatio > 0) say(`duplicates ${formatRatio(rule.duplicateRatio)} of ${what}`);
  if (rule.delayMaxMs > 0) {
    const { delayMinMs, delayMaxMs, isExponential } = rule;
    const averageMs = (delayMinMs + delayMaxMs) / 2;
    const [span, note] = isExponential
      ? delayTexts(averageMs, averageMs, pace)
      : delayTexts(delayMinMs, delayMaxMs, pace);
    say(`delays ${what} by ${span}${isExponential ? ' on average' : ''}${note}`);
  }
  if (rule.reorderRatio > 0) say(`delivers ${formatRatio(rule.reorderRatio)} of ${what} out of order`);
  if (rule.burst !== null) say(lossBurstText(rule.burst, does.length === 0 ? messages : what));
  if (rule.isHeld) say(`holds back ${what} until you release them`);
  return formatList(does);
}

function lossBurstText({ enterRatio, leaveRatio, lossRatio }: BurstLoss, what: string): string {
  const length =
    leaveRatio === 0 ? 'never ends' : `lasts for about ${formatQuantity(Math.round(1 / leaveRatio), 'message')}`;
  const lost = lossRatio === 1 ? 'all' : formatRatio(lossRatio);
  return (
    `loses ${what} in bursts. Each message has a ${formatRatio(enterRatio)} chance of ` +
    `starting a burst. A burst ${length}. During a burst, ${lost} of the messages are lost`
  );
}

// The code below describes processes that have exited.

type ExitEvent = Extract<ProcessEvent, { type: 'exited' }>;

/** The signals that a process gets for an error of its own, such as running out of memory. */
const crashSignals = ['ABRT', 'BUS', 'FPE', 'ILL', 'PIPE', 'SEGV', 'SYS', 'TRAP', 'XCPU', 'XFSZ'].map(
  (name) => `SIG${name}`,
);

/** Returns a text such as "SIGTERM from outside" if the exit is due to a signal that we did not send, else null. */
export const outsideSignalText = ({ signal, expected }: ExitEvent): string | null =>
  expected || signal === null || crashSignals.includes(signal) ? null : `${signal} from outside`;

/**
 * Returns 'crashed', 'killed' or 'stopped' for a process that has exited. Planned crashes and a process's own errors
 * count as 'crashed'. `announced` is 'stop' or 'kill' if the supervisor was shutting the process down.
 */
export function stateAfterExit(exit: ExitEvent, announced: 'stop' | 'kill' | null): ProcessState {
  if (outsideSignalText(exit) !== null) return 'killed';
  if (exit.crashPoint !== null || !exit.expected) return 'crashed';
  if (announced !== null) return announced === 'kill' ? 'killed' : 'stopped';
  return exit.signal === 'SIGKILL' ? 'killed' : 'stopped';
}

/** Returns a text such as "SIGKILL", "exit 70: <stderr>" or "crashed as planned, just after a disk write". */
export function formatExit(exit: ExitEvent): string {
  if (exit.crashPoint !== null) return crashedText(exit.crashPoint);
  const end = exit.signal ?? `exit ${exit.code ?? 'unknown'}`;
  return exit.stderrTail === '' ? end : `${end}: ${exit.stderrTail}`;
}

/** Describes the node's activity since its start: steps taken, messages sent and received, operations answered. */
export function activityCountsSentence(counts: ActivityCountsRecord): Sentence {
  const { steps, received, sent, lost, refused, syncs, invoked, answered } = counts;
  const work =
    `taken ${formatQuantity(steps, 'step')}, received ${formatQuantity(received, 'message')}, ` +
    `sent ${formatQuantity(sent, 'message')} and saved to disk ${formatQuantity(syncs, 'time')}`;
  const harm =
    lost + refused === 0
      ? ''
      : `. Injected faults dropped ${formatQuantity(lost, 'message')}. ` +
        `The node refused ${formatQuantity(refused, 'incoming message')} as invalid or outdated`;
  const operations = invoked === 0 ? '' : `. It got answers to ${answered} of ${formatQuantity(invoked, 'operation')}`;
  return debug(`has so far ${work}${harm}${operations}`);
}
