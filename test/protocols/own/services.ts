/** Small services with a model, as the text of a protocol file. Each is right unless it is given its bug. */

const models = {
  counter: {
    clients: "[['add', 'add'], ['add', 'read']]",
    model: "{ create: () => ({ n: 0 }), apply: (state, verb) => (verb === 'add' ? ++state.n : state.n) }",
  },
  queue: {
    clients: "[[{ push: 'Café' }, { push: 2 }, 'pop'], ['pop', { push: 3 }, 'pop']]",
    model: "{ create: () => [], apply: (items, what) => (what === 'pop' ? items.shift() : items.push(what.push) > 0) }",
  },
  lock: {
    clients: "[['lock', 'unlock', 'lock'], ['lock', 'unlock'], ['lock']]",
    model: `{ create: () => ({ holder: null }), apply(state, verb, client) {
      if (state.holder !== (verb === 'lock' ? null : client)) return false;
      state.holder = verb === 'lock' ? client : null;
      return true;
    } }`,
  },
} as const;

export type Service = keyof typeof models;

/** 'twice': a retry is executed again. 'forgets': a crash loses the requests. 'each-its-own': every node serves. */
export type ServiceBug = 'twice' | 'forgets' | 'each-its-own';

/** Node 0 executes the requests, and keeps them on its disk. The other node stays silent. */
export const serviceText = (service: Service, bug: ServiceBug | null): string => `
const bug = ${JSON.stringify(bug)};
const model = ${models[service].model};
module.exports = {
  paxosTuiFormat: 2,
  nodes: 2,
  clients: ${models[service].clients},
  model,
  create(self, _nodes, disk) {
    const [done, state, answers] = [disk ?? [], model.create(), new Map()];
    const execute = ([id, request, client]) => answers.set(id, model.apply(state, request, client));
    done.forEach(execute);
    return {
      request(id, request, client) {
        if (self !== 0 && bug !== 'each-its-own') return [];
        if (!answers.has(id) || bug === 'twice') execute(done[done.push([id, request, client]) - 1]);
        return [...(bug === 'forgets' ? [] : [{ save: done }]), { answer: answers.get(id), to: id }];
      },
    };
  },
};
`;

export function serviceOf(service: Service, bug: ServiceBug | null): never {
  const module = { exports: {} };
  new Function('module', serviceText(service, bug))(module);
  return module.exports as never;
}
