/** Injects random faults one after the other, as Jepsen's nemesis does. The seed determines the faults. */
import type { Random } from '../../faults/random.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { SessionRequest } from '../../schema/session.js';
import type { NemesisName } from '../../schema/hosted-settings.js';

export type Nemesis = {
  /**
   * Returns the requests that end the active fault. If no fault is active, returns the requests that inject a new one.
   */
  nextFault(): readonly SessionRequest[];
  /** Returns requests that end the active fault. */
  heal(): readonly SessionRequest[];
};

/**
 * Injects and ends faults in alternation. The pause before each change is random, `intervalMs` on average. Stops once
 * `isActive` returns false.
 */
export function runNemesis(options: {
  readonly nemesis: Nemesis;
  readonly intervalMs: number;
  readonly random: Random;
  readonly schedule: (ms: number, act: () => void) => void;
  readonly isActive: () => boolean;
  readonly request: (request: SessionRequest) => Promise<unknown>;
}): void {
  const { nemesis, intervalMs, random, schedule, isActive, request } = options;
  const delayMs = random.between(Math.round(intervalMs / 2), Math.round(intervalMs * 1.5));
  schedule(delayMs, () => {
    if (!isActive()) return;
    // A request may be refused, for example if the user has already killed the node that we want to kill. We just carry
    // on.
    void Promise.all(nemesis.nextFault().map(request)).then(() => runNemesis(options));
  });
}

export function createNemesis(names: readonly NemesisName[], nodes: readonly NodeId[], random: Random): Nemesis {
  let healingRequests: readonly SessionRequest[] = [];
  const heal = (): readonly SessionRequest[] => {
    const requests = healingRequests;
    healingRequests = [];
    return requests;
  };
  return {
    heal,
    nextFault() {
      if (healingRequests.length > 0) return heal();
      const name = names[random.between(0, names.length - 1)];
      const shuffled = shuffle(nodes, random);
      // Pick between 1 and n - 1 of the n nodes, so the fault may affect a minority or a majority.
      const some = shuffled.slice(0, random.between(1, Math.max(1, nodes.length - 1)));
      if (name === undefined || (name === 'partition' && nodes.length < 2)) return [];
      if (name === 'partition') {
        healingRequests = [{ type: 'partition', groups: [] }];
        return [{ type: 'partition', groups: [some, shuffled.slice(some.length)] }];
      }
      if (name === 'pause') {
        healingRequests = some.map((node) => ({ type: 'resume', node }));
        return some.map((node) => ({ type: 'pause', node }));
      }
      healingRequests = some.map((node) => ({ type: 'restart', node, wipe: false }));
      return some.map((node) => ({ type: 'kill', node }));
    },
  };
}

export function shuffle<Item>(items: readonly Item[], random: Random): readonly Item[] {
  const left = [...items];
  return items.flatMap(() => left.splice(random.between(0, left.length - 1), 1));
}
