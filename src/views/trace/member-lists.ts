/** The lists of members of a log or a broadcast. */
import { type Slot, slotPlus } from '../../paxos/ballot.js';
import { listsOfSlot, type ListVersions, withListVersion } from '../../paxos/lists-of-slot.js';
import type { MemberConfiguration } from '../../paxos/members.js';
import type { StepRecord } from '../../schema/trace.js';
import { namesForeignDisk, withDisk } from '../cluster/lacks-rule.js';
import { forkInto } from './fork.js';

export class MemberLists {
  private versions: ListVersions = [];
  /** Kept only in a broken run. */
  private startedDisks: readonly string[] = [];

  constructor(
    private readonly lacksRule: boolean,
    private readonly window: number,
  ) {}

  get isEmpty(): boolean {
    return this.versions.length === 0;
  }

  get all(): readonly MemberConfiguration[] {
    return this.versions.flat();
  }

  fork(): MemberLists {
    return forkInto(new MemberLists(this.lacksRule, this.window), this);
  }

  fold({ input, effects }: StepRecord): void {
    if (this.lacksRule && input.type === 'boot' && input.disk !== undefined)
      this.startedDisks = withDisk(this.startedDisks, input.disk);
    const created: MemberConfiguration[] = [];
    for (const effect of effects) {
      if (effect.type === 'applied' && created.length > 0) this.#addDueVersions(created.splice(0), effect.decree);
      if (effect.type !== 'configured') continue;
      const list = effect.configuration;
      if (this.lacksRule && namesForeignDisk(list, this.startedDisks)) continue;
      const before = this.versions;
      this.versions = withListVersion(before, list);
      if (this.lacksRule && list.from > 0 && this.versions !== before) created.push(list);
    }
  }

  /** The members that vote on the slot. Undefined if the records show no list for it, or several. */
  at(slot: number): MemberConfiguration | undefined {
    const lists = this.allAt(slot);
    return lists.length === 1 ? lists[0] : undefined;
  }

  allAt(slot: number): readonly MemberConfiguration[] {
    return listsOfSlot(this.versions, slot);
  }

  /** A list that a node creates by applying `slot` is due a window later, whatever a broken node says. */
  #addDueVersions(lists: readonly MemberConfiguration[], slot: Slot): void {
    for (const list of lists)
      this.versions = withListVersion(this.versions, { ...list, from: slotPlus(slot, this.window) });
  }
}
