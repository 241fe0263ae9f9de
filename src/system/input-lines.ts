/** Reads lines from standard input, in bounded memory. */

/**
 * Yields the lines of the input, without a byte-order mark. A line that is longer than `lengthMax` may be cut, and then
 * ends the input. It is still longer than `lengthMax`, so the caller can refuse it.
 */
export async function* readLines(input: AsyncIterable<Buffer>, lengthMax: number): AsyncGenerator<string, undefined> {
  const decoder = new TextDecoder();
  let rest = '';
  for await (const bytes of input) {
    // A final "\r" does not end a line yet, since the next chunk may begin with the "\n" of a "\r\n".
    const lines = (rest + decoder.decode(bytes, { stream: true })).split(/\r\n|\n|\r(?!$)/);
    rest = lines.pop() ?? '';
    yield* lines;
    if (rest.length > lengthMax + 1) break;
  }
  if (rest !== '') yield rest.replace(/\r$/, '');
  return undefined;
}
