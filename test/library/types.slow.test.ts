/** Programs that use the library's types compile under `tsc --strict`, and wrong ones do not. */
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

const programs = {
  'calls-create': `
    const protocol: Protocol = { nodes: 3, create: (id) => ({ start: () => [{ decide: id }] }) };
    protocol.create(0, [0], undefined).start?.();
    protocol.create(0, [0], undefined, { now: () => 0, random: () => 0 }).describe?.();`,
  'uses-host': `
    const protocol: Protocol = {
      nodes: 3,
      create: (id, all, disk, host) => ({ start: () => [{ timer: 't', afterMs: host.random() }] }),
    };
    const create = (id: number, all: readonly number[], disk: unknown, host: NodeHost) =>
      ({ at: host.now(), start: () => [] });
    const at: number | undefined = simulate({ protocol: { nodes: 1, create } }).states[0]?.at;
    const host: Parameters<Protocol['create']>[3] = { now: () => 0, random: () => 0 };
    host.now();`,
  'narrows-effects': `
    const sent = (effect: ProtocolEffect) => ('to' in effect ? effect.send : null);
    const id = (effect: ProtocolEffect): number => ('answer' in effect ? effect.to : 0);
    const send = (effect: ProtocolEffect): { send: unknown } | null =>
      'send' in effect && !('answer' in effect) ? effect : null;`,
  reassigns: `
    const other = (seed: number): Run => simulate({ seed });
    let run = simulate({ seed: 1 });
    run = other(2);
    let own = simulate({ protocol: { nodes: 1, create: () => ({ votes: 0, start: () => [] }) } });
    own = other(3);`,
  'two-roles': `
    class Leader { votes = 0; start(): ProtocolEffect[] { return []; } }
    class Follower { seen = ''; message(): ProtocolEffect[] { return []; } }
    simulate({ protocol: { nodes: 3, create: (id) => (id === 0 ? new Leader() : new Follower()) } });
    const [a, b] = [{ nodes: 3, create: () => new Leader() }, { nodes: 3, create: () => new Follower() }];
    for (const protocol of [a, b]) simulate({ protocol });`,
  'has-model': `
    const model: import('paxos-tui').ProtocolModel<{ owner: number }, 'take'> = {
      create: () => ({ owner: -1 }),
      apply: (state, _request, client) => (state.owner = client),
    };
    const lock: Protocol = { paxosTuiFormat: 2, nodes: 1, clients: [['take'], ['take']], model,
      create: () => ({ request: (id, _request, client) => [{ answer: client.toFixed(), to: id }] }) };
    simulate({ protocol: lock });
    lock.model?.apply(lock.model.create(), 'take', 0);
    lock.create(0, [0], undefined).request?.(0, 'take');`,
  'inline-model': `
    type Put = { key: string; value: number };
    const put = (store: Map<string, number>, { key, value }: Put) => store.set(key, value).size;
    const store: Protocol = { paxosTuiFormat: 2, nodes: 1, clients: [[]], create: () => ({}),
      model: { create: () => new Map(), apply: (state, op) => put(state, op) } };
    simulate({ protocol: { ...store, model: { create: () => ({ count: 0 }), apply: (state) => ++state.count } } });`,
  'sees-all-nodes': `
    class Node implements ProtocolNode { done = false; request(id: number, _: string, client: number) { return []; } }
    const protocol: Protocol<Node, { round: number }> = { paxosTuiFormat: 2, nodes: 3, create: () => new Node(),
      goal: (nodes) => nodes.every(({ done }) => done),
      invariants: { saved: (nodes, all) => all.every(({ disk, node }) => node.done || disk?.round !== nodes.length) } };
    const holds: boolean | undefined = protocol.goal?.([], []) && protocol.goal?.([]);
    const node: ProtocolNode = new Node();
    node.request?.(0, 'take', 1);
    node.request?.call(node, 0, 'take', 1);
    node.request?.bind(node)(0, 'take', 1);
    const client: Parameters<NonNullable<ProtocolNode['request']>>[2] = 1;
    interface Asked extends ProtocolNode { request(id: number, text: string): ProtocolEffect[] }
    const wrapped: ProtocolNode = { ...node, request: (...given) => node.request?.(...given) };`,
  'overrides-methods': `
    const silent = (Base: new () => ProtocolNode) => class extends Base {
      start(): ProtocolEffect[] { return []; }
      message(): ProtocolEffect[] { return []; }
      timer(): ProtocolEffect[] { return []; }
      request(id: number, request: unknown, client: number) { return super.request?.(id, request, client); }
      describe() { return 'silent'; }
    };`,
  'reads-client': `
    const node: ProtocolNode = { request(id, _, client) { client += 1; return [{ answer: client, to: id }]; } };`,
  'overrides-property': `
    const silent = (Base: new () => ProtocolNode) => class extends Base { request = (): ProtocolEffect[] => []; };`,
  'reads-progress': `
    const stateOf = (verdict: import('paxos-tui').Verdict): string => verdict.progress.state;
    const run = simulate({ protocol: { nodes: 1, create: () => ({}) }, steps: 'run.ndjson' });
    const taken: number | undefined = run.steps?.taken;
    stateOf(run.verdict);
    stateOf({ holds: false, text: 'not run', violations: [], progress: { state: 'not judged', text: 'not run' } });`,
  'wrong-client': 'const node: ProtocolNode = { request: (id, _, client) => [{ answer: client.length, to: id }] };',
  'wrong-describe': 'const node: ProtocolNode = { describe: (message: string) => message };',
  'wrong-goal': 'const p: Protocol = { nodes: 1, create: () => ({}), goal: (nodes, quorum: number) => quorum > 1 };',
  'wrong-model': 'const p: Protocol = { nodes: 1, create: () => ({}), model: { create: () => 0, apply: () => 0 } };',
  'wrong-effect': 'simulate({ protocol: { nodes: 1, create: () => ({ start: () => [{ send: 1 }] }) } });',
  'wrong-state': `
    const { states } = simulate({ protocol: { nodes: 1, create: () => ({ votes: 0, start: () => [] }) } });
    const votes: string | undefined = states[0]?.votes;`,
};

test('only the wrong programs are refused', () => {
  const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'node_modules/paxos-tui'), { recursive: true });
  copyFileSync('src/library/paxos-tui.d.ts', join(folder, 'node_modules/paxos-tui/index.d.ts'));
  writeFileSync(join(folder, 'node_modules/paxos-tui/package.json'), '{ "types": "index.d.ts" }');
  const head = `import { simulate, type NodeHost, type Protocol, type ProtocolEffect, type ProtocolNode, type Run }
    from 'paxos-tui';`;
  for (const [name, text] of Object.entries(programs)) writeFileSync(join(folder, `${name}.mts`), head + text);
  const files = Object.keys(programs).map((name) => `${name}.mts`);
  const words = [resolve('node_modules/typescript/bin/tsc'), '--strict', '--noEmit', '--module', 'nodenext', ...files];
  const { stdout } = spawnSync(process.execPath, words, { cwd: folder, encoding: 'utf8' });
  expect([...new Set(stdout.match(/^\S+(?=\(\d)/gm))], stdout).toEqual([
    'wrong-client.mts',
    'wrong-describe.mts',
    'wrong-effect.mts',
    'wrong-goal.mts',
    'wrong-model.mts',
    'wrong-state.mts',
  ]);
});
