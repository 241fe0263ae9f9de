/** A lock for two nodes, each of which asks the other. The wrong one takes the lock although it has granted it. */

const versions = {
  wrong: { mayGrant: "this.state !== 'holding'", mayTake: 'true' },
  /** Takes the same steps as the wrong one. */
  mended: { mayGrant: "this.state !== 'holding'", mayTake: '!this.hasGranted || id === 0' },
  /** Does not send one of the messages. */
  deferring: { mayGrant: "this.state === 'idle' || id === 1", mayTake: 'true' },
} as const;

export const lockText = (version: keyof typeof versions): string => `
export const paxosTuiFormat = 2;
export const nodes = 2;
export const assumptions = { noLoss: true, noDuplicates: true, nodesDownMax: 0 };
export const create = (id) => ({
  state: 'idle',
  hasGranted: false,
  start: () => [{ timer: 'want', afterMs: 5 }],
  timer() {
    this.state = 'waiting';
    return [{ send: { type: 'ask' }, to: 1 - id }];
  },
  message(from, { type }) {
    if (type === 'ok') this.state = ${versions[version].mayTake} ? 'holding' : 'gave up';
    if (type === 'ok' || !(${versions[version].mayGrant})) return [];
    this.hasGranted = this.state === 'waiting';
    return [{ send: { type: 'ok' }, to: from }];
  },
});
export const invariants = {
  'at most one node holds the lock': (nodes) => nodes.filter(({ state }) => state === 'holding').length <= 1,
};
export const goal = (nodes) => nodes.some(({ state }) => state === 'holding');
`;
