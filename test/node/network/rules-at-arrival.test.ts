/** A receiver that reads its socket late, with marks and frames in every order, and with marks that are lost. */
import { expect, test } from 'vitest';
import { paces } from '../../../src/faults/pace.js';
import { isolationRules } from '../../../src/faults/rules.js';
import { createDatagramReceiver } from '../../../src/node/network/udp.js';
import { createScheduler } from '../../../src/node/process/scheduler.js';
import { nodeId } from '../../../src/paxos/ballot.js';
import { noBugs } from '../../../src/paxos/bugs.js';
import { createDatagramWriter } from '../../../src/schema/wire/datagram.js';
import { encodeRuleMark } from '../../../src/schema/wire/rule-mark.js';

const node = nodeId(1);
const from = nodeId(0);
const disk = '00000000000000aa';
const shared = { cluster: '00000000000000cc', configurationDigest: 1, disk };
const datagramOf = createDatagramWriter({ ...shared, from, incarnation: 1 });
const rulesByVerb: Record<string, ReturnType<typeof isolationRules>> = {
  open: [],
  cut: isolationRules(node),
  hold: isolationRules(node).map((rule) => ({ ...rule, lossRatio: 0, isHeld: true })),
};

/**
 * Returns the messages that the node gets. A letter is a message, and a number a mark. `cut1` and `open1` are frames
 * with the mark 1. At a dot, a drain ends.
 */
function received(script: string): string {
  const got: string[] = [];
  const drains: (() => void)[] = [];
  const drain = (drained: () => void) => void drains.push(drained);
  const receiver = createDatagramReceiver({
    identity: { ...shared, node, bugs: noBugs, needsSenderDisk: false, subscription: null },
    peers: () => new Map([[from, { node: from, port: 1, disk, seatDisk: disk }]]),
    seed: 1,
    socket: { drain },
    scheduler: createScheduler({ pace: paces.full, clock: { nowMs: () => 0, setAlarm() {}, clearAlarm() {} }, drain }),
    runner: { handleInput: (_, key) => got.push(String.fromCharCode(key?.step ?? 0)), observe() {} },
    watcher: () => null,
  });
  const receive = (bytes: Uint8Array) => receiver.receive({ bytes, sender: { address: '', port: 1 } });
  for (const word of script.split(' ')) {
    const [, verb, digits] = /^(\D*)(\d*)$/.exec(word) ?? [];
    const serial = Number(digits);
    const rules = rulesByVerb[verb ?? ''];
    if (rules)
      receiver.setFaults({
        type: 'faults',
        settings: { seed: 1, rules, groups: [] },
        ...(serial > 0 && { mark: serial }),
      });
    else if (verb === 'release') receiver.releaseAll(serial);
    else if (verb === '' || verb === 'other')
      receive(encodeRuleMark(shared.cluster, { node: verb ? from : node, serial }));
    else if (verb === 'start') receiver.start();
    else if (verb === 'timer') receiver.drain(() => got.push('timer'));
    else if (verb === '.') drains.shift()?.();
    else if (verb === '...') while (drains.length > 0) drains.shift()?.();
    else receive(datagramOf({ node, disk }, { step: word.charCodeAt(0), part: 0 }, { type: 'json', body: '1' }));
  }
  return got.join(' ');
}

test.each([
  ['without marks, nothing waits', 'open start a cut b open c', 'a c'],
  ['the frames come first', 'open start cut1 open2 a 1 b 2 c . d', 'a c d'],
  ['the marks come first', 'open start a 1 b 2 c . cut1 open2 . d', 'a c d'],
  ['a frame comes long after its mark', 'open start 1 ... cut1 . a open2 b 2 c .', 'c'],
  ['the socket holds more than a drain reads', 'cut start open1 a . b . c 1 d .', 'd'],
  ['the mark of a cut is lost', 'open start cut1 open2 a 2 b .', 'b'],
  ['the mark of a repair is lost', 'cut start open1 a . b ... c', 'c'],
  ['a lost mark between harmless rules loses nothing', 'open start open1 a ...', 'a'],
  ['a mark that was given up changes nothing', 'cut start open1 ... 1 a', 'a'],
  ['the mark of another node of the group does not count', 'cut start open1 other2 a 1 b .', 'b'],
  ['an overdue timer comes after the messages', 'open start timer open1 a 1 ...', 'a timer'],
  ['a release frees what is ahead of its mark', 'hold start a release1 b 1 c .', 'a b'],
  ['released messages come before later ones', 'hold start open1 release2 a 1 2 b .', 'a b'],
  ['the mark of a release is lost', 'hold start release1 a ... b', 'a'],
  ['a node that starts keeps what came early', 'a open b start', 'a b'],
  ['it does not if it has missed rules', 'a open1 start b 1 c .', 'c'],
])('%s', (_, script, expected) => expect(received(script)).toBe(expected));
