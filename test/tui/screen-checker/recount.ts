/**
 * A second count of the requests in a list of raw records, written from the manual's rules. It is slow and plain on
 * purpose: it starts from nothing for each frame, and shares no code with the views.
 */
import type { NodeId } from '../../../src/paxos/ballot.js';
import type { Preset } from '../../../src/schema/preset.js';
import type { ActivityCountsRecord, StepRecord, TraceRecord } from '../../../src/schema/trace.js';

/** All times are those of the first row's clock. */
export type Request = {
  /** Null for a printed value whose client has not reported it yet. */
  readonly client: NodeId | null;
  readonly incarnation: number;
  /** Null below the trace level `steps`, where `askedAtMs` and `answeredAtMs` are the times of the reports. */
  readonly text: string | null;
  readonly isTyped: boolean;
  readonly askedAtMs: number;
  /** The sequence number or the decree. Null until the client sends the request. */
  number: number | null;
  /** The hosted program that was asked. */
  program?: NodeId | undefined;
  answeredAtMs?: number;
  givenUpAtMs?: number;
  decidedValue?: string;
};

export type Recount = {
  readonly preset: Preset;
  /** The oldest first. */
  readonly requests: readonly Request[];
  readonly waits: readonly { readonly atMs: number; readonly waitMs: number }[];
  /** The values of the preset that a broadcast's clients have not reported as submitted. */
  readonly plannedCount: number;
  /** Of the acceptors or replicas, or else of all hosted nodes. */
  readonly nodes: readonly { readonly isUp: boolean }[];
};

export function recount(raw: readonly TraceRecord[]): Recount {
  const [first] = raw;
  if (first?.kind !== 'run') throw new Error('the records do not begin with a run');
  const { preset } = first;
  const records = onClock(raw);
  const { clients, multicast, log, guests } = preset.configuration;
  const isDecree = multicast === undefined && log === undefined && guests === undefined;
  const requests = clients.flatMap((client) => {
    const own = records.filter(({ node }) => node === client);
    if (!hasSteps(preset)) return countedRequests(own.filter((record) => record.kind === 'counts'));
    const steps = own.filter((record) => record.kind === 'step');
    return isDecree ? valuesOfDecrees(steps) : operations(steps, multicast === undefined);
  });
  requests.sort((one, other) => one.askedAtMs - other.askedAtMs);
  giveUpAtExits(requests, records);
  const unreported = multicast === undefined ? [] : answerByPrinting(requests, records);
  return {
    preset,
    requests: [...requests, ...unreported],
    waits: hasSteps(preset) ? waitsOf(requests) : reportedWaits(records),
    plannedCount: plannedCount(preset, requests, records),
    nodes: nodes(preset, records),
  };
}

export const hasSteps = ({ trace = 'steps' }: Preset): boolean => trace === 'steps';

/** The clock stands still in a pause. */
export function clockMs(records: readonly TraceRecord[], atMs: number): number {
  const pause = records.findLast((record) => ['pause', 'hold'].includes(record.kind) && record.atMs <= atMs);
  if ((pause?.kind !== 'pause' && pause?.kind !== 'hold') || pause.runningMs === null) return atMs;
  return pause.change === 'resumed' ? pause.runningMs + (atMs - pause.atMs) : pause.runningMs;
}

export function onClock(records: readonly TraceRecord[]): readonly TraceRecord[] {
  const pauses = records.filter(({ kind }) => kind === 'pause' || kind === 'hold');
  return records.map((record) => ({ ...record, atMs: clockMs(pauses, record.atMs) }));
}

const requestAt = ({ node, incarnation, atMs }: StepRecord | ActivityCountsRecord, text: string | null): Request => ({
  client: node,
  incarnation,
  text,
  isTyped: false,
  askedAtMs: atMs,
  number: null,
});

/** The requests of one client of a log, a broadcast, a user's protocol or a hosted program. */
function operations(steps: readonly StepRecord[], isClientAnswered: boolean): Request[] {
  const requests: Request[] = [];
  for (const step of steps) {
    const { input, effects, incarnation, atMs } = step;
    const find = (test: (request: Request) => boolean) =>
      requests.find((request) => request.incarnation === incarnation && test(request));
    const isRefused = effects.some(({ type }) => type === 'ignored');
    if (input.type === 'propose' && input.requestId === 'typed' && !isRefused)
      requests.push({ ...requestAt(step, input.value), isTyped: true });
    for (const effect of effects) {
      if (effect.type === 'invoke') {
        const typed = find(({ number, text }) => number === null && text === effect.operation);
        const request = typed ?? requestAt(step, effect.operation);
        if (typed === undefined) requests.push(request);
        request.number = effect.sequence;
        request.program = effects.find((each) => each.type === 'send')?.to[0];
      }
      if (effect.type !== 'respond' || !isClientAnswered) continue;
      const request = find(({ number }) => number === effect.sequence);
      // Without a message, the client has made the result up.
      if (request !== undefined) request[input.type === 'message' ? 'answeredAtMs' : 'givenUpAtMs'] = atMs;
    }
  }
  return requests;
}

/** The decision of a decree answers all that the client has submitted for it. */
function valuesOfDecrees(steps: readonly StepRecord[]): Request[] {
  const requests: Request[] = [];
  for (const step of steps) {
    const { input, effects, incarnation, atMs } = step;
    for (const effect of effects)
      if (effect.type === 'submit') requests.push({ ...requestAt(step, effect.value), number: effect.decree });
    if (input.type !== 'message' || input.message.type !== 'decision') continue;
    for (const request of requests) {
      if (request.incarnation !== incarnation || request.number !== input.message.decree) continue;
      request.answeredAtMs ??= atMs;
      request.decidedValue ??= input.message.proposal.value;
    }
  }
  return requests;
}

/** Counts name no request, so the oldest are taken to be answered first. */
function countedRequests(reports: readonly ActivityCountsRecord[]): Request[] {
  const requests: Request[] = [];
  for (const report of reports) {
    const own = () => requests.filter(({ incarnation }) => incarnation === report.incarnation);
    for (let count = own().length; count < report.invoked; count++) requests.push(requestAt(report, null));
    for (const request of own().slice(0, report.answered)) request.answeredAtMs ??= report.atMs;
  }
  return requests;
}

/**
 * Each line of the learners' output answers the oldest request for its value that waits, or else one that was given up.
 * Returns a request for each line whose client has not reported it yet.
 */
function answerByPrinting(requests: readonly Request[], records: readonly TraceRecord[]): readonly Request[] {
  const lines: { readonly text: string; readonly atMs: number }[] = [];
  for (const record of records)
    for (const effect of record.kind === 'step' ? record.effects : []) {
      if (effect.type !== 'chat-log') continue;
      for (const [index, text] of effect.lines.entries()) {
        const earlierMs = lines[effect.from + index]?.atMs ?? record.atMs;
        lines[effect.from + index] = { text, atMs: Math.min(earlierMs, record.atMs) };
      }
    }
  return lines.flatMap(({ text, atMs }) => {
    const open = requests.filter((each) => each.text === text && each.askedAtMs <= atMs && !('answeredAtMs' in each));
    const request = open.find(({ givenUpAtMs = atMs }) => givenUpAtMs >= atMs) ?? open[0];
    if (request === undefined)
      return { client: null, incarnation: 0, text, isTyped: false, askedAtMs: atMs, number: null, answeredAtMs: atMs };
    request.answeredAtMs = atMs;
    return [];
  });
}

function giveUpAtExits(requests: readonly Request[], records: readonly TraceRecord[]): void {
  for (const record of records) {
    if (record.kind !== 'process') continue;
    const { event, subject, subjectIncarnation, atMs } = record;
    if (event.type === 'ending' && event.isShutdown === true) return;
    if (event.type !== 'exited') continue;
    for (const request of requests)
      if (request.client === subject && request.incarnation === subjectIncarnation) request.givenUpAtMs ??= atMs;
  }
}

const waitsOf = (requests: readonly Request[]): Recount['waits'] =>
  requests.flatMap(({ askedAtMs, answeredAtMs: atMs }) =>
    atMs === undefined ? [] : { atMs, waitMs: atMs - askedAtMs },
  );

const reportedWaits = (records: readonly TraceRecord[]): Recount['waits'] =>
  records.flatMap((record) =>
    (record.kind === 'counts' ? record.latencies : []).flatMap(({ us, count }) =>
      Array.from({ length: count }, () => ({ atMs: record.atMs, waitMs: us / 1_000 })),
    ),
  );

/** A client that starts again submits all its values again. */
function plannedCount(preset: Preset, requests: readonly Request[], records: readonly TraceRecord[]): number {
  let count = 0;
  for (const { node, values } of preset.clients) {
    const incarnation =
      records.findLast(({ kind, node: own }) => own === node && (kind === 'step' || kind === 'counts'))?.incarnation ??
      1;
    const isGone = records.some(
      (record) =>
        record.kind === 'process' &&
        record.event.type === 'exited' &&
        record.subject === node &&
        record.subjectIncarnation === incarnation,
    );
    const sent = requests.filter((each) => each.client === node && each.incarnation === incarnation && !each.isTyped);
    if (values !== undefined && !isGone) count += Math.max(0, values.given.length + values.count - sent.length);
  }
  return count;
}

function nodes({ configuration }: Preset, records: readonly TraceRecord[]): Recount['nodes'] {
  const { acceptors, log, guests } = configuration;
  const voters = acceptors.length > 0 ? acceptors : (log?.members ?? guests?.nodes ?? []);
  return voters.map((node) => {
    const events = records.flatMap((each) => (each.kind === 'process' && each.subject === node ? each.event.type : []));
    const newest = events.findLast((type) => ['spawned', 'ready', 'paused', 'resumed', 'exited'].includes(type));
    return { isUp: newest === 'ready' || newest === 'resumed' };
  });
}

// What follows from the requests.

export const answered = (requests: readonly Request[]): readonly Request[] =>
  requests.filter(({ answeredAtMs }) => answeredAtMs !== undefined);

export const givenUp = (requests: readonly Request[]): readonly Request[] =>
  requests.filter(({ answeredAtMs, givenUpAtMs }) => answeredAtMs === undefined && givenUpAtMs !== undefined);

export const waiting = (requests: readonly Request[]): readonly Request[] =>
  requests.filter(({ answeredAtMs, givenUpAtMs }) => answeredAtMs === undefined && givenUpAtMs === undefined);

const newest = (times: readonly (number | undefined)[]): number =>
  times.reduce<number>((max, each) => Math.max(max, each ?? max), Number.NEGATIVE_INFINITY);

const lastAnswerMs = (requests: readonly Request[]): number => newest(requests.map((each) => each.answeredAtMs));

/** Whether a typed request waits, or others do and nothing has been answered for five seconds. */
export function isUserKeptWaiting(requests: readonly Request[], nowMs: number): boolean {
  if (waiting(requests).length === 0) return false;
  if (waiting(requests).some(({ isTyped }) => isTyped)) return true;
  const answerMs = lastAnswerMs(requests);
  const oldest = [...waiting(requests), ...givenUp(requests).filter((each) => (each.givenUpAtMs ?? 0) > answerMs)];
  return oldest.some(({ askedAtMs }) => nowMs - Math.max(askedAtMs, answerMs) >= 5_000);
}

export const isNewestOutcomeGivenUp = (requests: readonly Request[]): boolean =>
  newest(givenUp(requests).map((each) => each.givenUpAtMs)) > lastAnswerMs(requests);

/** The current second of the clock and the four before it. */
export function recently({ requests, waits }: Recount, nowMs: number) {
  const fromMs = Math.max(0, Math.floor(nowMs / 1_000) - 4) * 1_000;
  const count = requests.filter(({ answeredAtMs = -1 }) => answeredAtMs >= fromMs).length;
  const waitsMs = waits.filter(({ atMs }) => atMs >= fromMs).map(({ waitMs }) => waitMs);
  return { answersPerSecond: (1_000 * count) / Math.max(1, nowMs - fromMs), waitsMs };
}

/** The smallest wait that at least this share of the waits does not exceed. */
export const percentile = (waitsMs: readonly number[], share: number): number | undefined =>
  waitsMs.toSorted((one, other) => one - other)[Math.ceil(share * waitsMs.length) - 1];

// How figures are written.

export const countText = (count: number): string => count.toLocaleString('en-US');

/** Two digits, and whole seconds from ten seconds on. */
export function durationText(ms: number): string {
  const us = Math.round(ms * 1_000);
  const unit = Math.min(1_000_000, 10 ** Math.max(0, String(us).length - 2));
  const rounded = Math.round(us / unit) * unit;
  return rounded > 0 && rounded < 1_000_000 ? `${rounded / 1_000} ms` : `${countText(rounded / 1_000_000)} s`;
}

export const growingWaitText = (ms: number): string => `${countText(Math.floor(Math.max(0, ms) / 1_000))} s`;

export const rateText = (perSecond: number): string =>
  perSecond < 10 ? String(Number(perSecond.toPrecision(2))) : countText(Math.round(perSecond));

/** With so many digits after the seconds. The others are cut. */
export function clockText(ms: number, digits: number): string {
  const whole = new Date(ms).toISOString().replace(/.*T00:0?(.*)Z/, '$1');
  return whole.slice(0, digits === 0 ? -4 : whole.length - 3 + digits);
}
