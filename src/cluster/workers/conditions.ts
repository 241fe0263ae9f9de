/** The cluster-wide settings that can change during a run. A worker that starts later receives the current values. */
import { type Decree, decreeNumber } from '../../paxos/ballot.js';
import type { PaceName } from '../../faults/pace.js';
import type { FaultSettings } from '../../faults/settings.js';
import { firstDecree, type Preset } from '../../schema/preset.js';
import type { Journal } from '../run/journal.js';

/** Holds the current settings, and adds each change to the trace. The caller must send each change to the workers. */
export class RuntimeSettings {
  faultSettings: FaultSettings;
  decree: Decree = firstDecree;
  /** Above 1 while the run fast-forwards through a silence. */
  clockSpeed = 1;

  constructor(
    preset: Preset,
    public pace: PaceName,
    private readonly journal: Journal,
  ) {
    this.faultSettings = { seed: preset.seed, rules: preset.rules, groups: preset.groups };
  }

  recordInitialSettings(): void {
    this.setPace(this.pace);
    this.#setFaultSettings(this.faultSettings);
  }

  setPace(pace: PaceName): void {
    this.pace = pace;
    this.journal.add({ kind: 'pace', pace });
  }

  setClockSpeed(speed: number): void {
    this.clockSpeed = speed;
    this.journal.add({ kind: 'clock', speed });
  }

  setFaults(rules: FaultSettings['rules'], groups: FaultSettings['groups']): void {
    this.#setFaultSettings({ ...this.faultSettings, rules, groups });
  }

  openNextDecree(): void {
    this.decree = decreeNumber(this.decree + 1);
    this.journal.add({ kind: 'decree', decree: this.decree });
  }

  #setFaultSettings(settings: FaultSettings): void {
    this.faultSettings = settings;
    this.journal.add({ kind: 'faults', settings });
  }
}
