/** An acceptor's status reports, and catch-up: sending decisions to other nodes and requesting missing ones. */
import { maxSlot, type NodeId, type Proposal, type Slot, slotPlus } from '../../../paxos/ballot.js';
import { type Effect, persist, setTimer } from '../../../paxos/effect.js';
import type { BroadcastMessage, LogMessage } from '../../../paxos/message.js';
import { countFittingBatches } from '../../../paxos/encoding/command.js';
import {
  type Acceptor,
  advanceDecidedBelow,
  considerConfiguration,
  mayVoteNow,
  persistDecidedBelow,
  recordDecided,
} from './acceptor.js';
import { sendToGroup, type Configuration, isMember, isSameConfiguration, mayBeMember } from './configurations.js';
import { groupOf, idInGroup } from '../../../paxos/settings/groups.js';
import { broadcastTimerWaits, decisionMessagesMax, decisionsPerMessageMax, reportsWithoutLeaderMax } from './timing.js';
import { ignored } from '../../../paxos/recorded/ignored-reasons.js';

type AcceptorProbe = BroadcastMessage & { type: 'acceptor-probe' };

/**
 * Answers a probe from a proposer or learner with this acceptor's status. A proposer's probe may also ask the acceptor
 * to persist a configuration (see `considerConfiguration`).
 */
export function handleProbe(acceptor: Acceptor, from: NodeId, probe: AcceptorProbe, effects: Effect[]): void {
  if (groupOf(from) === 'learners') {
    reportToLearners(acceptor, probe.nonce, effects);
    return;
  }
  if (probe.configuration !== null) considerConfiguration(acceptor, from, probe.configuration, probe.isActive, effects);
  // A probe that carries a configuration asks us to persist it. We reply with the configuration that we persisted last,
  // so the proposer sees whether we agreed. Other probes get our active configuration, if we have one.
  const configuration =
    probe.configuration === null ? latestConfigurationOf(acceptor) : acceptor.persistedConfiguration;
  effects.push(
    sendToGroup(
      acceptor.groupMembers,
      'proposers',
      createAcceptorStatus(acceptor, probe.nonce, configuration, effects),
    ),
  );
}

/** Returns the active configuration, or the last persisted configuration if this acceptor knows of no active one. */
const latestConfigurationOf = ({ activeConfiguration, persistedConfiguration }: Acceptor): Configuration | null =>
  activeConfiguration ?? persistedConfiguration;

/**
 * Creates a status message. We first persist `decidedBelow`, because the status reports it. A new leader may skip phase
 * 1 for the slots below `decidedBelow`. So we must remember their decisions even after a crash.
 */
function createAcceptorStatus(
  acceptor: Acceptor,
  nonce: number,
  configuration: Configuration | null,
  effects: Effect[],
): BroadcastMessage & { type: 'acceptor-status' } {
  if (!acceptor.bugs.has('tells-unwritten-knowledge')) persistDecidedBelow(acceptor, effects);
  const { leaderBallot, promised, decidedBelow, endSlot, activeConfiguration } = acceptor;
  const isActive =
    configuration !== null && activeConfiguration !== null && isSameConfiguration(configuration, activeConfiguration);
  return {
    type: 'acceptor-status',
    nonce,
    hearsLeader: leaderBallot !== null,
    promised,
    decidedBelow,
    endSlot,
    configuration,
    isActive,
  };
}

/** Sends this acceptor's status to the learners, so that they can find out which configuration to follow. */
function reportToLearners(acceptor: Acceptor, nonce: number, effects: Effect[]): void {
  const configuration = latestConfigurationOf(acceptor);
  if (configuration !== null)
    effects.push(
      sendToGroup(acceptor.groupMembers, 'learners', createAcceptorStatus(acceptor, nonce, configuration, effects)),
    );
}

/** Starts the regular status reports. Only acceptors with ids 1 to `acceptorsMax` take part. */
export function startStatusReports(acceptor: Acceptor, effects: Effect[]): void {
  const { self, acceptorsMax } = acceptor;
  if (!mayBeMember(self, acceptorsMax)) {
    effects.push(ignored(self, { kind: 'acceptor-id-too-high', idMax: acceptorsMax, id: idInGroup(self) }));
    return;
  }
  effects.push(setTimer({ type: 'acceptor-status' }, broadcastTimerWaits.acceptorStatus, 0));
}

export function handleReportTimer(acceptor: Acceptor, effects: Effect[]): void {
  if (acceptor.leaderBallot !== null && ++acceptor.reportsWithoutLeader > reportsWithoutLeaderMax) {
    acceptor.leaderBallot = null;
    effects.push({ type: 'leader-changed', ballot: null });
  }
  effects.push(
    sendToGroup(
      acceptor.groupMembers,
      'proposers',
      createAcceptorStatus(acceptor, 0, latestConfigurationOf(acceptor), effects),
    ),
  );
  reportToLearners(acceptor, 0, effects);
  const isStuck = isBehindLeader(acceptor) && acceptor.decidedBelow === acceptor.decidedBelowAtLastReport;
  // Ask the other acceptors for decisions in two cases:
  // - We are behind the leader, and have made no progress since our last report.
  // - We have no leader. Catching up now means that the next leader has fewer slots to propose again.
  if (isStuck || (acceptor.leaderBallot === null && mayVoteNow(acceptor))) requestCatchUp(acceptor, effects);
  acceptor.decidedBelowAtLastReport = acceptor.decidedBelow;
  effects.push(setTimer({ type: 'acceptor-status' }, broadcastTimerWaits.acceptorStatus, 0));
}

const isBehindLeader = ({ leaderDecidedBelow, decidedBelow }: Acceptor): boolean =>
  leaderDecidedBelow.decided > decidedBelow;

function requestCatchUp({ groupMembers, decidedBelow }: Acceptor, effects: Effect[]): void {
  effects.push(sendToGroup(groupMembers, 'acceptors', { type: 'catch-up', from: decidedBelow }));
}

/** Sends consecutive decisions from slot `first` on. Sends nothing if the first one is unknown. */
export function sendDecisions(acceptor: Acceptor, from: NodeId, first: Slot, effects: Effect[]): void {
  const { slots, endSlot, sizeLimits, groupMembers } = acceptor;
  const group = groupOf(from);
  if (group === null) return;
  const textAt = (index: number): string => slots.get(slotPlus(first, index))?.value ?? '';
  let at = 0;
  for (let answers = 0; answers < decisionMessagesMax; answers++) {
    let end = at;
    while (end < at + decisionsPerMessageMax && slots.get(slotPlus(first, end))?.isDecided === true) end++;
    if (end === at) return;
    const count = countFittingBatches(textAt, at, end, sizeLimits.messageLength);
    const proposals: Proposal[] = [];
    for (let index = at; index < at + count; index++) {
      const entry = slots.get(slotPlus(first, index));
      if (entry !== undefined) proposals.push({ ballot: entry.ballot, value: entry.value });
    }
    effects.push(
      sendToGroup(groupMembers, group, { type: 'decisions', first: slotPlus(first, at), endSlot, proposals }),
    );
    at += count;
  }
}

/** Records the decisions that another acceptor sent. The sender must be a member of the active configuration. */
export function handleDecisions(
  acceptor: Acceptor,
  from: NodeId,
  disk: string,
  { first, proposals }: LogMessage & { type: 'decisions' },
  effects: Effect[],
): void {
  const { activeConfiguration } = acceptor;
  if (activeConfiguration === null || !mayVoteNow(acceptor) || !isMember(activeConfiguration, from, disk)) return;
  let isNews = false;
  for (const [index, proposal] of proposals.entries()) {
    isNews = recordDecided(acceptor, slotPlus(first, index), proposal) || isNews;
  }
  if (!isNews) return;
  acceptor.endSlot = maxSlot(acceptor.endSlot, slotPlus(first, proposals.length));
  effects.push(persist({ type: 'log-decided', first, proposals }));
  advanceDecidedBelow(acceptor);
  persistDecidedBelow(acceptor, effects);
  requestCatchUp(acceptor, effects);
}
