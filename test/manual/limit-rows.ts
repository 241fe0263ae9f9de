/** The table of docs/limits.md, made from the constants that the program enforces. */
import { pageRecordsMax } from '../../src/cli/output/export-page.js';
import { questionLengthMax } from '../../src/cli/play/ask-command.js';
import { participantsMax } from '../../src/cli/play/play-command.js';
import { fileBoundsMax } from '../../src/cli/prove/explore-options.js';
import { simulatedOperationsMax } from '../../src/sim/seeds/size-limit.js';
import { arrowsMax, shivizEventsMax } from '../../src/views/diagram/export-formats.js';
import { eventsMax, runsMax, stepsMax } from '../../src/cli/scenarios/lecture.js';
import { delayMaxMs } from '../../src/faults/grammar/fault-grammar.js';
import { heldMessagesMax } from '../../src/faults/held-messages.js';
import { queuedBytesMax, queuedDatagramsMax, waitingBytesMax } from '../../src/guests/course/frames.js';
import { clientCountMax } from '../../src/guests/commands/host.js';
import { testCountMax } from '../../src/guests/commands/maelstrom-options.js';
import { delayedMessagesMax, inFlightMebibytesMax } from '../../src/guests/clients/network.js';
import { storeMebibytesMax } from '../../src/guests/clients/services.js';
import { surplusLinesMax, surplusMebibytesMax } from '../../src/guests/course/session.js';
import { inFlightMax, scheduleMebibytesMax } from '../../src/guests/hunt/cluster-state.js';
import { lineNestingMax } from '../../src/guests/programs/line.js';
import { lineMebibytesMax } from '../../src/guests/programs/program.js';
import { recordedBodyLengthMax } from '../../src/guests/programs/trace-reports.js';
import { operationLengthMax } from '../../src/paxos/encoding/command.js';
import { replicasMax } from '../../src/preset/foreign/config-file.js';
import { shellNestingMax } from '../../src/preset/foreign/shell/syntax.js';
import { commandsMax, wordLengthMax } from '../../src/preset/foreign/shell/words.js';
import { idInGroupMax, nodesPerRoleMax } from '../../src/preset/shapes/preset-faults.js';
import { clientValueLengthMax, durationMaxMs } from '../../src/preset/shapes/quantities.js';
import { nestingMax } from '../../src/preset/yaml-file.js';
import { valuesMax } from '../../src/protocols/broadcast/preset/shape.js';
import { singleDecreeBoundsMax } from '../../src/protocols/decrees/lab/explore/bounds.js';
import { namedNodesMax, scenarioNodesPerRoleMax } from '../../src/protocols/decrees/lab/scenario/cluster.js';
import { valueLengthMax } from '../../src/protocols/log/core/apps/words.js';
import { logBoundsMax } from '../../src/protocols/log/lab/explore/bounds.js';
import { scenarioClientsMax, scenarioReplicasMax } from '../../src/protocols/log/lab/scenario/cluster.js';
import { operationsMax } from '../../src/protocols/log/preset/shape.js';
import { exploredBytesMax } from '../../src/protocols/own/commands/explore.js';
import { lineLengthMax } from '../../src/recording/read.js';
import { nodeCountMax } from '../../src/schema/hosted-settings.js';
import { traceRecordsMax } from '../../src/schema/trace.js';
import { valueBytesMax } from '../../src/schema/wire/messages.js';
import { seedMax } from '../../src/system/seed.js';
import { bytesLimitText, fileBytesMax } from '../../src/system/user-file.js';
import { inputLengthMax } from '../../src/tui/keys/edit-keys.js';
import { roundMax } from '../../src/protocols/decrees/lab/scenario/commands.js';
import { searchedStatesMax } from '../../src/sim/votes/answer.js';
import { typedRoundMax, votedValueLengthMax, votingAcceptorsMax } from '../../src/views/words/typed-votes.js';

const count = (number: number): string => number.toLocaleString('en');
const size = (kind: keyof typeof fileBytesMax): string => bytesLimitText(fileBytesMax[kind]);

const [decrees, log] = [singleDecreeBoundsMax, logBoundsMax];

const limits = {
  '**Files**': '',
  'a preset': `${size('preset')}, nested ${nestingMax} deep`,
  '`run.sh`': `${size('preset')}; ${count(commandsMax)} commands; ${count(wordLengthMax)} characters in a word; nested ${shellNestingMax} deep`,
  '`hosts.txt`': `${size('preset')}; ${nodesPerRoleMax} nodes of each role`,
  'the file of `--config` or `hosts`': `${size('clusterFile')}; ${replicasMax} replicas`,
  'the file of `--key`': size('key'),
  'a scenario': `${size('scenario')}; ${namedNodesMax} names in \`friends=\``,
  'a lecture': `${size('scenario')}; ${count(stepsMax)} steps; ${runsMax} runs with ${count(eventsMax)} events in all`,
  'a state machine or a protocol': size('module'),
  'a schedule of `hunt --replay`': size('schedule'),
  'the file of `--nodes-file`': size('nodeNames'),
  'a report of `sim --report` or `--merge`': size('seedsReport'),
  "a submission's `paxos.conf`": size('courseSettings'),
  'each file of `check --course`': size('courseValues'),
  'a recording': `${bytesLimitText(lineLengthMax)} per line; ${count(traceRecordsMax)} records from a live run`,
  '**Values**': '',
  'a line typed in the dashboard': `${count(inputLengthMax)} characters`,
  'a value of a decree, under `clients` in a preset, or in a script': `${count(clientValueLengthMax)} characters`,
  'a value of a decree, in a planned request or through the library': `${count(valueBytesMax)} bytes`,
  'a command for replicas, such as a line for `client`': `${count(operationLengthMax)} characters`,
  'a value in the key-value store': `${count(valueLengthMax)} characters`,
  'a value of a broadcast': `${count(operationLengthMax)} bytes on loopback, [less on a network](multicast.md)`,
  'a line that a hosted program prints, or that `paxos-tui node` reads': `${lineMebibytesMax} MiB`,
  'a message of a hosted program': `nested ${count(lineNestingMax)} deep; ${count(recordedBodyLengthMax)} characters on the screen and in a recording`,
  'what hosted programs keep in one key-value service': `${storeMebibytesMax} MiB`,
  "what a course's learner prints beyond the submitted values": `${count(surplusLinesMax)} lines or ${surplusMebibytesMax} MiB`,
  'messages that a fault holds back for one hosted program': `${count(heldMessagesMax)} or ${inFlightMebibytesMax} MiB`,
  'unread datagrams of a course': `${count(queuedDatagramsMax)} or ${queuedBytesMax / 2 ** 20} MiB for one program; ${waitingBytesMax / 2 ** 20} MiB on the way to or from paxos-tui`,
  '**Clusters**': '',
  'nodes of one role in a preset': `${nodesPerRoleMax}; in a broadcast ${idInGroupMax}`,
  'nodes of one role in a scenario': `${scenarioNodesPerRoleMax}; in a broadcast ${idInGroupMax}; in a log ${scenarioReplicasMax} replicas and ${count(scenarioClientsMax)} clients`,
  'what one client of a preset sends': `${count(operationsMax)} listed commands, or ${count(valuesMax)} values`,
  'a duration in a preset': `${durationMaxMs / 60_000} minutes`,
  'a delay at the `:` prompt': `${delayMaxMs / 1_000} s`,
  'the time of `slow-disk`': `${delayMaxMs / 1_000} s`,
  '`round=` in a scenario or the playground': count(roundMax),
  '**Commands**': '',
  '`--seed`, `--seeds`': count(seedMax),
  '`sim`': `${count(simulatedOperationsMax)} operations or values from all clients together, in a run without random faults`,
  '`explore`': `${decrees.proposers} proposers, ${decrees.acceptors} acceptors, ${decrees.rounds} rounds`,
  '`explore --log`': `${log.replicas} replicas, ${log.slots} slots, ${log.rounds} rounds`,
  '`explore FILE`': `${count(exploredBytesMax / 1e6)} MB of memory, or half of the machine's memory if that is less; \`--timers\` up to ${fileBoundsMax.timeouts}, for at most ${fileBoundsMax.timerNames} timer names`,
  '`ask`': `${count(questionLengthMax)} characters`,
  '`play` without a scenario': `${participantsMax} nodes`,
  '`play --votes`': `${votingAcceptorsMax} acceptors; ballots up to ${count(typedRoundMax)}; ${votedValueLengthMax} characters in a value; ${count(searchedStatesMax)} searched states`,
  '`host`': `${nodeCountMax} nodes, ${count(clientCountMax)} clients, ${count(testCountMax)} runs of \`--test-count\`, ${count(delayedMessagesMax)} delayed messages or ${inFlightMebibytesMax} MiB in flight`,
  '`hunt`': `${count(inFlightMax)} messages or ${inFlightMebibytesMax} MiB in flight; ${scheduleMebibytesMax} MiB for the record of one schedule`,
  '`export --as html`': `${count(pageRecordsMax)} records`,
  '`export --as svg`, `mermaid`': `${arrowsMax.svg} and ${arrowsMax.mermaid} arrows`,
  '`export --as shiviz`': `${count(shivizEventsMax)} events`,
};

export const limitRows = (): string =>
  ['| input | at most |', '| --- | --- |', ...Object.entries(limits).map((row) => `| ${row.join(' | ')} |`)].join('\n');
