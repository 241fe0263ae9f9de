// @ts-check
/**
 * Raft, after figure 2 of Ongaro and Ousterhout's "In Search of an Understandable Consensus Algorithm". Three nodes
 * elect a leader, and replicate a log of commands to a key-value store. Positions in the log count from 0.
 *
 *   npx paxos-tui ./raft.mjs                           real processes, in the dashboard
 *   npx paxos-tui sim ./raft.mjs                       one simulated run, step by step
 *   npx paxos-tui sim ./raft.mjs --seeds 1..10000      a search for bugs
 *
 * Then break it: take out one of the four lines marked "Rule", and let the search show you what it is for. Or
 * let `request` answer a `get` from the leader's store at once, and see which client reads an old value.
 *
 * @import { NodeHost, Protocol, ProtocolEffect as Effect } from 'paxos-tui'
 *
 * @typedef {{ term: number, id: number | null, command: string }} Entry  `id` is that of the client's request.
 * @typedef {{ term: number, votedFor: number | null, log: Entry[] }} Disk
 * @typedef {{ type: 'request-vote', term: number, length: number, lastTerm: number }} RequestVote
 * @typedef {{ type: 'vote', term: number }} Vote
 * @typedef {{ type: 'append', term: number, at: number, termBefore: number, entries: Entry[], commit: number }} Append
 * @typedef {{ type: 'appended' | 'mismatch', term: number, length: number }} Reply
 */

const nodeCount = 3;
const majority = Math.floor(nodeCount / 2) + 1;
/** What each of two clients asks, one request after the other. */
const clients = [['put a 1', 'get a'], ['put a 2']];
const putIds = clients.flat().flatMap((command, id) => (command.startsWith('put') ? [id] : []));

/** The service, as if one machine ran it. @param {Map<string, string>} store @param {string} command */
function execute(store, command) {
  const [verb, key = '', ...words] = command.split(' ');
  if (verb === 'get') return store.get(key) ?? 'nothing';
  if (verb !== 'put') return 'expected "put KEY VALUE" or "get KEY"';
  store.set(key, words.join(' '));
  return 'ok';
}

class Raft {
  /** @type {'follower' | 'candidate' | 'leader'} */
  role = 'follower';
  /** How many entries are committed, and applied to the store. */
  commit = 0;
  /** @type {Set<number>} Of a candidate: who has voted for it. */
  votes = new Set();
  /** @type {Map<number, { next: number, match: number }>} Of a leader: what to send each peer, and how much it has. */
  progress = new Map();
  /** @type {Map<string, string>} */
  store = new Map();
  /** @type {Map<number, string>} The result of each request, so that one that is repeated takes effect only once. */
  results = new Map();

  /** @param {number} id @param {readonly number[]} nodes @param {Disk | undefined} disk @param {NodeHost} host */
  constructor(id, nodes, disk, host) {
    this.id = id;
    this.peers = nodes.filter((node) => node !== id);
    this.host = host;
    // Only these three survive a crash.
    this.term = disk?.term ?? 0;
    this.votedFor = disk?.votedFor ?? null;
    this.log = disk?.log ?? [];
  }

  /** The disk is written before any message of the same step leaves. */
  save() {
    return { save: { term: this.term, votedFor: this.votedFor, log: this.log } };
  }

  /** The log is shown as in the paper's figures: by the term of each entry. */
  describe() {
    const { role, term, votedFor, commit } = this;
    return { role, term, votedFor, log: this.log.map((entry) => entry.term), commit };
  }

  /** The term of the last of the first `length` entries. @param {number} length */
  termAt(length) {
    return this.log[length - 1]?.term ?? 0;
  }

  start() {
    return this.awaitLeader();
  }

  /** @param {string} name @returns {Effect[]} */
  timer(name) {
    return name === 'election' ? this.campaign() : this.heartbeat();
  }

  /** @param {number} from @param {RequestVote | Vote | Append | Reply} message @returns {Effect[]} */
  message(from, message) {
    const effects = message.term > this.term ? this.enterTerm(message.term) : [];
    if (message.type === 'request-vote') return [...effects, ...this.onRequestVote(from, message)];
    if (message.type === 'vote') return [...effects, ...this.onVote(from, message)];
    if (message.type === 'append') return [...effects, ...this.onAppend(from, message)];
    return [...effects, ...this.onReply(from, message)];
  }

  // Elections

  /** Starts the election timeout anew. Its random length makes a split vote rare. */
  awaitLeader() {
    return [{ cancel: 'election' }, { timer: 'election', afterMs: 150 + 150 * this.host.random() }];
  }

  /** @param {number} term */
  enterTerm(term) {
    const timers = this.role === 'leader' ? [{ cancel: 'heartbeat' }, ...this.awaitLeader()] : [];
    [this.role, this.term, this.votedFor] = ['follower', term, null];
    return [this.save(), ...timers];
  }

  campaign() {
    [this.role, this.term, this.votedFor, this.votes] = ['candidate', this.term + 1, this.id, new Set([this.id])];
    const { length } = this.log;
    const ask = { type: 'request-vote', term: this.term, length, lastTerm: this.termAt(length) };
    if (this.votes.size >= majority) return this.lead();
    return [this.save(), { send: ask, to: this.peers }, ...this.awaitLeader()];
  }

  /** @param {number} from @param {RequestVote} ask */
  onRequestVote(from, { term, length, lastTerm }) {
    if (term < this.term || (this.votedFor ?? from) !== from) return [];
    const ourLastTerm = this.termAt(this.log.length);
    const isBehind = lastTerm < ourLastTerm || (lastTerm === ourLastTerm && length < this.log.length);
    if (isBehind) return []; // Rule: no vote for a log that may lack a committed entry.
    this.votedFor = from;
    return [
      this.save(), // Rule: a vote outlasts a crash.
      { send: { type: 'vote', term }, to: from },
      ...this.awaitLeader(),
    ];
  }

  /** @param {number} from @param {Vote} vote */
  onVote(from, { term }) {
    if (term < this.term) return []; // Rule: a vote counts only in its own term.
    return this.role === 'candidate' && this.votes.add(from).size >= majority ? this.lead() : [];
  }

  /** @returns {Effect[]} */
  lead() {
    this.role = 'leader';
    this.progress = new Map(this.peers.map((peer) => [peer, { next: this.log.length, match: 0 }]));
    // Entries of earlier terms are committed only along with one of this term, so the leader adds one at once.
    this.log.push({ term: this.term, id: null, command: 'no-op' });
    return [this.save(), { cancel: 'election' }, ...this.heartbeat(), ...this.commitByMajority()];
  }

  // Replication

  /** If we stay silent, the client tries the next node. @param {number} id @param {string} command */
  request(id, command) {
    if (this.results.has(id)) return [{ answer: this.results.get(id), to: id }];
    if (this.role !== 'leader' || this.log.some((entry) => entry.id === id)) return [];
    this.log.push({ term: this.term, id, command });
    return [this.save(), ...this.peers.map((peer) => this.append(peer)), ...this.commitByMajority()];
  }

  heartbeat() {
    return [...this.peers.map((peer) => this.append(peer)), { timer: 'heartbeat', afterMs: 50 }];
  }

  /** One entry at a time is slow, but easy to watch. @param {number} peer */
  append(peer) {
    const at = this.progress.get(peer)?.next ?? 0;
    const { term, commit } = this;
    const entries = this.log.slice(at, at + 1);
    return { send: { type: 'append', term, at, termBefore: this.termAt(at), entries, commit }, to: peer };
  }

  /** @param {number} from @param {Append} append @returns {Effect[]} */
  onAppend(from, { term, at, termBefore, entries, commit }) {
    const mismatch = { send: { type: 'mismatch', term: this.term, length: at }, to: from };
    if (term < this.term) return [mismatch];
    this.role = 'follower';
    if (this.termAt(at) !== termBefore) return [mismatch, ...this.awaitLeader()];
    const length = at + entries.length;
    // A late copy of an append must not cut off the entries that have followed it.
    const isNew = entries.some((entry, index) => entry.term !== this.log[at + index]?.term);
    if (isNew) this.log = [...this.log.slice(0, at), ...entries];
    return [
      ...(isNew ? [this.save()] : []),
      { send: { type: 'appended', term, length }, to: from },
      ...this.commitUpTo(Math.min(commit, length)),
      ...this.awaitLeader(),
    ];
  }

  /** @param {number} from @param {Reply} reply @returns {Effect[]} */
  onReply(from, { type, term, length }) {
    const peer = this.progress.get(from);
    if (this.role !== 'leader' || term < this.term || peer === undefined || length <= peer.match) return [];
    if (type === 'mismatch') {
      if (length !== peer.next) return [];
      peer.next--;
      return [this.append(from)];
    }
    peer.next = peer.match = length;
    return [...this.commitByMajority(), ...(length < this.log.length ? [this.append(from)] : [])];
  }

  commitByMajority() {
    const lengths = [this.log.length, ...[...this.progress.values()].map((peer) => peer.match)];
    const length = lengths.sort((a, b) => b - a)[majority - 1] ?? 0;
    if (this.termAt(length) < this.term) return []; // Rule: copies of an old entry prove nothing (figure 8).
    return this.commitUpTo(length);
  }

  /** @param {number} length */
  commitUpTo(length) {
    /** @type {Effect[]} */
    const effects = [];
    for (const { id, command } of this.log.slice(this.commit, length)) {
      effects.push({ decide: command, slot: this.commit++ });
      if (id === null) continue;
      if (!this.results.has(id)) this.results.set(id, execute(this.store, command));
      if (this.role === 'leader') effects.push({ answer: this.results.get(id), to: id });
    }
    return effects;
  }
}

/** @param {readonly Raft[]} nodes */
const leaders = (nodes) => nodes.filter((node) => node.role === 'leader');

/** @type {Protocol<Raft, Disk>} */
export default {
  paxosTuiFormat: 2,
  nodes: nodeCount,
  // The search leaves the other nodes down for good, and these must still do the work.
  nodesNeeded: Math.floor(nodeCount / 2) + 1,
  create: (id, nodes, disk, host) => new Raft(id, nodes, disk, host),
  clients,
  // The clients' answers must be those that this model gives, in some order of their requests.
  model: { create: () => new Map(), apply: execute },
  // That all nodes decide the same command in each slot is checked without being asked for.
  invariants: {
    'a term has at most one leader': (nodes) =>
      new Set(leaders(nodes).map((leader) => leader.term)).size === leaders(nodes).length,
    'a leader has every entry that was committed up to its term': (nodes) =>
      leaders(nodes).every((leader) =>
        nodes.every((node) => node.term > leader.term || node.termAt(node.commit) === leader.termAt(node.commit)),
      ),
  },
  // Every node executes every `put`.
  goal: (nodes) => nodes.every((node) => putIds.every((id) => node.results.has(id))),
};
