/** Follows a run event by event, and reads what the program says at each. */
import { vi } from 'vitest';
import { defaultOptions } from '../../../src/cli/basics/run-options.js';
import { printResult } from '../../../src/cli/output/verdict-lines.js';
import { watchSession } from '../../../src/cli/output/watch.js';
import { certificateParts, decidedText } from '../../../src/checker/certificate/certificate-sentences.js';
import { decreeNumber } from '../../../src/paxos/ballot.js';
import type { ClusterLayout } from '../../../src/paxos/layout.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import type { RecordFeed } from '../../../src/timeline/feed.js';
import { whyDecided } from '../../../src/timeline/why-decided.js';
import { headlineOf } from '../../../src/tui/picture/headline.js';
import { certificatePage } from '../../../src/tui/screens/pages/certificate-page.js';
import { actingNodeNames, decreeOfRow, diagramNamesOf, rowSentence } from '../../../src/views/diagram/row-text.js';
import { DiagramRows, isShownAtLevel } from '../../../src/views/diagram/rows.js';
import { textWithSubject } from '../../../src/views/sentences/sentence.js';
import { factsOf, feedOf, headline, stateAt, steppedTo } from '../scene.js';
import { Recount, type Subject } from './recount.js';

export const places = ['log', 'second row', 'diagram', 'y', 'closing lines'] as const;
type Place = (typeof places)[number];

/** `subject` is what the place is about. A sentence may leave that out. */
type Said = { readonly place: Place; readonly text: string; readonly subject: Subject };

/** Gets each text with the recount of the moment at which it is shown. */
type Listener = (said: Said, recount: Recount, event: number) => void;

/** A longer run is mostly heartbeats. There, the screen is read only when the recount has grown, and `y` at the end. */
const shortRunRecordsMax = 600;

export function readRun(records: readonly TraceRecord[], listen: Listener): void {
  const isShort = records.length <= shortRunRecordsMax;
  const recount = new Recount(records);
  const { layout } = recount;
  const feed = feedOf([]);
  const diagram = new DiagramRows(1_000, false);
  let readCount = 0;
  for (const [index, record] of records.entries()) {
    const { size, votes, decisions } = recount;
    const isLast = index === records.length - 1;
    recount.fold(record);
    if (!isShort && !isLast && recount.size === size) continue;
    feed.addRecords(records.slice(readCount, index + 1));
    feed.flushReorderBuffer();
    diagram.addNewRows({ log: feed.eventLog, messages: feed.messages, turningPoints: feed.turns });
    const asked = [...votes, ...decisions].filter(({ event }) => isLast || (isShort && event > readCount));
    const texts = [
      ...logLines(feed, readCount),
      ...diagramRows(diagram, layout, readCount),
      ...secondRows(feed, layout),
      ...[...new Set(asked.map(({ slot }) => slot))].flatMap((slot) => whyPage(feed, layout, slot)),
      ...(isLast ? closingLines(records, feed) : []),
    ];
    readCount = index + 1;
    for (const said of texts) listen(said, recount, readCount);
  }
}

function logLines({ eventLog: { lines } }: RecordFeed, readCount: number): readonly Said[] {
  return lines
    .slice(lines.findLastIndex((line) => line.event <= readCount) + 1)
    .map((line) => ({ place: 'log', text: textWithSubject(line), subject: { slot: line.decree ?? undefined } }));
}

function diagramRows({ rows }: DiagramRows, layout: ClusterLayout, readCount: number): readonly Said[] {
  const names = diagramNamesOf(layout);
  return rows
    .filter((row) => (row.mergedEvents.at(-1) ?? row.event) > readCount && isShownAtLevel(row, 'info'))
    .map((row) => ({
      place: 'diagram',
      text: `${actingNodeNames(row, names)} ${rowSentence(row, names)}`.trim(),
      // A step of a log may be about several slots.
      subject: layout.log === undefined ? { slot: decreeOfRow(row, names) ?? undefined } : {},
    }));
}

/** The row of a run that goes on, and that of one who steps through it. */
function secondRows(feed: RecordFeed, layout: ClusterLayout): readonly Said[] {
  const running = factsOf(feed);
  return [running, steppedTo(running)].flatMap((facts) => {
    const text = headline(facts);
    // A violation may be of an earlier decree. One that is in doubt stands amid the news of the current decree.
    const isOfViolation = facts.verdict.violations.some((violation) => text.includes(violation.text));
    const doubt = facts.verdict.unknown.find((reason) => text.includes(reason)) ?? '';
    const slot = layout.log === undefined ? feed.cluster.decree : (headlineOf(facts).slot ?? undefined);
    return [
      { place: 'second row', text: text.replace(doubt, ''), subject: isOfViolation ? {} : { slot } },
      { place: 'second row', text: doubt, subject: {} },
    ];
  });
}

function whyPage(feed: RecordFeed, layout: ClusterLayout, slot: number): readonly Said[] {
  const decisionReasons = whyDecided(feed.timeline, feed.timeline.total, decreeNumber(slot));
  const { title } = certificatePage(stateAt(80, 24), factsOf(feed, { decisionReasons }), 0);
  const sentences = decisionReasons.certificates.flatMap((certificate) =>
    certificateParts(certificate, layout)
      .flatMap((part) => part.sentences)
      .map((text): Said => ({ place: 'y', text, subject: { slot, value: decidedText(certificate, layout) } })),
  );
  return [{ place: 'y', text: title, subject: { slot } }, ...sentences];
}

function closingLines(records: readonly TraceRecord[], { cluster }: RecordFeed): readonly Said[] {
  const subscribe = (listener: (all: readonly TraceRecord[]) => unknown) => {
    listener(records);
    return () => {};
  };
  const watch = watchSession({ subscribe }, defaultOptions, { isCutShort: false, isSilent: true }, () => {});
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  try {
    printResult(watch.finish(), watch.result(null), '1', defaultOptions);
    const lines = write.mock.calls.flatMap(([text]) => String(text).split('\n'));
    // A scenario of slots keeps the default expectation, that of a decree. Its story prints no outcome.
    const hasOutcome = cluster.protocol === 'decrees' || cluster.preset?.expect.outcome !== 'decided';
    return lines
      .filter((text) => hasOutcome || !text.startsWith('the outcome'))
      .map((text) => ({
        place: 'closing lines',
        text,
        // A violation may be of any decree, but the outcome is that of the newest.
        subject: /^VIOLATED |^ /.test(text) || cluster.protocol !== 'decrees' ? {} : { slot: cluster.decree },
      }));
  } finally {
    write.mockRestore();
  }
}
