/**
 * The notation of the commands `verdict` and `obstacle`: a kind, then fields as NAME=VALUE.
 *
 * Frozen: users' scenario files contain this text, and are compared with it exactly. So it is never reworded, and it
 * keeps its own copy of any wording that the screen has too, since the screen's may change.
 */
import type { Barrier, Obstacle, Reach, UnavailableNode } from '../../../checker/verdict/obstacle.js';
import { subject, type Verdict, type Violation } from '../../../checker/verdict/verdict.js';
import { type NodeLabel, operationTerm } from './terms.js';

const holdsLine = 'all properties hold so far';
export const incompleteLine = 'the check is incomplete';

/**
 * A line for the first violation of each property, such as "agreement is violated: slot=0 nodes=p0,p1". Agreement comes
 * first, and the others follow by name.
 */
export function formatVerdict({ violations, unknown }: Verdict, label: NodeLabel): readonly string[] {
  const rank = ({ property }: Violation): string => (property === 'agreement' ? '' : property);
  const lines = violations
    .filter(({ property }, place) => violations.findIndex((each) => each.property === property) === place)
    .toSorted((one, other) => (rank(one) < rank(other) ? -1 : 1))
    .map(({ property, evidence }) => {
      const [slot = null] = evidence.flatMap((each) => each[subject]?.slot ?? []);
      const listed = evidence.flatMap((each) => each.node ?? []);
      const nodes = [...new Set(listed)].sort((a, b) => a - b);
      return [`${property} is violated:`, ...fieldTerms({ slot, nodes: nodes.map(label) })].join(' ');
    });
  if (unknown.length > 0) return [...lines, incompleteLine];
  return lines.length === 0 ? [holdsLine] : lines;
}

/** Example: "obstacle: too-few-acceptors down=a2,a3 able=1 total=3 needed=2". */
export const formatObstacle = (obstacle: Obstacle | null): string =>
  `obstacle: ${obstacle === null ? 'none' : obstacleTerm(obstacle)}`;

function obstacleTerm(obstacle: Obstacle): string {
  const cause = 'cause' in obstacle ? [`because ${obstacleTerm(obstacle.cause)}`] : [];
  return [obstacle.kind, ...fieldTerms(fieldsOf(obstacle)), ...cause].join(' ');
}

type Fields = { readonly [name: string]: string | number | readonly string[] | null };

/** Leaves out a field that is null or an empty list. */
const fieldTerms = (fields: Fields): readonly string[] =>
  Object.entries(fields).flatMap(([name, value]) => {
    const text = value !== null && typeof value === 'object' ? value.join(',') : String(value ?? '');
    return text === '' ? [] : `${name}=${/\s/.test(text) ? `"${text}"` : text}`;
  });

/** The fields are listed one by one, so that a field that the checker gains or renames changes no scenario. */
function fieldsOf(it: Obstacle): Fields {
  switch (it.kind) {
    case 'stall':
    case 'passed-over':
      return { waiting: it.waiting, seconds: Math.round(it.forMs / 1000) };
    case 'held':
      return { count: it.count, from: it.from, to: it.to };
    case 'network-faults':
      return { nodes: Object.values(it.labels) };
    case 'lying-disk':
      return { node: it.node };
    case 'duel':
      return { slot: it.slot, rivals: it.rivals, ballots: it.ballots };
    case 'too-few-acceptors':
    case 'too-few-members':
    case 'too-few-broadcast-acceptors': {
      const { able, total, needed } = it;
      return { slot: 'slot' in it ? it.slot : null, ...unavailableFields(it.unavailable), able, total, needed };
    }
    case 'no-proposer':
    case 'no-broadcast-proposer':
    case 'no-value':
      return unavailableFields(it.unavailable);
    case 'no-learner':
    case 'decision-undelivered':
      return { chosen: it.chosen, ...unavailableFields(it.unavailable) };
    case 'proposers-separated':
    case 'members-separated':
    case 'broadcast-proposers-separated': {
      const { total, needed } = it;
      const by = barrierTerm(it);
      return { slot: 'slot' in it ? it.slot : null, by, ...reachFields(it.reach), total, needed };
    }
    case 'learners-separated':
      return { by: barrierTerm(it), learners: it.learners };
    case 'clients-separated':
      return { by: barrierTerm(it), proposers: it.proposers };
    case 'chosen-unlearned':
    case 'decision-lost':
      return { chosen: it.chosen };
    case 'decision-separated':
      return { chosen: it.chosen, nodes: it.nodes };
    case 'bootstrap':
      return { node: it.node, awaited: it.awaited, unreached: it.cutOff?.nodes ?? null };
    case 'leader-separated':
      return { by: barrierTerm(it), leader: it.from, nodes: it.nodes };
    case 'change-delayed':
    case 'change-incomplete': {
      const cutOff = { leader: it.cutOff?.from ?? null, unreached: it.cutOff?.nodes ?? null };
      return it.kind === 'change-delayed'
        ? { change: operationTerm(it.change), silent: it.silent, ...cutOff }
        : { leaving: it.leaving, lacking: it.lacking, ...cutOff };
    }
    case 'learner-lacks-decision':
      return { slot: it.slot, by: barrierTerm(it), learner: it.learner };
    case 'learner-lacks-configuration':
      return { slot: 0, by: barrierTerm(it), learner: it.learner, reaches: it.reaches, needed: it.needed };
    case 'no-cluster':
      return { node: it.node };
    case 'all-lost':
    case 'no-winner':
    case 'no-client':
    case 'no-replica-reports':
    case 'no-node-reports':
    case 'members-unknown':
    case 'no-leader':
      return {};
  }
}

const unavailableFields = (nodes: readonly UnavailableNode[]): Fields =>
  Object.fromEntries(nodes.map(({ why }) => [why, nodes.filter((node) => node.why === why).map(({ label }) => label)]));

const reachFields = (reach: readonly Reach[]): Fields =>
  Object.fromEntries(reach.map(({ label, reaches }) => [`${label}-reaches`, reaches.length === 0 ? 'none' : reaches]));

/** The notation has no term for both. */
const barrierTerm = ({ barrier }: { readonly barrier: Barrier }): string =>
  barrier === 'partition-and-cuts' ? 'partition' : barrier;
