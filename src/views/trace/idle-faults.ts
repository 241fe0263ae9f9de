/** Finds the faults of a run that never acted, and collects its plan's warnings. Such a run shows less than it seems to. */
import { actionCommandText } from '../../faults/grammar/fault-command.js';
import { linksAndTypesText, type NamedNodes, namedNodesIn } from '../../faults/grammar/fault-grammar.js';
import {
  coversAllLinks,
  faultsFromRules,
  isEqual,
  type NetworkFaults,
  singleEffectRules,
} from '../../faults/grammar/fault.js';
import { faultsAfter, faultsOnlyIn, isNetworkChange } from '../../faults/grammar/network-change.js';
import { isActiveFault } from '../../faults/grammar/node-fault-kinds.js';
import { outlastingFaultText } from '../../faults/grammar/outlasting-fault.js';
import { type PaceName, paces } from '../../faults/pace.js';
import { arePartitioned, ruleMatches } from '../../faults/rules.js';
import type { FaultRule, FaultSettings, RuleMessageType } from '../../faults/settings.js';
import type { NodeId } from '../../paxos/ballot.js';
import { getOrAdd } from '../../collections/update.js';
import { isNodeFault } from '../../schema/node-faults.js';
import type { PlannedAction, Preset, TimedEvent } from '../../schema/preset.js';
import { isSimulatedRun } from '../../schema/run-origin.js';
import type { DeliveryFaultRecord, NoteRecord, ProcessRecord, StepRecord, TraceRecord } from '../../schema/trace.js';
import { PlanWarnings } from '../plan/plan-warnings.js';
import { UndoneActions } from '../plan/undone-actions.js';
import { ruleMessageTypeOf } from '../words/json-words.js';
import { ruleTypeName } from '../words/message-words.js';
import { didYouMean } from '../words/nearest.js';
import { formatList } from '../words/words.js';
import { createPresetClock } from './preset-clock.js';
import { RunningTime } from './running-time.js';
import { parseWithLeader, timedCommandOf } from '../../faults/grammar/timed-command.js';
import { isPlainFault, writtenEventCountOf } from '../../schema/planned-requests.js';
import { SkippedSlot } from '../plan/skipped-slot.js';

type FaultPlan = Pick<Preset, 'rules' | 'groups' | 'crashes' | 'events'>;

export type IdleFault = {
  /** The command, and its time if it has one. */
  readonly fault: string;
  readonly cause:
    | 'not due'
    | 'no match'
    | 'spared'
    | 'in a step'
    | 'not triggered'
    | 'not reached'
    | 'empty'
    | 'other links'
    | 'skipped'
    /** A `PlanWarning`: `fault` is its topic, and `hint` its text. */
    | 'plan';
  /** A sent type of message that resembles one that the fault names, as "; did you mean ...?". Or other advice, or empty. */
  readonly hint: string;
};

type IdleFaultsOptions = {
  /** The faults to watch. By default, those of the run's preset. */
  readonly plan?: FaultPlan;
  /** Whether to watch the faults that begin without a plan, too. They must be a user's, and not random. */
  readonly watchesTyped?: boolean;
  /** The pace of the run, if it is not that of its preset. */
  readonly pace?: PaceName;
};

/** Actions of one type at one time are one fault, such as "kill acceptors". It has acted if any part of it has. */
type Watch = {
  readonly actions: readonly PlannedAction[];
  readonly atMs: number | null;
  /** Each has one effect. */
  readonly rules: readonly FaultRule[];
  readonly groups: FaultSettings['groups'];
  activeRules: readonly FaultRule[];
  isPartitionActive: boolean;
  hasBegun: boolean;
  /** In a pause of the cluster, a new fault also strikes the messages that were sent before it. */
  hasBegunInPause?: boolean;
  hasMatch: boolean;
  hasFate: boolean;
};

const sentTypesMax = 100;

export class IdleFaults {
  /** The faults that have not acted so far, in the order of their times. */
  #watches: Watch[] = [];
  #undone: UndoneActions | null = null;
  /** What each event with the word "leader" has turned out to mean. */
  readonly #meanings = new Map<TimedEvent, readonly TimedEvent[]>();
  /** The requests and open actions of which the log has not told so far, by their index in the preset. */
  readonly #untoldEvents = new Map<number, IdleFault>();
  readonly #skipped: IdleFault[] = [];
  #planWarnings: PlanWarnings | null = null;
  readonly #skippedSlot = new SkippedSlot();
  #writtenCount = 0;
  #plannedRules: readonly FaultRule[] = [];
  #plannedGroups: readonly FaultSettings['groups'][] = [];
  #settings: Pick<FaultSettings, 'rules' | 'groups'> = { rules: [], groups: [] };
  #preset: Preset | null = null;
  readonly #runningTime = new RunningTime();
  #lastAtMs = 0;
  #isPaused = false;
  readonly #clockRecords: TraceRecord[] = [];
  readonly #sentTypes = new Set<RuleMessageType>();
  /** The planned time of the latest entry of which the log has told. */
  #toldMs: number | null = null;

  constructor(private readonly options: IdleFaultsOptions = {}) {}

  fold(record: TraceRecord): void {
    if (record.atMs > this.#lastAtMs) this.#lastAtMs = record.atMs;
    if (record.kind === 'run') this.#planWarnings = new PlanWarnings(record.preset);
    this.#planWarnings?.fold(record);
    this.#skippedSlot.fold(record);
    switch (record.kind) {
      case 'run':
        this.#undone = new UndoneActions(record.preset.configuration, isSimulatedRun(record));
        this.#watchPlan(record.preset);
        break;
      case 'faults':
        this.#foldSettings(record.settings);
        break;
      case 'step':
        if (this.#watches.length > 0) this.#foldSends(record);
        break;
      case 'fate':
        if (this.#watches.length > 0) this.#foldFate(record);
        break;
      case 'process':
        this.#foldProcess(record);
        break;
      case 'note':
        this.#foldNote(record);
        break;
      case 'pause':
      case 'hold':
        if (record.kind === 'pause') this.#isPaused = record.change !== 'resumed';
        this.#runningTime.fold(record);
        break;
      case 'pace':
      case 'clock':
        this.#clockRecords.push(record);
    }
  }

  /** `endedAtMs` is for a simulation that has gone on after its last record. */
  list(endedAtMs = this.#lastAtMs): readonly IdleFault[] {
    const preset = this.#preset;
    if (preset === null) return [];
    const { rules, groups, events } = this.options.plan ?? preset;
    const known = [
      ...emptyRulesIn(rules, preset),
      ...missedEndsIn({ rules, groups, events: events.flatMap((event) => this.#meanings.get(event) ?? event) }, preset),
      ...this.#skipped,
      ...(this.#skippedSlot.list() ?? []),
      ...(this.#planWarnings?.list() ?? []).map(
        ({ topic, text }): IdleFault => ({ fault: topic, cause: 'plan', hint: text }),
      ),
      ...this.#untoldEvents.values(),
    ];
    const names = namedNodesIn(preset.configuration);
    const endMs = this.#planMsAt(endedAtMs, preset);
    const skipped = this.#undone?.skippedUntil(endMs) ?? [];
    // "resume all" is not meant for the nodes that run, so it is enough that it finds one that is paused.
    const named = skipped
      .filter(({ isNeedless, group }) => !isNeedless || this.#watches.some((watch) => watch === group))
      .map(({ action, group, reason }): IdleFault => {
        const fault = faultText({ actions: [action], atMs: group.atMs, rules: [] }, names);
        return { fault, cause: 'skipped', hint: reason };
      });
    // Without steps, a trace does not tell which messages were sent.
    const showsMessages = (preset.trace ?? 'steps') === 'steps';
    const idle = this.#watches.flatMap((watch): readonly IdleFault[] => {
      const actions = watch.actions.filter((action) => !skipped.some((each) => each.action === action));
      if (actions.length === 0) return [];
      const cause = causeOf(watch, endMs, this.#undone?.isSimulated === true);
      if (!showsMessages && (cause === 'no match' || cause === 'spared')) return [];
      const fault = faultText({ ...watch, actions }, names);
      return [{ fault, cause, hint: cause === 'no match' ? this.#typeHint(watch) : '' }];
    });
    return [...known, ...named, ...idle];
  }

  #planMsAt(atMs: number, preset: Preset): number {
    const pace = this.options.pace ?? preset.pace;
    if (this.#undone?.isSimulated === true) return atMs / paces[pace].timeScale;
    return createPresetClock(this.#clockRecords, { ...preset, pace }, this.#runningTime).toPresetMs(atMs);
  }

  #watchPlan(preset: Preset): void {
    this.#preset = preset;
    this.#writtenCount = writtenEventCountOf(preset);
    const { rules, groups, crashes, events } = this.options.plan ?? preset;
    for (const [index, { atMs, action }] of preset.events.slice(0, this.#writtenCount).entries()) {
      if (isPlainFault(action)) continue;
      const fault = `"${timedCommandOf(action, preset.configuration).command}" at ${atMs / 1000} s`;
      this.#untoldEvents.set(index, { fault, cause: 'not due', hint: '' });
    }
    const fromStart: readonly PlannedAction[] = [
      ...faultsFromRules(rules),
      { type: 'partition', groups },
      ...crashes.map(({ node, ...crash }) => ({ type: 'plan-crash', node, crash }) as const),
    ];
    const timed = new Map<string, { readonly atMs: number; readonly actions: PlannedAction[] }>();
    for (const [index, { atMs, action }] of events.entries()) {
      if (!isPlainFault(action) || !beginsFault(action)) continue;
      const isWhole = isNetworkChange(action) && action.type !== 'cut';
      getOrAdd(timed, isWhole ? String(index) : `${atMs} ${action.type}`, () => ({ atMs, actions: [] })).actions.push(
        action,
      );
    }
    for (const action of fromStart.filter(beginsFault)) this.#watch([action], null);
    for (const { actions, atMs } of timed.values()) this.#watch(actions, atMs);
    this.#plannedRules = this.#watches.flatMap((watch) => watch.rules);
    this.#plannedGroups = this.#watches.map((watch) => watch.groups);
    this.#foldSettings(preset);
  }

  #foldNote({ plannedEvent = -1, skipped, leader }: NoteRecord): void {
    this.#untoldEvents.delete(plannedEvent);
    const event = this.#preset?.events[plannedEvent];
    if (event === undefined || plannedEvent >= this.#writtenCount) return;
    const { action } = event;
    this.#toldMs = Math.max(this.#toldMs ?? 0, event.atMs);
    if (skipped !== undefined) {
      if (isNodeFault(action) && !isActiveFault(action)) return;
      if (isPlainFault(action) && this.#undone?.refuse(action, skipped.reason) === true) return;
      const fault = `"${skipped.command}" at ${event.atMs / 1000} s`;
      const isLeaderNamedTwice = leader !== undefined && skipped.command.startsWith('partition');
      const advice = isLeaderNamedTwice ? '. To cut off whichever node leads, write "partition leader | others"' : '';
      this.#skipped.push({ fault, cause: 'skipped', hint: skipped.reason + advice });
    } else if (leader !== undefined) this.#watchWithLeader(event, leader);
  }

  #watchWithLeader(event: TimedEvent, leader: NodeId): void {
    if (event.action.type !== 'with-leader' || this.#preset === null) return;
    const parsed = parseWithLeader(event.action, leader, this.#preset);
    const actions = parsed.ok ? parsed.value.filter(isPlainFault) : [];
    this.#meanings.set(
      event,
      actions.map((action) => ({ ...event, action })),
    );
    // Real processes tell of any other fault that does not act at once.
    const watched = actions.filter(
      (action) => this.#undone?.isSimulated === true || isNetworkChange(action) || action.type === 'plan-crash',
    );
    if (watched.some(beginsFault)) this.#watch(watched, event.atMs);
  }

  #foldSettings({ rules, groups }: Pick<FaultSettings, 'rules' | 'groups'>): void {
    if (this.options.watchesTyped === true) {
      for (const fault of faultsOnlyIn(rules, [...this.#settings.rules, ...this.#plannedRules]))
        this.#watchTyped(fault);
      if (![this.#settings.groups, ...this.#plannedGroups].some((known) => isEqual(known, groups)))
        this.#watchTyped({ type: 'partition', groups });
      this.#settings = { rules, groups };
    }
    if (this.#watches.length === 0) return;
    const inForce = new Set(singleEffectRules(rules).map((rule) => JSON.stringify(rule)));
    for (const watch of this.#watches) {
      watch.activeRules = watch.rules.filter((rule) => inForce.has(JSON.stringify(rule)));
      watch.isPartitionActive = groups.length > 0 && isEqual(watch.groups, groups);
      watch.hasBegun ||= watch.isPartitionActive || watch.activeRules.length > 0;
      if (watch.hasBegun) watch.hasBegunInPause ??= this.#isPaused;
    }
  }

  #watchTyped(action: PlannedAction): void {
    const isWatched = this.#watches.some(({ actions }) => actions.some((known) => isEqual(known, action)));
    if (beginsFault(action) && !isWatched) this.#watch([action], null);
  }

  #foldSends({ node: from, incarnation, sequence, effects }: StepRecord): void {
    const key = { from, incarnation, step: sequence, part: 0 };
    const needsType = this.#watches.some(({ rules }) => rules.some(({ types }) => types !== null));
    for (const effect of effects) {
      if (effect.type !== 'send') continue;
      const type = needsType ? ruleMessageTypeOf(effect.message) : effect.message.type;
      if (type !== 'json' && this.#sentTypes.size < sentTypesMax) this.#sentTypes.add(type);
      for (const watch of this.#watches) {
        // A hold also catches the messages that were sent before it began.
        const rules = watch.rules[0]?.isHeld === true ? watch.rules : watch.activeRules;
        watch.hasMatch ||= effect.to.some(
          (to) =>
            (watch.isPartitionActive && arePartitioned(watch.groups, from, to)) ||
            rules.some((rule) => ruleMatches(rule, { key, to, type })),
        );
      }
    }
    this.#dropActed();
  }

  /** A simulation tells of a fate when the message is due, which may be after the fault's end. */
  #foldFate({ node: to, message: key, fate }: DeliveryFaultRecord): void {
    for (const watch of this.#watches) {
      const mayBeStruck = fate === 'lost' && watch.hasBegunInPause === true;
      watch.hasMatch ||= mayBeStruck && arePartitioned(watch.groups, key.from, to);
      const rules = mayBeStruck || (watch.hasMatch && watch.hasBegun) ? watch.rules : watch.activeRules;
      const isOnLink = (rule: FaultRule): boolean => ruleMatches({ ...rule, types: null }, { key, to, type: 'json' });
      if (!rules.some((rule) => fateOf(rule) === fate && isOnLink(rule))) continue;
      watch.hasFate = true;
      watch.hasMatch ||= rules[0]?.types === null;
    }
    this.#dropActed();
  }

  #dropActed(): void {
    if (this.#watches.some(hasActed)) this.#watches = this.#watches.filter((watch) => !hasActed(watch));
  }

  #foldProcess(record: ProcessRecord): void {
    const { subject: node, event } = record;
    if (event.type === 'ready' && record.subjectIncarnation === 1) this.#clockRecords.push(record);
    if (event.type === 'crash-planned' && this.options.watchesTyped === true)
      this.#watchTyped({ type: 'plan-crash', node, crash: event.crash });
    if (this.#undone === null || this.#preset === null) return;
    const toldMs = this.#undone.isSimulated ? null : this.#toldMs;
    const acted = this.#undone.fold(record, toldMs ?? this.#planMsAt(record.atMs, this.#preset));
    this.#watches = this.#watches.filter((watch) => watch !== acted);
  }

  #watch(actions: readonly PlannedAction[], atMs: number | null): void {
    const watch = createWatch(actions, atMs);
    this.#watches.push(watch);
    this.#undone?.add(watch);
  }

  #typeHint({ rules }: Watch): string {
    const unsent = rules[0]?.types?.find((type) => type.startsWith('json:') && !this.#sentTypes.has(type));
    return unsent === undefined ? '' : didYouMean(ruleTypeName(unsent), [...this.#sentTypes].map(ruleTypeName));
  }
}

/** Returns the rules that name links or messages, but do nothing to them. */
function emptyRulesIn(rules: readonly FaultRule[], { configuration }: Preset): readonly IdleFault[] {
  const empty = rules.filter((rule) => singleEffectRules([rule]).length === 0);
  // Any effect will do to have their links grouped.
  return faultsFromRules(empty.map((rule) => ({ ...rule, isHeld: true }))).map(({ affectedLinks, types }) => {
    const where = linksAndTypesText(affectedLinks, types, namedNodesIn(configuration));
    const fault = `in "rules" for ${coversAllLinks(affectedLinks) ? 'all links ' : ''}${where}`.trimEnd();
    return { fault, cause: 'empty', hint: '' };
  });
}

/** Returns the actions that were meant to end a fault, but name other links or types, as "mend a -> b" after "cut b". */
function missedEndsIn(
  { events, ...start }: Omit<FaultPlan, 'crashes'>,
  { configuration }: Preset,
): readonly IdleFault[] {
  const names = namedNodesIn(configuration);
  let network: NetworkFaults = start;
  return events.flatMap(({ atMs, action }): readonly IdleFault[] => {
    if (action.type === 'heal-all') network = { rules: [], groups: [] };
    if (!isNetworkChange(action)) return [];
    const before = network;
    network = faultsAfter(action, before);
    const advice = isEqual(before, network) ? outlastingFaultText(action, network, names) : null;
    if (advice === null) return [];
    return [
      { fault: `"${actionCommandText(action, names)}" at ${atMs / 1000} s`, cause: 'other links', hint: `; ${advice}` },
    ];
  });
}

/** What ends a fault is not watched, unless it is about a process. */
function beginsFault(action: PlannedAction): boolean {
  if (isNetworkChange(action)) {
    const { rules, groups } = faultsAfter(action, { rules: [], groups: [] });
    return rules.length + groups.length > 0;
  }
  return isNodeFault(action) ? isActiveFault(action) : action.type !== 'release';
}

function createWatch(actions: readonly PlannedAction[], atMs: number | null): Watch {
  const none: Pick<FaultSettings, 'rules' | 'groups'> = { rules: [], groups: [] };
  const { rules, groups } = actions.filter(isNetworkChange).reduce((faults, each) => faultsAfter(each, faults), none);
  return {
    actions,
    atMs,
    rules: singleEffectRules(rules),
    groups,
    activeRules: [],
    isPartitionActive: false,
    hasBegun: false,
    hasMatch: false,
    hasFate: false,
  };
}

/** The record that proves that the rule has struck. Null if the trace cannot tell it from the usual delay. */
function fateOf({ lossRatio, burst, duplicateRatio, isHeld }: FaultRule): DeliveryFaultRecord['fate'] | null {
  if (lossRatio > 0 || burst !== null) return 'lost';
  return duplicateRatio > 0 ? 'duplicated' : isHeld ? 'held' : null;
}

const hasActed = ({ rules: [rule], hasMatch, hasFate }: Watch): boolean =>
  hasMatch && (hasFate || rule === undefined || fateOf(rule) === null);

function causeOf(
  { actions: [action], atMs, rules, groups, hasBegun, hasMatch }: Watch,
  endMs: number,
  isSimulated: boolean,
): IdleFault['cause'] {
  if (!hasBegun && atMs !== null && atMs >= endMs) return 'not due';
  if (action?.type === 'pause' && !isSimulated) return 'in a step';
  if (rules.length + groups.length === 0) return action?.type === 'plan-crash' ? 'not triggered' : 'not due';
  return hasMatch && rules[0]?.isHeld !== true ? 'spared' : 'no match';
}

function faultText({ actions, atMs, rules }: Pick<Watch, 'actions' | 'atMs' | 'rules'>, names: NamedNodes): string {
  const parts = actions[0]?.type === 'cut' ? faultsFromRules(rules) : actions;
  const commands = parts.map((action) => actionCommandText(action, names)).join(', ');
  return `"${commands}"${atMs === null ? '' : ` at ${atMs / 1000} s`}`;
}

const causeTexts: { readonly [Cause in IdleFault['cause']]: string } = {
  'not due': 'the run ended earlier',
  'no match': 'no message matched',
  spared: 'the messages that matched were spared by chance, or reached no running node',
  'in a step': 'a pause begins between two steps, and the node ended before that',
  'not triggered': 'the node never came to that step',
  'not reached': 'the first leader did not get to that slot. Choose a lower one, or send more commands',
  'other links': 'no fault has exactly these links',
  skipped: '',
  plan: '',
  empty: 'it sets no loss, burst, delay, duplicate, reorder or hold',
};

const faultsNamedMax = 5;

/** Returns one sentence for each cause. */
export function idleFaultWarnings(faults: readonly IdleFault[]): readonly string[] {
  const byReason = new Map<string, string[]>();
  for (const { fault, cause, hint } of faults) getOrAdd(byReason, causeTexts[cause] + hint, () => []).push(fault);
  return [...byReason].map(([reason, all]) => {
    if (faults.some(({ cause, hint }) => cause === 'plan' && hint === reason)) return reason;
    const more = all.length > faultsNamedMax ? [`${all.length - faultsNamedMax} more`] : [];
    const named = formatList([...all.slice(0, faultsNamedMax), ...more]);
    if (faults.some(({ cause, hint }) => cause === 'skipped' && hint === reason))
      return `${named} ${all.length === 1 ? 'was' : 'were'} skipped: ${reason}`;
    return `the ${all.length === 1 ? 'fault' : 'faults'} ${named} never acted: ${reason}`;
  });
}

/**
 * Of several runs, a fault is idle if it is so in each, but one run is enough for a warning about the plan. Undefined
 * stands for runs that do not tell.
 */
export function idleInBoth(
  one: readonly IdleFault[] | undefined,
  other: readonly IdleFault[] | undefined,
): readonly IdleFault[] | undefined {
  if (one === undefined || other === undefined) return one ?? other;
  const has = (faults: readonly IdleFault[], fault: string): boolean => faults.some((each) => each.fault === fault);
  return [
    ...one.filter(({ fault, cause }) => cause === 'plan' || has(other, fault)),
    ...other.filter(({ fault, cause }) => cause === 'plan' && !has(one, fault)),
  ];
}
