/** Warns when a run does less than its plan seems to say. The warnings are computed from the trace, and are not in it. */
import { loadCommandText } from '../../faults/grammar/load-command.js';
import { timedCommandOf } from '../../faults/grammar/timed-command.js';
import type { NodeId } from '../../paxos/ballot.js';
import { labelOf } from '../../paxos/configuration.js';
import type { ClusterLayout } from '../../paxos/layout.js';
import type { Preset } from '../../schema/preset.js';
import type { TraceRecord } from '../../schema/trace.js';
import { forkInto } from '../trace/fork.js';
import { shortOperation } from '../words/log-words.js';
import { formatList, formatThousands } from '../words/words.js';
import { type DroppedCommands, DroppedWork, type ForgottenLoad } from './dropped-work.js';
import { type MissedRepair, MissedRepairs } from './missed-repairs.js';

/** `topic` is the same for all seeds in which the same thing goes wrong. */
export type PlanWarning = { readonly topic: string; readonly text: string };

type Finding = DroppedCommands | ForgottenLoad | MissedRepair;

const commandsNamedMax = 3;

export class PlanWarnings {
  private readonly clients = new Map<NodeId, DroppedWork>();
  private readonly repairs: MissedRepairs;

  constructor(private readonly preset: Preset) {
    this.repairs = new MissedRepairs(preset);
    if (preset.configuration.log === undefined) return;
    for (const plan of preset.clients) this.clients.set(plan.node, new DroppedWork(plan, preset));
  }

  fold(record: TraceRecord): PlanWarning | null {
    const finding = this.#findingOf(record);
    return finding === null ? null : warningOf(finding, this.preset.configuration);
  }

  fork(): PlanWarnings {
    return forkInto(new PlanWarnings(this.preset), this);
  }

  #findingOf(record: TraceRecord): Finding | null {
    if (record.node !== null) return this.clients.get(record.node)?.fold(record) ?? null;
    let finding: Finding | null = this.repairs.fold(record);
    for (const client of this.clients.values()) finding = client.fold(record) ?? finding;
    return finding;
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

function droppedText(dropped: DroppedCommands, layout: ClusterLayout): string {
  const { cause, plannedCount, count, isExact, commands } = dropped;
  const client = labelOf(layout, dropped.client);
  const named = commands.slice(0, commandsNamedMax).map((command) => `"${shortOperation(command)}"`);
  if (commands.length > named.length) named.push(`${formatThousands(commands.length - named.length)} more`);
  const list = named.length === 0 ? '' : `: ${formatList(named)}`;
  const amount = `${isExact ? '' : 'up to '}${formatThousands(count)}`;
  const share = `${amount} of ${client}'s ${formatThousands(plannedCount)} commands`;
  const what = plannedCount === 1 && isExact ? `${client}'s only command` : share;
  const advice = cause.type === 'load' ? 'name another client' : 'restart it';
  return `"${timedCommandOf(cause, layout).command}" drops ${what}${list}. Let ${client} finish first, or ${advice}`;
}
