/** The model of the playground: a list of commands, and the state to which they lead. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Playground, PlayState } from '../../../../src/schema/playground.js';
import { fiveFriends, playedFreely, playgroundOf } from '../../../sim/play/tables.js';

/** Returns the commands that a user can play in this state. Deliveries are listed twice, to make them more likely. */
function choicesIn({ messages, timers, friends }: PlayState): readonly string[] {
  return [
    ...messages.flatMap(({ deliverCommand, dropCommand, duplicateCommand }) => [
      deliverCommand,
      deliverCommand,
      dropCommand,
      duplicateCommand,
    ]),
    ...messages
      .slice(0, 1)
      .flatMap(({ deliverSameTypeCommand, dropSameTypeCommand }) => [deliverSameTypeCommand, dropSameTypeCommand]),
    ...timers.map(({ command }) => command),
    ...friends.flatMap(({ name, processState }) => [
      `propose ${name} value=The film of ${name}`,
      ...(processState === 'gone'
        ? [`restart ${name}`, `restart ${name} wiped`]
        : [`crash ${name}`, `restart ${name}`]),
      processState === 'paused' ? `resume ${name}` : `pause ${name}`,
    ]),
  ];
}

/** Plays one command for each number. The number selects among the commands that are possible at that point. */
function playAtRandom(playground: Playground, numbers: readonly number[]): void {
  for (const number of numbers) {
    const choices = choicesIn(playground.state());
    const command = choices[number % choices.length] ?? '';
    expect(playground.playCommand(command), command).toBeNull();
  }
}

const sequences = fc.array(fc.nat(10_000), { minLength: 1, maxLength: 40 });
const clusters = fc.constantFrom(
  fiveFriends,
  'cluster friends=Amy,Ben,Cal',
  'cluster friends=Amy,Ben,Cal,Dan acceptors=3 proposers=2',
  'cluster proposers=2 acceptors=3 learners=1 clients=2',
);
/** Matches the explanations of steps that no correct node takes. */
const blames = new RegExp(
  [
    'although .* promised|does not write|wrongly leaves|falsely reports|is broken|breaks that promise',
    'wrongly promises|as if it|believes|has forgotten (?:it|both)',
    '(?<!used for )two values|cannot know whether another value|Instead, .* proposes|without really accepting',
  ].join('|'),
);
const runs = 20;

describe('any sequence of commands', () => {
  test('can be undone and redone to any point, and the state equals that of playing only the kept commands', {
    tags: 'slow',
  }, async () => {
    await fc.assert(
      fc.property(clusters, sequences, fc.nat(40), (cluster, numbers, back) => {
        const playground = playedFreely(cluster);
        playAtRandom(playground, numbers);
        const whole = playground.state();
        const commands = whole.playedCommands.map(({ command }) => command);
        const undone = Math.min(back, commands.length - 1);
        for (let count = 0; count < undone; count++) expect(playground.undo()).toBe(true);
        const kept = commands.slice(1, commands.length - undone);
        const alone = playedFreely(cluster, ...kept).state();
        const canRedo = undone > 0;
        expect(playground.state()).toEqual({ ...alone, canRedo, canStep: canRedo || alone.canStep });
        for (let count = 0; count < undone; count++) expect(playground.redo()).toBe(true);
        expect(playground.state()).toEqual(whole);
      }),
      { numRuns: runs },
    );
  });

  test('violates no property, and is saved as a scenario that leads to the same state', { tags: 'slow' }, async () => {
    await fc.assert(
      fc.property(clusters, sequences, (cluster, numbers) => {
        const playground = playedFreely(cluster);
        playAtRandom(playground, numbers);
        const { verdict, friends, messages, timers, playedCommands } = playground.state();
        expect(verdict).toEqual({ state: 'holds', property: '', text: 'no property is violated' });
        expect(
          playedCommands.flatMap(({ explanation }) => explanation).filter((sentence) => blames.test(sentence)),
        ).toEqual([]);
        const loaded = playgroundOf(playground.scenarioText());
        while (loaded.state().scenarioProgress?.nextCommand != null) expect(loaded.playNextStep()).toBeNull();
        const again = loaded.state();
        expect(again.playedCommands.map(({ command }) => command)).toEqual(
          playedCommands.map(({ command }) => command),
        );
        expect({ friends: again.friends, messages: again.messages, timers: again.timers }).toEqual({
          friends,
          messages,
          timers,
        });
        expect(loaded.scenarioText().replace('# Played by hand.\n', '')).toBe(
          playground.scenarioText().replace('# Played by hand.\n', ''),
        );
      }),
      { numRuns: runs },
    );
  });
});

describe('the playground', () => {
  test('a refused command says why and changes nothing', () => {
    const playground = playedFreely(fiveFriends, 'propose Amy value=Alien');
    const before = playground.state();
    expect(playground.playCommand('deliver Amy->Zoe prepare')).toContain('no node is called "Zoe"');
    expect(playground.playCommand('crash Zoe')).toBe(
      'no node is called "Zoe", expected one of Amy, Ben, Cal, Dan, Eva',
    );
    expect(playground.state()).toEqual(before);
  });

  test('undo stops at the cluster command, and a new command clears the redo history', () => {
    const playground = playedFreely(fiveFriends, 'propose Amy value=Alien', 'crash Ben');
    expect([playground.undo(), playground.undo(), playground.undo()]).toEqual([true, true, false]);
    playground.playCommand('crash Eva');
    expect(playground.redo()).toBe(false);
  });

  test('playing the undone command again keeps the rest of the redo history', () => {
    const playground = playedFreely(fiveFriends, 'crash Ben', 'crash Cal');
    playground.undo();
    playground.undo();
    playground.playCommand('crash Ben');
    expect(playground.redo()).toBe(true);
    expect(playground.state().playedCommands.at(-1)?.command).toBe('crash Cal');
  });

  test('copies of a message have distinct commands, and each command affects only one copy', () => {
    const playground = playedFreely(fiveFriends, 'propose Amy value=Alien', 'duplicate Amy->Ben prepare');
    const copies = playground.state().messages.filter(({ to }) => to === 'Ben');
    expect(copies.map(({ deliverCommand }) => deliverCommand)).toEqual([
      'deliver Amy->Ben prepare 1.Amy',
      'deliver Amy->Ben prepare 1.Amy [2]',
    ]);
    expect(playground.playCommand(copies[1]?.dropCommand ?? '')).toBeNull();
    expect(playground.state().messages.map(({ to }) => to)).toEqual(['Amy', 'Ben', 'Cal', 'Dan', 'Eva']);
  });

  test('obsolete timers are not listed', () => {
    const timers = (...commands: readonly string[]) =>
      playedFreely('cluster friends=Amy', 'propose Amy value=Alien', ...commands)
        .state()
        .timers.map(({ description }) => description);
    expect(timers()).toEqual(['phase-resend 1.Amy prepare', 'request-retry', 'learn-query']);
    expect(timers('deliver everything')).toEqual(['phase-resend 1.Amy decision', 'decision-resend']);
  });

  test('played commands are unsaved until markSaved(), but the cluster command alone is not', () => {
    const playground = playedFreely(`# Why.\n${fiveFriends}`);
    expect(playground.state().isUnsaved).toBe(false);
    playground.playCommand('crash Ben');
    expect(playground.state().isUnsaved).toBe(true);
    playground.markSaved();
    expect(playground.state().isUnsaved).toBe(false);
    playground.playCommand('restart Ben');
    expect(playground.state().isUnsaved).toBe(true);
  });
});

describe('a scenario', () => {
  const opening = `# One.\n# Still one.\n#\n# Two.\n${fiveFriends}`;
  const text = `${opening}\n\npropose Amy value=Alien\n----\nnonsense\n\n# Three.\ncrash Ben\n\n# End.\n`;

  test('is played step by step, and shows each comment at its step', () => {
    const playground = playgroundOf(text);
    expect(playground.state().playedCommands[0]?.comment).toEqual(['One. Still one.', 'Two.']);
    expect(playground.state().scenarioProgress).toEqual({
      playedCount: 1,
      commandCount: 3,
      nextComment: [],
      nextCommand: 'propose Amy value=Alien',
      nextSentence: 'Amy submits "Alien".',
    });
    playground.playNextStep();
    expect(playground.state().scenarioProgress).toMatchObject({
      playedCount: 2,
      nextComment: ['Three.'],
      nextCommand: 'crash Ben',
    });
    playground.playNextStep();
    expect(playground.state().scenarioProgress).toEqual({
      playedCount: 3,
      commandCount: 3,
      nextComment: ['End.'],
      nextCommand: null,
      nextSentence: '',
    });
    expect(playground.playNextStep()).toBe('the scenario has no more steps');
  });

  test('is left when another command is played, and resumed when that command is undone', () => {
    const playground = playgroundOf(text);
    playground.playCommand('crash Eva');
    expect(playground.state().scenarioProgress).toBeNull();
    expect(playground.state().isUnsaved).toBe(true);
    playground.undo();
    expect(playground.state().scenarioProgress?.playedCount).toBe(1);
    expect(playground.state().isUnsaved).toBe(false);
  });
});

describe('an injected message', () => {
  const verdictOf = (...commands: readonly string[]): PlayState['verdict'] =>
    playedFreely('cluster proposers=2 acceptors=3 learners=1 clients=1', ...commands).state().verdict;

  test('violates no property by itself if the nodes handle it correctly', () => {
    const verdict = verdictOf('inject p1->a2 prepare 1.1', 'deliver p1->a2 prepare', 'deliver a2->p1 promise');
    expect(verdict).toEqual({ state: 'holds', property: '', text: 'no property is violated' });
  });

  test('may cause a decision without real votes, which gives the verdict "unknown"', () => {
    const votes = ['inject a2->l5 accepted 1.0 = x', 'inject a3->l5 accepted 1.0 = x', 'deliver all accepted'];
    expect(verdictOf(...votes)).toMatchObject({
      state: 'unknown',
      text: expect.stringMatching(/Your forged message may be the cause/),
    });
  });

  test('does not excuse a disk that forgets a promise', () => {
    const promise = ['lie a2', 'inject p1->a2 prepare 2.1', 'deliver p1->a2 prepare', 'crash a2', 'restart a2'];
    expect(verdictOf(...promise)).toMatchObject({ state: 'violated', property: 'promise-monotone' });
  });
});

describe('a message that is held at its receiver', () => {
  const holding = ['hold prepare', 'propose Amy value=x', 'deliver all prepare'];
  const heldIn = ({ messages }: PlayState): readonly string[] =>
    messages.filter(({ isHeld }) => isHeld).map(({ to }) => to);

  test('is listed, and can be delivered, duplicated and dropped', () => {
    const playground = playedFreely('cluster friends=Amy,Ben,Cal', ...holding);
    expect(heldIn(playground.state())).toEqual(['Amy', 'Ben', 'Cal']);
    const act = (to: string, how: 'deliver' | 'drop' | 'duplicate'): void => {
      const held = playground.state().messages.find((message) => message.isHeld && message.to === to);
      expect(playground.playCommand(held?.[`${how}Command`] ?? '')).toBeNull();
    };
    act('Ben', 'deliver');
    act('Cal', 'duplicate');
    act('Amy', 'drop');
    expect(heldIn(playground.state())).toEqual(['Cal', 'Cal']);
  });

  test.each(['crash Ben', 'restart Ben'])('is lost when the receiver’s process ends: %s', (end) => {
    expect(heldIn(playedFreely('cluster friends=Amy,Ben,Cal', ...holding, end).state())).toEqual(['Amy', 'Cal']);
  });
});
