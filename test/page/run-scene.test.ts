/** The picture on the page of a run, at its events and between them. */
// @module-tag slow
import { expect, test } from 'vitest';
import { type RunScene, runSceneOf, scenesBetween } from '../../src/page/run-scene.js';
import { runStoryOf } from '../../src/page/run-story.js';
import { simulatedRecords } from './simulated-records.js';

test.each(['run2', 'replicas', 'multicast'])('in %s, a message reaches a card when the trace says so', async (name) => {
  const story = runStoryOf(await simulatedRecords(name));
  const scenes = story.rowEvents
    .slice(0, 150)
    .map((event, row) => runSceneOf(story, row, story.feed.timeline.momentAt(event)));
  const progressIn = ({ network }: RunScene, key: string): number =>
    network.messages.find((each) => each.key === key)?.progress ?? 0;
  let arrivals = 0;
  for (const [row, after] of scenes.slice(1).entries()) {
    const before = scenes[row] ?? after;
    const sceneAt = scenesBetween(before, after, story);
    const frames = [0, 0.25, 0.499, 0.75, 0.999].map(sceneAt);
    for (const { key, flight } of before.messages) {
      const arrival = story.arrivalOf(flight) ?? Number.POSITIVE_INFINITY;
      expect(arrival).toBeGreaterThan(before.event);
      if (arrival > after.event) continue;
      expect(frames.some((frame) => frame.picture === before.picture && progressIn(frame, key) > 0.99)).toBe(true);
      arrivals++;
    }
    for (const { key, progress } of after.network.messages) {
      const isNew = !before.messages.some((each) => each.key === key);
      if (isNew) expect(progressIn(sceneAt(0), key)).toBe(0);
      expect(progressIn(sceneAt(0.9999), key)).toBeCloseTo(progress);
    }
  }
  expect(arrivals).toBeGreaterThan(20);
});
