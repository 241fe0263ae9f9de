/** The five presets with which the home screen begins, and the things to try in these and others. */
import { isScripted, type Preset } from '../../schema/preset.js';
import type { TryPlan } from '../../tui/state/tries.js';
import { quotedUnlessNumber } from '../../views/words/words.js';
import * as decrees from './decree-tries.js';
import { presetSummaries } from './preset-summaries.js';
import * as slots from './slot-tries.js';
import {
  acceptsOf,
  killOf,
  loneVoteLine,
  otherDropsOf,
  deadOf,
  deliveryLine,
  hasTyped,
  hasVotes,
  lineNaming,
  lineOf,
  pausedLine,
  proposalWithout,
  restartedOf,
  restartLine,
  runningOf,
  stepToDeliver,
  stepToRun,
  stepToUse,
} from './try-steps.js';

type TriedPreset = {
  readonly name: string;
  /** For the home screen: the first three lines, as they read for a user who takes every suggestion. */
  readonly thingsToTry: readonly string[];
  readonly tryPlan: TryPlan;
};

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

/** Without a disk, a restarted acceptor or replica may not vote again. */
const mayRestartVoters =
  (fits: Fit): Fit =>
  (preset) =>
    fits(preset) && preset.storage !== 'memory';

const mayOrphanVote = mayHandleAccepts(mayRestartVoters(isStoreOfThree));

export const mainPresets: readonly (TriedPreset & { readonly summary: string })[] = [
  {
    name: 'run',
    summary: presetSummaries.run,
    thingsToTry: [
      'Propose a value (p), and watch both phases.',
      'Select a1, kill it (X), and propose (p): nothing is decided.',
      'Select a1, restart it (r): the value that waits is decided.',
    ],
    tryPlan: {
      fits: isUndisturbed,
      things: [
        {
          text: (now, start) =>
            lineOf([!decrees.isNewValueWaiting(now, start) && 'propose a value (p)', 'watch both phases']),
          needs: stepToRun,
          isDone: decrees.isNewValueSettled,
        },
        { ...decrees.blockValue, fits: mayRestartVoters(isA1Alone) },
        { ...decrees.unblockValue, fits: mayRestartVoters(isA1Alone) },
        {
          text: (now, start) => pausedLine(now, decrees.proposalOf('', now, start), 'until a1 has voted'),
          fits: mayRestartVoters(isA1Alone),
          needs: (now, start) => stepToUse(now, start) ?? decrees.stepToNewValue(now, start),
          isDone: (now, start) => now.isPaused && decrees.isNewValueWaiting(now, start) && hasVotes(now),
        },
        {
          text(now, start) {
            const [dead] = deadOf('acceptor', now, start);
            if (dead !== undefined) return restartLine(dead, 'its disk keeps the vote');
            return restartedOf('acceptor', now, start).length > 0
              ? lineOf([now.isPaused && 'go on (Z)'], "a1's disk has kept the vote")
              : 'Select a1, kill it (X), restart (r): its disk keeps the vote.';
          },
          fits: mayRestartVoters(isA1Alone),
          needs: (now, start) => stepToUse(now, start, { acceptor: 0, proposer: 0, learner: 0, client: 0 }),
          setUp: (now, start) => (hasVotes(now) ? null : decrees.stepToVote(now, start)),
          showsBlockade: decrees.hasBlockers,
          lasts: decrees.isSameDecree,
          isDone: (now, start) =>
            !now.isPaused &&
            restartedOf('acceptor', now, start).some((node) => node.processState === 'up' && !node.mustAbstain),
        },
      ],
    },
  },
  {
    name: 'run2',
    summary: presetSummaries.run2,
    thingsToTry: [
      'Once decided, open a decree (d): rival ballots, one value.',
      'Pause (Z), propose tea (p), step (Right) until phase 2 begins.',
      'Deliver the accept to a5: Down from p0 until selected, Enter.',
    ],
    tryPlan: {
      fits: isUndisturbed,
      things: [
        {
          text: (now, start) =>
            lineOf(
              [!decrees.isNewDecreeOpen(now, start) && 'once decided, open a decree (d)'],
              'rival ballots, one value',
            ),
          fits: hasRivals,
          needs: (now, start) => stepToRun(now, start, { proposer: 2, client: 2 }),
          isDone: (now, start) =>
            decrees.isNewDecreeDecided(now, start) && now.typedValue === null && runningOf('proposer', now).length > 1,
        },
        {
          ...decrees.reachAccepts('tea', 'until phase 2 begins', { proposer: 2 }),
          fits: mayHandleAccepts(hasA3ToA5),
        },
        {
          ...decrees.handleAccepts('tea', { proposer: 2 }),
          text: deliveryLine,
          fits: mayHandleAccepts(hasA3ToA5),
          isDone: hasVotes,
        },
        {
          ...decrees.handleAccepts('tea', { proposer: 2 }, stepToDeliver),
          text: (now) => (otherDropsOf(now) === false ? loneVoteLine(now) : lineOf([otherDropsOf(now)])),
          fits: mayHandleAccepts(hasA3ToA5),
          isDone: (now) => acceptsOf(now).receivers.length === 0,
        },
        {
          ...decrees.handleAccepts('tea', { proposer: 2 }, decrees.stepToLoneVote),
          text: decrees.adoptionKillsLine,
          fits: mayHandleAccepts(hasA3ToA5),
          needs: decrees.stepToKeepVote,
          isDone: (now, start) =>
            decrees.victimsForAdoption(now).length === 0 && decrees.stepToKeepVote(now, start) === null,
        },
        {
          text(now, start) {
            const vote = decrees.votedValueOf(start);
            const deeds = [
              !hasTyped(now, start) && `propose ${vote === 'milk' ? 'tea' : 'milk'} (p)`,
              now.isPaused && 'go on (Z)',
            ];
            return lineNaming(vote, (named) => lineOf(deeds, `proposers must adopt ${named}`));
          },
          fits: mayHandleAccepts(hasA3ToA5),
          needs: decrees.stepToKeepVote,
          setUp: (now, start) =>
            decrees.stepToAccepts('tea', { proposer: 2 }, now, start) ??
            decrees.stepToLoneVote(now) ??
            killOf(decrees.victimsForAdoption(now)[0]),
          lasts: (now, start) =>
            decrees.isSameDecree(now, start) &&
            now.chosenProposal === null &&
            (!now.isPaused || decrees.hasRivalBallots(now) || decrees.victimsForAdoption(now).length === 0),
          isDone: (now, start) => hasTyped(now, start) && now.chosenProposal?.value === decrees.votedValueOf(start),
          isMissed: (now, start) => !hasTyped(now, start) && acceptsOf(now).voters.length > 1,
        },
        {
          text(now, start) {
            if (now.lossRatio === 0) return 'Set 30% loss (L 30), and open a decree (d): still one value.';
            const opening = !decrees.isNewDecreeOpen(now, start) && 'with this loss, open a decree (d)';
            return lineOf([opening], 'still one value');
          },
          needs: stepToRun,
          hasItsFaults: ({ lossRatio }) => lossRatio > 0,
          isDone: decrees.isNewDecreeDecided,
        },
      ],
    },
  },
  {
    name: 'run3',
    summary: presetSummaries.run3,
    thingsToTry: [
      'Select a1, kill it (X), and propose (p): two votes suffice.',
      'Select a2, kill it (X), and propose (p): nothing is decided.',
      'Select a2, restart it (r): the value that waits is decided.',
    ],
    tryPlan: {
      fits: isUndisturbed,
      things: [
        {
          text(now, start) {
            const isWaiting = decrees.isNewValueWaiting(now, start);
            return proposalWithout(
              { dead: deadOf('acceptor', now, start), victim: 'a1', isWaiting },
              'two votes suffice',
            );
          },
          fits: hasA1ToA3,
          needs: stepToRun,
          isDone: (now, start) =>
            decrees.isNewValueSettled(now, start) &&
            deadOf('acceptor', now, start).some(({ acceptedProposal }) => acceptedProposal === null),
        },
        { ...decrees.blockValue, fits: mayRestartVoters(hasA1ToA3) },
        { ...decrees.unblockValue, fits: mayRestartVoters(hasA1ToA3) },
        { ...decrees.reachAccepts('', 'until p0 is in phase 2'), fits: mayHandleAccepts(hasA1ToA3) },
        {
          ...decrees.handleAccepts(''),
          text: decrees.oneVoteLine,
          fits: mayHandleAccepts(hasA1ToA3),
          isDone: (now) => decrees.stepToOneVote(now) === null,
        },
        {
          text: (now) => lineOf([now.isPaused && 'go on (Z)'], 'one vote is no quorum, so p0 resends the accept'),
          fits: mayHandleAccepts(hasA1ToA3),
          needs: stepToUse,
          setUp: (now, start) => decrees.stepToAccepts('', {}, now, start) ?? decrees.stepToOneVote(now),
          lasts: (now, start) => decrees.isSameDecree(now, start) && decrees.mayBeDecided(now),
          isDone: (now) => !now.isPaused && now.chosenProposal !== null,
        },
      ],
    },
  },
  {
    name: 'multicast',
    summary: presetSummaries.multicast,
    thingsToTry: [
      'Propose (p): both learners put it in the same place.',
      'Select the LEADER, and kill it (X): the standby leads.',
      'Select l2, kill it (X), and propose (p): only l1 learns.',
    ],
    tryPlan: {
      fits: isUndisturbed,
      things: [
        {
          text(now, start) {
            const isProposed = slots.isNewValueUnplaced(now, start) || slots.isNewCommandPlaced(now, start);
            return lineOf([!isProposed && 'propose (p)'], 'both learners put it in the same place');
          },
          fits: hasTwoLearners,
          needs: (now, start) => stepToRun(now, start, { learner: 2 }),
          isDone: (now, start) => slots.isNewCommandPlaced(now, start) && slots.caughtUpOf('learner', now).length === 2,
        },
        { ...slots.replaceLeader('proposer', 'the standby leads'), fits: hasStandby },
        {
          text(now, start) {
            const [left] = runningOf('learner', now);
            const isWaiting = slots.isNewValueUnplaced(now, start);
            return proposalWithout(
              { dead: deadOf('learner', now, start), victim: 'l2', isWaiting },
              `only ${left?.label} learns`,
            );
          },
          fits: hasTwoLearners,
          needs: stepToRun,
          isDone: (now, start) =>
            slots.isNewCommandPlaced(now, start) &&
            runningOf('learner', now).length === 1 &&
            slots.leftBehindOf('learner', now, start).length === 1,
        },
        { ...slots.catchUp('learner', 'propose (p)', 'it catches up, in the same order'), fits: hasTwoLearners },
      ],
    },
  },
  {
    name: 'replicas',
    summary: presetSummaries.replicas,
    thingsToTry: [
      'Propose "put B 1" (p). When it is answered, propose "get B".',
      'Select the LEADER, and kill it (X): another one is elected.',
      'Propose "put B 2" (p): two of three replicas are enough.',
    ],
    tryPlan: {
      fits: isUndisturbed,
      things: [
        {
          text: slots.putAndGetLine,
          fits: isStore,
          needs: stepToRun,
          isDone: slots.isOwnValueRead,
        },
        { ...slots.replaceLeader('replica', 'another one is elected'), fits: survivesLeader },
        {
          text: (now, start) =>
            lineOf(
              [!slots.isNewCommandWaiting(now, start) && 'propose "put B 2" (p)'],
              'two of three replicas are enough',
            ),
          fits: isStoreOfThree,
          needs: stepToRun,
          setUp: (now, start) => slots.stepToKill('replica', now, start),
          isDone: (now, start) => slots.isNewCommandAnswered(now, start) && deadOf('replica', now, start).length > 0,
        },
        {
          ...slots.catchUp('replica', 'propose "put B 2" (p)', 'it catches up as a follower'),
          fits: mayRestartVoters(survivesLeader),
        },
        {
          text: (now, start) =>
            pausedLine(now, !slots.isNewWriteWaiting(now, start) && slots.lastProposal, 'to its accepts'),
          fits: mayOrphanVote,
          needs: slots.stepToNewWrite,
          isDone: (now, start) => now.isPaused && slots.isNewWriteWaiting(now, start) && slots.isAtAccepts(now),
        },
        { ...slots.handleSlotAccepts(), text: deliveryLine, fits: mayOrphanVote, isDone: hasVotes },
        {
          ...slots.handleSlotAccepts(stepToDeliver),
          text: slots.orphanVoteLine,
          fits: mayOrphanVote,
          isDone: (now) => slots.stepToOrphanVote(now) === null,
        },
        {
          text: ({ isPaused }, { command }) =>
            lineNaming(command?.operation ?? '', (named) =>
              lineOf([isPaused && 'go on (Z)'], `the next leader finds ${quotedUnlessNumber(named)}; it survives`),
            ),
          fits: mayOrphanVote,
          needs: stepToUse,
          setUp: (now, start) =>
            slots.stepToSlotAccepts(now, start) ?? stepToDeliver(now) ?? slots.stepToOrphanVote(now),
          lasts: () => true,
          isDone: ({ isPaused, logView }, { command }) =>
            !isPaused && (logView?.lastDecidedSlot ?? -1) >= (command?.slot ?? Infinity),
        },
      ],
    },
  },
];

export const presetsWithTries: readonly TriedPreset[] = [
  ...mainPresets,
  {
    name: 'slow-followers',
    thingsToTry: [
      "Watch c3: r2's disk gets slow, but r0 and r1 decide alone.",
      'Propose "put B 1" (p): with r1 slow too, it waits for a disk.',
      'Type ":slow-disk r1 0", and propose "put B 2" (p): fast again.',
    ],
    tryPlan: {
      fits: (preset) => isStoreOfThree(preset) && preset.clients.length === 2,
      things: [
        {
          text: () => "Watch c3: r2's disk gets slow, but r0 and r1 decide alone.",
          needs: (now, start) => stepToRun(now, start, { replica: 3, client: 2 }),
          // The plan slows r1 last. If the user has ended that fault, the end of c3's six writes tells the time.
          isDone: (now) => slots.slowOf(now).some(({ label }) => label === 'r1') || now.requests.answered >= 6,
        },
        {
          text: (now, start) =>
            lineOf(
              [!slots.isNewWriteWaiting(now, start) && 'propose "put B 1" (p)'],
              'with r1 slow too, it waits for a disk',
            ),
          needs: (now, start) => stepToRun(now, start, { replica: 3 }),
          setUp: (now) => slots.stepToSlow('r2', now) ?? slots.stepToSlow('r1', now),
          isDone: slots.isNewWriteAnswered,
        },
        {
          text: (now) => lineOf([...slots.stepsToFastWrites(now).slice(-1), 'propose "put B 2" (p)'], 'fast again'),
          needs: (now, start) => stepToRun(now, start) ?? slots.stepsToFastWrites(now).at(-2) ?? null,
          hasItsFaults: (now) => slots.stepsToFastWrites(now).length === 0,
          isDone: slots.isNewWriteAnswered,
        },
        {
          text(now, start) {
            const slow = slots.slowOf(now).at(-1);
            const victim = runningOf('replica', now).find((node) => node !== slow && !node.isLeader)?.label;
            const isWaiting = slots.isNewWriteWaiting(now, start);
            const dead = deadOf('replica', now, start);
            return proposalWithout({ dead, victim, isWaiting }, `it waits for ${slow?.label}`, 'propose "put B 3"');
          },
          needs: stepToRun,
          setUp: (now) =>
            slots.slowOf(now).length > 0
              ? null
              : slots.stepToSlow(runningOf('replica', now).at(-1)?.label ?? 'r2', now),
          hasItsFaults: (now, start) => deadOf('replica', now, start).length === 1,
          isDone: slots.isNewWriteAnswered,
        },
      ],
    },
  },
];
