/** The shrinker repeats a log's run as it happened. Each run is written by hand, so no seed has to be lucky. */
import { expect, test } from 'vitest';
import { createJudge } from '../../../../src/checker/judge.js';
import { logShrinker } from '../../../../src/protocols/log/lab/shrinker.js';
import { createMachine } from '../../../../src/protocols/machines.js';
import { replayScenario } from '../../../../src/sim/scenario/replay.js';
import { minimiseScript } from '../../../../src/sim/shrink/minimise.js';
import { createScriptRunner, type PlayedScript } from '../../../../src/sim/shrink/script-runner.js';
import { scenarioText } from '../../../../src/sim/shrink/script.js';

const cluster = 'cluster replicas=3 joiners=1 clients=1 app=kv quirk=joiner-votes';
const election = ['lead r0 with r1', 'deliver everything'];
const request = ['propose c4 value=put a 1', 'deliver c4->r0 client-request'];
/** r3 votes, although it is no member. */
const violation = ['deliver r0->r3 accept', 'deliver r3->r0 accepted'];
const runner = createScriptRunner(createMachine, 'membership');

/** Plays the commands, and returns the first script of their trace that repeats the violation. */
function repeated(commands: readonly string[]): PlayedScript {
  const replay = replayScenario([...commands, 'verdict'].join('\n'), createMachine);
  if (!replay.ok) throw new Error(`line ${replay.line}: ${replay.reason}`);
  const { trace } = replay;
  const judge = createJudge();
  for (const record of trace) judge.fold(record);
  const [[run], [found]] = [trace, judge.verdict().violations];
  if (run?.kind !== 'run' || found === undefined) throw new Error(`nothing is violated:\n${replay.text}`);
  for (const { script } of logShrinker.scriptsOf({ trace, preset: run.preset, violation: found })) {
    const played = runner.play(script);
    if (played !== null) return played;
  }
  throw new Error(`no script repeats this run:\n${replay.text}`);
}

/** r2 starts last, so the cluster is founded after `early`. The founder becomes leader at once. */
const foundedAfter = (early: readonly string[], later: readonly string[] = []): readonly string[] => [
  `${cluster} late=r2`,
  ...early,
  ...['start r2', 'deliver everything', 'timer r0 join-resend', 'deliver everything'],
  ...later,
  ...request,
  ...violation,
];

test.each([
  ['the founder restarts', foundedAfter(['restart r0'])],
  ['all restart', foundedAfter(['restart r0', 'restart r1', 'restart r3', 'restart r0'])],
  [
    'a member loses its disk, whose promise is needed later',
    foundedAfter(['restart r1 wiped'], ['crash r2', ...election]),
  ],
])('a run gives a scenario if, before the cluster is founded, %s', (_, commands) => {
  const text = scenarioText(repeated(commands).script, [], createMachine);
  expect(text).toContain('membership is violated: ');
});

test('the founding is left out of a scenario that fails without it', { tags: 'slow' }, () => {
  const first = repeated(foundedAfter(['restart r0']));
  expect(first.script.clusterWords).toContain('late=r0');
  expect(minimiseScript(first, runner, logShrinker).playedScript.script.clusterWords).not.toContain('late=r0');
});

test('of messages that look alike, the one arrives that arrived in the run, in every replay', () => {
  const beats = ['timer r0 heartbeat times=3', 'deliver r0->r1 heartbeat', 'deliver r0->r1 heartbeat'];
  const first = repeated([cluster, ...election, ...beats, ...request, ...violation]);
  for (const played of [first, runner.play(first.script)]) {
    const nonces = played?.script.commands.flatMap(({ action }) =>
      action.type === 'deliver' && action.to === 1 && action.message.type === 'heartbeat' ? [action.message.nonce] : [],
    );
    expect(nonces).toEqual([1, 2, 3]);
  }
});
