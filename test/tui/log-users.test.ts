/** Random users of the five presets read their run's log. What it must say is worked out from the raw records. */
// @module-tag slow
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { afterAll, expect, test } from 'vitest';
import { getOrAdd } from '../../src/collections/update.js';
import type { NodeId } from '../../src/paxos/ballot.js';
import type { Message } from '../../src/paxos/message.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { createEventLog } from '../../src/views/sentences/event-log.js';
import { messageKeyText, sentCopiesOf } from '../../src/views/trace/step.js';
import { isRoutineMessage } from '../../src/views/words/message-words.js';
import { targets, visit } from '../sim/random-user.js';
import { isFuzzing, testSeeds } from '../seeds.js';
import { readLog } from './log-reader.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-log-users-'));
afterAll(() => rmSync(folder, { recursive: true }));

type Loss = { readonly from: NodeId; readonly to: NodeId; readonly message: Message };

/** A client may resend its request to any node. */
const linkOf = ({ from, to, message: { type } }: Loss): string =>
  `${from} ${['client-request', 'read', 'submit'].includes(type) ? 'any' : to} ${type}`;

/** Refusals of two requests look the same, but the second is no resend. */
type Sent = { readonly message: Message; readonly refused: Message | null };

/**
 * The lost protocol messages, and the events in which the same process sends one of them again, unchanged and to a node
 * that is up.
 */
function lossesIn(records: readonly TraceRecord[]) {
  const sent = new Map<string, Sent>();
  const newest = new Map<string, Sent>();
  const down = new Set<NodeId>();
  const [losses, resendEvents]: [Loss[], number[]] = [[], []];
  for (const [index, record] of records.entries()) {
    if (record.kind === 'process' && record.event.type === 'exited') down.add(record.subject);
    if (record.kind === 'step') {
      down.delete(record.node);
      if (record.input.type === 'boot')
        for (const link of newest.keys()) if (link.startsWith(`${record.node} `)) newest.delete(link);
      for (const { key, to, message } of sentCopiesOf(record)) {
        const refused = message.type === 'redirect' && record.input.type === 'message' ? record.input.message : null;
        sent.set(messageKeyText(key), { message, refused });
        const link = linkOf({ from: record.node, to, message });
        if (isDeepStrictEqual(newest.get(link), { message, refused }) && !down.has(to)) resendEvents.push(index + 1);
        newest.delete(link);
      }
    }
    if (record.kind !== 'fate' || record.fate !== 'lost') continue;
    const lost = sent.get(messageKeyText(record.message)) ?? expect.fail('a message was lost, but never sent');
    if (isRoutineMessage(lost.message)) continue;
    const loss = { from: record.message.from, to: record.node, message: lost.message };
    losses.push(loss);
    newest.set(linkOf(loss), lost);
  }
  return { losses, resendEvents };
}

const lossPattern =
  /^(\w+)'s .* to (.+?) is (?:lost|dropped)(?:, and (\d+) more (?:like it|loss|losses) (?:at|until) [\d:.]+)?$/s;

/** How many losses a reader counts for each sender. */
function countsIn(texts: readonly string[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const text of texts) {
    const [, from, receivers = '', more = '0'] =
      lossPattern.exec(text.replace(/(?<=\d),(?=\d)| \(decree \d+\)$/g, '')) ?? [];
    const count = receivers.split(/, | and /).length + Number(more);
    if (from !== undefined) counts.set(from, getOrAdd(counts, from, () => 0) + count);
  }
  return counts;
}

async function checkLog(records: readonly TraceRecord[], seen: Set<string>): Promise<void> {
  const { store, press, lines } = readLog(records, { logLinesMax: 2_000, checkpointSpacing: 1_000 });
  const { losses, resendEvents } = lossesIn(records);
  const label = (node: NodeId) => store.facts.cluster.nodes.get(node)?.label;
  const countsOf = (some: readonly Loss[]) =>
    countsIn(some.map(({ from, to }) => `${label(from)}'s message to ${label(to)} is lost`));
  const texts = () => lines().map(({ text }) => text);
  await press('2', 'g');
  expect(countsIn(texts())).toEqual(countsOf(losses));
  expect(lines().filter(({ text }) => text.includes("'s message to"))).toEqual([]);
  if (lines().some(({ text }) => text.includes('more like it'))) seen.add('merged');
  const [loss] = losses;
  for (const node of loss === undefined ? [] : [loss.from, loss.to]) {
    store.dispatch({ type: 'key', effect: (state) => ({ state: { ...state, selected: node }, commands: [] }) });
    await press('o');
    expect(countsIn(texts())).toEqual(countsOf(losses.filter(({ from, to }) => from === node || to === node)));
    await press('o', '2');
  }

  const all = createEventLog(Number.POSITIVE_INFINITY);
  for (const record of records) all.fold(record);
  const told = new Set(all.lines.filter(({ text }) => text.startsWith('resends ')).map(({ event }) => event));
  expect(resendEvents.filter((event) => !told.has(event))).toEqual([]);
  // Only a client asks again without a loss.
  if (losses.length === 0)
    expect(all.lines.filter(({ isResend, text }) => isResend && !text.startsWith('resends its request'))).toEqual([]);
  if (resendEvents.length > 0) seen.add('resent');

  for (const text of [`${label(loss?.from ?? (0 as NodeId))}'s|is killed`, 'accepts !1.', 'resends']) {
    await press('G', 'f', ...text, 'enter');
    const shown = lines().map(({ id }) => id);
    await press('esc', 'g', '/', ...text, 'enter');
    const { notice } = store.state;
    // From the first line, a search upwards wraps around to the last match.
    expect(notice?.text).toContain(shown.length === 0 ? 'not found' : `match ${shown.length} of ${shown.length}.`);
    const expected = shown.slice(-12).reverse();
    const found = [];
    for (const _ of expected) {
      found.push(store.panes.eventLog.chosen?.id);
      await press('n');
    }
    expect(found).toEqual(expected);
    await press('esc', 'E');
  }
}

/** They meet an empty list of decisions, equal refusals, a long pause of a node, and a resend after many losses. */
const rareSeeds = [35, 83, 180, 267];
const seeds = [...testSeeds(16), ...rareSeeds];
const seen = new Set<string>();

test.each(seeds.filter((seed) => !targets[seed % targets.length]?.startsWith('examples/')))(
  'user %i counts each lost message in a line, sees its resend, and finds with / what f shows',
  async (seed) => {
    const records: TraceRecord[] = [];
    await visit(seed, folder, [], (record) => records.push(record));
    await checkLog(records, seen);
  },
);

test.skipIf(isFuzzing)('these users met repeated losses and resends', () => {
  expect([...seen].sort()).toEqual(['merged', 'resent']);
});
