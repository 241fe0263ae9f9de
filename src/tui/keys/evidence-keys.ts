/** Key bindings that explain a decision, show the evidence for a violation, or step through a lecture's text. */
import { type Decree, decreeNumber, type NodeId } from '../../paxos/ballot.js';
import { sortAgreementFirst, type Violation } from '../../checker/verdict/verdict.js';
import { currentLayout } from '../panes/layout.js';
import { decisionUnitIn, decreeOfViolation, nodeOf, type RunFacts } from '../state/facts.js';
import type { Direction } from '../state/list-window.js';
import { isSlotChosen, isSlotPaneFocused, noSlotText, slotToExplain } from '../panes/slot-pane.js';
import { protocolScreenOf } from '../../protocols/screens.js';
import { type KeyEffect, type State, type Transition, transitionTo } from '../state/state.js';
import { leaveEvidence, showEvidence, stepGuide } from '../state/guide.js';
import { exitRank, lessonRank, viewerRank } from './footer-keys.js';
import type { KeySection, Permission } from './key-row.js';
import { move } from './list-keys.js';
import { withQuestionFirst } from './quiz-keys.js';
import { scrollStory } from '../panes/story-pane.js';
import { hasCursor, topPane } from '../state/view.js';

export const guideKeys: readonly KeySection[] = [
  {
    heading: 'Violations',
    scopes: ['evidence'],
    rows: [
      {
        keys: 'enter esc',
        rank: 1,
        hint: 'close',
        label: 'close the evidence, and stay at this event',
        effect: (state) => transitionTo(leaveEvidence(state)),
      },
      {
        keys: 'n v',
        rank: 2,
        hint: 'next violation',
        label: 'go to the next violation',
        effect: stepEvidence(1),
      },
      { keys: 'N', label: 'go to the previous violation', effect: stepEvidence(-1) },
    ],
  },
  {
    heading: 'Lectures and steps',
    scopes: ['guide'],
    rows: [
      {
        keys: 'right space',
        rank: 1,
        hint: 'step',
        label: 'go to the next step',
        effect: (state) => stepGuide(state, 1),
        takesStep: true,
      },
      {
        keys: 'left backspace',
        rank: 1,
        hint: 'back',
        label: 'go to the previous step',
        effect: (state) => stepGuide(state, -1),
      },
      { keys: 'page-down', label: 'show the rest of the text, or else go to the next step', effect: turnPage(1) },
      { keys: 'page-up', label: 'show the start of the text, or else go to the previous step', effect: turnPage(-1) },
    ],
  },
];

/** For the two keys that a presenter's remote sends. They still scroll an open page or list. */
function turnPage(direction: Direction): KeyEffect {
  const step: KeyEffect = (state) => stepGuide(state, direction);
  return (state, facts) => {
    const { guide, overlay, view, diagram } = state;
    const isLectureDiagram = guide?.isLecture === true && topPane(view) === 'diagram' && diagram.follow;
    if (overlay !== null || (hasCursor(topPane(view)) && !isLectureDiagram))
      return move('page', direction)(state, facts);
    const scrolled = scrollStory(state, facts, direction);
    if (scrolled !== null && scrolled.guide?.scrolledRows !== (guide?.scrolledRows ?? 0)) return transitionTo(scrolled);
    return (direction === 1 ? withQuestionFirst(step) : step)(state, facts);
  };
}

function stepEvidence(direction: Direction): KeyEffect {
  return (state, facts) => transitionTo(showEvidence(state, facts, (state.evidence?.index ?? 0) + direction));
}

export const violationKey: KeySection = {
  heading: 'Run',
  scopes: ['run', 'play', 'pages'],
  rows: [
    {
      keys: 'v',
      rank: lessonRank(exitRank, 2),
      hint: 'evidence',
      label:
        'show which safety property was violated, and the events that prove it; press again for the next violation',
      effect: showNextViolation,
      whyUnavailable: (_state, { verdict, playState, viewedEvent }) => {
        if (verdict.violationCount === 0)
          return viewedEvent?.isPast === true
            ? 'No violation was found up to this event.'
            : 'No property was violated.';
        const isHidden = playState !== null && playState.verdict.state !== 'violated';
        return isHidden ? 'These nodes run a version of Paxos with a bug, but the bug has done no harm yet.' : null;
      },
    },
  ],
};

function showNextViolation(state: State, facts: RunFacts): Transition {
  const { overlay } = state;
  const count = Math.max(1, facts.verdict.violations.length);
  const index = overlay?.type === 'violation' ? (overlay.index + 1) % count : indexOfNamedViolation(facts);
  return transitionTo({ ...state, overlay: { type: 'violation', index } });
}

/** The first row names a violation up to the viewed event, while the page counts those of the whole run. */
function indexOfNamedViolation({ verdict, playState, events }: RunFacts): number {
  const named = playState?.verdict.property ?? verdict.violations[0]?.property;
  const index = sortAgreementFirst(events.newestVerdict).violations.findIndex(({ property }) => property === named);
  return Math.max(0, index);
}

/** Returns the reason why no decision can be explained now, or null if one can. */
const mayExplainDecision: Permission = (state, facts) => {
  const { unavailableReasons, openDecree } = protocolScreenOf(facts);
  if (unavailableReasons.whyNoCertificate !== null) return unavailableReasons.whyNoCertificate;
  const isOfSlots = openDecree(facts) === null;
  if (isOfSlots && (facts.cluster.preset?.trace ?? 'steps') !== 'steps') {
    return (
      'Decisions cannot be explained, because this run does not record each step of the nodes. Start the run ' +
      'again with "--set trace=steps".'
    );
  }
  const violation = violationToExplain(state, facts);
  if (violation !== undefined) {
    const unit = decisionUnitIn(facts);
    return decreeOfViolation(violation, facts) === null
      ? `This violation is not about a single ${unit}, so there is no decision to explain.`
      : null;
  }
  const line = lineToExplain(state, facts);
  if (line?.isFilteredOut === true) return 'Nothing passes the filter. Esc clears it.';
  if (isOfSlots && line?.decree === null) return 'This line is not about a single slot.';
  if (isOfSlots) return slotExplanationRefusal(line?.decree ?? slotToExplain(state, facts).slot, state, facts);
  if (line?.decree != null) return null;
  const node = nodeOf(facts, state.selected);
  // The user can press `y` as soon as any node has learned the decision, or a quorum has accepted a value.
  if (node?.decidedProposal != null || facts.cluster.chosenProposal !== null || facts.chosenProposal !== null)
    return null;
  return `${node === null ? 'Nothing is chosen' : `${node.label} has not decided`} ${yetText(facts)}.`;
};

export const certificateKey: KeySection = {
  heading: 'Nodes',
  scopes: ['run', 'pages'],
  rows: [
    {
      keys: 'y',
      rank: viewerRank(null, 8),
      hint: 'why',
      currentHint: ({ overlay }) => (overlay?.type === 'certificate' ? '' : null),
      label: 'explain why a value was chosen: that of the second row, or of the selected slot, line, message or row',
      effect: showCertificate,
      whyUnavailable: mayExplainDecision,
    },
  ],
};

export function showCertificate(state: State, facts: RunFacts): Transition {
  const violation = violationToExplain(state, facts);
  const subject =
    violation === undefined
      ? decreeToExplain(state, facts)
      : { decree: decreeOfViolation(violation, facts), isOfWholeRun: true };
  return transitionTo({ ...state, overlay: { type: 'certificate', offset: 0, ...subject } });
}

/** Returns the violation that the user is viewing, either on its own page or in the diagram. */
function violationToExplain({ overlay, evidence }: State, { verdict }: RunFacts): Violation | undefined {
  const index = overlay?.type === 'violation' ? overlay.index : evidence?.index;
  return index === undefined ? undefined : verdict.violations[index];
}

/** Returns the decree of the selected row, or else the open decree, or else a slot. */
function decreeToExplain(state: State, facts: RunFacts): { decree: Decree | null; laggard?: NodeId } {
  const decree = lineToExplain(state, facts)?.decree ?? protocolScreenOf(facts).openDecree(facts);
  if (decree !== null) return { decree };
  const { slot, ...whose } = slotToExplain(state, facts);
  return { decree: slot === null ? null : decreeNumber(slot), ...whose };
}

/** Without room for a list, none of its lines is highlighted. */
const lineToExplain = (state: State, facts: RunFacts): NonNullable<RunFacts['selectedLine']> | null =>
  facts.selectedLine != null && (state.screen === 'play' || currentLayout(state, facts).livePanes.rows > 0)
    ? facts.selectedLine
    : null;

/** Returns the error to show if the slot has no decision to explain, or else null. */
function slotExplanationRefusal(slot: number | null, screen: State, facts: RunFacts): string | null {
  if (slot !== null) return isSlotChosen(slot, facts) ? null : `Slot ${slot} is not decided ${yetText(facts)}.`;
  if (isSlotPaneFocused(screen, facts)) return noSlotText(facts);
  const node = nodeOf(facts, screen.selected);
  if (node === null || node.replica === null)
    return 'Select a slot first: press 4 to list the slots, select one, and press y.';
  if (!protocolScreenOf(facts).slotPane.isExecutor(node)) return `No slot is decided ${yetText(facts)}.`;
  return `${node.label} has executed no command ${yetText(facts)}.`;
}

const yetText = ({ viewedEvent }: RunFacts): string =>
  viewedEvent?.isPast === true ? 'at this point of the run' : 'yet';
