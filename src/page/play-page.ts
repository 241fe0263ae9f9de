/** The playground as a web page. The user delivers every message, with the mouse or keyboard. */
import { createMachine } from '../protocols/machines.js';
import type { Playground, PlayMessage, PlayNode, PlayState } from '../schema/playground.js';
import { createPlayground } from '../sim/play/create-playground.js';
import { withRoundOption } from '../sim/scenario/move.js';
import { parseMove } from '../sim/scenario/parse-move.js';
import { playMessageText, playMoveMs, playSceneOf } from '../tui/picture/play-picture.js';
import { proposerText, timerActionText, withFreshRound } from '../views/words/play-words.js';
import { formatQuantity } from '../views/words/words.js';
import { DiagramPane } from './diagram-pane.js';
import { button, create, elementById, fill, showTitle } from './elements.js';
import { showCertificate, showChecks, showHeadline, showVerdict } from './moment-pane.js';
import type { PageData } from './page-data.js';
import { refuseAddress, showAddress, startPage } from './page-shell.js';
import { type PageScene, type PictureHit, PicturePane } from './picture-pane.js';
import { factsAt } from './run-scene.js';
import { type RunStory, rowAtTime, runStoryOf } from './run-story.js';

export class PlayPage {
  readonly #playground: Playground;
  readonly #diagram = new DiagramPane(elementById('diagram'), elementById('heads'), { isPlay: true });
  readonly #picture = new PicturePane((hit) => this.#choose(hit));
  #scene: PageScene | null = null;
  #story: RunStory;
  #message = 0;
  #friend = 0;

  constructor({ title, script, question }: Extract<PageData, { type: 'play' }>) {
    this.#playground = createPlayground({ title, script, createMachine });
    this.#story = this.#storyOfTable();
    const { quorumSize, acceptorCount } = this.#state;
    document.body.classList.add('play');
    showTitle(question?.text ?? title);
    fill('title', question?.text ?? 'Play Paxos by hand');
    fill(
      'teaches',
      question?.answer ??
        'Some friends use Paxos to choose a film. You are the network: you deliver every message. ' +
          `There are ${acceptorCount} acceptors among the friends, and any ${quorumSize} acceptors form a quorum.`,
    );
    const film = create('input', { id: 'film', type: 'text', 'aria-label': 'value' }) as HTMLInputElement;
    fill(
      'actions',
      create('b', { id: 'friend' }),
      film,
      button('propose', { act: 'propose' }, 'p'),
      button('next ballot', { key: 'n' }, 'n'),
      button('crash', { key: 'X' }, 'X'),
      button('restart', { key: 'r' }, 'r'),
    );
    film.addEventListener('keydown', ({ key }) => {
      if (key === 'Enter') this.#propose();
      // While the field has the focus, no key of the page works.
      if (key === 'Enter' || key === 'Escape') elementById('diagram').focus({ preventScroll: true });
    });
    const editValue = (): void => {
      film.focus();
      film.select();
    };
    const undo = (): unknown => this.#playground.undo() || 'no move has been made';
    const redo = (): unknown => this.#playground.redo() || 'no move has been undone';
    startPage(
      [
        [
          'Enter',
          'play the next step of the scenario. If no step is left, deliver the selected message',
          () => this.#continue(),
        ],
        ['→ ArrowRight', 'one step forward', () => this.#move(() => this.#playground.step(1))],
        ['← ArrowLeft', 'one step back', () => this.#move(() => this.#playground.step(-1))],
        ['Space', 'play the next step of the scenario', () => this.#move(() => this.#playground.playNextStep())],
        ['u', 'undo the last move', () => this.#act(undo)],
        ['U', 'redo the last undone move', () => this.#act(redo)],
        ['j ArrowDown', 'next message', () => this.#chooseMessage(this.#message + 1)],
        ['k ArrowUp', 'previous message', () => this.#chooseMessage(this.#message - 1)],
        ['d', 'deliver the selected message', () => this.#play(this.#chosenMessage?.deliverCommand)],
        ['x Backspace', 'drop the selected message', () => this.#play(this.#chosenMessage?.dropCommand)],
        ['*', 'duplicate the selected message', () => this.#play(this.#chosenMessage?.duplicateCommand)],
        [
          'a',
          'deliver all messages that have the same type and receiver as the selected message',
          () => this.#play(this.#chosenMessage?.deliverSameTypeCommand),
        ],
        [
          'D',
          'drop all messages that have the same type as the selected message',
          () => this.#play(this.#chosenMessage?.dropSameTypeCommand),
        ],
        ['p', 'make the selected node propose a value', editValue],
        ['f', 'select the next node', () => this.#chooseFriend(this.#friend + 1)],
        [
          'n',
          'make the selected node start a new ballot',
          () => this.#playFriend(withFreshRound(`ballot ${this.#friendName}`, this.#state)),
        ],
        ['X', 'crash the selected node', () => this.#playFriend(`crash ${this.#friendName}`)],
        [
          'r',
          'restart the selected node; it remembers only what is on its disk',
          () => this.#play(`restart ${this.#friendName}`),
        ],
        [
          'y',
          'show the promises and votes that led to the chosen value',
          () => elementById('why').toggleAttribute('open'),
        ],
        ['v', 'show what was checked, and the evidence of a violation', showChecks],
        this.#picture.tableKey,
      ],
      ({ command, friend, message, row, act, event, time, who }) => {
        if (act === 'propose') this.#propose();
        if (command !== undefined) this.#play(command);
        if (friend !== undefined) this.#chooseFriend(Number(friend));
        if (message !== undefined) this.#message = Number(message);
        if (row !== undefined) this.#returnTo(Number(row));
        if (event !== undefined) this.#returnTo(this.#story.rowAt(Number(event)));
        if (time !== undefined) this.#returnTo(rowAtTime(this.#story, Number(time), who ?? ''));
        this.#show();
      },
    );
    const stepCount = script.steps.length;
    const openAddress = (): void => this.#openAddress(location.hash, question === undefined ? 1 : stepCount, stepCount);
    addEventListener('hashchange', openAddress);
    openAddress();
    film.setAttribute('value', this.#state.freshProposal?.value ?? 'Oppenheimer');
  }

  /** Plays the scenario up to the step that the address names, or else up to `openingStep`. */
  #openAddress(hash: string, openingStep: number, stepCount: number): void {
    const named = Number(/^#step-(\d{1,4})$/.exec(hash)?.[1]);
    const isStep = named >= 1 && named <= stepCount;
    this.#act(() => {
      this.#playground.undo(this.#state.playedCommands.length);
      for (let step = 1; step < (isStep ? named : openingStep); step++) this.#playground.playNextStep();
    });
    if (!isStep && hash !== '') refuseAddress(hash, `expected a step from "#step-1" to "#step-${stepCount}"`);
  }

  get #state(): PlayState {
    return this.#playground.state();
  }

  /** Returns the run so far, in the form that the diagram needs. Leaves out the first command, which is only setup. */
  #storyOfTable(): RunStory {
    const [setup] = this.#state.playedCommands;
    return runStoryOf(this.#playground.records(), { fromEvent: (setup?.eventCount ?? 0) + 1 });
  }

  get #chosenMessage(): PlayMessage | undefined {
    return this.#state.messages[this.#message];
  }

  #continue(): void {
    this.#play(this.#state.scenarioProgress?.nextCommand ?? this.#chosenMessage?.deliverCommand);
  }

  #play(command: string | undefined): void {
    this.#move(() => (command === undefined ? 'no message is in flight' : this.#playground.playCommand(command)));
  }

  /** Acts, and lets the messages travel. */
  #move(act: () => unknown): void {
    const before = this.#state;
    this.#act(act);
    const state = this.#state;
    if (state.playedCommands.length > before.playedCommands.length)
      this.#picture.move({
        sceneAt: (progress) => playSceneOf(state, { before, progress }),
        ms: playMoveMs,
        lightsAll: true,
      });
  }

  get #friendName(): string {
    return this.#state.friends[this.#friend]?.name ?? '';
  }

  /** Plays a command of the selected node, unless the node is down or there is this other `problem`. */
  #playFriend(command: string, problem: string | null = null): void {
    const isDown = this.#state.friends[this.#friend]?.processState === 'gone';
    const refusal = isDown ? `${this.#friendName} is down; restart it first` : problem;
    this.#move(() => refusal ?? this.#playground.playCommand(command));
  }

  #propose(): void {
    const value = elementById<HTMLInputElement>('film').value.trim();
    const command = withFreshRound(`propose ${this.#friendName} value=${value}`, this.#state);
    this.#playFriend(command, problemOfClient(this.#state.friends[this.#friend]) ?? problemOfValue(value, command));
  }

  #chooseMessage(index: number): void {
    this.#message = Math.max(0, Math.min(this.#state.messages.length - 1, index));
    this.#show();
    document.querySelector('.move.chosen')?.scrollIntoView({ block: 'nearest' });
  }

  #choose(hit: PictureHit): void {
    const { friends, messages } = this.#state;
    if (hit?.messageKey === null) this.#chooseFriend(friends.findIndex(({ node }) => node === hit.node));
    const index = messages.findIndex(({ key }) => key === hit?.messageKey);
    if (index !== -1) this.#chooseMessage(index);
  }

  #chooseFriend(index: number): void {
    this.#friend = index % this.#state.friends.length;
    fill('chosen', `Selected: ${this.#friendName}.`);
    this.#show();
  }

  /** Undoes the moves after this row. The user can redo them. */
  #returnTo(row: number): void {
    const event = this.#story.rows[row]?.event ?? 0;
    const { playedCommands } = this.#state;
    const last = playedCommands.findIndex(({ eventCount }) => eventCount >= event);
    if (last === -1 || last === playedCommands.length - 1) fill('notice', 'That happened in the move that is shown.');
    else this.#act(() => this.#playground.undo(playedCommands.length - 1 - last));
  }

  /** Performs an action and shows its result. `act` may return the reason why the action is impossible. */
  #act(act: () => unknown): void {
    const refusal = act();
    fill('notice', typeof refusal === 'string' ? `Not possible: ${refusal}.` : '');
    this.#story = this.#storyOfTable();
    this.#scene = playSceneOf(this.#state);
    this.#message = Math.max(0, Math.min(this.#state.messages.length - 1, this.#message));
    document.body.classList.toggle('without-events', this.#story.rows.length === 0);
    this.#diagram.show(this.#story, null);
    this.#diagram.select(this.#story.rows.length - 1);
    this.#show();
  }

  #show(): void {
    const { playedCommands, scenarioProgress, canUndo, canRedo } = this.#state;
    const last = playedCommands.at(-1);
    fill('when', last === undefined ? '' : `${playedCommands.length} › ${last.sentence}`);
    fill(
      'sentence',
      (last?.explanation ?? []).map((text) => create('span', {}, `${text} `)),
    );
    fill(
      'lesson',
      (scenarioProgress?.nextComment ?? []).map((text) => create('span', {}, `${text} `)),
    );
    const next = scenarioProgress?.nextCommand ?? null;
    const control = (label: string, key: string, isPossible: boolean): HTMLElement => {
      const element = button(label, { key }, key);
      element.setAttribute('aria-disabled', String(!isPossible));
      return element;
    };
    // "undo" and "redo" come first and are always there, so that they stay under the mouse.
    fill(
      'controls',
      control('undo', 'u', canUndo),
      control('redo', 'U', canRedo),
      next === null ? [] : [button(`next: ${scenarioProgress?.nextSentence}`, { key: 'Space' }, '→')],
    );
    const moment = this.#story.feed.timeline.momentAt(this.#story.feed.timeline.total);
    showHeadline({ ...moment, elapsedMs: moment.cluster.lastRecordAtMs, playState: this.#state });
    showVerdict(moment, this.#story, null, true);
    showCertificate(this.#story, factsAt(this.#story, this.#story.rows.length - 1, moment), null);
    this.#showPicture();
    this.#showMessages();
    this.#showFriends();
    const isOnScript = scenarioProgress !== null;
    if (isOnScript) showAddress(`#step-${scenarioProgress.playedCount}`);
  }

  #showPicture(): void {
    const chosen = this.#chosenMessage;
    const message = chosen === undefined ? null : { key: chosen.key, text: playMessageText(chosen) };
    const node = this.#state.friends[this.#friend]?.node ?? null;
    if (this.#scene !== null) this.#picture.show(this.#scene, { node, message });
  }

  #showMessages(): void {
    const { messages, timers } = this.#state;
    const move = (who: string, what: string, index: number | null, ...buttons: readonly HTMLElement[]): HTMLElement =>
      create(
        'li',
        { class: index === this.#message ? 'move chosen' : 'move', 'data-message': index },
        create('span', { class: 'what' }, create('b', {}, who), ` ${what}`),
        buttons,
      );
    const messageRows = messages.map((message, index) =>
      move(
        `${message.from} → ${message.to}`,
        `${message.description}${message.isHeld ? ', held' : ''}`,
        index,
        button('deliver', { command: message.deliverCommand }),
        button('✕', { command: message.dropCommand, title: 'lose it' }),
        button('×2', { command: message.duplicateCommand, title: 'duplicate it' }),
      ),
    );
    const timerRows = timers.map(({ node, description, command }) =>
      move(node, timerActionText(description), null, button('now', { command })),
    );
    const isOpen = document.querySelector('#messages details[open]') !== null;
    fill(
      'messages',
      create('h2', {}, `${formatQuantity(messages.length, 'message')} in flight`),
      create('ul', { class: 'moves' }, messageRows),
      create(
        'details',
        { open: isOpen ? '' : null },
        create('summary', {}, formatQuantity(timers.length, 'timer')),
        create('ul', { class: 'moves' }, timerRows),
      ),
    );
  }

  #showFriends(): void {
    const { friends, quorumSize } = this.#state;
    fill('friend', `${this.#friendName}:`);
    const titles = ['node', 'promised', 'accepted', 'knows', 'as a proposer'];
    fill(
      'nodes',
      create(
        'thead',
        {},
        create(
          'tr',
          {},
          titles.map((title) => create('th', { scope: 'col' }, title)),
        ),
      ),
      create(
        'tbody',
        {},
        friends.map((friend, index) => {
          const name = button(friend.name, { friend: index });
          name.setAttribute('aria-pressed', String(index === this.#friend));
          const cells = [
            friend.promisedBallot,
            friend.acceptedProposal,
            friend.decidedProposal,
            proposerText(friend, quorumSize),
          ];
          return create(
            'tr',
            { class: friend.processState === 'up' ? null : 'gone' },
            create('th', { scope: 'row' }, name),
            cells.map((text) => create('td', {}, text)),
          );
        }),
      ),
    );
  }
}

function problemOfClient(friend: PlayNode | undefined): string | null {
  if (friend?.canRequestValue === false) return `${friend.name} is not a client; select a client to submit a value`;
  return friend?.processState === 'paused' ? `${friend.name} is paused` : null;
}

/** Returns why the command would not propose the value as it was typed, or null if it would. */
function problemOfValue(value: string, command: string): string | null {
  if (value === '') return 'the field is empty; type a value, such as Alien';
  const move = parseMove(command);
  if (move.ok && move.value.type === 'propose' && withRoundOption(move.value).value === value) return null;
  return value.split(/\s+/).join(' ') === value
    ? `"${value}" has a word that reads as an option of the command "propose"; type it without the "="`
    : 'the words of a value must be separated by single spaces';
}
