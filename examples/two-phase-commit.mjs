// @ts-check
/**
 * Two-phase commit. Node 0 coordinates, and asks three participants whether they can carry out a transaction. It
 * commits only if all of them can. That is always safe, but it blocks: a participant that has voted yes may neither
 * commit nor abort on its own. If the coordinator dies just then, everybody waits until it is back. Paxos and Raft go
 * on without any one node, because a majority holds their decision.
 *
 *   npx paxos-tui ./two-phase-commit.mjs                       kill n0 while the votes travel, then restart it
 *   npx paxos-tui sim ./two-phase-commit.mjs --set 'faults=[{at: 12ms, kill: n0}]'       the same, simulated
 *   npx paxos-tui sim ./two-phase-commit.mjs --seeds 1..1000   passes, since here every node comes back
 *
 * @import { Protocol, ProtocolEffect as Effect } from 'paxos-tui'
 *
 * @typedef {'commit' | 'abort'} Outcome
 * @typedef {{ [transaction: number]: 'in doubt' | Outcome }} Disk
 * @typedef {{ type: 'prepare' | 'yes' | 'ask' | Outcome, transaction: number }} Message
 */

const coordinator = 0;
/** Each request is a transaction, and its id is the transaction's number. */
const requests = ['book a flight', 'book a hotel'];
const patienceMs = 300;

class TwoPhaseCommit {
  /** @type {Map<number, Set<number>>} Of the coordinator: who has voted yes in each open transaction. */
  votes = new Map();
  /** @type {Map<number, number>} Of a participant: how often it has asked around for an outcome that it lacks. */
  asked = new Map();

  /** @param {number} id @param {readonly number[]} nodes @param {Disk | undefined} disk */
  constructor(id, nodes, disk) {
    this.id = id;
    this.others = nodes.filter((node) => node !== id);
    /** @type {Disk} Only this survives a crash. */
    this.status = disk ?? {};
  }

  describe() {
    const role = this.id === coordinator ? 'coordinator' : 'participant';
    const transactions = Object.values(this.status);
    if ([...this.asked.values()].every((times) => times < 2)) return { role, transactions };
    return { role, transactions, blocked: `voted yes, and only n${coordinator} can know the outcome` };
  }

  inDoubt() {
    return Object.entries(this.status).flatMap(([number, status]) => (status === 'in doubt' ? [Number(number)] : []));
  }

  /** @param {number} transaction @returns {Outcome | null} */
  outcomeOf(transaction) {
    const status = this.status[transaction];
    return status === 'commit' || status === 'abort' ? status : null;
  }

  /** The timer is named after its transaction. @param {number} transaction */
  wait(transaction) {
    return { timer: String(transaction), afterMs: patienceMs };
  }

  start() {
    return this.inDoubt().map((transaction) => this.wait(transaction));
  }

  /** Phase 1: the coordinator asks for votes. @param {number} transaction @returns {Effect[]} */
  request(transaction) {
    if (this.outcomeOf(transaction) !== null) return [{ answer: this.outcomeOf(transaction), to: transaction }];
    if (this.id !== coordinator || this.votes.has(transaction)) return [];
    this.votes.set(transaction, new Set());
    return [{ send: { type: 'prepare', transaction }, to: this.others }, this.wait(transaction)];
  }

  /** @param {number} from @param {Message} message @returns {Effect[]} */
  message(from, { type, transaction }) {
    const outcome = this.outcomeOf(transaction);
    if (type === 'commit' || type === 'abort') return outcome === null ? this.finish(transaction, type) : [];
    if (outcome !== null) return [{ send: { type: outcome, transaction }, to: from }];
    if (type === 'prepare') return this.voteYes(transaction);
    if (type === 'yes') return this.countVote(from, transaction);
    // We are asked for an outcome that we do not know. Unless we have voted yes, nobody can have committed.
    return this.status[transaction] === 'in doubt' ? [] : this.announce(transaction, 'abort');
  }

  /** With its yes, a participant gives up the right to abort. @param {number} transaction */
  voteYes(transaction) {
    const timers = this.status[transaction] === undefined ? [this.wait(transaction)] : [];
    this.status[transaction] = 'in doubt';
    return [{ save: this.status }, { send: { type: 'yes', transaction }, to: coordinator }, ...timers];
  }

  /** @param {number} from @param {number} transaction */
  countVote(from, transaction) {
    return this.votes.get(transaction)?.add(from).size === this.others.length
      ? this.announce(transaction, 'commit')
      : [];
  }

  /** The coordinator may give up. A participant can only ask around. @param {string} name @returns {Effect[]} */
  timer(name) {
    const transaction = Number(name);
    if (this.id === coordinator) return this.announce(transaction, 'abort');
    const times = (this.asked.get(transaction) ?? 0) + 1;
    this.asked.set(transaction, times);
    const log = `blocked: n${coordinator} may have committed or aborted, so either guess could be wrong`;
    const ask = { send: { type: 'ask', transaction }, to: this.others };
    return [...(times === 2 ? [{ log }] : []), ask, this.wait(transaction)];
  }

  /** Phase 2. The outcome is on disk before anybody hears it. @param {number} transaction @param {Outcome} outcome */
  announce(transaction, outcome) {
    return [...this.finish(transaction, outcome), { send: { type: outcome, transaction }, to: this.others }];
  }

  /** @param {number} transaction @param {Outcome} outcome @returns {Effect[]} */
  finish(transaction, outcome) {
    this.status[transaction] = outcome;
    this.votes.delete(transaction);
    this.asked.delete(transaction);
    const answers = this.id === coordinator ? [{ answer: outcome, to: transaction }] : [];
    return [{ save: this.status }, { decide: outcome, slot: transaction }, { cancel: String(transaction) }, ...answers];
  }
}

/** @type {Protocol<TwoPhaseCommit, Disk>} */
export default {
  nodes: 4,
  create: (id, nodes, disk) => new TwoPhaseCommit(id, nodes, disk),
  requests,
  // That all nodes reach the same outcome is checked without being asked for.
  invariants: {
    'a transaction commits only if every participant has voted yes': (nodes) =>
      nodes.every(({ status }) =>
        Object.keys(status)
          .map(Number)
          .filter((transaction) => status[transaction] === 'commit')
          .every((transaction) => nodes.every((node) => node.id === coordinator || transaction in node.status)),
      ),
  },
  goal: (nodes) =>
    nodes.every((node) => node.inDoubt().length === 0) &&
    requests.every((_, transaction) => nodes.some((node) => node.outcomeOf(transaction) !== null)),
};
