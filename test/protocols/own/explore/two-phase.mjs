/**
 * TwoPhase from Gray and Lamport's "Consensus on Transaction Commit", with a node for each process. The last node is
 * the transaction manager. A timer stands for an action that a process may take by itself.
 */
const noChoices = [{ cancel: 'go' }, { cancel: 'abort' }];

const createResourceManager = (coordinator) => ({
  coordinator,
  state: 'working',
  start: () => [
    { timer: 'go', afterMs: 10 },
    { timer: 'abort', afterMs: 10 },
  ],
  timer(name) {
    this.state = name === 'go' ? 'prepared' : 'aborted';
    return name === 'go' ? [...noChoices, { send: 'prepared', to: this.coordinator }] : noChoices;
  },
  message(_from, outcome) {
    this.state = outcome;
    return noChoices;
  },
});

const createTransactionManager = (others) => ({
  others,
  state: 'init',
  /** A bit for each resource manager. A Set would remember the order of the votes, too. */
  prepared: 0,
  start: () => [{ timer: 'abort', afterMs: 100 }],
  message(from) {
    if (this.state !== 'init' || this.prepared & (1 << from)) return [];
    this.prepared |= 1 << from;
    return this.prepared === 2 ** this.others.length - 1 ? [{ timer: 'go', afterMs: 1 }] : [];
  },
  timer(name) {
    this.state = name === 'go' ? 'committed' : 'aborted';
    return [...noChoices, { send: this.state, to: this.others }];
  },
});

const hasState = (nodes, wanted) => nodes.slice(0, -1).some(({ state }) => state === wanted);

export const twoPhaseOf = (managers) => ({
  paxosTuiFormat: 2,
  nodes: managers + 1,
  assumptions: { nodesDownMax: 0 },
  create: (id, nodes) =>
    id === managers ? createTransactionManager(nodes.slice(0, -1)) : createResourceManager(managers),
  invariants: { consistent: (nodes) => !(hasState(nodes, 'aborted') && hasState(nodes, 'committed')) },
});

export default twoPhaseOf(Number(process.env.MANAGERS ?? 3));
