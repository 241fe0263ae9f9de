/** The search for an order of the requests: what it finds, against trying all orders, and how many steps it takes. */
import { expect, test } from 'vitest';
import { type Random, seededRandom } from '../../../src/faults/random.js';
import type { ProtocolModel } from '../../../src/library/paxos-tui.js';
import type { ProtocolFinding } from '../../../src/schema/protocol-finding.js';
import { isFuzzing, testSeeds } from '../../seeds.js';
import { type Event, judgeOf, stepOf } from './answer-events.js';

type State = { [name: string]: number };
type Service = { readonly model: ProtocolModel<State, string>; request(random: Random, id: number): string };

const oneOf =
  (...requests: string[]) =>
  (random: Random): string =>
    requests[random.between(0, requests.length - 1)] ?? '';

const services = {
  counter: {
    model: { create: () => ({ n: 0 }), apply: (state) => (state.n = (state.n ?? 0) + 1) },
    request: () => 'add',
  },
  store: {
    model: {
      create: () => ({ a: 0, b: 0, c: 0 }),
      apply(state, line) {
        const [key = '', value] = line.split(' ');
        if (value !== undefined) state[key] = Number(value);
        return value === undefined ? state[key] : -1;
      },
    },
    request: (random, id) => oneOf('a', 'b', 'c')(random) + oneOf('', ` ${id + 1}`)(random),
  },
  register: {
    model: {
      create: () => ({ value: 0 }),
      apply(state, line) {
        const before = state.value;
        if (line !== 'read') state.value = Number(line);
        return line === 'read' ? before : -1;
      },
    },
    request: oneOf('read', 'read', '0', '1', '1', '2'),
  },
  // Who asks matters only for the second ticket.
  raffle: {
    model: {
      create: () => ({ sold: 0, winner: -1 }),
      apply(state, line, client) {
        if (line === 'winner') return state.winner;
        state.sold = (state.sold ?? 0) + 1;
        if (state.sold === 2) state.winner = client;
        return state.sold;
      },
    },
    request: oneOf('buy', 'buy', 'buy', 'winner'),
  },
} satisfies { [name: string]: Service };

type Shape = {
  readonly clients: number;
  readonly requests: number;
  /** A client may wait for ever, whether its request has taken effect or not. */
  readonly stuckPercent: number;
  readonly sentPercent: number;
  /** An answer is reported up to so much later. */
  readonly lateMsMax: number;
};

/** The events of one correct server, in the order in which they are reported. */
function historyOf({ model, request }: Service, random: Random, shape: Shape): Event[] {
  const [state, events] = [model.create(), [] as Event[]];
  const asking = new Map<number, { id: number; line: string; answer?: unknown }>();
  const clients = Array.from({ length: shape.clients }, (_, at) => at + 1);
  for (let [atMs, id] = [0, 0]; clients.length > 0; atMs++) {
    const place = random.between(0, clients.length - 1);
    const client = clients[place] ?? 0;
    const open = asking.get(client);
    if (open === undefined ? id === shape.requests : random.between(1, 100) <= shape.stuckPercent)
      clients.splice(place, 1);
    else if (open === undefined) {
      const line = request(random, id);
      asking.set(client, { id, line });
      events.push({ atMs, id: id++, client, request: line });
    } else if (open.answer === undefined) {
      open.answer = model.apply(state, open.line, client - 1);
      if (random.between(1, 100) <= shape.sentPercent) events.push({ atMs, id: open.id, client, sent: open.answer });
    } else {
      events.push({ atMs, id: open.id, client, answer: open.answer });
      asking.delete(client);
    }
  }
  // As in causal order, a request is reported before all that depends on it.
  const reported = events.map((event) => ({
    event,
    atMs: event.atMs + ('answer' in event ? random.between(0, shape.lateMsMax) : 0),
  }));
  return reported.sort((a, b) => a.atMs - b.atMs).map(({ event }) => event);
}

function judged(model: ProtocolModel<State, string>, events: readonly Event[]) {
  const judge = judgeOf(model);
  let steps = 0;
  for (const [place, event] of events.entries()) {
    judge.add(stepOf(event, place));
    for (; judge.isBusy; steps++) {
      const finding: ProtocolFinding | null = judge.work();
      if (finding !== null) return { finding, place, steps };
    }
  }
  return { finding: null, place: -1, steps };
}

/** Tries every order of every choice of the requests. */
function hasOrder(model: ProtocolModel<State, string>, events: readonly Event[]): boolean {
  const all = events.flatMap((call) => {
    const end = events.find((each) => each.id === call.id && 'answer' in each);
    return 'request' in call ? [{ ...call, end: end !== undefined && 'answer' in end ? end : null }] : [];
  });
  const goesOn = (state: State, left: typeof all): boolean =>
    left.every(({ end }) => end === null) ||
    left.some((next) => {
      if (left.some(({ end }) => end !== null && end.atMs < next.atMs)) return false;
      const after = { ...state };
      const answer = model.apply(after, next.request, next.client - 1);
      const others = left.filter((each) => each !== next);
      return (next.end === null || next.end.answer === answer) && goesOn(after, others);
    });
  return goesOn(model.create(), all);
}

const seeds = 150;

test.each(Object.entries<Service>(services))(
  'a %s is accused exactly when no order is left',
  { tags: 'slow' },
  (_, service) => {
    const counts = { right: 0, wrong: 0 };
    for (const seed of testSeeds(seeds)) {
      const random = seededRandom(seed);
      const shape = { clients: random.between(1, 5), requests: 8, stuckPercent: 10, sentPercent: 50, lateMsMax: 8 };
      const events = historyOf(service, random, shape).map((event): Event => {
        if (random.between(1, 100) > 15) return event;
        return 'request' in event ? event : { ...event, ['sent' in event ? 'sent' : 'answer']: random.between(0, 4) };
      });
      // Here a call may be late too, as long as it comes before its own answer.
      for (let at = 0; at + 1 < events.length; at++) {
        const [one, next] = events.slice(at, at + 2) as [Event, Event];
        if (one.id !== next.id && random.between(0, 3) === 0) events.splice(at, 2, next, one);
      }
      const wrongAt = events.findIndex((_, at) => !hasOrder(service.model, events.slice(0, at + 1)));
      const { finding, place } = judged(service.model, events);
      expect(place, `seed ${seed}`).toBe(wrongAt);
      counts[finding === null ? 'right' : 'wrong']++;
      if (finding === null) continue;
      if (finding.type !== 'answer-wrong') throw new Error(`seed ${seed} gives ${JSON.stringify(finding)}`);

      const wrongMs = finding.operations.at(-1)?.answer?.step.atMs ?? 0;
      const before = events.slice(0, place + 1).filter(({ atMs }) => atMs <= wrongMs);
      const withAnswer = (answer: number) => before.map((each) => (each.atMs === wrongMs ? { ...each, answer } : each));
      const allowed = [-1, 0, 1, 2, 3, 4, 5, 6, 7, 8].filter((answer) => hasOrder(service.model, withAnswer(answer)));
      expect(finding.allowed, `seed ${seed}`).toEqual(allowed.slice(0, 5).map(String));
    }
    if (!isFuzzing) expect(counts.right).toBeGreaterThan(seeds / 5);
    if (!isFuzzing) expect(counts.wrong).toBeGreaterThan(seeds / 5);
  },
);

const busy = { clients: 16, stuckPercent: 0, lateMsMax: 100 };

test.each([
  ['counter', 0],
  ['counter', 100],
  ['store', 100],
] as const)(
  'ten times the requests to a %s take ten times the steps, if %i % of the answers are seen leaving',
  { tags: 'slow' },
  (name, sentPercent) => {
    const stepsFor = (requests: number): number => {
      const events = historyOf(services[name], seededRandom(1), { ...busy, requests, sentPercent });
      const { finding, steps } = judged(services[name].model, events);
      expect(finding).toBeNull();
      return steps;
    };
    expect(stepsFor(1_000) / stepsFor(100)).toBeLessThan(15);
  },
);

test.each([1, 2, 3])(
  'among 16 clients, a count that is given twice is found and explained, with seed %i',
  { tags: 'slow' },
  (seed) => {
    const right = historyOf(services.counter, seededRandom(seed), { ...busy, requests: 120, sentPercent: 100 });
    const events = right.map((event) => ('answer' in event && event.answer === 81 ? { ...event, answer: 80 } : event));
    const { finding } = judged(services.counter.model, events);
    expect(finding).toMatchObject({ type: 'answer-wrong', allowed: expect.not.arrayContaining(['80']) });
    expect(finding).not.toMatchObject({ allowedCount: 0 });
  },
);

test('a step of the search runs the model at most twice, also while it explains a wrong answer', () => {
  const { create, apply } = services.counter.model as Service['model'];
  const calls: number[] = [];
  const judge = judgeOf({
    create,
    apply(state, line, client) {
      calls.push(0);
      return apply(state as State, line as string, client);
    },
  });
  const events = historyOf(services.counter, seededRandom(1), { ...busy, requests: 40, sentPercent: 0 });
  let [callsMax, finding]: [number, ProtocolFinding | null] = [0, null];
  for (const [place, event] of events.entries()) {
    judge.add(stepOf('answer' in event && event.answer === 30 ? { ...event, answer: 99 } : event, place));
    while (judge.isBusy) {
      finding = judge.work();
      callsMax = Math.max(callsMax, calls.splice(0).length);
    }
  }
  expect(finding?.type).toBe('answer-wrong');
  expect(callsMax).toBeLessThanOrEqual(2);
});
