/**
 * Parses a scenario into steps for the playground: its commands, each with the comment before it. The recorded output
 * of the commands is left out.
 */
import type { Machine, MachineOptions } from '../../paxos/machine-options.js';
import type { CommandBlock } from '../scenario/replay.js';

type ScriptStep = {
  readonly command: string;
  readonly comment: readonly string[];
  /** Total number of trace events once this command has run. */
  readonly eventCount: number;
};

export type ScenarioScript = {
  readonly steps: readonly ScriptStep[];
  /** The comment after the last command. */
  readonly closingComment: readonly string[];
  /** Whether the steps lead to votes that the user has given. See `PlayState.freshProposal`. */
  readonly isFromVotes?: boolean;
};

/**
 * Parses the text of a scenario into steps. Replay the scenario first: this function assumes that every command works.
 */
export function parseScript(
  text: string,
  commands: readonly Pick<CommandBlock, 'line' | 'command' | 'eventCount'>[],
): ScenarioScript {
  const lines = text.split('\n');
  const steps: ScriptStep[] = [];
  let from = 0;
  for (const { line, command, eventCount } of commands) {
    const comment = commentParagraphs(lines.slice(from, line - 1));
    steps.push({ command: withSingleSpaces(command), eventCount, comment });
    from = line;
  }
  return { steps, closingComment: commentParagraphs(lines.slice(from)) };
}

/** The form in which the playground compares a command with the scenario's. */
export const withSingleSpaces = (command: string): string => command.trim().replace(/\s+/g, ' ');

/**
 * Returns the comments between two commands. Consecutive lines with # form a paragraph. Other lines are skipped:
 * they are the output of the previous command.
 */
function commentParagraphs(lines: readonly string[]): readonly string[] {
  const found: string[][] = [];
  let open: string[] | null = null;
  for (const line of lines) {
    const text = line.startsWith('#') ? line.replace(/^#+\s*/, '').trim() : '';
    if (text === '') {
      open = null;
      continue;
    }
    if (open === null) {
      open = [];
      found.push(open);
    }
    open.push(text);
  }
  return found.map((paragraph) => paragraph.join(' '));
}

export type PlaygroundOptions = {
  readonly title: string;
  /** The commands to step through. The first one creates a cluster, and none of them fails. */
  readonly script: ScenarioScript;
  readonly createMachine: (options: MachineOptions) => Machine;
};
