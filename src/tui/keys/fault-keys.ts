/** Keys for faults. They work on the screen of a run, in the faults panel, and in the list of held messages. */
import { nodesOf, type RunFacts } from '../state/facts.js';
import {
  faultCommandExample,
  faultItems,
  deliverHeldMessages,
  releaseHeldMessage,
  chosenItem,
  chosenItemIndex,
  heldItems,
  moveChosenItem,
} from '../screens/fault-panel.js';
import { healNetwork, mayUndoChange, removeFault, undoLastChange } from './fault-requests.js';
import { type KeyEffect, type ListPage, openInput, type State, type Transition, transitionTo } from '../state/state.js';
import { faultCommandText } from '../../faults/grammar/parse-fault.js';
import { type KeyRow, type KeySection, mayControl, type Permission, whyNoRelease } from './key-row.js';
import { isAtControls, usualRankMax } from './footer-keys.js';
import { healAll, mayHealAll } from './heal-all.js';
import { restartOrAsk, resumeNode } from './node-keys.js';
import { isDead } from '../state/faults-in-force.js';
import { expectedNode } from '../state/pending-requests.js';
import type { NodeView } from '../../views/trace/node-view.js';
import { promptInPresent } from './time-keys.js';

const mayRemoveFault: Permission = (state, facts) => {
  const refusal = mayControl(state, facts);
  if (refusal !== null) return refusal;
  return chosenFaultItem(state, facts)?.type === 'kind'
    ? 'To remove a fault, first select it in the upper list, "In force".'
    : null;
};

const mayReleaseMessages: Permission = (state, facts) => {
  const refusal = mayControl(state, facts);
  if (refusal !== null) return refusal;
  return facts.heldMessages.length === 0 ? 'Nothing is held.' : null;
};

const mayReleaseChosen: Permission = (state, facts) => {
  const item = state.overlay?.type === 'held' ? chosenItem(heldItems(facts), state.overlay) : undefined;
  return mayReleaseMessages(state, facts) ?? (item === undefined ? null : whyNoRelease(item.copy.node, state, facts));
};

const faultPrompt = promptInPresent(addOrChangeFault, mayControl);

const showFaultsKey: KeyRow = {
  keys: 'B',
  // The mouse has no other way to a partition.
  rank: (state, facts) => (state.isMouseEnabled && isAtControls(state, facts) ? usualRankMax : 10),
  hint: 'faults',
  label: 'list the faults that are in force (such as message loss), and add new faults',
  effect: openList('faults'),
};
const showHeldMessagesKey: KeyRow = {
  keys: 'h',
  label: 'list the messages that are held back by a "hold" fault',
  effect: openList('held'),
};

export const faultKeys: readonly KeySection[] = [
  { heading: 'Faults', scopes: ['run'], rows: [showFaultsKey, showHeldMessagesKey] },
  {
    heading: 'Faults panel',
    scopes: ['faults'],
    rows: [
      {
        keys: 'enter',
        rank: 2,
        hint: 'add or change',
        label: 'add the selected fault, or change it if it is already active',
        currentHint: (state, facts) => (removalHint(state, facts) === null ? null : ''),
        effect: faultPrompt.effect,
        whyUnavailable: (state, facts) =>
          (needsPrompt(state, facts) ? faultPrompt.whyUnavailable : mayControl)(state, facts),
      },
      {
        keys: 'x backspace',
        rank: 2,
        hint: 'remove',
        currentHint: removalHint,
        label: 'end the selected fault. A dead node restarts from its disk, and a paused node resumes',
        effect: removeChosenFault,
        whyUnavailable: mayRemoveFault,
      },
      { ...showHeldMessagesKey, hint: 'held messages' },
    ],
  },
  {
    heading: 'Held messages',
    scopes: ['held'],
    rows: [
      {
        keys: 'enter',
        rank: 2,
        hint: 'release',
        label: 'release the selected message to its receiver',
        effect: releaseChosenMessage('deliver'),
        whyUnavailable: mayReleaseChosen,
      },
      {
        keys: 'x backspace',
        rank: 2,
        hint: 'drop',
        label: 'drop the selected message',
        effect: releaseChosenMessage('drop'),
        whyUnavailable: mayReleaseChosen,
      },
      {
        keys: '*',
        hint: 'duplicate',
        label: 'duplicate the selected message',
        effect: releaseChosenMessage('duplicate'),
        whyUnavailable: mayReleaseChosen,
      },
      {
        keys: 'a',
        hint: 'release all',
        label: 'release all held messages',
        effect: (state, facts) => transitionTo(state, deliverHeldMessages(state, facts)),
        whyUnavailable: mayReleaseMessages,
      },
      showFaultsKey,
    ],
  },
  {
    heading: 'Faults',
    scopes: ['run', 'pages', 'faults', 'held'],
    rows: [
      {
        keys: 'H',
        rank: 2,
        hint: 'heal all',
        label:
          'end all faults: heal the network and the disks, release held messages, cancel planned crashes, resume ' +
          'paused nodes, and restart dead ones',
        effect: healAll,
        whyUnavailable: mayHealAll,
      },
      {
        keys: 'u',
        hint: 'undo',
        label: 'undo the last fault that you set; press again to undo the one before',
        effect: undoLastChange,
        whyUnavailable: mayUndoChange,
      },
    ],
  },
];

export function openList(type: ListPage['type']): KeyEffect {
  return (state) => transitionTo({ ...state, overlay: { type, key: '', index: 0 } });
}

const chosenFaultItem = ({ overlay }: State, facts: RunFacts) =>
  overlay?.type === 'faults' ? chosenItem(faultItems(facts), overlay) : undefined;

function needsPrompt(state: State, facts: RunFacts): boolean {
  const item = chosenFaultItem(state, facts);
  return item?.type === 'kind' ? item.kind.needsArguments : item?.type === 'in-force';
}

/** What `x` does to the selected item, if "remove" would not say it. */
function removalHint(state: State, facts: RunFacts): string | null {
  const item = chosenFaultItem(state, facts);
  if (item?.type === 'halted') return isDead(item.node) ? 'restart' : 'resume';
  return item?.type === 'still-held' ? 'release' : null;
}

/**
 * Opens an input line for the selected item of the faults panel. For an active fault, the line is prefilled with the
 * fault's command. For a kind of fault, such as "loss", the line is prefilled with an example. An item with nothing
 * to edit acts at once.
 */
function addOrChangeFault(state: State, facts: RunFacts): Transition {
  const item = chosenFaultItem(state, facts);
  if (item === undefined || state.overlay?.type !== 'faults') return transitionTo(state);
  if (item.type === 'halted' || item.type === 'still-held') return removeChosenFault(state, facts);
  if (!needsPrompt(state, facts)) return transitionTo({ ...state, overlay: null }, healNetwork(state, facts));
  const page = { ...state, overlay: moveChosenItem(faultItems(facts), state.overlay) };
  return transitionTo(
    item.type === 'in-force'
      ? openInput(page, 'fault', faultCommandText(item.fault, nodesOf(facts)), item.fault)
      : openInput(page, 'fault', faultCommandExample(item.kind, state.selected, facts)),
  );
}

function removeChosenFault(state: State, facts: RunFacts): Transition {
  const item = chosenFaultItem(state, facts);
  switch (item?.type) {
    case 'in-force':
      return transitionTo(state, removeFault(state, facts, item.fault));
    case 'halted':
      return reviveNode(state, facts, expectedNode(state, facts, item.node.node) ?? item.node);
    case 'still-held':
      return transitionTo(state, deliverHeldMessages(state, facts));
    default:
      return transitionTo(state);
  }
}

/** The node may be starting already, and a second restart would kill it. */
function reviveNode(state: State, facts: RunFacts, node: NodeView): Transition {
  if (isDead(node)) return restartOrAsk(state, facts, node, false);
  return node.processState === 'paused' ? transitionTo(state, resumeNode(node)) : transitionTo(state);
}

/**
 * Delivers, drops or duplicates the held message at the cursor. A delivery or a drop moves the cursor to the next
 * message.
 */
function releaseChosenMessage(how: 'deliver' | 'drop' | 'duplicate'): KeyEffect {
  return (state, facts) => {
    const { overlay } = state;
    if (overlay?.type !== 'held') return transitionTo(state);
    const items = heldItems(facts);
    const index = chosenItemIndex(items, overlay);
    const item = items[index];
    if (item === undefined) return transitionTo(state);
    const next = how === 'duplicate' ? item : (items[index + 1] ?? items[index - 1]);
    return transitionTo(
      { ...state, overlay: { ...overlay, key: next?.key ?? '', index } },
      releaseHeldMessage(facts, item.copy, how),
    );
  };
}
