/** The web page that `export --as html` writes, and the runs that it refuses. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, expect, test } from 'vitest';
import { runPageText } from '../../src/cli/output/export-page.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { simulatedRecords } from '../page/simulated-records.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-page-text-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const pagePath = path.join(folder, 'page.html');
writeFileSync(pagePath, '<p>/*DATA*/</p>');

const wholeRun = { fromMs: 0, toMs: Number.POSITIVE_INFINITY };

function recordsIn(text: string): readonly TraceRecord[] {
  const packed = /<p>([\w+/=]+)<\/p>/.exec(text)?.[1] ?? '';
  const [, ...lines] = gunzipSync(Buffer.from(packed, 'base64')).toString().split('\n');
  return lines.map((line) => JSON.parse(line));
}

test('a page has all records of the run', async () => {
  const records = await simulatedRecords('run');
  const page = runPageText(records, wholeRun, { pagePath });
  expect(page.ok && recordsIn(page.text).slice(0, records.length)).toEqual(JSON.parse(JSON.stringify(records)));
});

test('a run that is too long is refused, and the message suggests a time window that fits', {
  tags: 'slow',
}, async () => {
  const [run, ...rest] = await simulatedRecords('run');
  if (run === undefined) throw new Error('no records');
  const many = Array.from({ length: 60_000 }, (_, index): TraceRecord => {
    const record = rest[index % (rest.length - 1)] ?? run;
    return { ...record, atMs: index / 10 };
  });
  const page = runPageText([run, ...many], wholeRun, { pagePath });
  if (page.ok) throw new Error('it was not refused');
  const toMs = Number(/^a web page can hold at most 50,000 records, .* --to (\d+)ms$/.exec(page.reason)?.[1]);
  const part = runPageText([run, ...many], { fromMs: 0, toMs }, { pagePath });
  expect(part.ok && recordsIn(part.text).length).toBeGreaterThan(40_000);
});
