/** Keys for the whole run: proposals, load, pace, and leaving the run. */
import { type PaceName, paceNames } from '../../faults/pace.js';
import { signalExitCodes } from '../../system/signal-codes.js';
import { isAlive, type NodeView, type ProcessState } from '../../views/trace/node-view.js';
import { isHostedRun, ownedProcessCount, type RunFacts } from '../state/facts.js';
import { chosenEntry, type Home, type HomeEntry, type HomeTarget, targetName } from '../state/menu.js';
import type { Direction } from '../state/list-window.js';
import { isLoadExpected, toggleLoad } from './load-commands.js';
import { protocolScreenOf } from '../../protocols/screens.js';
import { groupCommand } from './fault-requests.js';
import { killNode } from './node-keys.js';
import {
  askQuestion,
  isOnSteps,
  openPage,
  type ScreenCommand,
  type State,
  type Transition,
  transitionTo,
  withFooterNotice,
  areChartsShown,
} from '../state/state.js';
import { continuesGame, nextStepTarget, withTourStep } from '../state/tour.js';
import { decidedRank, exitRank, homeRank, isNextTaskOffered, lessonRank, rankOf, viewerRank } from './footer-keys.js';
import {
  ask,
  type KeySection,
  mayControl,
  perform,
  type Permission,
  requiresOpenRun,
  suggestLosses,
} from './key-row.js';
import { beginStepByStep, mayGoStepByStep, runOnFromStepByStep } from './pause-keys.js';
import { promptInPresent } from './time-keys.js';
import { runPage } from '../screens/pages/run-page.js';
import { expectedNodes, expectedPace } from '../state/pending-requests.js';

const mayPropose: Permission = (state, facts) => {
  const refusal = mayControl(state, facts);
  if (refusal !== null) return refusal;
  const clients = expectedNodes(state, facts).filter((node) => node.roles.includes('client'));
  if (clients.length === 0) {
    return facts.cluster.isManuallyStarted
      ? 'Only a client can submit a value, and no client has started yet. Start a client in another terminal.'
      : 'Only a client can submit a value, and this cluster has no client.';
  }
  const hasClientIn = (wanted: ProcessState): boolean => clients.some((node) => node.processState === wanted);
  if (hasClientIn('up')) return null;
  if (hasClientIn('starting')) return 'Only a client can submit a value, and one is starting. Try again in a moment.';
  if (facts.cluster.isManuallyStarted)
    return 'Only a client can submit a value, and no client is running. Start a client in another terminal.';
  if (hasClientIn('paused'))
    return 'Only a client can submit a value, and none is running. Select a paused client, and press z to resume it.';
  if (clients.every((node) => node.processState === 'later'))
    return 'Only a client can submit a value, and none has started yet. Wait, or select one and press r to start it.';
  return 'Only a client can submit a value, and no client is running. Select a client, and press r to restart it.';
};

const mayToggleLoad: Permission = (state, facts) => {
  const refusal = mayControl(state, facts);
  if (refusal !== null) return refusal;
  return protocolScreenOf(facts).unavailableReasons.whyNoLoad ?? mayPropose(state, facts);
};

export const mayOpenNextDecree: Permission = (state, facts) =>
  mayControl(state, facts) ?? protocolScreenOf(facts).unavailableReasons.whyNoNextDecree;

const mayChangePace =
  (direction: Direction): Permission =>
  (state, facts) => {
    if (state.playbackSpeed !== null || (state.isStepByStep && direction === 1)) return null;
    const refusal = mayControl(state, facts);
    if (refusal !== null) return refusal;
    const ofProtocol = protocolScreenOf(facts).unavailableReasons.whyNoPaceChange;
    if (ofProtocol !== null) return ofProtocol;
    const pace = expectedPace(state, facts);
    if (paceNames[paceNames.indexOf(pace) + direction] !== undefined) return null;
    return direction === 1 ? 'This is the fastest pace.' : mayGoStepByStep(state, facts);
  };

const mayKillAll: Permission = (state, facts) => {
  const refusal = mayControl(state, facts);
  if (refusal !== null) return refusal;
  return nodesToKill(state, facts).length > 0 ? null : 'No node is running.';
};

/** Checks whether the run can be started again. That is possible only if the dashboard itself opened the run. */
export const mayRestartRun: Permission = (state) =>
  state.openedTarget === null
    ? 'This run cannot be restarted or switched from here. Press P, and open a run from the home screen.'
    : null;

export const openNextDecree: ScreenCommand = {
  type: 'request',
  request: { type: 'next-decree' },
  doneText: 'Started the next decree: a new instance of Paxos, which chooses a new value.',
};

const controlKeys: KeySection = {
  heading: 'Run',
  scopes: ['run'],
  rows: [
    {
      keys: 'p',
      rank: viewerRank(7),
      hint: 'propose',
      label: 'propose a value, and follow it to its decision. After a decision, your value opens the next decree',
      ...promptInPresent(
        ask('propose', (facts) => protocolScreenOf(facts).suggestedInputs(facts)),
        mayPropose,
      ),
    },
    {
      keys: 'b',
      rank: (state) => (areChartsShown(state) ? 2 : 10),
      hint: 'add load',
      currentHint: (state, facts) => (isLoadExpected(state, facts) ? 'stop load' : null),
      label: 'generate load in a replicated log: all clients keep sending operations until you press this key again',
      effect: (state, facts) => transitionTo(state, toggleLoad(state, facts)),
      whyUnavailable: mayToggleLoad,
    },
    {
      keys: 'd',
      rank: decidedRank,
      hint: 'next decree',
      label: 'start the next decree: the same nodes run Paxos again to choose another value',
      effect: perform(openNextDecree),
      whyUnavailable: mayOpenNextDecree,
    },
    {
      keys: '+ =',
      hint: 'faster',
      label: 'run faster (the paces are slow, normal, fast and full)',
      effect: (state, facts) => changePace(state, facts, 1),
      whyUnavailable: mayChangePace(1),
    },
    {
      keys: '-',
      hint: 'slower',
      label: 'run slower. After the pace slow comes "step by step": one step every two seconds, until + or Z',
      effect: (state, facts) => changePace(state, facts, -1),
      whyUnavailable: mayChangePace(-1),
    },
    {
      keys: 'L',
      rank: viewerRank(8, 10),
      hint: 'loss for all',
      label: 'lose messages on all links. Enter alone sets 30 %, or ends that loss',
      ...promptInPresent(ask('all-loss', suggestLosses), mayControl),
    },
    { keys: 'K', label: 'kill all nodes (asks first)', effect: askToKillAll, whyUnavailable: mayKillAll },
    {
      keys: 'S',
      rank: (state) => (isOnSteps(state) || state.hasLeftSteps ? 4 : null),
      hint: 'run again',
      currentHint: (state) => (isOnSteps(state) || state.hasLeftSteps ? 'reload' : null),
      label:
        'end this run and start it again (asks first). A protocol file is reloaded, and the recording of ' +
        '--steps is replayed',
      effect: startAgain,
      whyUnavailable: mayRestartRun,
    },
  ],
};

/**
 * The keys that open the next or previous run. In the guided tour, they open the next or previous task. Some tasks end
 * on a detail page, so the keys work there too.
 */
const adjacentTargetKeys: KeySection = {
  heading: 'Run',
  scopes: ['run', 'pages'],
  rows: [
    {
      keys: '] ctrl-n',
      rank(state, facts) {
        if (isNextTaskOffered(state)) return exitRank + 1;
        return rankOf(state.guide?.neighbours === undefined ? decidedRank : lessonRank(exitRank + 1), state, facts);
      },
      hint: 'next run',
      currentHint: (state) => (state.guide?.isLecture === true ? '' : nextQuestionHint(state)),
      label: 'end this run and open the next preset (asks first). In the tour, open the next task',
      effect: (state, facts) => openAdjacentTarget(state, facts, 1),
      whyUnavailable: mayRestartRun,
    },
    {
      keys: '[ ctrl-p',
      label: 'end this run and open the previous preset (asks first). In the tour, open the previous task',
      effect: (state, facts) => openAdjacentTarget(state, facts, -1),
      whyUnavailable: mayRestartRun,
    },
  ],
};

const wholeRunKeys: KeySection = {
  heading: 'Run',
  scopes: ['run'],
  rows: [
    {
      keys: 'P',
      rank: homeRank,
      hint: 'home',
      currentHint: ({ guide }) => (guide?.isLecture === true ? '' : null),
      label: 'end this run and go to the home screen (asks first)',
      effect: goHome,
    },
    {
      keys: 'W',
      hint: 'save',
      label:
        'save the recording of this run to a file. For a diagram, type ":export svg"; for a scenario, type ":save ' +
        'scenario"',
      effect: perform({ type: 'keep', saveRequest: { what: 'recording', file: null } }),
      whyUnavailable: requiresOpenRun,
    },
    {
      keys: 'i',
      label:
        'show details of this run: the captions so far, its random seed, its faults, and how to watch it from ' +
        'another terminal',
      effect: (state) => transitionTo(openPage(state, runPage)),
    },
  ],
};

export const runKeys: readonly KeySection[] = [controlKeys, adjacentTargetKeys, wholeRunKeys];

/** Limits for the playback speed, as factors. */
const slowest = 1 / 16;
const quickest = 64;

/** Changes the pace of the run or, during playback of past events, the playback speed. */
function changePace(state: State, facts: RunFacts, direction: Direction): Transition {
  if (state.playbackSpeed !== null) {
    const playbackSpeed = Math.max(slowest, Math.min(quickest, state.playbackSpeed * 2 ** direction));
    return transitionTo({ ...state, playbackSpeed });
  }
  if (state.isStepByStep) return runOnFromStepByStep(state);
  const pace = paceNames[paceNames.indexOf(expectedPace(state, facts)) + direction];
  return pace === undefined ? beginStepByStep(state) : transitionTo(state, setPace(pace));
}

export const setPace = (pace: PaceName): ScreenCommand => ({
  type: 'request',
  request: { type: 'pace', pace },
  doneText: `Pace ${pace}.`,
});

function askToKillAll(state: State, facts: RunFacts): Transition {
  const commands = nodesToKill(state, facts).map(killNode);
  const whom = commands.length === 1 ? 'the only node' : `all ${commands.length} nodes`;
  return transitionTo(askQuestion(state, `Kill ${whom} at once?`, [groupCommand(commands, 'kill', facts)]));
}

/**
 * Lists the live nodes whose process can be killed. When the cluster runs external ("hosted") programs, the clients and
 * services are left out, since they run inside paxos-tui itself.
 */
function nodesToKill(state: State, facts: RunFacts): readonly NodeView[] {
  return expectedNodes(state, facts).filter((node) => isAlive(node) && (node.pid !== null || !isHostedRun(facts)));
}

// Functions that leave a run. If leaving would end processes or discard unsaved playground moves, the user must confirm
// first.

export function goHome(state: State, facts: RunFacts): Transition {
  return leaveRun(state, facts, 'go to the home screen', { type: 'leave' });
}

export function quitDashboard(state: State, facts: RunFacts): Transition {
  return leaveRun(state, facts, 'quit', { type: 'quit', code: 0 });
}

const interruptExitCode = signalExitCodes.SIGINT;

/**
 * Handles Ctrl-C. Like quitting, it may ask for confirmation, and a second Ctrl-C then quits at once. In the
 * playground, it never asks.
 */
export function interruptDashboard(state: State, facts: RunFacts): Transition {
  const isAsking = state.overlay?.type === 'question' && state.overlay.interruptMeansYes;
  if (isAsking || state.screen === 'closing' || state.screen === 'play')
    return { state, commands: [{ type: 'quit', code: interruptExitCode }] };
  const transition = quitDashboard(state, facts);
  return transition.commands.length === 0
    ? transition
    : { state: transition.state, commands: [{ type: 'quit', code: interruptExitCode }] };
}

export function startAgain(state: State, facts: RunFacts): Transition {
  const { openedTarget } = state;
  return openedTarget === null
    ? transitionTo(state)
    : leaveRun(state, facts, `start ${targetName(openedTarget)} again`, { type: 'open', to: openedTarget });
}

/** Ends the open run, if any, and opens the target. */
export function switchToTarget(state: State, facts: RunFacts, to: HomeTarget): Transition {
  return leaveRun(state, facts, `start ${targetName(to)}`, { type: 'open', to });
}

/** The footer's hint for the `]` key if a task or a question comes next; else null. */
export function nextQuestionHint(state: State): string | null {
  if (isNextTaskOffered(state)) return 'next task';
  const next = state.guide?.neighbours?.[1];
  if (next?.type !== 'question') return null;
  return next.withoutRule === 0 ? 'next question' : 'break a rule';
}

/** Opens the item after or before the open one, such as the next preset or the next tour step. */
export function openAdjacentTarget(state: State, facts: RunFacts, direction: Direction): Transition {
  const { openedTarget, home } = state;
  if (openedTarget === null) return transitionTo(state);
  const next =
    openedTarget.type === 'step'
      ? nextStepTarget(openedTarget, direction, facts.playState)
      : (state.guide?.neighbours?.[direction] ?? adjacentTarget(home, openedTarget, direction));
  if (next === null) return transitionTo(state);
  if (next.type === 'step' && direction === 1 && continuesGame(state, next.name))
    return transitionTo(withTourStep({ ...state, openedTarget: next, overlay: null }, next.name, next.film));
  // Tour steps and challenges are easy to restart, so we do not ask for confirmation before we close one.
  return openedTarget.type === 'step'
    ? transitionTo(state, { type: 'open', to: next })
    : switchToTarget(state, facts, next);
}

function leaveRun(state: State, facts: RunFacts, what: string, command: ScreenCommand): Transition {
  if (state.screen === 'closing') return { state, commands: [] };
  if (state.guide?.isLecture === true && command.type !== 'quit')
    return {
      state: withFooterNotice(state, 'To leave the lecture, you must quit the program. Press q.', 'info'),
      commands: [],
    };
  // Ask before discarding unsaved playground moves. Do not ask when the user goes from a tour step or challenge to
  // another run. That happens so often that a prompt would annoy.
  const isLost =
    facts.playState?.isUnsaved === true && !(state.openedTarget?.type === 'step' && command.type === 'open');
  if (isLost) {
    const deed = `${what.charAt(0).toUpperCase()}${what.slice(1)}`;
    return {
      state: askQuestion(state, `${deed} without saving your moves? (ctrl-s saves)`, [command]),
      commands: [],
    };
  }
  // A simulation has no processes, but leaving it throws away its history and the user's faults.
  const isOwnSimulation = facts.kind === 'simulated' && state.guide === null && state.tour === null;
  if (isOwnSimulation && command.type !== 'quit')
    return { state: askQuestion(state, `End this simulation and ${what}?`, [command], true), commands: [] };
  const processes = ownedProcessCount(facts);
  if (processes === 0 && state.screen !== 'opening') return { state, commands: [command] };
  const whose = processes === 0 ? 'the processes' : processes === 1 ? '1 process' : `${processes} processes`;
  return { state: askQuestion(state, `End ${whose} and ${what}?`, [command], true), commands: [] };
}

/** Returns the next or previous home screen item of the same type as `running`, such as the next preset. */
export function adjacentTarget(home: Home, running: HomeTarget, direction: Direction): HomeTarget | null {
  const isIt = ({ target }: HomeEntry): boolean =>
    target.type === running.type && targetName(target) === targetName(running);
  const sections = home.entries.filter(isIt).map(({ section }) => section);
  const chosen = chosenEntry(home)?.section;
  const section = sections.find((each) => each === chosen) ?? sections.at(-1) ?? 'Run';
  const listed = home.entries.filter((entry) => entry.section === section && entry.target.type === running.type);
  const at = listed.findIndex(isIt);
  const next = listed[at === -1 ? 0 : (at + direction + listed.length) % listed.length]?.target;
  if (next === undefined) return null;
  return next.type === 'preset' && running.type === 'preset' ? { ...next, isSimulated: running.isSimulated } : next;
}
