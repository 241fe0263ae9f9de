/**
 * A register on a primary and two backups, as the text of a protocol file. A backup that hears nothing takes over, with
 * the best log of two nodes. With `readsLocally`, a primary answers `get` without asking whether it still is one.
 */
export const primaryBackupText = (readsLocally: boolean, assumptions: object = {}): string => `
const apply = (state, request) => (request === 'get' ? state.value : ((state.value = request.put), 'ok'));
const model = { create: () => ({ value: null }), apply };
module.exports = {
  paxosTuiFormat: 2,
  nodes: 3,
  assumptions: ${JSON.stringify(assumptions)},
  clients: [[{ put: 1 }, 'get'], [{ put: 2 }]],
  model,
  create(self, nodes, disk, host) {
    const kept = disk ?? { view: 0, logView: 0, log: [] };
    let [role, done] = [self === 0 && disk === undefined ? 'primary' : 'backup', 0];
    const toOthers = (message) => ({ send: message, to: nodes.filter((node) => node !== self) });
    const suspect = () => [{ cancel: 'suspect' }, { timer: 'suspect', afterMs: 150 + 150 * host.random() }];
    const copy = () => [{ save: kept }, toOthers({ type: 'copy', ...kept })];
    const answersUpTo = (length, state = model.create()) =>
      kept.log.slice(0, length).map(([id, request]) => ({ answer: apply(state, request), to: id }));
    const isBehind = ({ logView, log }) => (logView - kept.logView || log.length - kept.log.length) > 0;
    return {
      describe: () => ({ role, view: kept.view, entries: kept.log.length }),
      start: () => [{ save: kept }, { timer: 'beat', afterMs: 50 }, ...suspect()],
      timer(name) {
        if (name === 'beat') return [{ timer: 'beat', afterMs: 50 }, ...(role === 'primary' ? copy() : [])];
        if (role === 'primary') return suspect();
        [role, done, kept.view] = ['candidate', 0, kept.view - (kept.view % 3) + 3 + self];
        return [{ save: kept }, toOthers({ type: 'take-over', view: kept.view }), ...suspect()];
      },
      request(id, request) {
        if (role !== 'primary') return [];
        const at = kept.log.findIndex(([other]) => other === id);
        if (at >= 0) return at < done ? answersUpTo(at + 1).slice(at) : [];
        if (${readsLocally} && request === 'get' && done === kept.log.length && done > 0)
          return [{ answer: kept.log.findLast(([, each]) => each !== 'get')?.[1].put ?? null, to: id }];
        kept.log.push([id, request]);
        return copy();
      },
      message(from, message) {
        const { type, view, logView, log } = message;
        if (view < kept.view) return [];
        if (view > kept.view) [role, kept.view] = ['backup', view];
        if (type === 'copied') {
          const before = done;
          done = role === 'primary' ? Math.max(done, log.length) : done;
          return answersUpTo(done).slice(before);
        }
        if (type === 'yours' && role !== 'candidate') return [];
        if (type !== 'take-over' && isBehind(message)) Object.assign(kept, { logView, log });
        const reply = { type: type === 'copy' ? 'copied' : 'yours', ...kept };
        if (type !== 'yours') return [{ save: kept }, { send: reply, to: from }, ...suspect()];
        [role, kept.logView] = ['primary', view];
        return copy();
      },
    };
  },
};
`;
