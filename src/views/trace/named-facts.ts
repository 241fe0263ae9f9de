/**
 * The facts that a lecture or a caption can name, such as "a3 promises 1.p1". Users' files contain these verbs, so they
 * never change. They are read from the trace, and no sentence of a screen takes part.
 */
import type { Ballot, NodeId } from '../../paxos/ballot.js';
import { decisionUnitOf, labelOf, wordingOf } from '../../paxos/configuration.js';
import type { ClusterLayout } from '../../paxos/layout.js';
import { commandsOf } from '../../paxos/encoding/command.js';
import type { StepRecord, TraceRecord } from '../../schema/trace.js';
import { readEffect, type StepEvent } from './step-events.js';
import { TurningPointFold } from './turning-points.js';
import { messageTerm } from '../../schema/wire/messages.js';

export const factVerbs = [
  ...(['submits', 'prepares', 'promises', 'proposes', 'adopts', 'accepts', 'rejects', 'preempted', 'chosen'] as const),
  ...(['learns', 'leads', 'executes', 'gets-answer', 'answers-read', 'answers-again', 'sends', 'receives'] as const),
  ...(['crashes', 'restarts', 'pauses', 'resumes'] as const),
];

export type FactVerb = (typeof factVerbs)[number];

/** What may follow a verb. A value can be any text. */
export function detailKindOf(verb: FactVerb): 'nothing' | 'ballot' | 'slot' | 'message' | 'text' {
  const isAmong = (...verbs: readonly FactVerb[]): boolean => verbs.includes(verb);
  if (isAmong('crashes', 'restarts', 'pauses', 'resumes', 'answers-read', 'answers-again')) return 'nothing';
  if (isAmong('prepares', 'promises', 'rejects', 'preempted', 'leads')) return 'ballot';
  if (isAmong('sends', 'receives')) return 'message';
  return verb === 'executes' ? 'slot' : 'text';
}

export const isBallotText = (text: string): boolean => /^\d+\.\p{L}\S*$/u.test(text);

/** `details` are the ballots, values, slots ("slot 3") or message names by which the fact can be narrowed down. */
type Fact = { readonly verb: FactVerb; readonly details: readonly string[] };

/** What `until` or `when` asks for. A part that is null matches anything. */
export type FactPattern = {
  readonly node: string | null;
  readonly verb: FactVerb | null;
  readonly detail: string | null;
};

/** Parses "[NODE] VERB [DETAIL]", or a ballot alone. Returns null for other text. */
export function parseFactPattern(text: string): FactPattern | null {
  if (isBallotText(text)) return { node: null, verb: null, detail: text };
  const words = text.split(' ');
  for (const place of [1, 0]) {
    const verb = factVerbs.find((known) => known === words[place]);
    // In "receives accept" the first word is the verb, and so it is in "learns leads".
    if (verb === undefined || (place === 1 && factVerbs.some((known) => known === words[0]))) continue;
    const detail = words.slice(place + 1).join(' ');
    return {
      node: place === 0 ? null : (words[0] ?? null),
      verb,
      detail: detail === '' ? null : detail.replace(/^"(.*)"$/, '$1'),
    };
  }
  return null;
}

/** Returns the number of the first event after event `after` that matches the pattern, or null. */
export function findFact(records: readonly TraceRecord[], pattern: FactPattern, after: number): number | null {
  const [run] = records;
  if (run?.kind !== 'run') return null;
  const reader = new FactReader(run.preset.configuration);
  for (const [index, record] of records.entries()) {
    reader.fold(record);
    if (index >= after && reader.matches(pattern)) return index + 1;
  }
  return null;
}

/** Takes all records of a run in order, and says which facts the newest one has. */
export class FactReader {
  readonly #turns = new TurningPointFold(turningPointsMax);
  #record: TraceRecord | null = null;
  #event = 0;

  constructor(private readonly layout: ClusterLayout) {}

  fold(record: TraceRecord): void {
    this.#turns.fold(record);
    this.#record = record;
    this.#event++;
  }

  matches(pattern: FactPattern): boolean {
    const record = this.#record;
    if (record === null) return false;
    const node: NodeId | null = record.kind === 'process' ? record.subject : record.node;
    if (pattern.node !== null && (node === null || pattern.node !== labelOf(this.layout, node))) return false;
    return [...factsOf(record, this.layout), ...this.#chosenFacts()].some(
      ({ verb, details }) =>
        (pattern.verb ?? verb) === verb && (pattern.detail === null || details.includes(pattern.detail)),
    );
  }

  #chosenFacts(): readonly Fact[] {
    return this.#turns.turningPoints.flatMap(({ event, change }) => {
      if (event !== this.#event || change.type !== 'chosen') return [];
      const { ballot, value } = change.proposal;
      return { verb: 'chosen', details: detailsOf(this.layout, ballot, change.decree, [value]) };
    });
  }
}

/** A search needs only the turning points of the latest record. */
const turningPointsMax = 20;

const plainFact = (verb: FactVerb, ...details: readonly string[]): Fact => ({ verb, details });

function factsOf(record: TraceRecord, layout: ClusterLayout): readonly Fact[] {
  if (record.kind === 'step') {
    const ofEffects = record.effects.flatMap((effect) => eventFacts(readEffect(effect), layout));
    return [...inputFacts(record), ...ofEffects, ...decreeAnswerFacts(record, layout)];
  }
  if (record.kind !== 'process') return [];
  if (record.event.type === 'paused') return [plainFact('pauses')];
  if (record.event.type === 'resumed') return [plainFact('resumes')];
  return record.event.type === 'exited' ? [plainFact('crashes')] : [];
}

function inputFacts({ input, incarnation, effects }: StepRecord): readonly Fact[] {
  if (input.type === 'boot') return incarnation > 1 ? [plainFact('restarts')] : [];
  if (input.type !== 'message') return [];
  const isAnsweredAgain =
    input.message.type === 'client-request' &&
    effects.some((effect) => effect.type === 'send' && effect.message.type === 'client-reply') &&
    !effects.some(({ type }) => type === 'applied');
  return [
    plainFact('receives', messageTerm(input.message.type)),
    ...(isAnsweredAgain ? [plainFact('answers-again')] : []),
  ];
}

/** In a single decree, a client's answer is the decided value. */
function decreeAnswerFacts({ node, effects }: StepRecord, layout: ClusterLayout): readonly Fact[] {
  if (decisionUnitOf(layout) !== 'decree' || !layout.clients.includes(node)) return [];
  return effects.flatMap((effect) => (effect.type === 'decide' ? plainFact('gets-answer', effect.proposal.value) : []));
}

function eventFacts(event: StepEvent, layout: ClusterLayout): readonly Fact[] {
  const fact = (verb: FactVerb, ballot: Ballot | null, slot: number | null = null, values: readonly string[] = []) => ({
    verb,
    details: detailsOf(layout, ballot, slot, values),
  });
  switch (event.type) {
    case 'submit':
      return [plainFact('submits', event.value)];
    case 'invoke':
      return [plainFact('submits', wordingOf(layout).textOf(event.operation))];
    case 'promised':
      return [fact('promises', event.ballot)];
    case 'propose': {
      const proposes = fact('proposes', event.proposal.ballot, event.decree, [event.proposal.value]);
      return event.adoptedFrom === null ? [proposes] : [proposes, { ...proposes, verb: 'adopts' }];
    }
    case 'accepted':
      return event.values.map((value, index) => fact('accepts', event.ballot, event.first + index, [value]));
    case 'preempted':
      return [fact('preempted', event.ballot)];
    case 'learned':
      return [fact('learns', event.proposal.ballot, event.decree, [event.proposal.value])];
    case 'became-leader':
      return [fact('leads', event.ballot)];
    case 'applied':
      return [fact('executes', null, event.decree)];
    case 'respond':
      return [plainFact('gets-answer', event.result)];
    case 'read-served':
      return [plainFact('answers-read')];
    case 'send': {
      const { message } = event;
      const sends = plainFact('sends', messageTerm(message.type));
      if (message.type === 'prepare' || message.type === 'slot-prepare')
        return [sends, fact('prepares', message.ballot)];
      const isRejection = message.type === 'rejected' || message.type === 'slot-rejected';
      return isRejection ? [sends, fact('rejects', message.ballot)] : [sends];
    }
    default:
      return [];
  }
}

/** The value of a slot is a batch, and a lecture names one of its operations. */
function detailsOf(
  layout: ClusterLayout,
  ballot: Ballot | null,
  slot: number | null,
  values: readonly string[],
): readonly string[] {
  const unit = decisionUnitOf(layout);
  const { ballotText, textOf } = wordingOf(layout);
  const operations = (batch: string) => commandsOf(batch)?.map(({ operation }) => textOf(operation)) ?? [];
  return [
    ...(ballot === null ? [] : [ballotText(ballot)]),
    ...(slot === null ? [] : [`${unit} ${slot}`]),
    ...(unit === 'slot' ? values.flatMap(operations) : values),
  ];
}
