/** A user who types random keys into the real store, and looks at the screen in between. The seed decides everything. */
import { stripVTControlCharacters } from 'node:util';
import chalk from 'chalk';
import { renderToString } from 'ink';
import { onTestFinished, vi } from 'vitest';
import { loadRun } from '../../../src/cli/basics/load-run.js';
import { paces } from '../../../src/faults/pace.js';
import { type Random, seededRandom } from '../../../src/faults/random.js';
import { allNodes, labelOf } from '../../../src/paxos/configuration.js';
import { createMachine } from '../../../src/protocols/machines.js';
import { readRecording } from '../../../src/recording/read.js';
import { recordedSession } from '../../../src/recording/session.js';
import type { Preset } from '../../../src/schema/preset.js';
import type { Session } from '../../../src/schema/session.js';
import { pick } from '../../../src/sim/schedules/faults.js';
import { createSimulatedSession, type WallClock } from '../../../src/sim/simulated-session.js';
import { currentLayout } from '../../../src/tui/panes/layout.js';
import { ScreenCanvas, updatePanes } from '../../../src/tui/panes/live-panes.js';
import { Root } from '../../../src/tui/root.js';
import { areChartsShown } from '../../../src/tui/state/state.js';
import type { Store } from '../../../src/tui/store.js';
import { looks, setBackground, unicodeGlyphs } from '../../../src/tui/terminal/look.js';
import { assumedBackground, palettes } from '../../../src/tui/terminal/palette.js';
import { createHandClock } from '../../sim/hand-clock.js';
import { openExample } from '../../sim/random-user.js';
import { installation } from '../guided-run.js';
import { openDashboardOn } from '../simulated-dashboard.js';
import type { Frame } from './reading.js';
import { lateSession, playedSession } from './late-session.js';
import { SpeedWatch } from './speed.js';

/** Recorded with `host --bin test/guests/fixtures/moody-echo.mjs -w echo`, with typed requests, a kill and two pauses. */
const hostedRecording = 'test/tui/screen-checker/moody-echo.ndjson';
const targets = ['replicas', 'multicast', 'examples/raft.mjs', hostedRecording, 'run', 'run2', 'run3'];
/** The screens of single decrees show few figures. */
const turns = [...targets.slice(0, 3), ...targets, 'replicas'];

const actionCount = 30;
const sizes = [
  { columns: 80, rows: 24 },
  { columns: 120, rows: 36 },
  { columns: 160, rows: 48 },
];

/** `deeds` says what led to the frame. */
export type Look = (frame: Frame, deeds: readonly string[]) => void;

/** Whether some proposals are followed by another at once. Seeds that were chosen for a rare moment would miss it then. */
export type Habits = { readonly proposesTwice: boolean };

export async function visit(
  seed: number,
  look: Look,
  { proposesTwice }: Habits = { proposesTwice: true },
): Promise<void> {
  const user = await openUser({ seed, target: turns[seed % turns.length] ?? '', isLive: seed % 2 === 1 }, look);
  const { random, session } = user;
  for (let count = 0; count < actionCount; count++) {
    const action = pick(random, session.mayControl ? actions : viewerActions);
    await action(user);
    if (action === propose && proposesTwice && count % 3 === 0) await propose(user);
    await user.wait(pick(random, [0, 3, 30, 150, 600, 1_400, 3_000, 6_000]));
    await changeView(user);
    user.look();
    if (seed % 4 === 3 && count % 3 === 2) await session.holdUntil?.(() => waitInHold(user));
  }
}

export async function openUser(plan: Omit<Opening, 'clock' | 'random'>, look: Look = () => {}): Promise<User> {
  const { seed, target } = plan;
  // The store's timers, and the one that empties the reorder buffer, follow the user's clock. So do the feed's time
  // slices: it takes all records at once, however busy the machine is.
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const random = seededRandom(seed);
  const clock = createHandClock();
  const opening = { ...plan, clock, random };
  const { session, preset } = await (target === hostedRecording ? openRecording(opening) : openSimulation(opening));
  const start = async () => ({ ok: true, session, onViolation: () => {} }) as const;
  const dashboard = await openDashboardOn(target, async () => ({ ok: true, start }), clock);
  const { store } = dashboard;
  const speeds = new SpeedWatch();
  const deeds = [`${target}, ${session.kind}, pace ${preset.pace}, trace ${preset.trace ?? 'steps'}`];
  return {
    session,
    deeds,
    preset,
    random,
    store,
    async type(...keys) {
      deeds.push(keys.map((key) => (key.length === 1 ? key : `<${key}>`)).join(''));
      speeds.noteKey(clock.nowMs());
      await dashboard.type(...keys);
      if (store.state.overlay?.type === 'question') await dashboard.type('y');
      if (store.state.overlay !== null) await dashboard.type('esc');
    },
    async wait(ms) {
      deeds.push(`${ms} ms`);
      for (let left = ms; left > 0; left -= 250) {
        await dashboard.pass(Math.min(left, 250));
        vi.advanceTimersByTime(Math.min(left, 250));
        speeds.see(dashboard.header(), clock.nowMs());
      }
    },
    look: () => look(frameOf(store), deeds),
  };
}

async function waitInHold(user: User): Promise<void> {
  await user.wait(1_700);
  user.look();
}

type Opening = {
  readonly target: string;
  readonly seed: number;
  readonly isLive: boolean;
  /** These replace the random pace and trace level. */
  readonly settings?: readonly string[];
  readonly clock: WallClock;
  readonly random: Random;
};
type Opened = { readonly session: Session; readonly preset: Preset };

async function openRecording({ target, isLive, clock, random }: Opening): Promise<Opened> {
  const read = await readRecording(target);
  if (!read.ok) throw new Error(read.reason);
  const [first] = read.records;
  if (first?.kind !== 'run') throw new Error(`${target} does not begin with a run`);
  const session = isLive
    ? lateSession(playedSession(read.records, clock), clock, random)
    : recordedSession(read.records);
  return { session, preset: first.preset };
}

async function openSimulation({ settings = [], target, seed, isLive, clock, random }: Opening): Promise<Opened> {
  const overrides = [`pace=${pick(random, ['full', 'fast', 'normal'])}`];
  if (target === 'replicas' || target === 'multicast')
    overrides.push(`trace=${pick(random, ['steps', 'steps', 'steps', 'steps', 'decisions', 'counters'])}`);
  overrides.push(...settings);
  const loaded = target.startsWith('examples/')
    ? await openExample(target, overrides, seed)
    : await loadRun(target, { overrides, isNamed: false, seed }, installation);
  if (!loaded.ok) throw new Error(loaded.reason);
  const { preset, userProtocol } = loaded;
  const options = { preset, seed, createMachine, createUserCode: userProtocol?.createUserCode, isRunning: true };
  if (!isLive) return { preset, session: createSimulatedSession({ ...options, wallClock: clock }) };
  // At full speed a simulation never fast-forwards. A slower clock brings it back to the pace of its preset.
  const { timeScale } = paces[preset.pace];
  const wallClock: WallClock = {
    nowMs: () => clock.nowMs() / timeScale,
    after: (ms, call) => clock.after(ms * timeScale, call),
  };
  const simulation = createSimulatedSession({ ...options, wallClock });
  await simulation.request({ type: 'pace', pace: 'full' });
  return { preset, session: lateSession(simulation, clock, random) };
}

export type User = {
  readonly session: Session;
  readonly deeds: readonly string[];
  readonly preset: Preset;
  readonly random: Random;
  readonly store: Store;
  /** Agrees if the dashboard asks, and closes a prompt that has refused its text. */
  type(...keys: readonly string[]): Promise<void>;
  wait(ms: number): Promise<void>;
  look(): void;
};
type Action = (user: User) => Promise<void>;

export const command = (user: User, line: string): Promise<void> => user.type(':', ...line, 'enter');

const onNode =
  (verb: string, among: 'clients' | 'others'): Action =>
  (user) => {
    const { configuration } = user.preset;
    const nodes = allNodes(configuration).filter(
      (node) => configuration.clients.includes(node) === (among === 'clients'),
    );
    return command(user, `${verb} ${labelOf(configuration, pick(user.random, nodes))}`);
  };

/** Each has at most seven columns. */
const words = ['tea', 'coffee', 'Zürich', 'Grüße', 'no milk', '牛乳', 'みどり'];

export const propose: Action = (user) => {
  const number = user.random.between(40_000, 99_999);
  const { log, multicast, guests } = user.preset.configuration;
  const takesCommands = guests !== undefined || (log !== undefined && multicast === undefined);
  const word = words[number % words.length];
  // The number keeps the texts apart. The first of each list is as wide as an ordinary one gets.
  const texts = takesCommands
    ? [`put k${number % 1_000} ${word}`, `put é ${number}`, `get k${number}`]
    : [`${word} ${number % 10_000}`, `${number}`, `${word} and more than fits ${number}`];
  return user.type('p', ...pick(user.random, texts), 'enter');
};

/** Load makes many records, so it lasts only a moment. */
const load: Action = async (user) => {
  if (user.preset.name !== 'replicas') return propose(user);
  await command(user, `load ${user.random.between(1, 6)}`);
  await pick(user.random, [onNode('kill', 'clients'), onNode('kill', 'others'), propose, changeView])(user);
  await user.wait(user.random.between(20, 40) * paces[user.store.facts.pace].timeScale);
  await changeView(user);
  user.look();
  await lookBack(user);
  await command(user, 'load off');
};

const pause: Action = async (user) => {
  await user.type('Z');
  await user.wait(user.random.between(0, 8_000));
  await pick(user.random, [propose, onNode('kill', 'clients'), changeView])(user);
  user.look();
  await user.type('Z');
};

const lookBack: Action = async (user) => {
  for (let left = user.random.between(1, 4); left > 0; left--) {
    await user.type(pick(user.random, ['<', '<', '{', ',', 'left']));
    user.look();
  }
  await user.type('E');
  if (user.store.facts.clockState === 'stopped') await user.type('s');
};

async function changeView({ store, random, type }: User): Promise<void> {
  store.dispatch({ type: 'resize', ...pick(random, sizes) });
  if (areChartsShown(store.state)) await type('6');
  await type(pick(random, ['0', '0', '1', '6', '6']));
}

const heal: Action = (user) => user.type('H');

const actions: readonly Action[] = [
  ...[propose, propose, propose, propose, propose, heal, heal, heal, load, pause, lookBack, changeView],
  ...['kill', 'kill', 'kill', 'restart', 'pause'].map((verb) => onNode(verb, 'others')),
  ...['kill', 'restart'].map((verb) => onNode(verb, 'clients')),
  (user) => command(user, `loss ${pick(user.random, [10, 30, 60, 100])}%`),
  (user) => command(user, `pace ${pick(user.random, ['slow', 'normal', 'fast', 'full'])}`),
];
const viewerActions: readonly Action[] = [lookBack, changeView];

export function frameOf(store: Store): Frame {
  store.refreshScreen();
  const { state, facts } = store;
  const length = state.atEvent ?? facts.events.total;
  const sorted = Array.from({ length }, (_, index) => facts.events.recordAt(index + 1) ?? []).flat();
  const painted = inColour(() => paint(store));
  const rows = painted.map(stripVTControlCharacters);
  const showsCharts = areChartsShown(state);
  const cardPlaces = currentLayout(state, facts).picture?.cards ?? null;
  return { rows, showsCharts, cardPlaces, badge: badgeIn(painted[1] ?? ''), sorted, atMs: facts.elapsedMs };
}

function badgeIn(row: string): Frame['badge'] {
  const [, style = '', text = ''] = /^ (\S*) (.*?) \u001b/.exec(row) ?? [];
  if (style.includes(`38;5;${palettes.dark.good}m`)) return { text, colour: 'green' };
  return { text, colour: style.includes(`38;5;${palettes.dark.warn}m`) ? 'amber' : 'other' };
}

function paint(store: Store): readonly string[] {
  const canvas = new ScreenCanvas();
  updatePanes(store.panes, store.state, store.facts);
  const root = <Root store={store} canvas={canvas} glyphs={unicodeGlyphs} />;
  canvas.setInkFrame(renderToString(root, { columns: store.state.columns }).split('\n'));
  return canvas.rows(store);
}

/** Tests have no terminal, and so the looks have no colours. The badge needs two. */
function inColour<Result>(paintRows: () => Result): Result {
  const { level } = chalk;
  const { goodChip, warnChip } = looks;
  chalk.level = 2;
  looks.goodChip = { ...goodChip, color: `ansi256(${palettes.dark.good})` };
  looks.warnChip = { ...warnChip, color: `ansi256(${palettes.dark.warn})` };
  try {
    return paintRows();
  } finally {
    chalk.level = level;
    Object.assign(looks, { goodChip, warnChip });
    setBackground(assumedBackground(process.env));
  }
}
