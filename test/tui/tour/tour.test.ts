/** The steps of the tour, and the challenges. Each starts unsolved, and only the right actions complete it. */
import { describe, expect, test } from 'vitest';
import { createTourPlayground } from '../../../src/cli/scenarios/open-playground.js';
import { nodeId } from '../../../src/paxos/ballot.js';
import type { BugName } from '../../../src/paxos/bugs.js';
import type { Playground } from '../../../src/schema/playground.js';
import type { HomeEntry } from '../../../src/tui/state/menu.js';
import type { State } from '../../../src/tui/state/state.js';
import { reduce } from '../../../src/tui/reduce.js';
import {
  challenges,
  logTourSteps,
  type TourScreenState,
  type TourStep,
  tourSteps,
} from '../../../src/tui/state/tour-steps.js';
import {
  withTourProgress,
  adjacentStep,
  findStep,
  formatTour,
  continuesGame,
  nextStepTarget,
  tourMarkOf,
  updateTour,
  withTourStep,
} from '../../../src/tui/state/tour.js';
import { marks } from '../../../src/tui/state/tour-marks.js';
import { factsOf, feedAt, stateAt } from '../scene.js';

type Played = {
  readonly wrong: readonly string[];
  readonly right: readonly string[];
  /** Commands that make the task impossible, and the hint that the screen then shows. */
  readonly astray?: readonly [readonly string[], RegExp];
};

/** Returns the commands of a duel. In turn, each proposer is rejected by the other and retries with a higher ballot. */
function duel(rounds: number): readonly string[] {
  const [ahead, behind] = [
    { name: 'Cal', round: 1 },
    { name: 'Amy', round: 1 },
  ];
  const commands: string[] = [];
  for (let [one, other] = [ahead, behind]; one.round <= rounds; [one, other] = [other, one]) {
    commands.push(
      `deliver ${one.name}->${one.name} prepare ${one.round}.${one.name}`,
      `deliver ${other.name}->${one.name} prepare ${other.round}.${other.name}`,
      `deliver ${one.name}->${other.name} rejected`,
      `timer ${other.name} back-off`,
    );
    other.round = one.round + 1;
  }
  return commands;
}

const played: { readonly [name: string]: Played } = {
  ballot: { wrong: ['crash Ben', 'restart Ben'], right: ['propose Amy value=Alien'] },
  promise: {
    wrong: ['deliver Amy->Amy prepare', 'deliver Amy->Amy promise'],
    right: ['deliver Amy->Ben prepare', 'deliver Ben->Amy promise'],
    astray: [['drop all'], /^No message is left to deliver\. Press u to undo/],
  },
  chosen: { wrong: ['deliver Amy->Cal accept'], right: ['deliver Amy->Ben accept'] },
  learn: { wrong: ['deliver Amy->Cal accepted'], right: ['deliver Ben->Cal accepted'] },
  adopt: {
    wrong: ['propose Cal value=Barbie', 'deliver Cal->Cal prepare', 'deliver Cal->Cal promise'],
    right: ['deliver Cal->Amy prepare', 'deliver Amy->Cal promise'],
  },
  highest: {
    wrong: ['propose Cal value=Jaws', 'deliver Cal->Amy prepare', 'deliver Amy->Cal promise'],
    right: ['deliver Cal->Ben prepare', 'deliver Ben->Cal promise'],
    astray: [
      ['propose Cal value=Jaws', 'deliver all prepare', 'deliver Cal->Cal promise', 'deliver Ben->Cal promise'],
      /too early: this task needs the promises of both Amy and Ben\. Press u to go back/,
    ],
  },
  'without-phase-1': {
    wrong: ['propose Cal value=Barbie', 'deliver Cal->Cal accept'],
    right: ['deliver Cal->Ben accept'],
  },
  restart: {
    wrong: ['crash Amy'],
    right: ['restart Amy'],
    astray: [['crash Amy', 'restart Amy wiped'], /^You also erased Amy's disk/],
  },
  'lost-disk': {
    wrong: ['crash Ben', 'restart Ben'],
    right: ['crash Ben', 'restart Ben wiped'],
    astray: [['crash Ben', 'restart Ben'], /Press R \(shift-r\) to restart him with an empty disk\.$/],
  },
  duel: {
    wrong: ['deliver Cal->Amy prepare'],
    right: ['deliver Cal->Ben prepare', 'deliver Amy->Ben accept'],
    astray: [['deliver Amy->Ben accept'], /^Ben voted for Amy's film, because he had not yet promised/],
  },
  'break-promises': {
    wrong: ['crash Ben', 'restart Ben'],
    right: [
      ...['propose Amy value=Alien', 'deliver Amy->Amy prepare', 'deliver Amy->Ben prepare', 'deliver all promise'],
      ...['propose Cal value=Barbie', 'deliver Cal->Cal prepare', 'deliver Cal->Ben prepare', 'deliver all promise'],
      ...['crash Ben', 'restart Ben', 'deliver Amy->Amy accept', 'deliver Amy->Ben accept'],
      ...['deliver Cal->Cal accept', 'deliver Cal->Ben accept'],
    ],
  },
  'endless-duel': {
    wrong: duel(3),
    right: duel(10).slice(duel(3).length),
    astray: [
      Array.from({ length: 18 }, (_, at) => `ballot ${at < 9 ? 'Amy' : 'Cal'}`),
      /only a timer may start a new ballot, but you started one with n/,
    ],
  },
};

const seenAt = (playground: Playground, answer = ''): TourScreenState => ({
  playState: playground.state(),
  facts: null,
  selectedSlot: null,
  answer,
  film: 'Alien',
});

function tableOf({ setup }: TourStep, riddle: BugName | null = null): Playground {
  if (setup.type !== 'play') throw new Error('no table');
  return createTourPlayground(setup.commands, riddle);
}

const all = [...tourSteps, ...logTourSteps, ...challenges];
const feed = await feedAt('run', 0);

function play(playground: Playground, commands: readonly string[]): void {
  for (const command of commands)
    expect({ command, refusal: playground.playCommand(command) }).toEqual({ command, refusal: null });
}

describe('a step in the playground', () => {
  test.each(Object.keys(played))('%s is completed by the right commands, and not before', { tags: 'slow' }, (name) => {
    const step = findStep(name);
    if (step === null) throw new Error(`no step ${name}`);
    const playground = tableOf(step);
    expect(step.isDone(seenAt(playground))).toBe(false);
    play(playground, played[name]?.wrong ?? []);
    expect(step.isDone(seenAt(playground))).toBe(false);
    play(playground, played[name]?.right ?? []);
    expect(step.isDone(seenAt(playground))).toBe(true);
  });
});

test.each(Object.entries(played).filter(([, { astray }]) => astray !== undefined))(
  '%s shows a hint after a wrong move, and undo brings its task back',
  { tags: 'slow' },
  (name, { astray: [commands, words] = [[], /never/] }) => {
    const step = findStep(name);
    if (step === null) throw new Error(`no step ${name}`);
    const playground = tableOf(step);
    const fresh = { step: name, isDone: false, offTrackReason: null, answer: '', film: 'Alien' };
    expect(updateTour(fresh, seenAt(playground))).toBe(fresh);
    play(playground, commands);
    const now = updateTour(fresh, seenAt(playground));
    expect(now).toEqual({ ...fresh, offTrackReason: expect.stringMatching(words) });
    const { label, texts } = formatTour(now, null, 80, 3);
    expect(label).toMatch(/: try again $/);
    expect(
      texts
        .map((text) => text.trim())
        .join(' ')
        .trim(),
    ).toBe(now.offTrackReason);
    playground.undo(commands.length);
    expect(updateTour(now, seenAt(playground))).toEqual(fresh);
  },
);

describe('a challenge', () => {
  test('has a solution with exactly its stated fewest commands', () => {
    for (const { name, fewestCommands } of challenges) {
      const { wrong = [], right = [] } = played[name] ?? {};
      const isBroken = name === 'break-promises'; // Its wrong commands are not part of the solution.
      if (fewestCommands !== undefined)
        expect({ name, best: [...(isBroken ? [] : wrong), ...right].length }).toEqual({ name, best: fewestCommands });
    }
  });

  test('that asks for the bug accepts only the right answer, and hides the bug until then', () => {
    const step = findStep('find-the-rule');
    if (step === null) throw new Error('no such step');
    const riddles = step.setup.type === 'play' ? (step.setup.possibleBugs ?? []) : [];
    expect(riddles).toHaveLength(3);
    for (const [at, riddle] of riddles.entries()) {
      const playground = tableOf(step, riddle);
      play(playground, [
        ...['propose Amy value=Alien', 'deliver all prepare', 'deliver all promise', 'deliver Amy->Amy accept'],
        ...['deliver Amy->Ben accept', 'propose Cal value=Barbie', 'deliver Cal->Ben prepare'],
      ]);
      const { playedCommands, verdict } = playground.state();
      // The user sees only messages and disk writes. The explanations and the verdict give no hint.
      expect(playedCommands.at(-1)?.explanation[0]).toBe('Ben receives from Cal: prepare 1.Cal');
      expect({ pages: JSON.stringify(playedCommands), verdict }).toEqual({
        pages: expect.not.stringMatching(/quirk|does not write|hides/),
        verdict: { state: 'withheld', property: '', text: '' },
      });
      const right = String(at + 1);
      expect(['1', '2', '3', '4', ''].filter((answer) => step.isDone(seenAt(playground, answer)))).toEqual([right]);
      expect(playground.scenarioText()).toContain(`quirk=${riddle}`); // Needed to replay a saved scenario.
    }
  });

  test('keeps the right answer, whatever is typed afterwards', () => {
    const answered = (state: State, text: string): State =>
      reduce(state, { type: 'answered', text }, factsOf(feed)).state;
    const open = withTourStep(stateAt(80, 24), 'find-the-rule');
    const wrong = answered(open, '1');
    expect(wrong.tour?.answer).toBe('1');
    const done: State = { ...wrong, tour: wrong.tour && { ...wrong.tour, answer: '2', isDone: true } };
    expect(answered(done, '3').tour?.answer).toBe('2');
  });

  test('with a hidden bug shows the violation as soon as two films are chosen', () => {
    const step = findStep('find-the-rule');
    if (step === null) throw new Error('no such step');
    const playground = tableOf(step, 'forgets-promise');
    play(playground, played['break-promises']?.right ?? []);
    expect(playground.state().verdict).toMatchObject({ state: 'violated', property: 'agreement' });
  });
});

describe('a step on a cluster', () => {
  const acceptors = [nodeId(1), nodeId(2)] as const;
  const kill = (node: (typeof acceptors)[number]) => ({ atMs: 9_000, request: { type: 'kill', node } as const });
  const next = [
    { atMs: 10_000, request: { type: 'next-decree' } as const },
    { atMs: 10_500, request: { type: 'propose', value: '99', proposer: null, client: null } as const },
  ];

  const isDone = async (
    name: string,
    preset: string,
    ...act: Parameters<typeof feedAt>[2] & object
  ): Promise<boolean> => {
    const facts = factsOf(await feedAt(preset, 60_000, act));
    return findStep(name)?.isDone({ playState: null, facts, selectedSlot: 0, answer: '', film: 'Alien' }) === true;
  };

  test('one-dies requires a decision while an acceptor is down', { tags: 'slow' }, async () => {
    expect(await isDone('one-dies', 'run3', ...next)).toBe(false);
    expect(await isDone('one-dies', 'run3', kill(acceptors[0]))).toBe(false);
    expect(await isDone('one-dies', 'run3', kill(acceptors[0]), ...next)).toBe(true);
    expect(await isDone('one-dies', 'run3', ...next, { ...kill(acceptors[0]), atMs: 40_000 })).toBe(false);
  });

  test('two-die requires a decree that is blocked because two acceptors are down', { tags: 'slow' }, async () => {
    expect(await isDone('two-die', 'run3', kill(acceptors[0]), ...next)).toBe(false);
    expect(await isDone('two-die', 'run3', kill(acceptors[0]), kill(acceptors[1]), ...next)).toBe(true);
  });

  const replica = (node: number) => ({ atMs: 15_000, request: { type: 'kill', node: nodeId(node) } as const });
  const say = (value: string, atMs: number) => ({
    atMs,
    request: { type: 'propose', value, proposer: null, client: null } as const,
  });

  test('new-leader requires that the leader is killed, not another replica', { tags: 'slow' }, async () => {
    expect(await isDone('new-leader', 'replicas')).toBe(false);
    expect(await isDone('new-leader', 'replicas', replica(2))).toBe(false);
    expect(await isDone('new-leader', 'replicas', replica(0))).toBe(true);
  });

  test('new-seat requires the membership change, not only the wiped disk', { tags: 'slow' }, async () => {
    const wiped = { atMs: 15_500, request: { type: 'restart', node: nodeId(2), wipe: true } as const };
    expect(await isDone('new-seat', 'replicas', replica(2), wiped)).toBe(false);
    expect(await isDone('new-seat', 'replicas', replica(2), wiped, say('members remove 2 add 2', 18_000))).toBe(true);
  });

  test('one-order requires that all learners learn a line that the user submitted', { tags: 'slow' }, async () => {
    expect(await isDone('one-order', 'multicast-loss')).toBe(false);
    expect(await isDone('one-order', 'multicast-loss', say('hello', 20_000))).toBe(true);
  });

  test('no-op requires that the user views the slots after the hole is filled', { tags: 'slow' }, async () => {
    const step = findStep('no-op');
    const early = factsOf(await feedAt('skip-slot', 100));
    const late = factsOf(await feedAt('skip-slot', 40_000));
    const seen = { playState: null, answer: '', film: 'Alien' };
    expect(step?.isDone({ ...seen, facts: early, selectedSlot: 0 })).toBe(false);
    expect(step?.isDone({ ...seen, facts: late, selectedSlot: null })).toBe(false);
    expect(step?.isDone({ ...seen, facts: late, selectedSlot: 0 })).toBe(true);
  });
});

describe('the tour banner and the navigation between steps', () => {
  test.each([
    [80, 3],
    [159, 3],
    [160, 2],
    [200, 2],
  ])('at %i columns, %i rows show each text in full', (columns, rows) => {
    const film = 'Oppenheimer'; // The film that the first step suggests.
    for (const { name, task, explanation } of all) {
      const ends = typeof explanation === 'string' ? [['', explanation] as const] : Object.entries(explanation);
      for (const [answer, said] of [[null, task] as const, ...ends]) {
        const isDone = answer !== null;
        const tour = { step: name, isDone, offTrackReason: null, answer: answer ?? '', film };
        const { label, texts } = formatTour(tour, 123, columns, rows);
        const text = texts.map((row) => row.trim()).join(' ');
        expect({ name, text: text.replace(/ You took .*/, '').trim() }).toEqual({
          name,
          text: said.replaceAll('Alien', film),
        });
        expect(label).toMatch(isDone ? /^ \w+ \d+ of \d+: done, press \] for the next task $/ : /^ \w+ \d+ of \d+ $/);
      }
    }
  });

  test('at 80 columns, a task of the tour takes two rows, and a mark with its meaning one', () => {
    for (const { name } of [...tourSteps, ...logTourSteps.filter((step) => step.marks !== undefined)]) {
      const tour = { step: name, isDone: false, offTrackReason: null, answer: '', film: 'Oppenheimer' };
      expect([name, formatTour(tour, null, 80, 3).texts[2]?.trim()]).toEqual([name, '']);
    }
    expect(Object.values(marks).filter(({ sample, meaning }) => ` ${sample.text}  ${meaning}`.length > 80)).toEqual([]);
  });

  test('a mark is explained when it appears', () => {
    const playground = createTourPlayground(['cluster friends=Amy,Ben,Cal', 'propose Amy value=Alien'], null);
    const tour = { step: 'promise', isDone: false, offTrackReason: null, answer: '', film: 'Alien' };
    const markAfter = (...commands: readonly string[]) => {
      play(playground, commands);
      return tourMarkOf(tour, { ...factsOf(feed), playState: playground.state() }, ['a task', '']);
    };
    expect(markAfter()).toBe(marks.message);
    expect(markAfter('deliver Amy->Ben prepare')).toBe(marks.promised);
    expect(markAfter('drop Amy->Cal prepare')).toBe(marks.lost);
    expect(markAfter('deliver Ben->Amy promise')).toBe(marks.meter);
  });

  test('the tour resumes at the step that was left, or after it if it was completed', () => {
    const line = (title: string, name: string): HomeEntry => ({
      ...{ section: 'Learn', group: '', name: '', title, teaches: [] },
      target: { type: 'step', name },
    });
    const entries = [line('Tour', 'ballot'), line('Log', 'new-leader'), line('Break it', 'break-promises')];
    const offered = (state: State) =>
      withTourProgress(entries, state.reachedTourSteps).flatMap(({ title, target }) =>
        target.type === 'step' ? `${title}: ${target.name}` : [],
      );
    const left = (state: State, name: string, isDone: boolean): State => {
      const inside = withTourStep(state, name);
      return withTourStep({ ...inside, tour: inside.tour && { ...inside.tour, isDone } }, null);
    };
    const fresh = stateAt(80, 24);
    expect(offered(left(fresh, 'ballot', false))).toEqual([
      'Tour: ballot',
      'Log: new-leader',
      'Break it: break-promises',
    ]);
    const midst = left(left(fresh, 'duel', false), 'new-leader', true);
    const [tourLine, logLine] = ['Tour (at task 10 of 13): duel', 'Log (at task 2 of 3): new-seat'];
    expect(offered(midst)).toEqual([tourLine, logLine, 'Break it: break-promises']);
    // A finished tour starts from the beginning. Challenges keep no progress, since each has its own entry on the home
    // screen.
    const through = left(left(midst, 'no-op', true), 'find-the-rule', false);
    expect(offered(through)).toEqual(['Tour: ballot', logLine, 'Break it: break-promises']);
  });

  test('steps are found by name and by number, and the last step leads back to the first', () => {
    expect(findStep('5')?.name).toBe('adopt');
    expect(findStep('99')).toBeNull();
    expect(adjacentStep('1', 1)).toBe('promise');
    expect(adjacentStep('no-op', 1)).toBe('new-leader');
    expect(adjacentStep('one-order', 1)).toBe('break-promises');
    expect(adjacentStep('endless-duel', 1)).toBe('ballot');
    expect(adjacentStep('ballot', -1)).toBe('endless-duel');
  });
});

test("a rival's film is kept while the game goes on, and given up when a new one begins", () => {
  const state = createTourPlayground(['cluster friends=Amy,Ben,Cal', 'propose Amy value=Barbie'], null).state();
  const second = nextStepTarget({ type: 'step', name: 'ballot' }, 1, state);
  const fourth = nextStepTarget(nextStepTarget(second, 1, state), 1, state);
  expect(fourth).toEqual({ type: 'step', name: 'learn', film: 'Barbie' });
  expect(nextStepTarget(fourth, 1, state)).toEqual({ type: 'step', name: 'adopt' });
});

test("the tour keeps the student's film, and the playground if the next step continues it", () => {
  const playground = createTourPlayground(['cluster friends=Amy,Ben,Cal', 'propose Amy value=Matrix'], null);
  const first = { type: 'step', name: 'ballot' } as const;
  const second = nextStepTarget(first, 1, playground.state());
  expect(second).toEqual({ type: 'step', name: 'promise', film: 'Matrix' });
  expect(nextStepTarget(second, 1, null)).toMatchObject({ name: 'chosen', film: 'Matrix' });
  const inside = { ...withTourStep(stateAt(80, 24), 'ballot'), screen: 'play' as const };
  expect(continuesGame(inside, 'promise')).toBe(false);
  const done = { ...inside, tour: inside.tour && { ...inside.tour, isDone: true } };
  expect(continuesGame(done, 'promise')).toBe(true);
  expect(continuesGame(done, 'adopt')).toBe(false);
});
