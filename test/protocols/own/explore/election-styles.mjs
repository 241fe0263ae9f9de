/** One election, written in several styles. In the buggy version, a voter does not save its vote. */
import { EventEmitter } from 'node:events';

class Methods {
  votes = new Set();
  constructor(id, all, disk, isBuggy) {
    Object.assign(this, { id, all, isBuggy, voted: disk ?? null });
  }
  start() {
    return this.id < 2 ? [{ send: 'ask', to: this.all }] : [];
  }
  message(from, type) {
    return this[type](from);
  }
  ask(from) {
    this.voted ??= from;
    const save = this.isBuggy ? [] : [{ save: from }];
    return this.voted === from ? [...save, { send: 'yes', to: from }] : [];
  }
  yes(from) {
    return this.votes.add(from).size >= 2 ? [{ decide: this.id }] : [];
  }
}

class Table extends Methods {
  #handlers = { ask: (from) => this.ask(from), yes: (from) => this.yes(from) };
  message = (from, type) => this.#handlers[type](from);
}

class Quorum {
  #voters = new Set();
  constructor(onReached) {
    this.onReached = onReached;
  }
  add(voter) {
    return this.#voters.add(voter).size >= 2 ? this.onReached() : [];
  }
}

class Callback extends Methods {
  quorum = new Quorum(() => [{ decide: this.id }]);
  yes(from) {
    return this.quorum.add(from);
  }
}

class Events extends Methods {
  bus = new EventEmitter();
  constructor(...given) {
    super(...given);
    for (const type of ['ask', 'yes']) this.bus.on(type, (from, effects) => effects.push(...this[type](from)));
  }
  message(from, type) {
    const effects = [];
    this.bus.emit(type, from, effects);
    return effects;
  }
}

/** Only the `this` of two arrow functions leads to the state. */
class Facade extends Methods {
  open() {
    return { start: () => this.start(), message: (from, type) => this.message(from, type) };
  }
}

const styles = { Methods, Table, Callback, Events, Facade };

export const electionOf = (style, isBuggy) => ({
  nodes: 3,
  create(id, all, disk) {
    const node = new styles[style](id, all, disk, isBuggy);
    return node.open?.() ?? node;
  },
});
