/** Refuses a user's module that has undecodable bytes outside its comments. Node.js would silently replace them. */
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { type Comment, tokenizer } from 'acorn';
import { decodeText, undecodableLineIn, undecodableReason } from '../user-text.js';

export function refuseUndecodable(paths: readonly string[]): void {
  for (const path of paths) {
    const text = decodeText(readFileSync(path));
    const line = text.isWellFormed() ? null : undecodableLineIn(withDecodableComments(text));
    if (line !== null) throw new Error(`${undecodableReason} (at ${basename(path)}:${line})`);
  }
}

/** Only splits the text into tokens, since it may be TypeScript. */
function withDecodableComments(text: string): string {
  const comments: Comment[] = [];
  try {
    Array.from(tokenizer(text, { ecmaVersion: 'latest', onComment: comments }));
  } catch {
    // From an unknown token on, everything counts as code.
  }
  const isInComment = (at: number): boolean => comments.some(({ start, end }) => start <= at && at < end);
  return text.replace(/\p{Surrogate}/gu, (mark, at) => (isInComment(at) ? ' ' : mark));
}
