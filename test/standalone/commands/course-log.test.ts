/** What a course program prints to stderr when its requests get no answer. */
import { expect, test } from 'vitest';
import { createCourseLog } from '../../../src/standalone/commands/course/course.js';
import { nodeInGroup } from '../../../src/paxos/settings/groups.js';
import type { Effect, Input } from '../../../src/paxos/effect.js';
import type { Message } from '../../../src/paxos/message.js';
import { presetNamed } from '../../sim/judged.js';

const { configuration } = await presetNamed('multicast');
const ballot = { round: 1, node: nodeInGroup('proposers', 1) };
const acceptor = nodeInGroup('acceptors', 1);
const prepare: Message = { type: 'slot-prepare', ballot, from: 0 as never };
const rejection: Message = { type: 'slot-rejected', ballot, promised: ballot, slot: 0 as never };

/** Returns the warnings of a proposer that sends a prepare every second, and gets one answer at `answeredAtS`. */
async function warningsOf(seconds: number, answeredAtS: number | null): Promise<readonly string[]> {
  const told: string[] = [];
  const runRecord = { kind: 'end', node: null, incarnation: 1, sequence: 0, atMs: 0, reason: '' } as const;
  const log = await createCourseLog({ level: 'warning', configuration, runRecord, warn: (text) => told.push(text) });
  const effects: Effect[] = [{ type: 'send', to: [acceptor], message: prepare }];
  for (let second = 0; second <= seconds; second++) {
    const isAnswered = second === answeredAtS;
    const input: Input = isAnswered
      ? { type: 'message', from: acceptor, message: rejection }
      : { type: 'timer', timer: { type: 'submit-due' } };
    const at = { node: ballot.node, incarnation: 1, sequence: second, atMs: second * 1000 };
    log.logRecord({ kind: 'step', ...at, input, effects, cause: null });
  }
  return told;
}

test('a proposer warns once if no acceptor answers', async () => {
  expect(await warningsOf(60, null)).toEqual([
    'the acceptors are not answering the prepare message. ' +
      'Check that a majority of the acceptors is running, and that all processes use the same version of paxos-tui',
  ]);
});

test('a proposer does not warn if it got an answer recently, or has not waited long', async () => {
  expect(await warningsOf(10, null)).toEqual([]);
  expect(await warningsOf(18, 9)).toEqual([]);
});
