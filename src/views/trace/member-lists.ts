/** The lists of members of a log or a broadcast. Of two lists with the same number, the first is the cluster's. */
import type { MemberConfiguration } from '../../paxos/members.js';
import type { StepRecord } from '../../schema/trace.js';
import { namesForeignDisk, withDisk } from '../cluster/lacks-rule.js';
import { forkInto } from './fork.js';

export class MemberLists {
  /** In the order of their numbers. */
  private lists: readonly MemberConfiguration[] = [];
  /** Kept only in a broken run. */
  private startedDisks: readonly string[] = [];

  constructor(private readonly lacksRule: boolean) {}

  get isEmpty(): boolean {
    return this.lists.length === 0;
  }

  fork(): MemberLists {
    return forkInto(new MemberLists(this.lacksRule), this);
  }

  fold({ input, effects }: StepRecord): void {
    if (this.lacksRule && input.type === 'boot' && input.disk !== undefined)
      this.startedDisks = withDisk(this.startedDisks, input.disk);
    for (const effect of effects) if (effect.type === 'configured') this.#add(effect.configuration);
  }

  /** The members that vote on the slot. */
  at(slot: number): MemberConfiguration | undefined {
    return this.lists.findLast(({ from }) => from <= slot);
  }

  #add(list: MemberConfiguration): void {
    if (this.lists.some(({ number }) => number === list.number)) return;
    if (this.lacksRule && namesForeignDisk(list, this.startedDisks)) return;
    this.lists = [...this.lists, list].sort((a, b) => a.number - b.number);
  }
}
