/** The five presets with which the home screen and the help begin, and the things to try in these and others. */
import type { Proposal } from '../../paxos/ballot.js';
import { isScripted, type Preset } from '../../schema/preset.js';
import { type TryPlan, type TryStart, typedKeyOf } from '../../tui/state/tries.js';
import { type ClusterView, hasLostVote, isAlive, type NodeView } from '../../views/trace/node-view.js';

type MainPreset = { readonly name: string; readonly summary: string; readonly tryPlan: TryPlan };

type Fit = (preset: Preset) => boolean;

/** A fault that `--set` has planned would cross what the user is told to expect. */
const isUndisturbed: Fit = (preset) => !isScripted(preset) && preset.clients.length > 0;

const hasAcceptors =
  (ids: string): Fit =>
  ({ configuration }) =>
    configuration.acceptors.join(' ') === ids;
const isA1Alone = hasAcceptors('1');
const hasA1ToA3 = hasAcceptors('1 2 3');
const hasA3ToA5 = hasAcceptors('3 4 5');

const hasRivals: Fit = ({ configuration, clients }) => configuration.proposers.length > 1 && clients.length > 1;

const hasQuorum: Fit = ({ configuration: { log } }) => log !== undefined && log.members.length >= log.quorums.phase1;
const hasTwoLearners: Fit = (preset) => hasQuorum(preset) && preset.configuration.learners.length === 2;
const hasStandby: Fit = (preset) => hasQuorum(preset) && preset.configuration.proposers.length > 1;

const isStore: Fit = ({ configuration }) => configuration.log?.app === 'kv';
const survivesLeader: Fit = ({ configuration: { log } }) =>
  log !== undefined && log.members.length > Math.max(log.quorums.phase1, log.quorums.phase2);
const isStoreOfThree: Fit = (preset) =>
  isStore(preset) && survivesLeader(preset) && preset.configuration.log?.members.length === 3;

/** The user cannot deliver or drop a message that the network has lost. */
const mayHandleAccepts =
  (fits: Fit): Fit =>
  (preset) =>
    fits(preset) && preset.rules.length === 0;

export const mainPresets: readonly MainPreset[] = [
  {
    name: 'run',
    summary: 'the smallest cluster',
    tryPlan: {
      fits: isUndisturbed,
      things: [
        { text: 'Propose a value (p), and watch both phases', isDone: isNewValueSettled },
        {
          text: 'Go Down to a1, kill it (X), and propose (p)',
          result: { text: 'nothing is decided', isDue: () => true },
          fits: isA1Alone,
          isDone: (now, start) => isDown(now, 'a1') && isNewValueIn('preparing', now, start),
        },
        {
          text: 'Restart a1 (r)',
          result: {
            text: 'the value that waits is decided',
            isDue: (now) => now.typedValue !== null && lacksAtMost(now, ['a1']),
          },
          fits: isA1Alone,
          isDone: (now) => isRestarted(now, 'a1') && isValueSettled(now),
        },
        {
          text: 'Pause (Z), propose (p), and step (Right) until a1 has voted',
          fits: isA1Alone,
          isDone: (now, start) => now.isPaused && isNewValueIn('accepting', now, start) && hasVoted(now, 'a1'),
        },
        {
          text: 'Kill a1 (X), restart it (r), and go on (Z)',
          result: {
            text: 'its disk keeps the vote',
            isDue: (now) => now.preset?.storage !== 'memory' && lacksAtMost(now, ['a1']),
          },
          fits: isA1Alone,
          isDone: (now, start) =>
            !now.isPaused &&
            hasVoted(now, 'a1') &&
            isNode(now, 'a1', ({ node, incarnation }) => incarnation > (start.incarnations.get(node) ?? 0)),
        },
      ],
    },
  },
  {
    name: 'run2',
    summary: 'three proposers compete',
    tryPlan: {
      fits: isUndisturbed,
      things: [
        {
          text: 'After the decision, open a decree (d)',
          result: { text: 'rival ballots, but one value', isDue: (now) => lacksAtMost(now) },
          fits: hasRivals,
          isDone: (now, start) => now.decree > start.decree && now.chosenProposal !== null && now.typedValue === null,
        },
        {
          text: 'Pause (Z), propose tea (p), and step (Right) until phase 2 begins',
          fits: mayHandleAccepts(hasA3ToA5),
          isDone: (now, start) => now.isPaused && isNewValueIn('accepting', now, start),
        },
        {
          text: 'Go Down to the accept for a3, and deliver it (Enter)',
          fits: mayHandleAccepts(hasA3ToA5),
          isDone: (now) => votersOf(now) === 'a3',
          isMissed: hasOtherVoteThanOfA3,
        },
        {
          text: 'Drop the other two accepts (Backspace, twice)',
          fits: mayHandleAccepts(hasA3ToA5),
          isDone: (now) => votersOf(now) === 'a3' && !isAcceptOnItsWay(now),
          isMissed: hasOtherVoteThanOfA3,
        },
        {
          text: 'Kill their proposer (X). Then go Down to a5, and kill it too',
          fits: mayHandleAccepts(hasA3ToA5),
          isDone: (now) =>
            isDown(now, 'a5') && isNode(now, 'a3', ({ acceptedProposal }) => isOfDeadProposer(acceptedProposal, now)),
        },
        {
          text: 'Propose milk (p), and go on (Z)',
          result: {
            text: 'the next proposer must adopt tea',
            isDue: (now) =>
              isDown(now, 'a5') &&
              isNode(now, 'a3', ({ acceptedProposal }) => acceptedProposal?.value === 'tea') &&
              lacksAtMost(now, ['a5', 'proposer']),
          },
          fits: mayHandleAccepts(hasA3ToA5),
          isDone: (now, start) => hasTyped(now, start) && now.typedValue?.outcome?.lostReason?.kind === 'adopted',
        },
        {
          text: 'Lose 30% of all messages (L 30), open a decree (d)',
          result: { text: 'still one value', isDue: (now) => lacksAtMost(now, ['acceptor', 'proposer']) },
          isDone: (now, start) => now.lossRatio > 0 && now.decree > start.decree && now.chosenProposal !== null,
        },
      ],
    },
  },
  {
    name: 'run3',
    summary: 'four clients, one winner',
    tryPlan: {
      fits: isUndisturbed,
      things: [
        {
          text: 'Go Down to a1, kill it (X), and propose (p)',
          result: { text: 'two votes suffice', isDue: (now) => lacksAtMost(now, ['a1']) },
          fits: hasA1ToA3,
          isDone: (now, start) => isDown(now, 'a1') && !hasVoted(now, 'a1') && isNewValueSettled(now, start),
        },
        {
          text: 'Select a2, kill it too (X), and propose (p)',
          result: { text: 'nothing is decided', isDue: (now) => isDown(now, 'a1') },
          fits: hasA1ToA3,
          isDone: (now, start) => isDown(now, 'a1') && isDown(now, 'a2') && isNewValueIn('preparing', now, start),
        },
        {
          text: 'Restart a2 (r)',
          result: {
            text: 'the value that waits is decided',
            isDue: (now) => now.typedValue !== null && lacksAtMost(now, ['a1', 'a2']),
          },
          fits: hasA1ToA3,
          isDone: (now) => isRestarted(now, 'a2') && isValueSettled(now),
        },
        {
          text: 'Pause (Z), propose (p), and step (Right) until p0 is in phase 2',
          fits: mayHandleAccepts(hasA1ToA3),
          isDone: (now, start) => now.isPaused && isNewValueIn('accepting', now, start),
        },
        {
          text: 'Go Up to the accept for a2, drop it (Backspace), and step (Right)',
          fits: mayHandleAccepts(hasA1ToA3),
          isDone: (now) => now.isPaused && votersOf(now) === 'a3' && !isAcceptOnItsWay(now),
          isMissed: hasOtherVoteThanOfA3,
        },
        {
          text: 'Go on (Z)',
          result: {
            text: 'one vote is no quorum, so p0 sends the accept again',
            isDue: (now) => now.typedValue !== null && hasVoted(now, 'a3') && lacksAtMost(now, ['a1']),
          },
          fits: mayHandleAccepts(hasA1ToA3),
          isDone: (now) => !now.isPaused && isValueSettled(now),
        },
      ],
    },
  },
  {
    name: 'multicast',
    summary: 'atomic broadcast',
    tryPlan: {
      fits: isUndisturbed,
      things: [
        {
          text: 'Propose (p)',
          result: { text: 'both learners put it in the same place', isDue: (now) => lacksAtMost(now) },
          fits: hasTwoLearners,
          isDone: (now, start) => isNewCommandPlaced(now, start) && hasAllValues(now, 'l1') && hasAllValues(now, 'l2'),
        },
        {
          text: 'Select the LEADER (Up, Down), kill it (X)',
          result: { text: 'the standby leads', isDue: lacksOnlyOldLeader },
          fits: hasStandby,
          isDone: isLeaderReplaced,
        },
        {
          text: 'Go Down to l2, kill it (X), and propose (p)',
          result: { text: 'only l1 learns', isDue: (now) => lacksAtMost(now, ['l2', ...spareProposer(now)]) },
          fits: hasTwoLearners,
          isDone: (now, start) => isDown(now, 'l2') && isNewCommandPlaced(now, start) && !hasAllValues(now, 'l2'),
        },
        {
          text: 'Restart l2 (r)',
          result: {
            text: 'it catches up, in the same order',
            isDue: (now) => lacksAtMost(now, ['l2', ...spareProposer(now)]),
          },
          fits: hasTwoLearners,
          isDone: (now) => isRestarted(now, 'l2') && hasAllValues(now, 'l2'),
        },
      ],
    },
  },
  {
    name: 'replicas',
    summary: 'a key-value store',
    tryPlan: {
      fits: isUndisturbed,
      things: [
        {
          text: 'Propose "put B 1" (p). When it is answered, propose "get B"',
          fits: isStore,
          isDone: (now, start) => answerTo('get B', now, start) === '1',
        },
        {
          text: 'Select the LEADER (Up, Down), kill it (X)',
          result: { text: 'another one is elected', isDue: lacksOnlyOldLeader },
          fits: survivesLeader,
          isDone: isLeaderReplaced,
        },
        {
          text: 'Propose "put B 2" (p)',
          result: { text: 'two of three replicas are enough', isDue: (now) => lacksAtMost(now, ['replica']) },
          fits: isStoreOfThree,
          isDone: (now, start) => answerTo('put B 2', now, start) !== null && !nodesOf(now).every(isAlive),
        },
        {
          text: 'Restart the old leader (r)',
          result: { text: 'it catches up as a follower', isDue: (now) => lacksAtMost(now, ['replica']) },
          fits: survivesLeader,
          isDone: (now) =>
            nodesOf(now).some(
              ({ incarnation, replica }) =>
                incarnation > 1 &&
                replica?.state === 'following' &&
                replica.lastAppliedSlot === now.logView?.lastDecidedSlot,
            ),
        },
        {
          text: 'Pause (Z), propose "put B 3" (p), step (Right) until accepts wait',
          fits: mayHandleAccepts(isStoreOfThree),
          isDone: (now, start) => now.isPaused && hasTyped(now, start) && isAcceptOnItsWay(now),
        },
        {
          text: 'Select one of the accepts (Up, Down), and deliver it (Enter)',
          fits: mayHandleAccepts(isStoreOfThree),
          isDone: (now) => now.isPaused && followersWithVote(now) === 1,
          isMissed: (now) => followersWithVote(now) > 1,
        },
        {
          text: 'Drop the other accept (Backspace), and kill the LEADER (X)',
          fits: mayHandleAccepts(isStoreOfThree),
          isMissed: (now) => followersWithVote(now) > 1,
          isDone: (now, { leader }) =>
            followersWithVote(now) === 1 &&
            !isAcceptOnItsWay(now) &&
            nodesOf(now).some((node) => node.node === leader && !isAlive(node)),
        },
        {
          text: 'Go on (Z)',
          result: {
            text: 'the next leader finds the vote, and "put B 3" survives',
            isDue: (now) => now.typedCommand?.operation === 'put B 3' && lacksAtMost(now, ['replica']),
          },
          fits: mayHandleAccepts(isStoreOfThree),
          isDone: ({ isPaused, typedCommand }) =>
            !isPaused && typedCommand?.operation === 'put B 3' && typedCommand.isDecided,
        },
      ],
    },
  },
];

export const presetsWithTries: readonly Pick<MainPreset, 'name' | 'tryPlan'>[] = [
  ...mainPresets,
  {
    name: 'slow-followers',
    tryPlan: {
      fits: (preset) => isStoreOfThree(preset) && preset.clients.length === 2,
      things: [
        {
          text: 'Watch c3',
          result: { text: "r2's disk gets slow, but r0 and r1 decide without it", isDue: (now) => lacksAtMost(now) },
          isDone: (now) => slowDisksOf(now) === 'r1 r2',
        },
        {
          text: 'Propose "put B 1" (p)',
          result: {
            text: 'with r1 slow too, it waits for a disk',
            isDue: (now) => slowDisksOf(now) === 'r1 r2' && lacksAtMost(now),
          },
          isDone: (now, start) => slowDisksOf(now) === 'r1 r2' && answerTo('put B 1', now, start) !== null,
        },
        {
          text: 'Type ":slow-disk r1 0", and propose "put B 2" (p)',
          result: { text: 'fast again', isDue: (now) => !hasSlowDisk(now, 'r0') && lacksAtMost(now) },
          isDone: (now, start) => slowDisksOf(now) === 'r2' && answerTo('put B 2', now, start) !== null,
        },
        {
          text: 'Go Down to r1, kill it (X), propose "put B 3" (p)',
          result: { text: 'it waits for r2', isDue: (now) => hasSlowDisk(now, 'r2') && lacksAtMost(now, ['r1']) },
          isDone: (now, start) => isDown(now, 'r1') && answerTo('put B 3', now, start) !== null,
        },
      ],
    },
  },
];

const nodesOf = ({ nodes }: ClusterView): readonly NodeView[] => [...nodes.values()];

const isNode = (now: ClusterView, label: string, holds: (node: NodeView) => boolean): boolean =>
  nodesOf(now).some((node) => node.label === label && holds(node));

const isDown = (now: ClusterView, label: string): boolean => isNode(now, label, (node) => !isAlive(node));

/**
 * Whether the cluster works, but for the nodes that may be down: one for each of these labels or roles. Lost messages
 * and slow disks only delay it.
 */
function lacksAtMost(now: ClusterView, names: readonly string[] = []): boolean {
  const { rules = [], groups = [] } = now.faultSettings ?? {};
  if (groups.length > 0 || rules.some(({ lossRatio, isHeld }) => lossRatio === 1 || isHeld)) return false;
  const isImpaired = (node: NodeView): boolean =>
    hasLostVote(node, now) || Object.keys(node.nodeFaults).some((name) => name !== 'slow-disk');
  if (nodesOf(now).some(isImpaired)) return false;
  const halted = nodesOf(now).filter(({ processState }) => !['up', 'starting', 'later'].includes(processState));
  const excused = names.map((name) => halted.find(({ label, roles }) => label === name || roles[0] === name));
  return halted.every((node) => excused.includes(node));
}

function lacksOnlyOldLeader(now: ClusterView, { leader }: TryStart): boolean {
  return lacksAtMost(
    now,
    nodesOf(now).flatMap(({ node, label }) => (node === leader ? label : [])),
  );
}

const spareProposer = ({ preset }: ClusterView): readonly string[] =>
  preset !== null && hasStandby(preset) ? ['proposer'] : [];

const isRestarted = (now: ClusterView, label: string): boolean =>
  isNode(now, label, ({ processState, incarnation }) => processState === 'up' && incarnation > 1);

const hasVoted = (now: ClusterView, label: string): boolean =>
  isNode(now, label, ({ acceptedProposal }) => acceptedProposal !== null);

/** The labels of the acceptors that have voted in the current decree. */
const votersOf = (now: ClusterView): string =>
  nodesOf(now)
    .flatMap(({ label, acceptedProposal }) => (acceptedProposal === null ? [] : label))
    .join(' ');

const slowDisksOf = (now: ClusterView): string =>
  nodesOf(now)
    .flatMap(({ label, nodeFaults }) => (nodeFaults['slow-disk'] === undefined ? [] : label))
    .join(' ');

const hasSlowDisk = (now: ClusterView, label: string): boolean =>
  isNode(now, label, ({ nodeFaults }) => nodeFaults['slow-disk'] !== undefined);

function hasOtherVoteThanOfA3(now: ClusterView): boolean {
  return !['', 'a3'].includes(votersOf(now));
}

const isOfDeadProposer = (vote: Proposal | null, now: ClusterView): boolean =>
  nodesOf(now).some((node) => node.node === vote?.ballot.node && !isAlive(node));

const isAcceptOnItsWay = ({ activity }: ClusterView): boolean =>
  [...(activity?.flights() ?? [])].some(
    ({ message, copies }) => copies > 0 && (message.type === 'accept' || message.type === 'slot-accept'),
  );

/** The number of followers that have voted in the slot of the typed command. */
const followersWithVote = (now: ClusterView): number =>
  nodesOf(now).filter(
    (node) =>
      isAlive(node) && node.replica?.state === 'following' && node.replica.lastAcceptedSlot === now.typedCommand?.slot,
  ).length;

const hasAllValues = (now: ClusterView, label: string): boolean =>
  isNode(now, label, ({ node }) => now.learnedValues?.linesLearnedBy(node) === now.learnedValues?.orderedLineCount);

const hasTyped = (now: ClusterView, start: TryStart): boolean => typedKeyOf(now) !== start.typed;

const isValueSettled = ({ typedValue }: ClusterView): boolean => typedValue !== null && typedValue.outcome !== null;

function isNewValueSettled(now: ClusterView, start: TryStart): boolean {
  return hasTyped(now, start) && isValueSettled(now);
}

const isNewValueIn = (phase: 'preparing' | 'accepting', now: ClusterView, start: TryStart): boolean =>
  hasTyped(now, start) && now.typedValue?.outcome === null && nodesOf(now).some((node) => node.ballotPhase === phase);

const isNewCommandPlaced = (now: ClusterView, start: TryStart): boolean =>
  hasTyped(now, start) && (now.typedCommand?.place ?? null) !== null;

const answerTo = (operation: string, now: ClusterView, start: TryStart): string | null =>
  hasTyped(now, start) && now.typedCommand?.operation === operation ? now.typedCommand.answer : null;

/** Whether another node leads, while one that could have led is down. */
function isLeaderReplaced(now: ClusterView, start: TryStart): boolean {
  const leader = now.leader === null || now.leader === start.leader ? undefined : now.nodes.get(now.leader);
  if (leader === undefined || !isAlive(leader)) return false;
  return nodesOf(now).some((node) => !isAlive(node) && node.roles[0] === leader.roles[0]);
}
