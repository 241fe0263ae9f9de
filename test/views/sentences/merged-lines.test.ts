/** Scenarios in which several slots or nodes could share a sentence that is true only of the first. */
import { expect, test } from 'vitest';
import { createMachine } from '../../../src/protocols/machines.js';
import { replayScenario } from '../../../src/sim/scenario/replay.js';
import { diagramNamesOf, rowSentence } from '../../../src/views/diagram/row-text.js';
import { DiagramRows } from '../../../src/views/diagram/rows.js';
import { textWithSubject } from '../../../src/views/sentences/sentence.js';
import { factsOf, feedOf, headline, steppedTo } from '../../tui/scene.js';

function played(cluster: string, ...commands: readonly string[]) {
  const blocks = [`format 2\ncluster ${cluster}`, ...commands];
  const replay = replayScenario(blocks.map((each) => `${each}\n----\n`).join('\n'), createMachine);
  if (!replay.ok) expect.fail(replay.reason);
  const feed = feedOf(replay.trace);
  const diagram = new DiagramRows(1_000, false);
  diagram.addNewRows({ log: feed.eventLog, messages: feed.messages, turningPoints: feed.turns });
  const names = diagramNamesOf(feed.cluster.preset?.configuration ?? expect.fail('no run'));
  return {
    lines: feed.eventLog.lines.map(textWithSubject),
    rows: diagram.rows.map((row) => rowSentence(row, names)),
    secondRow: headline(steppedTo(factsOf(feed))),
  };
}

const proposals = ['a 1', 'b 2', 'c 3'].map((each) => `propose c5 value=put ${each}`);
const threeOpenSlots = ['replicas=5 clients=1 app=kv', 'lead r0', ...proposals, 'deliver all client-request'] as const;

test('a catch-up counts its no-ops', () => {
  const { lines } = played(
    ...threeOpenSlots,
    'deliver r0->r1 accept 1.r0 slot 2:',
    'drop all',
    'crash r0',
    'campaign r2 with r1,r3',
    'deliver everything',
    'restart r0',
    'timer r2 heartbeat',
    'deliver everything',
  );
  expect(lines).toContain('r0 catches up: it gets "put c 3" and 2 no-ops for slots 0-2 from r2');
});

test('slots with different voters do not share a sentence', () => {
  const { rows } = played(
    ...threeOpenSlots,
    'deliver r0->r1 accept 1.r0 slot 0:',
    'deliver r0->r2 accept 1.r0 slot 1:',
    'deliver r0->r2 accept 1.r0 slot 2:',
    'drop all',
    'timer r0 commander-resend times=2',
    'deliver r0->r3 accept',
  );
  expect(rows.filter((row) => row.includes('CHOSEN'))).toEqual([
    'slot 0 is CHOSEN: r0, r1 and r3 accepted "put a 1" in ballot 1.r0',
    'slots 1-2 are CHOSEN: r0, r2 and r3 accepted them in ballot 1.r0',
  ]);
});

test('beside CHOSEN, a list of voters is a whole quorum', () => {
  const toEach = (type: string) => ['Amy', 'Ben', 'Cal'].map((name) => `deliver Amy->${name} ${type}`);
  const { secondRow } = played(
    'friends=Amy,Ben,Cal,Dan,Eva',
    'propose Amy value=tea',
    ...toEach('prepare'),
    'deliver all promise',
    ...toEach('accept'),
  );
  expect(secondRow).toContain('CHOSEN tea  Amy, Ben and Cal have voted for tea');
});

test('receivers share the second row only if they have the same senders', () => {
  const asking = [
    'propose c3 value=put a 1',
    'propose c4 value=put b 2',
    'drop all',
    'timer c3 operation-retry times=2',
    'timer c4 operation-retry times=2',
  ];
  const { secondRow } = played('replicas=3 clients=2 app=kv', ...asking, 'deliver c3->r1', 'deliver c4->r2');
  expect(secondRow).toContain('r2 knows no leader, and turns c4 away');
});
