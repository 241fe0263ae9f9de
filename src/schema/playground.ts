/**
 * The interface of the playground: the user's commands, and the state of the simulated cluster for the screen.
 * Scenarios use the same commands, so a session can be saved as a scenario and played again.
 */

import type { TraceRecord } from './trace.js';

/** A node. The playground shows it with the name of a person. */
export type PlayNode = {
  readonly name: string;
  readonly processState: 'up' | 'gone' | 'paused';
  /** Whether the node has lost its disk. Such a node neither votes nor proposes. */
  readonly mustAbstain: boolean;
  readonly isAcceptor: boolean;
  readonly isProposer: boolean;
  /** Whether the user can ask the node to propose a value, directly or through another node. */
  readonly canRequestValue: boolean;
  readonly requestedValue: string | null;
  /** The promised ballot as text, or '' if there is none. `acceptedProposal` and `decidedProposal` also use ''. */
  readonly promisedBallot: string;
  readonly acceptedProposal: string;
  readonly decidedProposal: string;
  readonly ballotProgress: PlayBallotProgress | null;
};

/** The replies that a proposer has counted for its current ballot. */
export type PlayBallotProgress = {
  readonly ballot: string;
  readonly phase: string;
  /**
   * Names of the acceptors whose promises the proposer has received. `acceptedBy` has the names of the acceptors that
   * accepted.
   */
  readonly promisedBy: readonly string[];
  readonly acceptedBy: readonly string[];
  /** Accepted proposals that the promises report, such as "1.Amy = Oppenheimer by Cal". */
  readonly proposalsInPromises: readonly string[];
  readonly value: string;
};

/** A message that is in flight, or that its receiver holds. Each `...Command` field is a scenario command for it. */
export type PlayMessage = {
  readonly from: string;
  readonly to: string;
  readonly description: string;
  readonly isHeld: boolean;
  readonly deliverCommand: string;
  readonly dropCommand: string;
  readonly duplicateCommand: string;
  /** Delivers all messages of this type to this receiver. For a held message, it is the same as `deliverCommand`. */
  readonly deliverSameTypeCommand: string;
  /** Drops all messages of this type, whatever their receiver. For a held message, it is the same as `dropCommand`. */
  readonly dropSameTypeCommand: string;
};

export type PlayTimer = { readonly node: string; readonly description: string; readonly command: string };

export type PlayedCommand = {
  readonly command: string;
  /** What the command did, for readers who do not know the language of scenarios. */
  readonly sentence: string;
  /** The comment lines that precede this command in the scenario file. Empty during free play. */
  readonly comment: readonly string[];
  readonly explanation: readonly string[];
  /** The result of the command as a scenario file records it, without an explanation. */
  readonly scenarioOutput: readonly string[];
  /** Number of events since the cluster was created, up to and including this command. */
  readonly eventCount: number;
};

/** A value that a quorum has accepted, and the names of the nodes that know this. */
type PlayChosenValue = { readonly proposal: string; readonly learnedBy: readonly string[] };

/** How far the user has played a scenario. Available only until the user plays a command that deviates from it. */
export type ScenarioProgress = {
  /** Number of commands that were played. `commandCount` is the number of all commands. */
  readonly playedCount: number;
  readonly commandCount: number;
  /** The scenario's comment on the next command. After the last command, the scenario's closing comment. */
  readonly nextComment: readonly string[];
  /** The next command; null at the end of the scenario. */
  readonly nextCommand: string | null;
  /** What the next command will do; empty at the end of the scenario. */
  readonly nextSentence: string;
};

export type PlayState = {
  readonly title: string;
  readonly quorumSize: number;
  readonly acceptorCount: number;
  readonly friends: readonly PlayNode[];
  readonly messages: readonly PlayMessage[];
  /** The timers, without those that no longer have an effect. */
  readonly timers: readonly PlayTimer[];
  readonly playedCommands: readonly PlayedCommand[];
  readonly scenarioProgress: ScenarioProgress | null;
  /** The chosen values. There are several only if the protocol is broken. */
  readonly chosenValues: readonly PlayChosenValue[];
  /**
   * The verdict of the checker. `property` is the most serious property that the checker found violated, or empty.
   * `text` explains the verdict in one sentence.
   */
  readonly verdict: {
    /**
     * The verdict on a broken version of Paxos is 'withheld' until two values are chosen or the scenario ends. Before
     * that, the student cannot see any harm.
     */
    readonly state: 'holds' | 'violated' | 'unknown' | 'withheld';
    readonly property: string;
    readonly text: string;
  };
  /** In a riddle, the name of the bug that the user must find; otherwise empty. No screen shows this name. */
  readonly hiddenBug: string;
  readonly canUndo: boolean;
  readonly canRedo: boolean;
  /** Whether the user has played commands that are not saved in a file. */
  readonly isUnsaved: boolean;
  /** The names of the available commands, such as "deliver". */
  readonly commandVerbs: readonly string[];
};

export type Playground = {
  state(): PlayState;
  /** Returns all records since the cluster was created. The first one is the `run` record. */
  records(): readonly TraceRecord[];
  /**
   * Plays a command and returns null. If the command is impossible, nothing changes, and the result is a sentence with
   * the reason.
   */
  playCommand(command: string): string | null;
  /** Plays the next command of the scenario. The result is the same as that of `playCommand`. */
  playNextStep(): string | null;
  /** Undoes the last `commands` commands, or only the last one if the number is absent. */
  undo(commands?: number): boolean;
  redo(): boolean;
  /** Returns all moves as the text of a scenario, with their results. */
  scenarioText(): string;
  /** Records that the current scenario was written to a file. */
  markSaved(): void;
};
