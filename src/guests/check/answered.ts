/**
 * Liveness check for the user's own programs ("hosted" programs). They must answer requests, must not exit on their
 * own, and must all answer again once the faults end. Without this check, a program that does nothing would pass, since
 * it violates no safety property.
 */
import type { NodeId } from '../../paxos/ballot.js';
import { labelOf } from '../../paxos/configuration.js';
import type { StepRecord, TraceRecord } from '../../schema/trace.js';
import type { ExpectationState } from '../../checker/verdict/verdict.js';
import { formatExit } from '../../views/sentences/process-sentences.js';
import { formatQuantity, formatList } from '../../views/words/words.js';
import type { Preset } from '../../schema/preset.js';
import type { ClusterView } from '../../views/trace/node-view.js';
import { shortenedText } from '../../checker/verdict/violations.js';
import { canonicalJson, parseBody } from './operation.js';
import { type FailedOutage, OutageWatch, servedCount } from './outages.js';
import { askedProgram } from '../../views/trace/step.js';
import { percentOf } from '../../views/words/percent.js';

type PendingRequest = { readonly node: NodeId | null; readonly isFinal: boolean };
type RequestOutcome = 'fulfilled' | 'refused' | 'silent' | 'absent';

/** We keep this many different errors, since a program may put a counter in the text of each. */
const countedErrorsMax = 100;

/** The closing reason quotes at most this many warnings. */
const quotedWarningsMax = 10;

export class HostedAnswerTracker {
  readonly #outages = new OutageWatch();
  #requestCount = 0;
  readonly #outcomeCounts: { [Name in RequestOutcome]: number } = { fulfilled: 0, refused: 0, silent: 0, absent: 0 };
  readonly #pendingRequests = new Map<string, PendingRequest>();
  /** Outcome of the last request to each node after all faults had ended. */
  readonly #finalOutcomes = new Map<NodeId, RequestOutcome>();
  /** How often the programs sent each error, such as "error 11: not a leader". */
  readonly #errorCounts = new Map<string, number>();
  /** The first program that exited by itself. */
  #crash: { readonly node: NodeId; readonly exitText: string } | null = null;
  /** The first warning of each topic. Null until a process starts, since earlier ones are about the program's file. */
  #warnings: Map<string, string> | null = null;

  fold(record: TraceRecord): void {
    this.#outages.fold(record);
    if (record.kind === 'process' && record.event.type === 'exited' && !record.event.expected) {
      this.#crash ??= { node: record.subject, exitText: formatExit(record.event) };
    }
    if (record.kind === 'step') this.#step(record);
    if (record.kind === 'process') this.#warnings ??= new Map();
    if (record.kind === 'note' && record.level === 'warning' && this.#warnings !== null) {
      const { text, topic = text } = record;
      if (!this.#warnings.has(topic) && this.#warnings.size < quotedWarningsMax) this.#warnings.set(topic, text);
    }
  }

  #step({ node, input, effects }: StepRecord): void {
    for (const effect of effects) {
      if (effect.type !== 'invoke' && effect.type !== 'respond') continue;
      const id = `${node} ${effect.session} ${effect.sequence}`;
      if (effect.type === 'invoke') {
        this.#requestCount++;
        this.#pendingRequests.set(id, {
          node: askedProgram({ effects }),
          isFinal: parseBody(effect.operation).final === true,
        });
        continue;
      }
      // A timeout is recorded just like an error reply. We recognise a timeout by the input type 'act', which means
      // that no message arrived.
      const outcome = requestOutcomeOf(effect.result, input.type === 'act');
      this.#outcomeCounts[outcome]++;
      if (outcome === 'refused') this.#countError(effect.result);
      const asked = this.#pendingRequests.get(id);
      this.#pendingRequests.delete(id);
      if (asked?.isFinal === true && asked.node !== null) this.#finalOutcomes.set(asked.node, outcome);
    }
  }

  #countError(result: string): void {
    const { code, text } = parseBody(result);
    const why = typeof text === 'string' ? `: ${shortenedText(text)}` : '';
    const error = `error ${shortenedText(canonicalJson(code))}${why}`;
    const count = this.#errorCounts.get(error) ?? 0;
    if (count > 0 || this.#errorCounts.size < countedErrorsMax) this.#errorCounts.set(error, count + 1);
  }

  /** Quotes the most frequent error, as in ` (85 x error 11: not a leader)`. */
  #commonErrorText(): string {
    const [error, count] = [...this.#errorCounts].sort(([, one], [, other]) => other - one)[0] ?? [];
    return error === undefined ? '' : ` (${count} x ${error})`;
  }

  state(_view: ClusterView, preset: Preset, elapsedMs: number, withinMs: number): ExpectationState {
    const result = this.#judge(preset, elapsedMs, withinMs);
    const isExplained = result.cause === 'crash' || result.cause === 'outage';
    if (result.state !== 'failed' || isExplained || !this.#warnings?.size) return result;
    return { ...result, warnings: `perhaps what the run warned of: ${[...this.#warnings.values()].join('. Also, ')}` };
  }

  #judge({ configuration }: Preset, elapsedMs: number, withinMs: number): ExpectationState {
    const { fulfilled, refused, silent, absent } = this.#outcomeCounts;
    const textWith = (quote: string): string =>
      [
        answeredShareText(fulfilled, this.#requestCount),
        refused === 0 ? '' : `, ${refused} got an error${quote}`,
        absent === 0 ? '' : `, ${absent} went to a node that was down`,
        silent === 0 ? '' : `, ${silent} got no answer`,
      ].join('');
    const text = textWith(this.#commonErrorText());
    const label = (node: NodeId): string => labelOf(configuration, node);
    if (this.#crash !== null) {
      const { node, exitText } = this.#crash;
      return { state: 'failed', cause: 'crash', text: `${label(node)} ended by itself (${exitText}); ${text}` };
    }
    if (elapsedMs < withinMs && fulfilled === 0) return { state: 'open', text };
    const cause = refused > 0 && silent + absent === 0 ? ({ cause: 'refusals' } as const) : {};
    if (fulfilled === 0 && this.#requestCount > 0) return { state: 'failed', ...cause, text };
    const problem = this.#problemOfEnd(label) ?? this.#problemOfShare(configuration.guests?.availability);
    const { failure, untested } = this.#outages;
    if (failure !== null) {
      // If they served both before and after, a slow machine does not explain it.
      const isProven = failure.wasServing && problem === null;
      return { state: 'failed', ...(isProven ? { cause: 'outage' } : {}), text: outageText(failure, label) };
    }
    if (problem === null && untested.size > 0) {
      const nodes = formatList([...untested].map(label));
      return { state: 'open', text: `the nodes have not yet served their clients without ${nodes}; ${text}` };
    }
    return problem === null
      ? { state: 'held', text: refused === 0 ? text : `${textWith('')} (some errors are allowed)` }
      : { state: 'failed', ...cause, text: `${problem}. In the whole run, ${text}` };
  }

  #problemOfShare(availability = 0): string | null {
    if (this.#outcomeCounts.fulfilled >= availability * this.#requestCount) return null;
    const wished = availability === 1 ? 'all requests' : `${percentOf(availability, 3)} % of the requests`;
    return `--availability requires ${wished} to succeed, even during faults`;
  }

  /**
   * Checks that the programs work again after all faults have ended. Each node must answer its final request, and at
   * least one of these requests must succeed. Returns the problem, or null.
   */
  #problemOfEnd(label: (node: NodeId) => string): string | null {
    const finals = [...this.#finalOutcomes];
    const silentNodes = finals
      .filter(([, outcome]) => outcome === 'silent' || outcome === 'absent')
      .map(([node]) => node);
    if (silentNodes.length > 0) {
      const answer = silentNodes.length === 1 ? 'answers' : 'answer';
      return `${formatList(silentNodes.map(label))} no longer ${answer}, although all faults have ended`;
    }
    if (finals.length === 0 || finals.some(([, outcome]) => outcome === 'fulfilled')) return null;
    return 'the last request to each node got an error, although all faults had ended';
  }
}

function outageText({ dead, durationMs, successCount }: FailedOutage, label: (node: NodeId) => string): string {
  const outage = `with ${formatList(dead.map(label))} down for ${Math.round(durationMs / 1_000)} s`;
  if (successCount === 0) return `${outage}, no request to the other nodes succeeded`;
  return (
    `${outage}, ${formatQuantity(successCount, 'request')} succeeded, but no client had ${servedCount} successes ` +
    'with a write among them and no timeout between them'
  );
}

function answeredShareText(fulfilled: number, asked: number): string {
  if (asked === 0) return 'no request was sent';
  if (fulfilled === asked) return asked === 1 ? 'the only request was answered' : `all ${asked} requests were answered`;
  return `${fulfilled} of ${formatQuantity(asked, 'request')} succeeded`;
}

function requestOutcomeOf(result: string, isOurs: boolean): RequestOutcome {
  const { type, code } = parseBody(result);
  if (type !== 'error') return 'fulfilled';
  if (!isOurs) return 'refused';
  return code === 1 ? 'absent' : 'silent';
}
