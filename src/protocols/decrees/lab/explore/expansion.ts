/** The model checker's inner loop, which lists all successors of a state. It uses the cached steps of each node. */
import type { NodeId } from '../../../../paxos/ballot.js';
import { allNodes, ballotFormatterOf, labelOf } from '../../../../paxos/configuration.js';
import type { ClusterLayout } from '../../../../paxos/layout.js';
import type { Finding } from '../../../../sim/explore/search.js';
import {
  clusterLayoutFor,
  type SingleDecreeBounds,
  hasCrashLeft,
  hasDuplicateLeft,
  spendCrash,
  type StateLayout,
  valueOfProposer,
} from './bounds.js';
import {
  type AcceptorSteps,
  missingAcceptorIndex,
  type ProposerLearnerStep,
  type ProposerLearnerSteps,
  proposersAndLearnersOf,
  isCrash,
  isDuplicateDelivery,
  type MoveType,
  moveTypes,
} from './node-steps.js';
import { checkProperties, type HistoryOfNode, type PropertyContext } from './properties.js';
import { type Envelopes, envelopesMax, type ProposerLearnerLinks } from './envelopes.js';
import type { PropertyName } from '../../../../checker/verdict/verdict.js';
import { createVectorMap, itemOf } from '../../../../sim/explore/intern.js';
import type { NodeStates } from './node-states.js';

/**
 * Called once for each step that is possible in a state.
 *
 * @param next The state after the step. The array is reused, so copy it to keep it.
 * @param who The node that takes the step.
 * @param what The id of the step's message, or the index of its timer.
 * @param place The index of the acceptor that takes the step or that sent the message. If no acceptor is involved, the
 *   value is `missingAcceptorIndex`.
 */
export type VisitSuccessor = (
  next: Int32Array,
  kind: MoveType,
  who: NodeId,
  what: number,
  place: number,
  findings: readonly Finding[],
) => void;

type ExpansionOptions = {
  readonly configuration: ClusterLayout;
  readonly bounds: SingleDecreeBounds;
  readonly layout: StateLayout;
  readonly envelopes: Envelopes;
  readonly acceptorSteps: AcceptorSteps;
  readonly proposerLearnerLinks: ProposerLearnerLinks;
  readonly proposerLearnerSteps: ProposerLearnerSteps;
  readonly stepCheck: StepCheck;
};

export function createExpansion(options: ExpansionOptions) {
  const { configuration, bounds, layout, envelopes, acceptorSteps, proposerLearnerLinks, proposerLearnerSteps } =
    options;
  const { acceptors } = configuration;
  const isAny = bounds.duplicates === 'any';
  const seats = proposersAndLearnersOf(configuration);
  const seatPlaces = new Map(seats.map((seat, place) => [seat, place]));
  const draft = createSuccessorDraft(options);
  const { next, applyStep, resetToCurrentState, visitSuccessor } = draft;

  /**
   * Delivers a message to a proposer or learner in each way that the bounds allow: normally, with a duplicate left in
   * flight, or with a crash of the receiver.
   *
   * @param parcel The id of the message.
   * @param place Which acceptor sent the message, as an index. `missingAcceptorIndex` if the sender is no acceptor.
   */
  const receive = (to: NodeId, parcel: number, place: number, holder: number, without: number): void => {
    const seat = seatPlaces.get(to);
    if (seat === undefined) throw new RangeError(`the search expected node ${to} to be a proposer or a learner`);
    const budget = draft.before(layout.faultBudgetIndex);
    const step = proposerLearnerSteps.receiveEnvelope(draft.before(seat), parcel, place);
    if (step === null) return;
    if (!isAny) {
      resetToCurrentState();
      // Remove the delivered message from the next state. `holder` says where the message was stored, and `without` is
      // the id of what remains there.
      next[holder] = without;
      applyStep(seat, step);
      visitSuccessor(moveTypes.deliver, to, parcel, place, step);
    }
    if (hasDuplicateLeft(budget)) {
      resetToCurrentState();
      applyStep(seat, step);
      visitSuccessor(moveTypes.deliverCopy, to, parcel, place, step);
    }
    if (step.stateAfterCrash === null || !hasCrashLeft(budget)) return;
    resetToCurrentState();
    if (!isAny) next[holder] = without;
    next[seat] = step.stateAfterCrash.nextStateId;
    visitSuccessor(moveTypes.deliverAndDie, to, parcel, place, step.stateAfterCrash);
  };
  const expandColumn = (acceptor: NodeId, place: number): void => {
    const holder = layout.firstAcceptorIndex + place;
    const budget = draft.before(layout.faultBudgetIndex);
    const { acceptorMoves, outboundDeliveries } = acceptorSteps.movesOf(draft.before(holder));
    for (const move of acceptorMoves) {
      if (isCrash(move.type) && !hasCrashLeft(budget)) continue;
      if (isDuplicateDelivery(move.type) && !hasDuplicateLeft(budget)) continue;
      resetToCurrentState();
      next[holder] = move.nextStateId;
      visitSuccessor(move.type, acceptor, move.envelopeOrTimerIndex, place, move);
    }
    for (const { envelopeId, to, nextStateId } of outboundDeliveries)
      receive(to, envelopeId, place, holder, nextStateId);
  };
  const expandSeat = (who: NodeId, seat: number): void => {
    for (const move of proposerLearnerSteps.localMovesOf(draft.before(seat))) {
      if (isCrash(move.type) && !hasCrashLeft(draft.before(layout.faultBudgetIndex))) continue;
      resetToCurrentState();
      applyStep(seat, move.step);
      visitSuccessor(move.type, who, move.timerIndex, missingAcceptorIndex, move.step);
    }
  };
  const expandMiddle = (): void => {
    for (const { envelopeId, to, remainingLinksId } of proposerLearnerLinks.movesOf(draft.before(layout.linksIndex))) {
      receive(to, envelopeId, missingAcceptorIndex, layout.linksIndex, remainingLinksId);
      if (!bounds.loss) continue;
      resetToCurrentState();
      next[layout.linksIndex] = remainingLinksId;
      visitSuccessor(moveTypes.drop, to, envelopeId, missingAcceptorIndex, noStepFindings);
    }
  };
  return (states: Int32Array, at: number, visit: VisitSuccessor): void => {
    if (envelopes.items.length > envelopesMax)
      throw new RangeError(
        `the search has room for only ${envelopesMax} different messages; try fewer nodes or rounds`,
      );
    draft.setCurrentState(states, at, visit);
    seats.forEach(expandSeat);
    expandMiddle();
    acceptors.forEach(expandColumn);
  };
}

/**
 * `findings` are the violations found by looking only at the node that stepped. `changesHistory` is true if the step
 * changed that node's promise, votes, proposals or decisions.
 */
type StepFindings = { readonly findings: readonly Finding[]; readonly changesHistory: boolean };
const noStepFindings: StepFindings = { findings: [], changesHistory: false };

/** Builds a successor state from a copy of the current one. */
function createSuccessorDraft({ bounds, layout, acceptorSteps, proposerLearnerLinks, stepCheck }: ExpansionOptions) {
  const { numbersPerState } = layout;
  const isAny = bounds.duplicates === 'any';
  const before = new Int32Array(numbersPerState);
  const next = new Int32Array(numbersPerState);
  let visit: VisitSuccessor = () => {};
  /** Whether the step left all nodes and messages unchanged. Such a step leads nowhere new, so the search skips it. */
  const isIdle = (): boolean => {
    for (let part = 0; part < numbersPerState; part++) {
      if (next[part] !== before[part] && part !== layout.faultBudgetIndex) return false;
    }
    return true;
  };
  return {
    next,
    setCurrentState(states: Int32Array, at: number, visitor: VisitSuccessor): void {
      for (let part = 0; part < numbersPerState; part++) before[part] = states[at + part] ?? 0;
      visit = visitor;
    },
    before: (part: number): number => before[part] ?? 0,
    resetToCurrentState(): void {
      for (let part = 0; part < numbersPerState; part++) next[part] = before[part] ?? 0;
    },
    applyStep(seat: number, step: ProposerLearnerStep): void {
      next[seat] = step.nextStateId;
      for (const { acceptorIndex, envelopeId } of step.acceptorEnvelopes) {
        next[layout.firstAcceptorIndex + acceptorIndex] = acceptorSteps.withInboundEnvelope(
          next[layout.firstAcceptorIndex + acceptorIndex] ?? 0,
          envelopeId,
        );
      }
      for (const parcel of step.proposerLearnerEnvelopes)
        next[layout.linksIndex] = proposerLearnerLinks.withAddedEnvelope(next[layout.linksIndex] ?? 0, parcel);
    },
    visitSuccessor(
      kind: MoveType,
      who: NodeId,
      what: number,
      place: number,
      { findings, changesHistory }: StepFindings,
    ): void {
      const budget = before[layout.faultBudgetIndex] ?? 0;
      if (isDuplicateDelivery(kind) && !isAny) next[layout.faultBudgetIndex] = budget - 1;
      if (isCrash(kind)) next[layout.faultBudgetIndex] = spendCrash(budget);
      if (isIdle()) return;
      visit(next, kind, who, what, place, stepCheck.findingsOfStep(next, who, findings, changesHistory));
    },
  };
}

// Checks each step for violations. Properties of a single node are always checked. Properties that span nodes are
// checked only if the stepping node's history (its promises, votes, proposals and decisions) changed.

export type StepCheck = {
  /**
   * Returns the violations caused by a step of node `who`, which led to the state `next`.
   *
   * @param own The violations already found by checking that node alone. They are included in the result.
   * @param isNews Whether the node promised, voted, proposed or decided something new. If so, we also check the
   *   properties that span nodes.
   */
  findingsOfStep(next: Int32Array, who: NodeId, own: readonly Finding[], isNews: boolean): readonly Finding[];
};

type StepCheckOptions = {
  readonly bounds: SingleDecreeBounds;
  readonly layout: StateLayout;
  readonly nodes: NodeStates;
  readonly acceptorSteps: AcceptorSteps;
  readonly checkedProperties: readonly PropertyName[] | null;
};

const noFindings: readonly Finding[] = [];

export function createStepCheck({
  bounds,
  layout,
  nodes,
  acceptorSteps,
  checkedProperties,
}: StepCheckOptions): StepCheck {
  const { proposerLearnerCount, numbersPerState, firstAcceptorIndex: columnsFrom } = layout;
  const configuration = clusterLayoutFor(bounds);
  const submittedValues = configuration.proposers.map((_, place) => valueOfProposer(place));
  const propertyContext: PropertyContext = {
    configuration,
    ballotText: ballotFormatterOf(configuration),
    submittedValues,
  };
  const owners = [...proposersAndLearnersOf(configuration), ...configuration.acceptors];
  /** Caches whether a combination of node histories, one per node, violates a property. */
  const known = createVectorMap<boolean>(owners.length);
  const numbers = new Int32Array(owners.length);
  const isJudged = ({ property }: Finding): boolean =>
    checkedProperties === null || checkedProperties.includes(property);
  const factsIn = (state: Int32Array): readonly HistoryOfNode[] =>
    owners.map((node, owner) => {
      const number =
        owner < proposerLearnerCount
          ? state[owner]
          : itemOf(acceptorSteps.table, state[columnsFrom + owner - proposerLearnerCount] ?? -1).acceptorState;
      return { node, history: itemOf(nodes.stateTable, number ?? -1).history };
    });
  const judge = (state: Int32Array): readonly Finding[] => {
    for (let seat = 0; seat < proposerLearnerCount; seat++) numbers[seat] = nodes.historyIds[state[seat] ?? -1] ?? -1;
    for (let place = columnsFrom; place < numbersPerState; place++) {
      const { acceptorState } = itemOf(acceptorSteps.table, state[place] ?? -1);
      const facts = nodes.historyIds[acceptorState] ?? -1;
      let to = proposerLearnerCount + place - columnsFrom;
      for (; to > proposerLearnerCount && (numbers[to - 1] ?? 0) > facts; to--) numbers[to] = numbers[to - 1] ?? 0;
      numbers[to] = facts;
    }
    const isWrong = known.get(numbers);
    if (isWrong === false) return noFindings;
    const findings = checkProperties(propertyContext, factsIn(state)).filter(isJudged);
    if (isWrong === undefined) known.add(numbers, findings.length > 0);
    return findings;
  };
  return {
    findingsOfStep(next, who, own, isNews) {
      if (!isNews && own.length === 0) return noFindings;
      // A step may violate one property twice, for example in a record that it persists and in a message that it sends.
      // Report only the first violation.
      const first = ({ property }: Finding, place: number): boolean =>
        own.findIndex((other) => other.property === property) === place;
      const alone = own
        .filter(first)
        .filter(isJudged)
        .map(({ property, text }) => {
          return {
            property,
            text: `${allNodes(configuration).includes(who) ? labelOf(configuration, who) : who} ${text}`,
          };
        });
      const together = isNews ? judge(next) : noFindings;
      return alone.length === 0 ? together : [...alone, ...together];
    },
  };
}
