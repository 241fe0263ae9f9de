/** Recordings that version 0.1.0 has written. Every later version must open them and give the same verdict. */
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { createJudge } from '../../src/checker/judge.js';
import { readRecording } from '../../src/recording/read.js';

test.each([
  ['decree', 82, new Map([[0, new Set(['zürich'])]])],
  [
    'log',
    166,
    new Map([
      [0, new Set(['put A 9'])],
      [1, new Set(['append A 1'])],
      [2, new Set(['put A 7'])],
      [3, new Set(['delete A'])],
    ]),
  ],
])('a recording of a %s has the same decisions and verdict as in version 0.1.0', async (name, count, decisions) => {
  const recording = await readRecording(fileURLToPath(new URL(`released/${name}.ndjson`, import.meta.url)));
  if (!recording.ok) throw new Error(recording.reason);
  expect(recording).toMatchObject({ isCutShort: false, records: { length: count } });
  const judge = createJudge();
  const decided = new Map<number, Set<string>>();
  for (const record of recording.records) {
    judge.fold(record);
    if (record.kind !== 'step') continue;
    for (const effect of record.effects) {
      if (effect.type !== 'decide') continue;
      const value = effect.proposal.value.replace(/^.*?:.*?:/, '');
      decided.set(effect.decree, (decided.get(effect.decree) ?? new Set()).add(value));
    }
  }
  expect(decided).toEqual(decisions);
  expect(judge.verdict()).toMatchObject({ state: 'holds', violationCount: 0 });
});
