/** Makes the log show what a preset has arranged, where no record says it, such as a skipped slot. */
import { type CrashPlanOfNode, crashedText } from '../../faults/grammar/node-fault-kinds.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { ClusterLayout } from '../../paxos/layout.js';
import { nodesStartedLater } from '../../schema/preset.js';
import { isSimulatedRun } from '../../schema/run-origin.js';
import type { ProcessRecord, RunStartRecord, StepRecord, TraceRecord } from '../../schema/trace.js';
import { lacksRule } from '../cluster/lacks-rule.js';
import { aboutSlots, info, type Sentence } from '../sentences/sentence.js';
import { forkInto } from '../trace/fork.js';
import { SlotSkips, skipText } from './skipped-slot.js';

export class PlanSentences {
  /** The crashes that are planned for each running process. */
  private readonly crashPlans = new Map<NodeId, CrashPlanOfNode>();
  /** The nodes that will crash after they have sent a proposal, and have made none so far. */
  private readonly awaitedProposers = new Set<NodeId>();
  private readonly skips: SlotSkips | null;

  constructor(private readonly run: RunStartRecord) {
    const { crashes, configuration } = run.preset;
    for (const { node } of crashes)
      this.#plan(node, { crashes: crashes.filter((crash) => crash.node === node), countsFromStart: true });
    this.skips = SlotSkips.of(configuration);
  }

  /** Takes every record, with the sentences about it, and returns those to show. */
  fold(record: TraceRecord, told: readonly Sentence[]): readonly Sentence[] {
    if (record.kind === 'run') return [...told, ...missingQuorumSentences(record.preset.configuration)];
    if (record.kind === 'process') {
      this.#foldProcess(record);
      return this.#isUntoldLateStart(record) ? [...told, info('starts late')] : told;
    }
    const sentences = record.kind === 'step' ? this.#withFirstProposal(record, told) : told;
    return this.skips?.fold(record) ? withSkip(sentences, this.skips.slot) : sentences;
  }

  /** Describes a node's planned crash. Call it before `fold` gets the exit. */
  crashText(node: NodeId, crashPoint: string, { recordCount }: { readonly recordCount?: number }): string {
    // Up to 3.2.0, a simulation or a broken version recorded the interrupted step as if all its messages had left.
    const showsUnsent = recordCount === undefined && (isSimulatedRun(this.run) || lacksRule(this.run.preset));
    return crashedText(crashPoint, { plan: this.crashPlans.get(node), showsUnsent });
  }

  fork(): PlanSentences {
    return forkInto(new PlanSentences(this.run), this);
  }

  #foldProcess({ subject, event }: ProcessRecord): void {
    if (event.type !== 'crash-planned' && event.type !== 'exited') return;
    const crashes = event.type === 'exited' || event.crash === null ? [] : [event.crash];
    this.#plan(subject, { crashes, countsFromStart: false });
  }

  /** A run of real processes has a note for each planned entry. A simulation does not record who starts a node. */
  #isUntoldLateStart({ subject, subjectIncarnation, event }: ProcessRecord): boolean {
    if (event.type !== 'ready' || subjectIncarnation > 1 || !isSimulatedRun(this.run)) return false;
    return nodesStartedLater(this.run.preset).has(subject);
  }

  #plan(node: NodeId, plan: CrashPlanOfNode): void {
    this.crashPlans.set(node, plan);
    if (plan.crashes.some(({ point, on, nth }) => point === 'before-send' && on === 'slot-accept' && nth > 1))
      this.awaitedProposers.add(node);
    else this.awaitedProposers.delete(node);
  }

  /** Printed logs and the summary leave proposals out. But one that a planned crash waits for is what the run is about. */
  #withFirstProposal({ node, effects }: StepRecord, sentences: readonly Sentence[]): readonly Sentence[] {
    if (!this.awaitedProposers.has(node)) return sentences;
    const proposal = effects.find((effect) => effect.type === 'propose');
    if (proposal === undefined) return sentences;
    this.awaitedProposers.delete(node);
    return sentences.map((sentence) => {
      const { isOwnWork, ...rest } = sentence;
      return isOwnWork && rest.decree === proposal.decree ? { ...rest, level: 'info' } : sentence;
    });
  }
}

/** The nodes of such a broadcast only keep asking for acceptors, so none of their lines gives the reason. */
function missingQuorumSentences({ acceptors, multicast, log }: ClusterLayout): readonly Sentence[] {
  if (multicast === undefined || log === undefined || acceptors.length >= log.quorums.phase2) return [];
  const share = `${acceptors.length} of ${multicast.acceptorsMax} possible acceptors`;
  return [info(`the cluster has only ${share}, but a quorum needs ${log.quorums.phase2}`)];
}

/** Puts the skip before the first sentence about a later slot. */
function withSkip(sentences: readonly Sentence[], slot: number): readonly Sentence[] {
  const skip = aboutSlots([slot], info(skipText(slot)));
  const later = sentences.findIndex(({ decree }) => decree != null && decree > slot);
  return sentences.toSpliced(later === -1 ? sentences.length : later, 0, skip);
}
