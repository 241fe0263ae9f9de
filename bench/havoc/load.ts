/**
 * A steady mixed load. Each client has several lanes: streams that send one operation at a time. There are so few keys
 * that the lanes contend. A lane's `cas` expects the value that the lane saw last. Some keys are only appended to, so
 * their final values show all writes to them.
 */
import { type Random, seededRandom } from '../../src/faults/random.js';
import type { NodeId } from '../../src/paxos/ballot.js';
import type { Session } from '../../src/schema/session.js';
import type { Operation } from './watch.js';

type Lane = {
  readonly name: string;
  readonly client: NodeId;
  readonly random: Random;
  readonly seen: Map<string, string>;
  count: number;
};

/** The lane that requested an operation. Null for a one-off operation, such as a probe. */
type Asker = Lane | null;

export const contendedKeys: readonly string[] = ['A', 'B', 'C'];
const lanesPerClient = 2;
const appendsPerKey = 60;
const pauseMaxMs = 30;

export class Load {
  readonly #session: Pick<Session, 'request'>;
  readonly #clients: readonly NodeId[];
  /**
   * For each client, a queue with one entry per operation that we have requested and the client has not yet invoked.
   * The entry is the lane (a sequential stream of operations) that made the request.
   */
  readonly #asked = new Map<NodeId, Asker[]>();
  readonly #lanes: readonly Lane[];
  readonly #laneOf = new Map<Operation, Lane>();
  #isOn = false;
  #appends = 0;
  #probes = 0;
  /** Why requests were refused. A refused request is never invoked, so `#asked` is out of step from then on. */
  readonly refusals: string[] = [];

  constructor(session: Pick<Session, 'request'>, clients: readonly NodeId[], seed: number) {
    this.#session = session;
    this.#clients = clients;
    this.#lanes = clients.flatMap((client, place) =>
      Array.from({ length: lanesPerClient }, (_, number) => {
        const name = `${client}${'abcdefgh'[number]}`;
        return {
          name,
          client,
          random: seededRandom(seed + 1 + place * lanesPerClient + number),
          seen: new Map(),
          count: 0,
        };
      }),
    );
  }

  /** The number of operations that we have requested and the clients have not yet invoked. */
  get pending(): number {
    return [...this.#asked.values()].reduce((sum, asked) => sum + asked.length, 0);
  }

  get listKeys(): readonly string[] {
    return Array.from({ length: Math.ceil(this.#appends / appendsPerKey) }, (_, index) => `list${index}`);
  }

  start(): void {
    this.#isOn = true;
    for (const lane of this.#lanes) this.#next(lane);
  }

  /** Stops sending new operations. Pending operations are still answered. */
  stop(): void {
    this.#isOn = false;
  }

  /** Sends one operation through each client now, even if its earlier operations are still unanswered. */
  probe(): void {
    const number = ++this.#probes;
    for (const client of this.#clients) {
      const key = contendedKeys[number % contendedKeys.length];
      this.ask(client, number % 2 === 0 ? `get ${key}` : `put ${key} p${number}.${client}`);
    }
  }

  ask(client: NodeId, operation: string, asker: Asker = null): void {
    const asked = this.#asked.get(client) ?? [];
    asked.push(asker);
    this.#asked.set(client, asked);
    void this.#session.request({ type: 'propose', value: operation, proposer: null, client }).then((answer) => {
      if (!answer.ok) this.refusals.push(answer.reason);
    });
  }

  invoked(operation: Operation): void {
    const asker = this.#asked.get(operation.client)?.shift() ?? null;
    if (asker !== null) this.#laneOf.set(operation, asker);
  }

  answered(operation: Operation): void {
    const lane = this.#laneOf.get(operation);
    if (lane === undefined) return;
    this.#laneOf.delete(operation);
    learn(lane, operation);
    if (this.#isOn) setTimeout(() => this.#next(lane), lane.random.between(0, pauseMaxMs));
  }

  #next(lane: Lane): void {
    if (this.#isOn) this.ask(lane.client, this.#draw(lane), lane);
  }

  #draw(lane: Lane): string {
    const { random, seen, name } = lane;
    const tag = `${name}${++lane.count}`;
    const key = contendedKeys[random.between(0, contendedKeys.length - 1)] ?? '';
    const chance = random.between(1, 100);
    if (chance <= 30) return `get ${key}`;
    if (chance <= 45) return `put ${key} ${tag}`;
    if (chance <= 70) return `cas ${key} ${seen.get(key) ?? '(none)'} ${tag}`;
    if (chance <= 80) return `append ${key} +${tag}`;
    return `append list${Math.floor(this.#appends++ / appendsPerKey)} ${tag};`;
  }
}

/** If the answer reveals the key's current value, remembers it for the lane's next `cas`. */
function learn({ seen }: Lane, { operation, result }: Operation): void {
  const [verb, key = '', value, next] = operation.split(' ');
  const told = /^no: the value is (.*)$/.exec(result ?? '')?.[1];
  if (verb === 'get' && result !== null) seen.set(key, result);
  else if (told !== undefined) seen.set(key, told);
  else if (verb === 'put' && value !== undefined) seen.set(key, value);
  else if (verb === 'cas' && next !== undefined) seen.set(key, next);
}
