/** Nothing leaves a real worker before it is durable, however slow its disk is, nor a broken one before it is reported. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { decreeNumber, nodeId } from '../../src/paxos/ballot.js';
import { messageTypeOffset } from '../../src/schema/wire/datagram.js';
import { messageTable } from '../../src/schema/wire/messages.js';
import { createWorkerStand } from './fixtures/worker-stand.js';

const decree = decreeNumber(0);
const ballot = { round: 5, node: nodeId(0) };
const proposal = { ballot, value: 'fifty-five' };
const diesAfterAnswering = ['--require', join(import.meta.dirname, 'fixtures/dies-after-answering.cjs')];
const stand = createWorkerStand();

test.each([
  { delayMs: 0, message: { type: 'prepare', decree, ballot }, answer: 'promise', record: { ballot } },
  { delayMs: 50, message: { type: 'prepare', decree, ballot }, answer: 'promise', record: { ballot } },
  { delayMs: 50, message: { type: 'accept', decree, proposal }, answer: 'accepted', record: { proposal } },
] as const)(
  'an acceptor that is killed right after its $answer has left still has the record (disk slower by $delayMs ms)',
  async ({ delayMs, message, answer, record }) => {
    const diskFolder = mkdtempSync(join(tmpdir(), 'paxos-tui-disk-'));
    onTestFinished(() => rmSync(diskFolder, { recursive: true }));
    const codes = Object.keys(messageTable[answer].codes).map(Number);
    vi.stubEnv('LAST_DATAGRAM', JSON.stringify({ typeOffset: messageTypeOffset, codes }));
    onTestFinished(() => void vi.unstubAllEnvs());
    const { worker, visit } = await stand.booted({ diskFolder }, diesAfterAnswering);
    visit.say({ type: 'slow-disk', delayMs });
    // Frames are handled in order, so the step of this one shows that the disk is slow.
    visit.say({ type: 'open-decree', decree: decreeNumber(1) });
    await visit.record((each) => each.kind === 'step' && each.input.type === 'open-decree' && each.input.decree === 1);

    await stand.impostor.send(visit, message);
    await stand.impostor.hears(answer);
    expect(await worker.exit).toMatchObject({ signal: 'SIGKILL' });

    const restarted = await stand.booted({ diskFolder, incarnation: 2 });
    expect(restarted.visit.records[0]).toMatchObject({ input: { type: 'boot', recovered: [record] } });
  },
);

test('a broken acceptor that is killed right after its promise has left has reported that step', async () => {
  const codes = Object.keys(messageTable.promise.codes).map(Number);
  vi.stubEnv('LAST_DATAGRAM', JSON.stringify({ typeOffset: messageTypeOffset, codes }));
  onTestFinished(() => void vi.unstubAllEnvs());
  const { worker, visit } = await stand.booted({ quirks: ['forgets-promise'] }, diesAfterAnswering);
  await stand.impostor.send(visit, { type: 'prepare', decree, ballot });
  expect(await worker.exit).toMatchObject({ signal: 'SIGKILL' });
  await visit.closed;
  expect(visit.records.at(-1)).toMatchObject({ input: { message: { type: 'prepare' } } });
});
