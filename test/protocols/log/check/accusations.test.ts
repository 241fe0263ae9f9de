/** In a broken run, the order in which the reports arrive must not put the blame on a correct replica. */
import { expect, test } from 'vitest';
import { digestOfText, extendHistoryHash } from '../../../../src/paxos/encoding/digest.js';
import { verdictOf } from '../../../checker/verdict-of.js';
import { command, founded, LogScript, r0, r1, r2, slot } from './log-script.js';

const [x, y, z] = [command(2, 'put a 2'), command(3, 'put a 3'), command(4, 'put a 4')];

test.each([
  [r0, r1],
  [r1, r0],
])('a lost vote may complete a quorum of either list, if r%i reports its list before r%i', (...reporters) => {
  const script = LogScript.served();
  for (const node of reporters) {
    const members = founded.members.filter((member) => member.node !== (node === r0 ? r1 : r2));
    const configuration = { number: 1, from: slot(1), members, quorums: { phase1: 1, phase2: 2 } };
    script.acts(node, { type: 'configured', configuration });
  }
  script.invokes(2, 'put a 2');
  script.acceptsLog(r0, script.proposesLog('1.0', 1, [x]));
  script.exits(r2);
  script.acts(r0, script.applied(1, x));
  const { violations } = verdictOf(script.told('steps'));
  expect(new Set(violations.map(({ property }) => property))).toEqual(new Set(['membership']));
});

test.each(['before', 'after'])('only the wrong log is blamed if the last vote arrives %s two logs differ', (when) => {
  const script = LogScript.served();
  for (const node of [r1, r2]) script.acts(node, script.applied(0, command(1, 'put a 1')));
  const proposed = script.proposesLog('1.0', 1, [x]);
  script.acceptsLog(r0, proposed);
  if (when === 'before') script.acceptsLog(r1, proposed);
  const [right, wrong] = [script.applied(1, x), script.applied(1, y)];
  script.acts(r2, wrong);
  script.acts(r0, right);
  if (when === 'after') script.acceptsLog(r1, proposed);
  script.acts(r0, { type: 'snapshot', decree: slot(2), digest: 1, history: right.history, installed: false });
  const later = script.proposesLog('1.0', 2, [z]);
  for (const node of [r0, r1]) script.acceptsLog(node, later);
  script.acts(r1, right);
  const next = script.applied(2, z);
  script.acts(r0, next);
  script.acts(r2, { ...next, history: extendHistoryHash(wrong.history, digestOfText(z)) });
  const texts = verdictOf(script.told('decisions')).violations.map(({ text }) => text);
  expect(texts.filter((text) => /decided log|wrong checksum|has a snapshot/.test(text))).toEqual([
    'the log of r2 differs from the decided log, in slot 1 or below',
  ]);
  expect(texts).toContainEqual(expect.stringContaining('conflicts with a log reported earlier'));
});
