/** Warns when a run does less than its plan seems to say. The warnings are computed from the trace, and are not in it. */
import { getOrAdd } from '../../collections/update.js';
import { loadCommandText } from '../../faults/grammar/load-command.js';
import { timedCommandOf } from '../../faults/grammar/timed-command.js';
import type { NodeId } from '../../paxos/ballot.js';
import { labelOf, usesMulticast } from '../../paxos/configuration.js';
import type { ClusterLayout } from '../../paxos/layout.js';
import { isProposal } from '../../schema/planned-requests.js';
import type { Preset, TimedEvent } from '../../schema/preset.js';
import type { TraceRecord } from '../../schema/trace.js';
import { forkInto } from '../trace/fork.js';
import { shortOperation } from '../words/log-words.js';
import { formatList, formatThousands } from '../words/words.js';
import { plannedEndsOf } from './client-ends.js';
import { DroppedProposals } from './dropped-proposals.js';
import { DroppedValues } from './dropped-values.js';
import { type DropCause, type DroppedCommands, DroppedWork, type ForgottenLoad } from './dropped-work.js';
import { type MissedRepair, MissedRepairs } from './missed-repairs.js';

/** `topic` is the same for all seeds in which the same thing goes wrong. */
export type PlanWarning = { readonly topic: string; readonly text: string };

type Finding = DroppedCommands | ForgottenLoad | MissedRepair;

const commandsNamedMax = 3;

export class PlanWarnings {
  private readonly clients = new Map<NodeId, DroppedWork>();
  private readonly repairs: MissedRepairs | null = null;
  private readonly proposals: DroppedProposals | null = null;
  private readonly values: DroppedValues | null = null;
  /** The first warning of each topic that no later record can take back. */
  private readonly lasting = new Map<string, PlanWarning>();

  /** Follows only what can go wrong in this plan, since every record passes here. */
  constructor(private readonly preset: Preset) {
    const { events, clients, configuration } = preset;
    if (events.some(({ action }) => action.type === 'with-leader')) this.repairs = new MissedRepairs(preset);
    const hasProposals = events.some(({ action }) => isProposal(action));
    const opensDecrees = events.some(({ action }) => action.type === 'next-decree');
    for (const node of configuration.clients) {
      const ends = plannedEndsOf(node, preset);
      const mayEnd = ends.actions.length > 0;
      if (mayEnd && hasProposals) this.proposals ??= new DroppedProposals(preset);
      if (mayEnd && opensDecrees) this.values ??= new DroppedValues(preset);
      const plan = clients.find((each) => each.node === node);
      if (plan !== undefined && (mayEnd || configuration.log !== undefined))
        this.clients.set(node, new DroppedWork(plan, preset, ends));
    }
  }

  /** Takes all records, from the run's first. Returns the warnings that are news. */
  fold(record: TraceRecord): readonly PlanWarning[] {
    const warnings = proposalWarnings(this.proposals?.fold(record) ?? [], this.preset);
    this.values?.fold(record);
    this.#add(this.repairs?.fold(record), warnings);
    if (record.node !== null) this.#add(this.clients.get(record.node)?.fold(record), warnings);
    else for (const client of this.clients.values()) this.#add(client.fold(record), warnings);
    return warnings;
  }

  /** The warnings that are still true. */
  list(): readonly PlanWarning[] {
    const dropped = [...this.clients.values()].flatMap((client) => client.dropped ?? []);
    return [
      ...dropped.map((finding) => warningOf(finding, this.preset.configuration)),
      ...proposalWarnings([...(this.values?.list() ?? []), ...(this.proposals?.list() ?? [])], this.preset),
      ...this.lasting.values(),
    ];
  }

  fork(): PlanWarnings {
    // An empty plan is not read again. All fields are replaced anyway.
    return forkInto(new PlanWarnings({ ...this.preset, events: [], clients: [] }), this);
  }

  #add(finding: Finding | null | undefined, warnings: PlanWarning[]): void {
    if (finding == null) return;
    const warning = warningOf(finding, this.preset.configuration);
    if (finding.kind !== 'dropped-commands') getOrAdd(this.lasting, warning.topic, () => warning);
    warnings.push(warning);
  }
}

function warningOf(finding: Finding, layout: ClusterLayout): PlanWarning {
  if (finding.kind === 'missed-repair')
    return { topic: `${finding.command} ${finding.atMs}`, text: missedRepairText(finding, layout) };
  const text = finding.kind === 'forgotten-load' ? forgottenLoadText(finding, layout) : droppedText(finding, layout);
  return { topic: `${finding.kind} ${finding.client}`, text };
}

function missedRepairText({ command, atMs, leader, missed }: MissedRepair, layout: ClusterLayout): string {
  const nodes = formatList(missed.map((node) => labelOf(layout, node)));
  const reason = leader === null ? 'no node leads' : `${labelOf(layout, leader)} leads`;
  return (
    `"${command}" at ${atMs / 1000} s does not repair ${nodes}, since ${reason} by then. ` +
    'Write "heal all", or name the node'
  );
}

const forgottenLoadText = ({ client, load }: ForgottenLoad, layout: ClusterLayout): string =>
  `${labelOf(layout, client)} restarts without its load. ` +
  `To keep it, repeat "${loadCommandText(load)}" at the time of the restart`;

function firstFewText<Item>(items: readonly Item[], textOf: (item: Item) => string): string {
  const named = items.slice(0, commandsNamedMax).map(textOf);
  if (items.length > named.length) named.push(`${formatThousands(items.length - named.length)} more`);
  return formatList(named);
}

/** One warning for all of them, or none. */
function proposalWarnings(dropped: readonly TimedEvent[], { configuration, trace = 'steps' }: Preset): PlanWarning[] {
  if (dropped.length === 0) return [];
  const entries = firstFewText(
    dropped,
    ({ action, atMs }) => `"${shortOperation(timedCommandOf(action, configuration).command)}" at ${atMs / 1000} s`,
  );
  const text =
    `${entries} ${trace === 'steps' ? 'got' : 'may have got'} no answer before the client went down. ` +
    'Let the client finish first, or repeat the request';
  return [{ topic: 'dropped-proposals', text }];
}

function droppedText(dropped: DroppedCommands, layout: ClusterLayout): string {
  const { causes, plannedCount, count, isExact, commands } = dropped;
  const client = labelOf(layout, dropped.client);
  const noun = usesMulticast(layout) ? 'value' : 'command';
  const list = commands.length === 0 ? '' : `: ${firstFewText(commands, (each) => `"${shortOperation(each)}"`)}`;
  const amount = `${isExact ? '' : 'up to '}${formatThousands(count)}`;
  const share = `${amount} of ${client}'s ${formatThousands(plannedCount)} ${noun}s`;
  const what = plannedCount === 1 && isExact ? `${client}'s only ${noun}` : share;
  const who = formatList(causes.map((cause) => causeText(cause, layout)));
  const verb = causes.length === 1 ? 'drops' : 'drop';
  return `${who} ${verb} ${what}${list}. Let ${client} finish first, or ${adviceAfter(causes.at(-1))}`;
}

const causeText = (cause: DropCause, layout: ClusterLayout): string =>
  cause === 'plan-end' ? "the load's end after the last entry" : `"${timedCommandOf(cause, layout).command}"`;

function adviceAfter(cause: DropCause | undefined): string {
  if (cause === 'plan-end') return 'plan "load off" for later';
  return cause?.type === 'load' ? 'name another client' : 'restart it';
}
