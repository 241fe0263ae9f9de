/** The error texts for a `cluster` line that all protocols share. */
import { formatThousands } from '../../views/words/words.js';

export const clusterUsage =
  'expected proposers=N, acceptors=N, learners=N or clients=N. For a replicated log, write "cluster ' +
  'replicas=3". For an atomic broadcast, write "cluster broadcast". See docs/scenarios.md for more options';

export const invalidSetting = (text: string, usage: string): { readonly ok: false; readonly reason: string } => ({
  ok: false,
  reason: `"${text}" is not valid; ${usage}`,
});

export const tooManyNodes = (text: string, nodes: string, max: number): ReturnType<typeof invalidSetting> =>
  invalidSetting(text, `a scenario can have at most ${formatThousands(max)} ${nodes}`);
