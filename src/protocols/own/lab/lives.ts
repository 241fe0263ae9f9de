/**
 * Notices state that simulated nodes share, or keep through a crash, and real processes would not. A life is the steps
 * of one node from a start to the next crash. On a real process, it depends on nothing but its own inputs. So it must
 * come out the same in a fresh copy of the file, where the lives that ran before it and beside it have not run.
 */
import { nodeId } from '../../../paxos/ballot.js';
import { userCodeLimitMs } from '../../../paxos/user-error.js';
import type { StepRecord } from '../../../schema/trace.js';
import { NodeCopy } from '../check/node-copy.js';
import { assumptionsOf } from '../core/assumptions.js';
import type { UserProtocol } from '../core/user-protocol.js';
import { crashedMaxOf, type ProtocolFaults } from './protocol-faults.js';
import { type ProtocolRun, type ProtocolSetup, runInTurns, runProtocol } from './run-protocol.js';
import { type NamedInput, twoWaysText } from './two-ways-words.js';

export type Life = readonly StepRecord[];

/** `effect` is what the copy has done in place of the recorded effect, if anything. */
export type LifeDifference = { readonly text: string; readonly effect: string | null };

type Setup = Omit<ProtocolSetup, 'seed'>;

/** Turns bring rivals, who show a shared promise or ballot. */
const turnSeeds = [1, 2, 3];
const restartGapMs = 100;

/** Does a few fixed runs. Returns the lives of each: the last node first, and of each node the last life first. */
export function sampleLives(setup: Setup): readonly Life[] {
  const runs = [
    runProtocol({ ...setup, seed: 1, endsWithWork: true }, restartsOf(setup.protocol)),
    ...turnSeeds.map((seed) => runInTurns({ ...setup, seed })),
  ];
  return runs.flatMap((run) => livesOf(run, setup.protocol));
}

/** Restarts one node after the other, as far as the protocol's assumptions allow. */
function restartsOf(protocol: UserProtocol): ProtocolFaults {
  const assumptions = assumptionsOf(protocol);
  const count = assumptions.noRestarts ? 0 : crashedMaxOf(assumptions, protocol.nodes);
  return {
    rules: [],
    events: Array.from({ length: count }, (_, id) => ({
      atMs: (id + 1) * restartGapMs,
      action: { type: 'restart', node: nodeId(id), wipe: false },
    })),
  };
}

function livesOf({ records }: ProtocolRun, { nodes }: UserProtocol): readonly Life[] {
  const steps = records
    .filter((record) => record.kind === 'step')
    .filter(({ node }) => node < nodes)
    .sort((a, b) => b.node - a.node || b.incarnation - a.incarnation);
  return [...Map.groupBy(steps, ({ node, incarnation }) => `${node} ${incarnation}`).values()];
}

/** Returns the first step that comes out differently, or does not end. It goes on, for the caller to see all readings. */
export function repeatLives({ protocol, watchdog }: Setup, lives: readonly Life[]): LifeDifference | null {
  const steps = lives.flatMap((life) => life.map((step) => ({ life, step })));
  let index = 0;
  let copy: NodeCopy | undefined;
  let difference: LifeDifference | null = null;
  const advance = (): boolean => {
    const { life, step } = steps[index] ?? {};
    if (life === undefined || step === undefined) return false;
    if (step === life[0]) copy = new NodeCopy(protocol, step.node);
    const finding = copy?.repeat(step);
    if (finding?.type === 'not-deterministic') difference ??= differenceAt(life, step, finding.copy);
    index++;
    return true;
  };
  watchdog(advance, userCodeLimitMs, () => {});
  const unfinished = steps[index];
  return difference ?? (unfinished === undefined ? null : differenceAt(unfinished.life, unfinished.step, null));
}

const differenceAt = (life: Life, step: StepRecord, effect: string | null): LifeDifference => ({
  text: twoWaysText(step.node, namedInputOf(life, step)),
  effect,
});

function namedInputOf(life: Life, { input }: StepRecord): NamedInput {
  if (input.type === 'message' && input.message.type === 'json') return { type: 'message', body: input.message.body };
  if (input.type !== 'timer' || input.timer.type !== 'lane-due') return { type: 'start' };
  const { lane } = input.timer;
  const timers = life.flatMap(({ effects }) => effects.filter((effect) => effect.type === 'timer-named'));
  return { type: 'timer', name: timers.find((timer) => timer.lane === lane)?.name ?? '' };
}
