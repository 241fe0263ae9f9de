/**
 * A slow search that shares no code with the explorer. A state is one plain object, copied for each step. A loss, a
 * tick of a node's clock, a crash and the restart after it are steps of their own, and no result is cached.
 */
import { type Shown, shownText, type TableNode, type TableProtocol } from './random-protocol.js';

type Node = {
  status: string;
  node: TableNode;
  disk: TableNode | undefined;
  /** In the order in which they are due. */
  timers: { name: string; leftMs: number }[];
};
type Sent = { body: string; hasArrived: boolean };

type World = {
  nodes: Node[];
  /** By sender and receiver. Clients come after the nodes, and have one request each. */
  links: Sent[][][];
  answers: string[];
  /** Such as "ask 0" and "answer 0 1", in their order. */
  history: string[];
  decision: number | null;
  timeouts: number;
  crashes: number;
};

export type SlowResult = { readonly seen: ReadonlySet<string>; readonly isViolated: boolean };

/** Returns null if there are more than `statesMax` states. */
export function searchSlowly(
  protocol: TableProtocol,
  bounds: { readonly timeouts: number; readonly crashes: number },
  statesMax: number,
): SlowResult | null {
  const { orderedLinks, noLoss, noDuplicates, nodesDownMax, noRestarts } = protocol.assumptions;
  const count = protocol.nodes;
  const [seen, visited] = [new Set<string>(), new Set<string>()];
  let isViolated = false;

  const linkOf = (world: World, from: number, to: number): Sent[] => world.links[from]?.[to] ?? [];
  const send = (world: World, from: number, to: number, body: string): void => {
    const link = linkOf(world, from, to);
    // Without order, a second copy of a message that can arrive twice makes no difference.
    if (orderedLinks || noDuplicates || !link.some((each) => each.body === body))
      link.push({ body, hasArrived: false });
    if (!orderedLinks) link.sort((a, b) => a.body.localeCompare(b.body));
  };
  /** Returns whether the nodes still agree. */
  const react = (world: World, self: number, input: string, id = 0): boolean => {
    const own = world.nodes[self] as Node;
    for (const effect of protocol.react(self, own.node, input, id)) {
      const { timer: name, afterMs: leftMs = 0 } = effect;
      if (effect.send !== undefined) send(world, self, effect.to ?? 0, effect.send);
      if (name !== undefined)
        own.timers.splice(own.timers.findLastIndex((each) => each.leftMs <= leftMs) + 1, 0, { name, leftMs });
      if (effect.cancel !== undefined) own.timers = own.timers.filter((each) => each.name !== effect.cancel);
      if (effect.save !== undefined) own.disk = effect.save;
      if (effect.answer !== undefined)
        world.answers = [...new Set([...world.answers, `${id} ${effect.answer}`])].sort();
      if (effect.decide === undefined) continue;
      if ((world.decision ?? effect.decide) !== effect.decide) return false;
      world.decision = effect.decide;
    }
    return true;
  };
  /** The search goes on behind a broken invariant. */
  const check = ({ nodes }: { readonly nodes: readonly Shown[] }): boolean => {
    seen.add(shownText(nodes));
    isViolated ||= !protocol.holds(nodes);
    return true;
  };
  const step = (world: World, self: number, input: string, id = 0): boolean =>
    react(world, self, input, id) && check(world);

  /** `change` returns false for a violation. */
  function* changesOf(world: World): Generator<(next: World) => unknown> {
    const down = world.nodes.filter(({ status }) => status === 'down').length;
    for (const [self, { status, timers, disk }] of world.nodes.entries()) {
      const own = (next: World): Node => next.nodes[self] as Node;
      if (status === 'down' && !noRestarts)
        yield (next) => {
          Object.assign(own(next), { status: 'running', node: { phase: 0, value: 0, ...disk } });
          return step(next, self, 'start');
        };
      if (
        status === 'running' &&
        world.crashes < bounds.crashes &&
        down < Math.min(nodesDownMax ?? count, noRestarts ? count - 1 : count)
      )
        yield* crashesOf(world, self);
      if (world.timeouts < bounds.timeouts && timers.some(({ leftMs }) => leftMs > 0))
        yield (next) => {
          for (const timer of own(next).timers) timer.leftMs = Math.max(0, timer.leftMs - 1);
        };
      if (world.timeouts < bounds.timeouts && timers[0]?.leftMs === 0)
        yield (next) => {
          next.timeouts++;
          return step(next, self, own(next).timers.shift()?.name ?? '');
        };
      for (const from of world.links.keys()) yield* arrivalsOf(world, from, self);
    }
    for (const client of protocol.clients.keys()) yield* movesOfClient(world, client);
  }

  /** Any end of what the node has sent is lost with it. What arrives while it is down is lost, too. */
  function* crashesOf(world: World, self: number, kept: readonly number[] = []): Generator<(next: World) => unknown> {
    if (kept.length < count) {
      const { length } = linkOf(world, self, kept.length);
      for (let left = orderedLinks && noLoss ? 0 : length; left <= length; left++)
        yield* crashesOf(world, self, [...kept, left]);
      return;
    }
    yield (next) => {
      next.crashes++;
      Object.assign(next.nodes[self] as Node, { status: 'down', timers: [] });
      for (const [to, left] of kept.entries()) linkOf(next, self, to).length = left;
    };
  }

  function* arrivalsOf(world: World, from: number, to: number): Generator<(next: World) => unknown> {
    // A client has only one request, so its link has no order.
    const isOrdered = orderedLinks && from < count;
    const isDown = world.nodes[to]?.status === 'down';
    for (const [at, { body, hasArrived }] of linkOf(world, from, to).entries()) {
      if (isOrdered && at > 0) return;
      // A message that is never delivered is as good as lost, unless others wait behind it.
      if (isOrdered && (!noLoss || hasArrived || isDown)) yield (next) => linkOf(next, from, to).splice(at, 1);
      if (isDown) continue;
      yield (next) => {
        if (noDuplicates) linkOf(next, from, to).splice(at, 1);
        else if (isOrdered) linkOf(next, from, to)[at] = { body, hasArrived: true };
        return step(next, to, body, from - count);
      };
    }
  }

  function* movesOfClient(world: World, client: number): Generator<(next: World) => unknown> {
    const request = protocol.clients[client]?.[0] ?? '';
    const ask = (next: World, to: number): void => send(next, count + client, to, request);
    // The client turns to one node after the other. That is free, but to ask a node again takes a timeout.
    if (!world.history.includes(`ask ${client}`))
      yield (next) => {
        next.history.push(`ask ${client}`);
        for (const to of world.nodes.keys()) ask(next, to);
      };
    else if (!world.history.some((event) => event.startsWith(`answer ${client}`))) {
      for (const to of noDuplicates && world.timeouts < bounds.timeouts ? world.nodes.keys() : [])
        yield (next) => {
          next.timeouts++;
          ask(next, to);
        };
      for (const answer of world.answers.filter((each) => each.startsWith(`${client} `)))
        yield (next) =>
          next.history.push(`answer ${answer}`) > 0 && (!protocol.hasModel || isLinearizable(next.history));
    }
  }

  const first: World = {
    nodes: Array.from({ length: count }, () => ({
      status: 'down',
      node: { phase: 0, value: 0 },
      disk: undefined,
      timers: [],
    })),
    links: Array.from({ length: count + protocol.clients.length }, () => Array.from({ length: count }, () => [])),
    ...{ answers: [], history: [], decision: null, timeouts: 0, crashes: 0 },
  };
  for (const [self, node] of first.nodes.entries()) {
    node.status = 'running';
    step(first, self, 'start');
  }
  visited.add(JSON.stringify(first));
  for (const text of visited) {
    if (visited.size > statesMax) return null;
    for (const change of changesOf(JSON.parse(text))) {
      const next: World = JSON.parse(text);
      if (change(next) === false) isViolated = true;
      else visited.add(JSON.stringify(next));
    }
  }
  return { seen, isViolated };
}

/** Client 0 writes 1, and client 1 reads. */
function isLinearizable(history: readonly string[]): boolean {
  const isBefore = (one: string, other: string): boolean =>
    history.includes(one) && history.indexOf(one) < history.indexOf(other);
  if (history.includes('answer 1 1')) return isBefore('ask 0', 'answer 1 1');
  return !(history.includes('answer 1 0') && isBefore('answer 0 1', 'ask 1'));
}
