import { expect, test } from 'vitest';
import { runHere } from './run-here.js';

test('a command leaves no listeners behind, of which Node would warn at the eleventh', async () => {
  const counts = () => ['SIGHUP', 'SIGINT', 'SIGTERM'].map((signal) => process.listenerCount(signal));
  const before = counts();
  expect(await runHere('sim', 'run')).toMatchObject({ code: 0 });
  expect(counts()).toEqual(before);
});
