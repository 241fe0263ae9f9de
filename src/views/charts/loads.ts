/** Follows the load of each client: the one of its preset, and those that it is told later. */
import { isEqual } from '../../faults/grammar/fault.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { Workload } from '../../paxos/settings/workload.js';
import { forkInto } from '../trace/fork.js';

export class Loads {
  /** What each client does when its process starts. */
  readonly planned = new Map<NodeId, Workload>();
  private readonly told = new Map<NodeId, Workload | null>();
  private readonly endedNodes = new Set<NodeId>();
  private wasTold = false;

  fork(): Loads {
    return forkInto(new Loads(), this);
  }

  /** Returns whether this is news. Every report of counts repeats what its client was told last. */
  tell(client: NodeId, workload: Workload | null): boolean {
    if (this.told.has(client) && isEqual(this.told.get(client), workload)) return false;
    this.told.set(client, workload);
    this.wasTold = true;
    return true;
  }

  end(node: NodeId): void {
    this.endedNodes.add(node);
  }

  /** A new process has forgotten what the old one was told. */
  start(node: NodeId): void {
    this.endedNodes.delete(node);
    this.told.delete(node);
  }

  /** How many requests all loads keep pending. Null before the first load, and with one that ends by itself. */
  get size(): number | null {
    let size = this.wasTold ? 0 : null;
    for (const [client, workload] of new Map([...this.planned, ...this.told])) {
      if (workload?.type !== 'load') continue;
      if (workload.operations !== null) return null;
      size = (size ?? 0) + (this.endedNodes.has(client) ? 0 : workload.outstanding);
    }
    return size;
  }
}
