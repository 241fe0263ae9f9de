/** Real workers get signals from outside. */
import { expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { isWindows } from '../../src/system/platform.js';
import { processWord } from '../../src/views/trace/node-view.js';
import { until } from '../waiting.js';
import { open } from './live-user.js';

const a2 = nodeId(2);
const isMark = (record: TraceRecord): boolean => record.kind === 'note' && record.notResponding !== undefined;

async function openWithSignals() {
  const user = await open('run3', 'clients=[{value: null}]');
  const row = () => user.cluster().nodes.get(a2) ?? expect.fail('run3 has a node 2');
  const untilWord = (word: string) =>
    until(() => processWord(row()) === word, { wanted: word, seen: () => processWord(row()), everyMs: 5 });
  await untilWord('up');
  const signal = (name: string) => process.kill(row().pid ?? expect.fail('a2 has no process'), name);
  return { ...user, row, untilWord, signal };
}

test.skipIf(isWindows)('a suspended worker is not responding until it goes on, and the run is safe', async () => {
  const user = await openWithSignals();
  await user.ask({ type: 'pause', node: nodeId(3) });
  await user.ask({ type: 'pause-cluster' });
  user.signal('SIGSTOP');
  await user.settle();
  await user.untilWord('not responding');
  await user.ask({ type: 'resume-cluster' });
  user.signal('SIGCONT');
  await user.untilWord('up');
  const [mark, withdrawal] = user.records.filter((each) => each.kind === 'note' && each.notResponding === a2);
  expect(withdrawal).toMatchObject({ withdraws: mark?.kind === 'note' && mark.text });
  if (process.platform === 'linux')
    expect(mark).toMatchObject({ text: expect.stringContaining('signal from outside') });
  expect(user.records.filter(isMark)).not.toContainEqual(expect.objectContaining({ notResponding: 3 }));
  await user.expectSafeRecording();
});

test.skipIf(isWindows)('a restart ends the mark, and a plain kill is named', async () => {
  const user = await openWithSignals();
  user.signal('SIGSTOP');
  await user.ask({ type: 'pause-cluster' });
  await user.untilWord('not responding');
  await user.ask({ type: 'restart', node: a2, wipe: false });
  await user.untilWord('up');
  user.signal('SIGTERM');
  await user.untilWord('killed');
  expect(user.row().exitReason).toBe('SIGTERM from outside');
});
