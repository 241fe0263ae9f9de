/** Carries out the events that a preset has planned for a simulation. */
import { DueEntry, planOverNote } from '../../faults/grammar/due-event.js';
import { isOpenAction, isPlainFault, plansRequests } from '../../schema/planned-requests.js';
import type { PlannedAction, Preset, TimedEvent } from '../../schema/preset.js';
import type { TraceRecord } from '../../schema/trace.js';
import { isWorkRequest } from '../../schema/work-request.js';
import { createClusterView } from '../../views/cluster/cluster-view.js';
import { isFaultActive, processPhaseOf } from './nodes.js';
import { answerWorkRequest, type NodesInNetwork } from './work-requests.js';

type RecordSink = (record: TraceRecord) => void;

export class SimulatedPlan {
  readonly #view = createClusterView();

  constructor(private readonly preset: Preset) {}

  /** Lets the plan see the records too, if it depends on the cluster's state. */
  watching(onRecord: RecordSink): RecordSink {
    if (!this.preset.events.some(({ action }) => isOpenAction(action))) return onRecord;
    return (record) => {
      this.#view.fold(record);
      onRecord(record);
    };
  }

  perform(event: TimedEvent, world: NodesInNetwork & { act(action: PlannedAction): void }): void {
    const { preset } = this;
    const { nodes } = world;
    // A note would change the traces that seeds are known to give.
    if (isPlainFault(event.action)) world.act(event.action);
    else {
      const entry = new DueEntry(event, {
        preset,
        view: this.#view,
        faults: world.faults,
        phaseOf: (node) => processPhaseOf(nodes, node),
        isFaultActive: (node, name) => isFaultActive(nodes, node, name),
        note: (note) => nodes.trace.writeSupervisorRecord(note),
      });
      for (const action of entry.begin()) {
        if (isWorkRequest(action)) {
          const answer = answerWorkRequest(world, preset, action);
          if (!answer.ok) entry.noteSkipped(action, answer.reason);
        } else world.act(action);
      }
    }
    if (event === preset.events.at(-1) && plansRequests(preset)) nodes.trace.writeSupervisorRecord(planOverNote);
  }
}
