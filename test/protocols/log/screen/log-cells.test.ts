/**
 * The node table must match the replicas' actual state, in simulated runs with membership changes. The table is
 * computed from the trace alone, so this test looks inside the nodes to compare.
 */
// @module-tag slow
import { expect, test } from 'vitest';
import { seededRandom } from '../../../../src/faults/random.js';
import { noFault } from '../../../../src/faults/settings.js';
import { type NodeId, nodeId } from '../../../../src/paxos/ballot.js';
import { createMachine } from '../../../../src/protocols/machines.js';
import { type LogNode, logNodeFunctions } from '../../../../src/protocols/log/core/replica.js';
import type { LogSettings } from '../../../../src/paxos/settings/log-settings.js';
import { isDown, isUp } from '../../../../src/sim/world/nodes.js';
import type { RunFacts } from '../../../../src/tui/state/facts.js';
import { createClusterView } from '../../../../src/views/cluster/cluster-view.js';
import { appends, type Cluster, runToAnswers, startCluster } from '../lab/log-cluster.js';
import { logCellText } from '../../../../src/protocols/log/view/cells.js';
import { isFuzzing, testSeeds } from '../../../seeds.js';

const replicas = [1, 2, 3, 4, 5].map(nodeId);
const turns = 40;
const turnMs = 120;

/** A replica whose state can be read, and how many steps it took. */
type Open = { readonly node: LogNode; steps: number };

/** Creates state machines whose state the test can read. Their step counts show whether the trace has caught up. */
function openMachines(): { readonly open: Map<NodeId, Open>; readonly machines: typeof createMachine; top: number } {
  const open = new Map<NodeId, Open>();
  const its = {
    open,
    /** One above the highest decided slot that any replica has seen. */
    top: 0,
    machines: (options: Parameters<typeof createMachine>[0]) => {
      const { self, configuration, bugs = new Set() } = options;
      if (!replicas.includes(self)) return createMachine(options);
      const node = logNodeFunctions.create(self, configuration.log as LogSettings, bugs);
      const opened = { node, steps: 0 };
      open.set(self, opened);
      return {
        step: (input: Parameters<typeof logNodeFunctions.step>[1]) => {
          const effects = logNodeFunctions.step(node, input);
          const { decided, appliedBelow } = node.replica.learner;
          its.top = Math.max(its.top, appliedBelow, ...[...decided.keys()].map((slot) => slot + 1));
          opened.steps++;
          return effects;
        },
      };
    },
  };
  return its;
}

function disturb({ world }: Cluster, random: ReturnType<typeof seededRandom>): void {
  const drawn = (): NodeId => replicas[random.between(0, replicas.length - 1)] ?? nodeId(1);
  const node = drawn();
  const draw = random.between(0, 9);
  if (draw < 4) world.propose(nodeId(10), `members add ${node} remove ${drawn()}`, null);
  else if (draw === 4) world.propose(nodeId(10), `members add ${node}`, null);
  else if (draw === 5) world.propose(nodeId(10), `members remove ${node}`, null);
  else if (draw === 6) world.act({ type: 'partition', groups: [replicas.filter((one) => one !== node), [node]] });
  else if (draw === 7) world.act({ type: 'partition', groups: [] });
  else world.act(isDown(world.nodes, node) ? { type: 'restart', node, wipe: false } : { type: 'kill', node });
}

/** Returns the node's role in the newest configuration that applies to the next undecided slot. */
function roleOf(open: ReadonlyMap<NodeId, Open>, top: number, node: NodeId): 'member' | 'joining' | 'removed' {
  const known = [...open.values()].flatMap(({ node: { replica } }) => replica.membership?.configurations ?? []);
  const begun = known.filter(({ from }) => from <= top).sort((a, b) => b.number - a.number);
  const holds = ({ members }: (typeof known)[number]): boolean => members.some((member) => member.node === node);
  const [now] = begun;
  if (now === undefined || holds(now)) return 'member';
  const [newest = now] = known.toSorted((a, b) => b.number - a.number);
  return !holds(newest) && known.some(holds) ? 'removed' : 'joining';
}

test.each(testSeeds([1, 3, 4]))('the node table matches the replicas during membership changes (seed %i)', (seed) => {
  const its = openMachines();
  const cluster = startCluster({
    lanes: [appends(2, 400)],
    pauseMs: 30,
    log: { joiners: [nodeId(4), nodeId(5)], snapshotEvery: 1_000 },
    rules: [{ ...noFault, lossRatio: 0.05 }],
    machines: its.machines,
    seed,
  });
  const { world, records } = cluster;
  const random = seededRandom(seed);
  const view = createClusterView();
  const told = new Map<string, number>();
  let folded = 0;
  const fold = (): void => {
    for (; folded < records.length; folded++) {
      const record = records[folded];
      if (record === undefined) break;
      view.fold(record);
      if (record.kind !== 'step') continue;
      const start = `${record.node}.${record.incarnation}`;
      told.set(start, (told.get(start) ?? 0) + 1);
    }
  };
  const seen = new Set<string>();
  runToAnswers(cluster, 20);
  for (let turn = 0; turn < turns; turn++) {
    disturb(cluster, random);
    const sinceMs = world.nowMs();
    // A step that waits for a disk sync is not in the trace yet, so wait until all steps are reported.
    const isTold = (): boolean => {
      if (world.nowMs() < sinceMs + turnMs) return false;
      fold();
      return [...its.open].every(([node, { steps }]) => {
        const incarnation = world.nodes.byProcessKey.get(node)?.incarnation ?? 0;
        return !isUp(world.nodes, node) || told.get(`${node}.${incarnation}`) === steps;
      });
    };
    expect(world.runUntil(isTold, { atMs: sinceMs + 5_000, events: world.eventCount() + 1_000_000 })).toBe(true);
    const facts = { cluster: view } as unknown as RunFacts;
    for (const [node, { node: machine }] of its.open) {
      const row = view.nodes.get(node);
      if (!isUp(world.nodes, node) || row === undefined) continue;
      const { learner, acceptor, leader, leadership, scout } = machine.replica;
      const [applied, lag] = [learner.appliedBelow - 1, its.top - learner.appliedBelow];
      const role = roleOf(its.open, its.top, node);
      const isSlot = role === 'member' && applied >= 0;
      const cell = isSlot ? `${applied}${lag === 0 ? '' : ` lag ${lag}`}` : role;
      const shown = {
        cell: logCellText(row, facts),
        promised: row.promisedBallot,
        part: row.replica?.state,
      };
      expect({ turn, node, ...shown }).toEqual({
        turn,
        node,
        cell,
        promised: acceptor.promised,
        part:
          leader !== null
            ? 'leading'
            : scout !== null
              ? 'scouting'
              : leadership.leaderBallot !== null
                ? 'following'
                : 'idle',
      });
      seen.add(isSlot ? (lag === 0 ? 'level' : 'behind') : role);
    }
  }
  if (!isFuzzing) expect([...seen].sort()).toEqual(expect.arrayContaining(['behind', 'level', 'removed']));
});
