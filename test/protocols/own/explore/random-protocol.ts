/** Small protocols whose nodes follow a random table. A node's `phase` only rises, so they have few states. */
import { hashNumbers, type Random, seededRandom } from '../../../../src/faults/random.js';
import type { Assumptions } from '../../../../src/paxos/settings/assumptions.js';

export type TableNode = { phase: number; value: number };
type TableEffect = {
  readonly send?: string;
  readonly to?: number;
  readonly timer?: string;
  readonly afterMs?: number;
  readonly cancel?: string;
  readonly save?: TableNode;
  readonly decide?: number;
  readonly answer?: number;
};

export type Shown = { readonly status: string; readonly node: TableNode; readonly disk: unknown };

export type TableProtocol = {
  readonly nodes: number;
  readonly assumptions: Partial<Assumptions>;
  readonly clients: readonly (readonly string[])[];
  readonly hasModel: boolean;
  /** Whether a node can have two timers at once. */
  readonly hasRivalTimers: boolean;
  /** Changes the node. `id` is that of a request. */
  react(self: number, node: TableNode, input: string, id: number): readonly TableEffect[];
  holds(all: readonly Shown[]): boolean;
};

/** `value` is null if the node keeps its own. */
type Rule = { readonly rise: number; readonly value: number | null; readonly effects: readonly TableEffect[] };

const phases = 3;
const messages = ['a', 'b', 'c'];

export function tableProtocolOf(seed: number, assumptions: Partial<Assumptions>): TableProtocol {
  const random = seededRandom(hashNumbers(seed, 1));
  const hasClients = seed % 4 === 1;
  const nodes = hasClients || seed % 3 > 0 ? 2 : 3;
  const hasRivalTimers = seed % 4 === 2;
  // Answers to copies would fill an ordered link without end.
  const mayEcho = assumptions.noDuplicates === true || assumptions.orderedLinks !== true;
  const rules = new Map<string, Rule>();
  for (let self = 0; self < nodes; self++)
    for (let phase = 0; phase < phases; phase++)
      for (const input of ['start', 't', 'u', 'read', 'write', ...messages])
        rules.set(`${self} ${phase} ${input}`, drawRule(random, { nodes, phase, input, mayEcho, hasRivalTimers }));
  // Clients bring many states of their own, so their nodes do only what a request sets off.
  for (const [key, rule] of hasClients ? rules : []) {
    const isKept = ({ timer, send }: TableEffect): boolean =>
      timer === undefined && (send === undefined || (key.endsWith('write') && rule.rise > 0));
    rules.set(key, { ...rule, effects: rule.effects.filter(isKept) });
  }
  const forbidden = Array.from({ length: nodes }, () => [random.between(1, phases - 1), random.between(0, 1)]);
  const watchesDown = seed % 5 === 0;
  return {
    nodes,
    assumptions,
    clients: hasClients ? [['write'], ['read']] : [],
    hasModel: hasClients && seed % 3 > 0,
    hasRivalTimers,
    react(self, node, input, id) {
      const { rise = 0, value = null, effects = [] } = rules.get(`${self} ${node.phase} ${input}`) ?? {};
      node.phase += rise;
      node.value = value ?? node.value;
      return effects.map((effect) => {
        if ('save' in effect) return { save: { ...node } };
        if ('decide' in effect) return { decide: node.value };
        return 'answer' in effect ? { answer: input === 'write' ? 1 : node.value, to: id } : effect;
      });
    },
    holds: (all) =>
      !all.every(
        ({ node, status }, id) =>
          node.phase === forbidden[id]?.[0] &&
          node.value === forbidden[id]?.[1] &&
          status === (watchesDown && id === 0 ? 'down' : 'running'),
      ),
  };
}

type Situation = { nodes: number; phase: number; input: string; mayEcho: boolean; hasRivalTimers: boolean };

function drawRule(random: Random, { nodes, phase, input, mayEcho, hasRivalTimers }: Situation): Rule {
  const happens = (percent: number): boolean => random.between(1, 100) <= percent;
  const send = (first: number): TableEffect => ({
    send: messages[random.between(first, messages.length - 1)] ?? '',
    to: random.between(0, nodes - 1),
  });
  const timer = (): TableEffect[] => [
    ...(hasRivalTimers ? [] : [{ cancel: 't' }, { cancel: 'u' }]),
    { timer: happens(50) ? 't' : 'u', afterMs: random.between(1, 3) },
  ];
  const some = (percent: number, make: () => TableEffect | TableEffect[]): TableEffect[] =>
    happens(percent) ? [make()].flat() : [];
  if (input === 'start')
    return { rise: 0, value: null, effects: [...some(60, () => send(0)), ...some(70, timer), ...some(40, timer)] };
  const answer = input === 'read' || input === 'write' ? some(70, () => ({ answer: 0 })) : [];
  if (phase < phases - 1 && happens(55)) {
    const effects = [
      ...some(50, () => ({ save: { phase, value: 0 } })),
      ...some(70, () => send(0)),
      ...some(30, () => send(0)),
      ...some(15, () => ({ cancel: 't' })),
      ...some(30, timer),
      ...some(10, () => ({ decide: 0 })),
    ];
    const value = input === 'write' ? 1 : happens(40) ? random.between(0, 1) : null;
    return { rise: 1, value, effects: [...effects, ...answer] };
  }
  // A message is answered only by a later one in the list, so that answers end.
  const next = messages.indexOf(input) + 1;
  if (input === 't' || input === 'u')
    return { rise: 0, value: null, effects: [...some(60, () => send(0)), ...some(60, timer)] };
  const isEchoed = mayEcho && next > 0 && next < messages.length;
  return { rise: 0, value: null, effects: [...some(isEchoed ? 30 : 0, () => send(Math.min(next, 2))), ...answer] };
}

/** Returns the protocol as a user would export it. `see` gets all that the invariant gets. */
export function userProtocolOf(table: TableProtocol, see: (all: readonly Shown[]) => void) {
  const model = {
    create: () => ({ value: 0 }),
    apply(state: { value: number }, request: string) {
      if (request === 'write') state.value = 1;
      return state.value;
    },
  };
  return {
    paxosTuiFormat: 2,
    nodes: table.nodes,
    assumptions: table.assumptions,
    ...(table.clients.length === 0 ? {} : { clients: table.clients }),
    ...(table.hasModel ? { model } : {}),
    create: (self: number, _nodes: readonly number[], disk: unknown) => ({
      phase: 0,
      value: 0,
      ...(disk as object),
      start() {
        return table.react(self, this, 'start', 0);
      },
      message(_from: number, message: string) {
        return table.react(self, this, message, 0);
      },
      timer(name: string) {
        return table.react(self, this, name, 0);
      },
      request(id: number, request: string) {
        return table.react(self, this, request, id);
      },
    }),
    invariants: {
      allowed(_running: unknown, all: readonly unknown[] = []) {
        see(all as readonly Shown[]);
        return table.holds(all as readonly Shown[]);
      },
    },
  };
}

export const shownText = (all: readonly Shown[]): string =>
  all.map(({ status, node, disk }) => `${status} ${node.phase}/${node.value} ${JSON.stringify(disk)}`).join(', ');
