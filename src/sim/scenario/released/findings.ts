/**
 * Reads what `verdict` and `obstacle` printed in files that state no format. These releases printed the sentences of
 * the screen. The table here gives each sentence its kind. It is complete: later files state their format.
 */
import type { Obstacle } from '../../../checker/verdict/obstacle.js';
import { holdsLine, incompleteLine } from '../notation/findings.js';
import type { NamesOfCluster } from './lines.js';

/** Reduces the lines of a verdict to their kinds, sorted. A line that no release printed stays as it is. */
export function verdictKinds(lines: readonly string[]): readonly string[] {
  const kinds = lines.flatMap((line) => {
    if (/^and \d+ more violations$/.test(line)) return [];
    if (/^(?:not everything is known|the check is incomplete)\b/.test(line)) return incompleteLine;
    return /^\S+ is violated(?=:|$)/.exec(line)?.[0] ?? line;
  });
  return kinds.length === 0 ? ['nothing'] : [...new Set(kinds)].sort();
}

/**
 * Whether two verdicts differ only in how they name a stall. Its nodes include whichever one reported when the time ran
 * out, so one node in common is enough. Releases up to 92d5f9f0 counted a learner's stall, which names no slot there,
 * as `all-learned`.
 */
export function isSameStall(expected: readonly string[], actual: readonly string[]): boolean {
  const isOfLearner = actual.some((line) => line.startsWith('progress is violated: slot='));
  const isStall = (line: string): boolean =>
    line.startsWith('progress is violated') || (isOfLearner && /^all-learned is violated(?!: slot=)/.test(line));
  const others = (lines: readonly string[]): string => lines.filter((line) => !isStall(line)).join('\n');
  const before = expected.find(isStall);
  const now = actual.find(isStall);
  if (before === undefined || now === undefined) return false;
  const agreesIn = (field: string): boolean => {
    const stated = valuesOf(field, before);
    return stated.length === 0 || stated.some((value) => valuesOf(field, now).includes(value));
  };
  return agreesIn('slot') && agreesIn('nodes') && others(expected) === others(actual);
}

const valuesOf = (field: string, line: string): readonly string[] =>
  new RegExp(` ${field}=(\\S+)`).exec(line)?.[1]?.split(',') ?? [];

/** Whether the line can be the output of `verdict`. */
export const isVerdictLine = (line: string): boolean =>
  line === holdsLine || verdictKinds([line]).some((kind) => kind !== line);

/** The first pattern that matches gives the kinds of obstacle that a sentence can stand for. */
const releasedObstacles: readonly (readonly [sentence: RegExp, ...kinds: (Obstacle['kind'] | 'none')[]])[] = [
  [/^nothing (?:stands in the way of decisions|prevents the cluster from deciding)$/, 'none'],
  [/^no running node has learned the chosen value .+ yet, and /, 'chosen-unlearned'],
  [/ is chosen, but all messages are lost|^some nodes cannot learn .+, because all messages are lost/, 'decision-lost'],
  [/ is chosen, but not everyone can hear of it: |^some nodes cannot learn the chosen value /, 'decision-undelivered'],
  [/ is chosen, but nothing passes from those| cannot hear from any node that has learned /, 'decision-separated'],
  [/(?:^| is chosen, but )no learner can learn(?: the decision)?: /, 'no-learner', 'chosen-unlearned'],
  [/ is chosen, but /, 'chosen-unlearned'],
  [/^all messages are lost \(loss 100 %\)$/, 'all-lost'],
  [/^\d+ messages? (?:is|are) held back until /, 'held'],
  [/, and nothing has happened for \d+ s; no known fault explains this wait/, 'stall'],
  [/^the cluster may be stuck because \S+ lost data that its disk had reported as saved$/, 'lying-disk'],
  [/ pre-empt each other, \d+ | keep interrupting each other with higher ballots /, 'duel'],
  [/ acceptors? can vote(?: and|, but) a quorum needs \d+$/, 'too-few-acceptors'],
  [/\. No acceptor can vote, but a quorum needs \d+$/, 'too-few-acceptors'],
  [/, no quorum: \d+ of \d+ members? can \w+ and a quorum needs \d/, 'too-few-members'],
  [/\. That leaves \d+ of \d+ members?, but a quorum needs \d/, 'too-few-members'],
  [/ acceptors that there may be .+, and a quorum needs \d+$/, 'too-few-broadcast-acceptors'],
  [/ of at most \d+ acceptors? .+, and a quorum needs \d+$/, 'too-few-broadcast-acceptors'],
  [/^no proposer can propose: /, 'no-proposer'],
  [/^no proposer is \w+: /, 'no-broadcast-proposer'],
  [/no proposer (?:can reach )?a quorum\b/, 'proposers-separated', 'broadcast-proposers-separated'],
  [/no member (?:can gather )?a quorum\b/, 'members-separated'],
  [/^(?:because of )?(?:the partition|cut links)\b.* no learner\b/, 'learners-separated'],
  [/^(?:because of )?(?:the partition|cut links)\b.* no client\b/, 'clients-separated'],
  [/^(?:the partition|cut links) \w+ .+ from the leader \S+$/, 'leader-separated'],
  [/ cannot learn slot \d+: it reaches no acceptor that knows the decision$/, 'learner-lacks-decision'],
  [/ cannot learn slot \d+: it must first get the configuration /, 'learner-lacks-configuration'],
  [/^nobody leads yet, and START was not heard: the ring election goes on$/, 'no-winner'],
  [/^Paxos cannot start until a node wins the election$/, 'no-winner'],
  [/^there is no client(?: to submit a value)?$/, 'no-client'],
  [/^no client has a value(?: to submit)?(?:: propose one with p|: press p to propose one)$/, 'no-value'],
  [/^no client has a value(?::| to submit, because) .+ (?:is|are) /, 'no-value'],
  [/^(?:nobody leads yet:|there is no leader yet, because) no ballot has a quorum of promises$/, 'no-leader'],
  [/^nobody knows the members of the log yet$|^no replica knows yet which replicas belong /, 'members-unknown'],
  [/ waits for .+ to begin the log|^the cluster cannot start until \S+ hears from /, 'bootstrap'],
  [/^members .+ waits until .+ answers?: |^the leader delays the command /, 'change-delayed'],
  [/^the change of the members is not answered yet: |^the leader cannot complete the membership /, 'change-incomplete'],
  [/^no replica has reported /, 'no-replica-reports'],
  [/^no node has reported /, 'no-node-reports'],
  [/^the network\b/, 'network-faults'],
];

/**
 * Whether a released sentence describes the obstacle whose notation is `line`: it has the same kind, and names no node
 * and no number that the notation lacks.
 */
export function isSameObstacle(sentence: string, line: string, { nodesByName }: NamesOfCluster): boolean {
  if (sentence === line) return true;
  const [, ...kinds] = releasedObstacles.find(([pattern]) => pattern.test(sentence)) ?? [];
  const [, kind, ...known] = wordsOf(line);
  // A percentage belongs to the wording of a fault.
  const facts = wordsOf(sentence.replace(/[\d.]+ ?%/g, '')).filter(
    (word) => /^\d+$/.test(word) || nodesByName.has(word),
  );
  return (
    kinds.some((each) => each === kind) &&
    (kind === 'network-faults' || facts.every((fact) => known.includes(fact) || known.includes(`${fact}-reaches`)))
  );
}

const wordsOf = (text: string): readonly string[] => text.match(/[\p{L}\p{M}\d_'-]+/gu) ?? [];
