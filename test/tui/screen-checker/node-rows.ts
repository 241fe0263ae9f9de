/** The rule that the table shows each node's role and decided value as the raw records have them. */
import type { Ballot, NodeId } from '../../../src/paxos/ballot.js';
import { labelOf } from '../../../src/paxos/configuration.js';
import type { Effect, PersistRecord } from '../../../src/paxos/effect.js';
import type { ClusterLayout } from '../../../src/paxos/layout.js';
import type { StepRecord, TraceRecord } from '../../../src/schema/trace.js';
import { type Figure, type Frame, rule, sliceColumns } from './reading.js';
import { hasSteps } from './recount.js';

const nodeRowKinds = { role: 'nodes: role', decided: 'nodes: decided value' };

/** For the three built-in protocols, if the trace has their steps. */
export function nodeRowFigures(frame: Frame): readonly Figure[] {
  const { sorted } = frame;
  const [run] = sorted;
  if (run?.kind !== 'run') return [];
  const { configuration } = run.preset;
  if (!hasSteps(run.preset) || configuration.guests !== undefined) return [];
  const rows = tableRowsIn(frame.rows);
  if (rows.size === 0) return [];
  const steps = sorted.filter((record) => record.kind === 'step');
  const leader = leaderIn(sorted);
  return [...new Set(steps.map(({ node }) => node))].flatMap((node) => {
    const row = rows.get(labelOf(configuration, node));
    if (row === undefined) return [];
    const own = steps.filter((step) => step.node === node);
    const sinceBoot = own.slice(own.findLastIndex(({ input }) => input.type === 'boot'));
    const { source, decided } = row;
    const roles = node === leader ? ['leader'] : rolesOf(node, configuration, sinceBoot, isDead(node, sorted));
    const role = { ...rule(nodeRowKinds.role, row.role, roles.includes(row.role), roles.join(' or ')), source };
    if (configuration.log === undefined) {
      const value = decisionOf(sinceBoot, newestDecreeIn(sorted));
      const isRight = decided.endsWith('…') ? value.startsWith(decided.slice(0, -1)) : decided === value;
      return [role, { ...rule(nodeRowKinds.decided, decided, isRight, value), source }];
    }
    if (configuration.clients.includes(node)) return role;
    return [role, { ...slotFigure(decided, newestSlotOf(sinceBoot), steps), source }];
  });
}

type Row = { readonly source: string; readonly role: string; readonly decided: string };

/** The whole rows, by their labels. In a crowded table, small cells follow them under a second line of titles. */
function tableRowsIn(pane: readonly string[]): ReadonlyMap<string, Row> {
  const top = pane.findIndex((row) => /^│ +node role .* decided /.test(row));
  const titles = pane[top];
  const rows = new Map<string, Row>();
  if (titles === undefined) return rows;
  for (const source of pane.slice(top + 1)) {
    const under = (title: string, cell: RegExp): string =>
      cell.exec(sliceColumns(source, titles.indexOf(title)))?.[0] ?? '';
    const label = under('node', /^[a-z]\d+/);
    if (label === '') break;
    rows.set(label, {
      source,
      role: under('role', /^old leader|^\S+/),
      decided: under('decided', /^\S.*?(?:…|(?= {2}| ?│))/),
    });
  }
  return rows;
}

function isDead(node: NodeId, sorted: readonly TraceRecord[]): boolean {
  const events = sorted.flatMap((record) =>
    record.kind === 'process' && record.subject === node ? record.event.type : [],
  );
  return events.lastIndexOf('exited') > events.lastIndexOf('spawned');
}

/** The roles that a node may have if it does not lead. */
function rolesOf(
  node: NodeId,
  layout: ClusterLayout,
  sinceBoot: readonly StepRecord[],
  isDown: boolean,
): readonly string[] {
  const role = (['proposer', 'acceptor', 'learner', 'client'] as const).find((each) =>
    layout[`${each}s`].includes(node),
  );
  if (layout.log === undefined) return [sinceBoot.some(tellsRole) ? `${role}` : `${role}?`];
  if (isDown || (role !== undefined && role !== 'proposer')) return [role ?? 'replica'];
  const has = (type: Effect['type']): boolean =>
    sinceBoot.some(({ effects }) => effects.some((each) => each.type === type));
  return [
    role === undefined ? 'follower' : 'standby',
    ...(has('scout') ? ['candidate'] : []),
    ...(has('adopted') ? ['old leader'] : []),
  ];
}

function tellsRole({ input, effects }: StepRecord): boolean {
  const has = (type: Effect['type']): boolean => effects.some((effect) => effect.type === type);
  return has('started') || (input.type === 'message' && input.message.type === 'role' && !has('ignored'));
}

const isAbove = (one: Ballot, other: Ballot): boolean => (one.round - other.round || one.node - other.node) > 0;

/** The node that has won the highest ballot, until it exits or gives that ballot up. */
function leaderIn(sorted: readonly TraceRecord[]): NodeId | null {
  let leader: NodeId | null = null;
  let won: Ballot | null = null;
  for (const record of sorted) {
    if (record.kind === 'process' && record.subject === leader && record.event.type === 'exited') leader = null;
    if (record.kind !== 'step') continue;
    for (const effect of record.effects) {
      if (effect.type === 'adopted' && (won === null || !isAbove(won, effect.ballot))) {
        won = effect.ballot;
        leader = record.node;
      } else if (record.node === leader && won !== null && givesUp(effect, won)) leader = null;
    }
  }
  return leader;
}

function givesUp(effect: Effect, won: Ballot): boolean {
  if (effect.type === 'leader-changed') return effect.ballot === null || isAbove(effect.ballot, won);
  if (effect.type === 'persist') return 'ballot' in effect.record && isAbove(effect.record.ballot, won);
  return effect.type === 'preempted';
}

/** What a node has read from its disk, done and written. */
function deedsIn({ input, effects }: StepRecord): readonly (Effect | PersistRecord)[] {
  const deeds = effects.map((effect) => (effect.type === 'persist' ? effect.record : effect));
  return input.type === 'boot' ? [...input.recovered, ...deeds] : deeds;
}

const newestDecreeIn = (sorted: readonly TraceRecord[]): number =>
  sorted.reduce((newest, record) => {
    const subject = record.kind === 'step' ? record.input : record;
    return 'decree' in subject ? Math.max(newest, subject.decree) : newest;
  }, 0);

function decisionOf(steps: readonly StepRecord[], decree: number): string {
  for (const step of steps.toReversed())
    for (const deed of deedsIn(step))
      if ((deed.type === 'decide' || deed.type === 'chosen' || deed.type === 'decided') && deed.decree === decree)
        return deed.proposal.value;
  return '';
}

/** The highest slot that the node knows as decided, or -1. */
const newestSlotOf = (sinceBoot: readonly StepRecord[]): number =>
  sinceBoot.flatMap(deedsIn).reduce((end, deed) => Math.max(end, decidedEndOf(deed)), 0) - 1;

function decidedEndOf(deed: Effect | PersistRecord): number {
  switch (deed.type) {
    case 'decide':
    case 'chosen':
    case 'applied':
      return deed.decree + 1;
    case 'log-decided':
      return deed.first + deed.proposals.length;
    case 'log-known':
      return deed.decided;
    case 'log-snapshot':
      return deed.slot;
    case 'checkpoint':
      return Math.max(0, ...deed.records.map(decidedEndOf));
    case 'send':
      return deed.message.type === 'acceptor-status' ? deed.message.decidedBelow : 0;
    default:
      return 0;
  }
}

/** A slot is shown as its number, with its last operation or its batch's size. A broadcast's values are bytes. */
function slotFigure(shown: string, slot: number, steps: readonly StepRecord[]): Figure {
  if (slot < 0) return rule(nodeRowKinds.decided, shown, shown === '', '');
  const operations = operationsIn(decisionOf(steps, slot));
  const last = operations.at(-1) ?? 'no-op';
  const values = [last, Buffer.from(last, 'latin1').toString(), `${operations.length} commands`];
  const texts = [`slot ${slot}`, ...values.flatMap((value) => [`slot ${slot}: ${value}`, `${slot}: ${value}`])];
  const isText = (text: string): boolean =>
    shown.endsWith('…') ? text.startsWith(shown.slice(0, -1)) : text === shown;
  return rule(nodeRowKinds.decided, shown, texts.some(isText), last);
}

/** Each command of a batch is `SENDER:LENGTH:OPERATION`, with its length in base 36. */
function operationsIn(batch: string): readonly string[] {
  const [head, length = ''] = /^[^:]*:(\w+):/.exec(batch) ?? [];
  if (head === undefined) return [];
  const end = head.length + Number.parseInt(length, 36);
  return [batch.slice(head.length, end), ...operationsIn(batch.slice(end))];
}
