/** The tables, texts and inputs that a protocol supplies to the dashboard. plain-screen.ts has a default for each. */
import type { Decree, NodeId } from '../../paxos/ballot.js';
import { bytesOfText } from '../../paxos/encoding/value-bytes.js';
import { typedRequestId, requestRejected } from '../../schema/session.js';
import { formatBallotIn } from '../../views/cluster/node-cells.js';
import { isNotResponding, type NodeView } from '../../views/trace/node-view.js';
import { quotedUnlessNumber } from '../../views/words/words.js';
import { nodeLabelIn, nodesOf, type RunFacts } from '../state/facts.js';
import type { FaultExample } from '../state/faults-in-force.js';
import {
  type PageRow,
  pageRow,
  type ParsedCommand,
  type ScreenCommand,
  type State,
  parsedCommands,
} from '../state/state.js';
import type { Column } from './column.js';
import type { Glyphs } from '../terminal/look.js';
import { operationLengthMax } from '../../paxos/encoding/command.js';
import { expectedNode } from '../state/pending-requests.js';

export type ProtocolScreen = {
  /** The current decree (instance of single-decree Paxos); null for protocols that fill log slots instead. */
  openDecree(facts: RunFacts): Decree | null;

  /** The columns of the node table for a screen of this width. Rows of clients use `clientColumns` instead. */
  columns(width: number): readonly Column[];
  clientColumns(width: number): readonly Column[];
  /** The node's state, for the small cell that replaces the node's row in a crowded table. */
  stateText(node: NodeView, facts: RunFacts): string;
  nodeRows(node: NodeView, facts: RunFacts): NodePageRows;
  /** The warning shown before the user wipes this node's disk, if `wipeOutlook` has nothing to say. */
  wipeWarning(node: NodeView): string;

  /** Preferred height of the statistics, which appear between the node table and the panes. */
  readonly statisticsRowsWanted: number;
  statisticsRows(facts: RunFacts, width: number, rows: number, glyphs: Glyphs): readonly string[];
  /** Widths of two columns in the list of messages: for the label of a node, and for a ballot. */
  readonly messageColumnWidths: { readonly label: number; readonly ballot: number };
  /** Names the types of messages that are hidden by default; null if there are none. */
  readonly routineMessagesText: string | null;

  /** The prompt of the input line that the `p` key opens. The next two methods give its hint and parse its text. */
  inputPrompt(state: State, facts: RunFacts): string;
  inputHint(text: string, state: State, facts: RunFacts): string;
  parseProposalInput(text: string, state: State, facts: RunFacts): ParsedCommand;
  parseProposeCommand(text: string, state: State, facts: RunFacts): ParsedCommand;
  /** Warns that the text after `propose` would take the place of a client's value; null if it would not. */
  replacementHint?(text: string, state: State, facts: RunFacts): string | null;
  /** Parses the text after `next decree`. */
  parseNextDecreeProposal?(text: string, facts: RunFacts): ParsedCommand;
  /** Texts that this cluster takes at that prompt, for the mouse. Each may be submitted any number of times. */
  suggestedInputs(facts: RunFacts): readonly string[];
  /** A second form of the input line, which Tab switches to: it proposes a value although the decision is made. */
  readonly lateProposal?: {
    isPossible(state: State, facts: RunFacts): boolean;
    prompt(state: State, facts: RunFacts): string;
    hint(text: string, state: State, facts: RunFacts): string;
  };
  /** The protocol's own commands for the `:` command line. */
  extraCommandVerbs(facts: RunFacts): readonly string[];
  /** The words that Tab offers after `words`. */
  nextWordCompletions(words: readonly string[], facts: RunFacts): readonly string[];

  /** For each feature, the reason why this protocol lacks it; null if the protocol has the feature. */
  readonly unavailableReasons: {
    readonly whyNoSlots: string | null;
    readonly whyNoLoad: string | null;
    readonly whyNoNextDecree: string | null;
    readonly whyNoMembershipChange: string | null;
    readonly whyNoPaceChange: string | null;
    readonly whyNoCertificate: string | null;
  };

  /** Example faults that involve this node and its neighbours. The faults panel offers them. */
  faultExample(node: NodeView, nodes: readonly NodeView[]): FaultExample;
  /** The protocol's part of the slot view: column titles, and which nodes accept or execute slots. */
  readonly slotPane: {
    readonly commandTitle: string;
    readonly commandNouns: readonly [one: string, several: string];
    readonly votersTitle: string;
    readonly executedTitles: readonly [whole: string, short: string];
    isVoter(node: NodeView): boolean;
    isExecutor(node: NodeView): boolean;
  };
};

export type NodePageRows = {
  /** The role and the storage of the node. */
  readonly roleRows: readonly PageRow[];
  /** The state of the node: what it knows, and what it has promised and done. */
  readonly stateRows: readonly PageRow[];
  /** Explains how the messages of the node are counted, if that is not obvious. */
  readonly messageCountNote?: string;
};

/** It says what the node must do, since a broken version may do otherwise. */
export function promisedRow({ promisedBallot }: NodeView, facts: RunFacts): PageRow {
  if (promisedBallot === null) return pageRow('promised', 'nothing');
  return pageRow('promised', `ballot ${formatBallotIn(facts, promisedBallot)} (must reject lower ballots)`);
}

export const lostVoteWarning = 'The node will forget everything, including any promises, so it will not vote.';

// Commands that several protocols share.

/** Submits an operation to a replicated log, through `client`, or through any client if `client` is null. */
export const submitOperation = (facts: RunFacts, operation: string, client: NodeId | null): ScreenCommand => ({
  type: 'request',
  request: { type: 'propose', value: operation, proposer: null, client, requestId: typedRequestId },
  doneText: submittedText(facts, quotedUnlessNumber(operation), client),
});

/** Submits any line of text, through the selected client if there is one. `value` is what the session gets. */
export function parseSubmittedValue(text: string, state: State, facts: RunFacts, value = text): ParsedCommand {
  const bytes = bytesOfText(text);
  if (text.trim() === '') return requestRejected('Type a value, such as 99.');
  if (bytes.length > operationLengthMax) {
    return requestRejected(
      `This value is too long: it has ${bytes.length} bytes, and the limit is ${operationLengthMax} bytes.`,
    );
  }
  const client = selectedRunningClient(state, facts);
  return parsedCommands({
    type: 'request',
    request: { type: 'propose', value, proposer: null, client, requestId: typedRequestId },
    doneText: submittedText(facts, text, client),
  });
}

function submittedText(facts: RunFacts, what: string, client: NodeId | null): string {
  const submitted = `Submitted ${what}${client === null ? '' : ` through ${nodeLabelIn(facts, client)}`}.`;
  // Below the trace level `steps`, the trace does not say what becomes of one command.
  const isFollowed = (facts.cluster.preset?.trace ?? 'steps') === 'steps';
  return isFollowed ? submitted : `${submitted} To follow it to its slot, start the run with --set trace=steps.`;
}

/** For a user's own code, the only requests known to be valid are those that its clients have sent. */
export const lastRequestsOf = (facts: RunFacts): readonly string[] => [
  ...new Set(nodesOf(facts).flatMap(({ client }) => client?.lastOperation || [])),
];

/** The selected node if it is a running client, else null. */
export function selectedRunningClient(state: State, facts: RunFacts): NodeId | null {
  const client = expectedNode(state, facts, state.selected);
  return client?.client != null && client.processState === 'up' && !isNotResponding(client) ? client.node : null;
}

/**
 * If the selected client will submit, returns a note such as " (through the selected client, c3)". Otherwise returns an
 * empty string.
 */
export function selectedClientText(state: State, facts: RunFacts): string {
  const client = selectedRunningClient(state, facts);
  return client === null ? '' : ` (through the selected client, ${nodeLabelIn(facts, client)})`;
}
