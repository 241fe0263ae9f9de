/**
 * The screen for programs that students write as coursework. It shows the values that their clients were given to
 * submit, and the values that their learners printed.
 */
import { multicastGroupOf } from '../../paxos/configuration.js';
import type { NodeView } from '../../views/trace/node-view.js';
import type { RunFacts } from '../../tui/state/facts.js';
import { type NodePageRows, type ProtocolScreen, parseSubmittedValue } from '../../tui/parts/protocol-screen.js';
import { pageRow, type ParsedCommand, type State } from '../../tui/state/state.js';
import { noHostedDecisionsReason } from './hosted.js';
import type { FaultExample } from '../../tui/state/faults-in-force.js';
import { courseProgramCells, valueCountText } from '../view/course.js';
import { courseCheckRows, courseCheckRowsWanted } from '../../tui/parts/output-checks-pane.js';
import { faultExampleAmong, peerLabelOf } from '../../tui/parts/fault-examples.js';
import { hostedColumns, plainScreen } from '../../tui/parts/plain-screen.js';
import { bytesOfText } from '../../paxos/encoding/value-bytes.js';

const columns = hostedColumns(courseProgramCells);

/** A session of our own nodes converts typed text to bytes itself. A session of students' programs takes bytes. */
const parseValueAsBytes = (text: string, state: State, facts: RunFacts): ParsedCommand =>
  parseSubmittedValue(text, state, facts, bytesOfText(text));

export const courseScreen: ProtocolScreen = {
  ...plainScreen,
  columns,
  clientColumns: columns,
  nodeRows,
  wipeWarning: () => 'The program will start afresh.',
  statisticsRowsWanted: courseCheckRowsWanted,
  statisticsRows: courseCheckRows,
  messageColumnWidths: { label: 4, ballot: 0 },
  inputHint: () => 'Type any line of text. A new client will start and submit this line.',
  parseProposalInput: parseValueAsBytes,
  parseProposeCommand: parseValueAsBytes,
  unavailableReasons: {
    whyNoSlots: noHostedDecisionsReason,
    whyNoLoad:
      'The load is fixed during this run. Run "paxos-tui host" again with --values (how many values each client ' +
      'submits) or --rate (how fast).',
    whyNoNextDecree: noHostedDecisionsReason,
    whyNoMembershipChange: noHostedDecisionsReason,
    whyNoPaceChange:
      'The speed of external programs cannot be changed: they use their own timers. You can only delay their ' +
      'messages, with ":delay".',
    whyNoCertificate: noHostedDecisionsReason,
  },
  faultExample,
};

function nodeRows(node: NodeView, facts: RunFacts): NodePageRows {
  const { preset } = facts.cluster;
  const group = preset === null ? null : multicastGroupOf(preset.configuration, node.node);
  const lastLine = node.hostedNode?.lastPrintedLine ?? '';
  return {
    roleRows: [pageRow('role', `${group?.slice(0, -1) ?? 'program'} of ${preset?.name ?? ''}`)],
    stateRows: [
      pageRow('values', valueCountText(node, facts) || 'none'),
      pageRow('its log', lastLine === '' ? 'nothing so far' : lastLine),
    ],
  };
}

/** We cannot observe the steps inside a student's program, so the examples name no crash point. */
function faultExample(node: NodeView, nodes: readonly NodeView[]): FaultExample {
  const others = nodes.map(({ label }) => label).filter((label) => label !== node.label);
  const peer = peerLabelOf(node, nodes, node.roles.includes('acceptor') ? 'proposer' : 'acceptor');
  return faultExampleAmong(node.label, others, peer);
}
