// @ts-check
/**
 * Paxos for one value, after Lamport's "Paxos Made Simple". Each of three nodes is proposer, acceptor and learner, and
 * wants a different fruit. The proposer of a ballot is its distinguished learner: it counts the votes, and tells the
 * others what is chosen.
 *
 *   npx paxos-tui ./paxos.mjs                                real processes, in the dashboard
 *   npx paxos-tui sim ./paxos.mjs                            one simulated run, step by step
 *   npx paxos-tui sim ./paxos.mjs --seeds 1..1000            a search for bugs
 *   npx paxos-tui explore ./paxos.mjs --timers 2 --crash 0   every run with two ballots
 *
 * In the dashboard, `p` asks for a value of your own, and is answered with the one that is chosen.
 *
 * Then change a rule, and see what happens. The file ends with changes to try.
 *
 * @import { NodeHost, Protocol, ProtocolEffect as Effect } from 'paxos-tui'
 *
 * @typedef {{ ballot: number, value: string }} Proposal
 * @typedef {{ ballot: number, promised: number, accepted: Proposal | null }} Disk
 * @typedef {{ type: 'prepare', ballot: number }} Prepare
 * @typedef {{ type: 'promise', ballot: number, accepted: Proposal | null }} Promised
 * @typedef {{ type: 'accept' | 'accepted' | 'chosen', ballot: number, value: string }} Vote
 * @typedef {{ type: 'refused', promised: number }} Refused
 */

const fruits = ['apple', 'banana', 'cherry'];

class Paxos {
  /** @type {Map<number, Proposal | null> | null} In phase 1: who has promised, and what each had accepted by then. */
  promises = null;
  /** @type {Map<number, Set<number>>} For each of our ballots, the acceptors that have accepted it. */
  votes = new Map();
  /** @type {Proposal | null} */
  chosen = null;
  /** The highest ballot for which an acceptor has refused ours. */
  rival = 0;

  /** @param {number} id @param {readonly number[]} nodes @param {Disk | undefined} disk @param {NodeHost} host */
  constructor(id, nodes, disk, host) {
    this.id = id;
    this.nodes = nodes;
    this.quorum = Math.floor(nodes.length / 2) + 1;
    this.fruit = fruits[id % fruits.length];
    this.host = host;
    // Only these three survive a crash.
    this.ballot = disk?.ballot ?? 0;
    this.promised = disk?.promised ?? 0;
    this.accepted = disk?.accepted ?? null;
  }

  /** The disk is written before any message of the same step leaves. */
  save() {
    return { save: { ballot: this.ballot, promised: this.promised, accepted: this.accepted } };
  }

  describe() {
    const accepted = this.accepted && `${this.accepted.value} at ${this.accepted.ballot}`;
    return { ballot: this.ballot, promised: this.promised, accepted, chosen: this.chosen?.value ?? null };
  }

  start() {
    return [{ timer: 'propose', afterMs: 50 * this.host.random() }];
  }

  /** A client asks until it is answered. Its value can win only if no other is accepted yet.
   * @param {number} id @param {unknown} value */
  request(id, value) {
    if (this.chosen !== null) return [{ answer: this.chosen.value, to: id }];
    this.fruit = typeof value === 'string' ? value : JSON.stringify(value);
    return [];
  }

  /** Phase 1a. Ballots are unique, since node 1 of 3 uses only 4, 7, 10, ... A random wait ends duels. */
  timer() {
    if (this.chosen !== null) return [];
    const round = Math.floor(Math.max(this.ballot, this.promised, this.rival) / this.nodes.length) + 1;
    this.ballot = round * this.nodes.length + this.id;
    this.promises = new Map();
    return [
      this.save(),
      { send: { type: 'prepare', ballot: this.ballot }, to: this.nodes },
      { timer: 'propose', afterMs: 100 + 200 * this.host.random() },
    ];
  }

  /** @param {number} from @param {Prepare | Promised | Vote | Refused} message @returns {Effect[]} */
  message(from, message) {
    switch (message.type) {
      case 'prepare':
        return message.ballot < this.promised ? this.refuse(from) : this.onPrepare(from, message);
      case 'promise':
        return this.onPromise(from, message);
      case 'accept':
        return message.ballot < this.promised ? this.refuse(from) : this.onAccept(from, message);
      case 'accepted':
        return this.onAccepted(from, message);
      case 'chosen':
        return this.learn(message);
      case 'refused':
        this.rival = Math.max(this.rival, message.promised);
        return [];
    }
  }

  /** @param {number} proposer */
  refuse(proposer) {
    return [{ send: { type: 'refused', promised: this.promised }, to: proposer }];
  }

  /** Phase 1b: promise to accept no lower ballot. @param {number} from @param {Prepare} prepare */
  onPrepare(from, { ballot }) {
    this.promised = ballot;
    return [this.save(), { send: { type: 'promise', ballot, accepted: this.accepted }, to: from }];
  }

  /** Phase 2a, once for each ballot. @param {number} from @param {Promised} promise */
  onPromise(from, { ballot, accepted }) {
    if (ballot !== this.ballot || this.promises === null) return [];
    if (this.promises.set(from, accepted).size < this.quorum) return [];
    // The value with the highest ballot may have been chosen already, so it goes before our own.
    const [highest] = [...this.promises.values()].filter((each) => each !== null).sort((a, b) => b.ballot - a.ballot);
    this.promises = null;
    return [{ send: { type: 'accept', ballot, value: highest?.value ?? this.fruit }, to: this.nodes }];
  }

  /** Phase 2b: accept, and tell the distinguished learner. @param {number} from @param {Vote} accept */
  onAccept(from, { ballot, value }) {
    this.promised = ballot;
    this.accepted = { ballot, value };
    return [this.save(), { send: { type: 'accepted', ballot, value }, to: from }];
  }

  /** A value is chosen once a quorum has accepted it at one ballot. @param {number} from @param {Vote} accepted */
  onAccepted(from, { ballot, value }) {
    if (this.chosen !== null) return [];
    const voters = (this.votes.get(ballot) ?? new Set()).add(from);
    this.votes.set(ballot, voters);
    if (voters.size < this.quorum) return [];
    const others = this.nodes.filter((node) => node !== this.id);
    return [...this.learn({ ballot, value }), { send: { type: 'chosen', ballot, value }, to: others }];
  }

  /** A node that misses the news keeps proposing, and so learns the same value. @param {Proposal} proposal */
  learn({ ballot, value }) {
    if (this.chosen !== null) return [];
    this.chosen = { ballot, value };
    this.votes.clear();
    return [{ decide: value }];
  }
}

const nodeCount = 3;

/** @type {Protocol<Paxos, Disk>} */
export default {
  paxosTuiFormat: 2,
  nodes: nodeCount,
  // The search leaves the other nodes down for good, and these must still do the work.
  nodesNeeded: Math.floor(nodeCount / 2) + 1,
  create: (id, nodes, disk, host) => new Paxos(id, nodes, disk, host),
  // The client asks only for what you type.
  requests: [],
  // That all nodes decide the same value is checked without being asked for.
  invariants: {
    'no acceptor has accepted a ballot above its promise': (nodes) =>
      nodes.every(({ accepted, promised }) => accepted === null || accepted.ballot <= promised),
    'once a value is chosen, every higher ballot carries it': (nodes) =>
      nodes.every(({ chosen }) =>
        nodes.every(
          ({ accepted }) => !chosen || !accepted || accepted.ballot < chosen.ballot || accepted.value === chosen.value,
        ),
      ),
  },
  goal: (nodes) => nodes.every((node) => node.chosen !== null),
};

/*
 * Changes to try, each in a fresh copy of this file. Is it still safe, and does it still make progress? Guess, and
 * then run `npx paxos-tui sim FILE --seeds 1..1000`. docs/change-a-rule.md shows how, and
 * docs/change-a-rule-answers.md has the edits and the answers.
 *
 *  1. The proposer always proposes its own value.
 *  2. The proposer sends `accept` only to the acceptors that have promised.
 *  3. The proposer takes the reported vote with the lowest ballot, since that one came first.
 *  4. The proposer also counts promises for its earlier ballots.
 *  5. An acceptor answers every `prepare` with a promise, but never lowers `promised`.
 *  6. An acceptor does not raise `promised` when it accepts.
 *  7. An acceptor accepts only ballots above its promise.
 *  8. An acceptor that accepts the same value again keeps the old ballot in its vote.
 *  9. A value counts as chosen once a majority has accepted it, at whatever ballots.
 * 10. Phase 1 needs all three acceptors, and phase 2 only one.
 * 11. All proposers use the same ballot numbers.
 * 12. All proposers use the same ballot numbers, but an acceptor promises each number only once.
 * 13. The proposer does not save its ballot before it sends `prepare`.
 */
