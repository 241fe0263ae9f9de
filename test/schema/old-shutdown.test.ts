/** The one guess at where a run of an earlier release began to shut down. */
import { expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import { OldShutdown } from '../../src/schema/old-shutdown.js';
import { createEndRecord, createSavedRecord, isShutdown } from '../../src/schema/trace.js';
import type { ProcessEvent, RunStartRecord, TraceRecord } from '../../src/schema/trace.js';

const events: Record<string, ProcessEvent> = {
  spawn: { type: 'spawned', pid: 1 },
  ready: { type: 'ready', port: 1, disk: '', canVote: true },
  pause: { type: 'paused' },
  stop: { type: 'ending', how: 'stop' },
  kill: { type: 'ending', how: 'kill' },
  'stop-as-fault': { type: 'ending', how: 'stop', isShutdown: false },
  exit: { type: 'exited', code: 0, signal: null, expected: true, crashPoint: null, stderrTail: '' },
};
const starts = { live: { url: 'ws://127.0.0.1:1' }, hosted: { url: null, clock: 'a' }, simulated: { url: null } };

function recordOf(line: string, sequence: number): TraceRecord {
  const [word = '', subject] = line.split(' ');
  const event = events[word];
  if (event === undefined) return word === 'save' ? createSavedRecord(sequence, 0) : createEndRecord('', sequence, 0);
  const header = { node: null, incarnation: 1, sequence, atMs: 0 };
  return { ...header, kind: 'process', subject: nodeId(Number(subject)), subjectIncarnation: 1, event };
}

/** Two nodes run, and then the script happens. A star marks what belongs to the shutdown. */
test.each<readonly [keyof typeof starts, string]>([
  ['live', '*stop 0, *stop 1, exit 0, exit 1, end'],
  ['live', '*stop 0, *stop 1, exit 0'],
  ['live', 'stop 0, exit 0, *stop 1, exit 1, end'],
  ['live', 'kill 0, *stop 1, exit 0, exit 1, end'],
  ['live', 'pause 0, *kill 0, *stop 1, end'],
  ['live', 'kill 0, kill 1, exit 0, exit 1, end'],
  ['live', 'stop 0, stop 1, exit 0, exit 1, spawn 0, ready 0, *stop 0, end'],
  ['live', 'stop 0, stop 1, save'],
  ['live', 'stop 0'],
  ['live', 'stop-as-fault 0, stop-as-fault 1, end'],
  ['hosted', '*kill 0, *kill 1, exit 0, exit 1, end'],
  ['simulated', 'stop 0, stop 1, end'],
])('%s: %s', (start, script) => {
  const lines = `spawn 0, spawn 1, ready 0, ready 1, ${script}`.split(', ');
  const plain = lines.map((line) => line.replace('*', ''));
  const guess = new OldShutdown();
  guess.add({ kind: 'run', ...starts[start] } as RunStartRecord);
  const records = [...plain.map(recordOf).flatMap((record) => guess.add(record)), ...guess.finish()];
  expect(records.map((record) => `${isShutdown(record) ? '*' : ''}${plain[record.sequence]}`)).toEqual(lines);
});
