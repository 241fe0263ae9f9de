/** The lines in which `sim` sums up a stall. */
import { getOrAdd } from '../../../collections/update.js';
import type { NodeId } from '../../../paxos/ballot.js';
import { labelOf } from '../../../paxos/configuration.js';
import type { ClusterLayout } from '../../../paxos/layout.js';
import type { StepRecord, TraceRecord } from '../../../schema/trace.js';
import { secondsOf } from '../../../sim/traffic-words.js';
import { hasEffect } from '../../../views/trace/step.js';
import { hostedMessageParts, shortHostedMessageWords } from '../../../views/words/json-words.js';
import { truncateText } from '../../../views/words/printable.js';
import type { ProtocolRun } from '../lab/run-protocol.js';
import type { Sending } from '../lab/sendings.js';
import { isStalled, type SlotRange, type Stall, type StalledNode, stallOf } from '../lab/stall.js';
import { briefStateWords } from '../view/own-protocol-words.js';

const nodesShownMax = 9;
const rangesShownMax = 6;
const requestLengthMax = 100;
const stateLengthMax = 300;

/** Returns no lines unless the run has stalled. The verdict on a missed goal has the nodes' states itself. */
export function stallLines(run: ProtocolRun): readonly string[] {
  if (!isStalled(run)) return [];
  const stall = stallOf(run);
  const layout = run.configuration;
  const lines = [...requestLines(stall, layout), statusText(stall, layout), ...slotLines(stall, layout)];
  return [
    `the stall, at ${secondsOf(run.records.at(-1)?.atMs ?? 0)} s:`,
    ...lines.map((line) => `  ${line}`),
    ...(run.verdict.state === 'violated' ? [] : stateLines(run)),
  ];
}

export function labelsText(nodes: Iterable<NodeId>, layout: ClusterLayout): string {
  const labels = [...new Set(nodes)].sort((a, b) => a - b).map((node) => labelOf(layout, node));
  const more = labels.length - nodesShownMax;
  return more > 1 ? `${labels.slice(0, nodesShownMax).join(' ')} and ${more} more` : labels.join(' ');
}

/** Example: `slots 1, 4..7`. */
export function slotsText(ranges: readonly SlotRange[]): string {
  const texts = ranges.map(({ first, last }) => (first === last ? `${first}` : `${first}..${last}`));
  const more = texts.length > rangesShownMax ? ' and more' : '';
  const isOne = ranges.length === 1 && ranges[0]?.first === ranges[0]?.last;
  return `${isOne ? 'slot' : 'slots'} ${texts.slice(0, rangesShownMax).join(', ')}${more}`;
}

function requestLines({ waiting, lastAnswerMs }: Stall, layout: ClusterLayout): readonly string[] {
  if (waiting.length === 0 && lastAnswerMs === null) return [];
  return [
    ...waiting.map(
      ({ client, request, sinceMs }) =>
        `${labelOf(layout, client)} has waited since ${secondsOf(sinceMs)} s for an answer to ` +
        truncateText(request, requestLengthMax),
    ),
    lastAnswerMs === null ? 'no request was answered' : `the last answer came at ${secondsOf(lastAnswerMs)} s`,
  ];
}

/** Nodes of which `textOf` says the same share a line. */
function grouped(nodes: readonly StalledNode[], textOf: (node: StalledNode) => string | null): [string, NodeId[]][] {
  const groups = new Map<string, NodeId[]>();
  for (const each of nodes) {
    const text = textOf(each);
    if (text !== null) getOrAdd(groups, text, () => []).push(each.node);
  }
  return [...groups];
}

const statusText = ({ nodes }: Stall, layout: ClusterLayout): string =>
  grouped(nodes, ({ status }) => status)
    .map(([status, some]) => `${labelsText(some, layout)} ${some.length === 1 ? 'is' : 'are'} ${status}`)
    .join('; ');

function slotLines({ nodes, highestSlot, lowestGap }: Stall, layout: ClusterLayout): readonly string[] {
  if (highestSlot < 1) return [];
  const missing = grouped(nodes, (node) => (node.missing.length === 0 ? null : slotsText(node.missing))).map(
    ([slots, some]) => `${labelsText(some, layout)} never decided ${slots}; the highest decided slot is ${highestSlot}`,
  );
  const old = grouped(nodes, (node) => (node.beforeRestart.length === 0 ? null : slotsText(node.beforeRestart))).map(
    ([slots, some]) => `${labelsText(some, layout)} decided ${slots} before a restart, and not since`,
  );
  const deciders = nodes.filter(({ hasDecided }) => hasDecided).map(({ node }) => node);
  const named = `${labelsText(deciders, layout)} ${deciders.length === 1 ? 'has' : 'have'}`;
  const isEveryNode = deciders.length === nodes.length;
  const complete = `${isEveryNode ? 'every node has' : named} decided every slot up to ${highestSlot}`;
  const lines = [
    ...(isEveryNode ? [] : [`only ${named} decided anything`]),
    ...(missing.length === 0 ? [complete] : missing),
    ...old,
  ];
  if (lowestGap === null) return lines;
  const { slot, last, lastLost } = lowestGap;
  return [
    ...lines,
    ...(lastLost === undefined || lastLost === last ? [] : [`about slot ${slot}, ${sendingText(lastLost, layout)}`]),
    ...(last === undefined ? [] : [`the last message about slot ${slot}: ${sendingText(last, layout)}`]),
  ];
}

function sendingText({ step, body, to, missed }: Sending, layout: ClusterLayout): string {
  const type = hostedMessageParts(body).type || shortHostedMessageWords(body);
  const sent = `${labelOf(layout, step.node)} sent ${type} to ${labelsText(to, layout)} at ${secondsOf(step.atMs)} s`;
  if (missed.length === 0) return `${sent}, and it arrived`;
  return `${sent}, but it never ${missed.length === to.length ? 'arrived' : `reached ${labelsText(missed, layout)}`}`;
}

/** For each node, the last step that changed its state. */
export const lastChangesOf = (records: readonly TraceRecord[]): ReadonlyMap<number, StepRecord> =>
  new Map(records.flatMap((each) => (each.kind === 'step' && hasEffect(each, 'state') ? [[each.node, each]] : [])));

/** Each node's state at the end, and when it last changed. */
function stateLines({ states, records }: ProtocolRun): readonly string[] {
  const lastChanges = lastChangesOf(records);
  const words = states.slice(0, nodesShownMax).map((state, node) => {
    if (state === null) return 'down';
    const step = lastChanges.get(node);
    const text = step?.effects.find((effect) => effect.type === 'state')?.text ?? '{}';
    return step === undefined ? '' : `${briefStateWords(text, stateLengthMax)}  (since ${secondsOf(step.atMs)})`;
  });
  if (words.every((each) => each === '')) return [];
  const more = states.length > words.length ? [`  and ${states.length - words.length} more`] : [];
  return ['the nodes at the end:', ...words.map((each, node) => `  n${node}: ${each}`), ...more];
}
