/** The Raft of examples/, with one bug at a time. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const raft = readFileSync(new URL('../../../examples/raft.mjs', import.meta.url), 'utf8');

const changes = {
  'unsaved-vote': [/.*Rule: a vote outlasts a crash.*/, ''],
  'forgotten-vote': [/disk\?\.votedFor \?\? null/, 'null'],
  'vote-for-any-log': [/.*Rule: no vote for a log.*/, ''],
  'vote-of-old-term': [/.*Rule: a vote counts only in its own term.*/, ''],
  'figure-8': [/.*Rule: copies of an old entry.*/, ''],
} as const;

export type RaftBug = keyof typeof changes;

/** Returns the path of the new file. */
export function writeBrokenRaft(folder: string, bug: RaftBug): string {
  const [right, wrong] = changes[bug];
  if (!right.test(raft)) throw new Error(`examples/raft.mjs has no line like ${right}`);
  const file = join(folder, `${bug}.mjs`);
  writeFileSync(file, raft.replace(right, wrong));
  return file;
}
