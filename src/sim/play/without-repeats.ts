/** Shortens the explanation of a command that lets time pass. */

/** Keeps each sentence of a `wait` command once, because timers repeat the same events during a long wait. */
export function withoutRepeats(isWait: boolean, sentences: readonly string[]): readonly string[] {
  const distinct = [...new Set(sentences)];
  if (!isWait || distinct.length === sentences.length) return sentences;
  return [...distinct, 'Repeated lines are left out.'];
}
