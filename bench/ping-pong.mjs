// Two nodes answer each other for ever. They need no timer and no client, so they go as fast as the machine.
class Player {
  constructor(id) {
    this.id = id;
    this.seen = 0;
  }

  start() {
    return this.id === 0 ? [{ send: { type: 'ping' }, to: 1 }] : [];
  }

  message() {
    this.seen++;
    return [{ send: { type: 'ping' }, to: 1 - this.id }];
  }
}

export default {
  nodes: 2,
  create: (id) => new Player(id),
  invariants: { 'counts are not negative': (nodes) => nodes.every(({ seen }) => seen >= 0) },
};
