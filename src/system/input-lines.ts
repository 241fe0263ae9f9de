/** Reads lines from standard input, in bounded memory. */

/**
 * Yields the lines of the input, without a byte-order mark. A line that is longer than `lengthMax` may be cut, and then
 * ends the input. It is still longer than `lengthMax`, so the caller can refuse it.
 */
export async function* readLines(input: AsyncIterable<Buffer>, lengthMax: number): AsyncGenerator<string, undefined> {
  const decoder = new TextDecoder();
  let rest = '';
  let hasOpenReturn = false;
  for await (const bytes of input) {
    const text = decoder.decode(bytes, { stream: true });
    // Only the new text is searched, so that a long line is not read again and again. A final "\r" does not end a line
    // yet, since the next chunk may begin with the "\n" of a "\r\n".
    const unread: string = hasOpenReturn ? `\r${text}` : text;
    const [first = '', ...others] = unread.split(/\r\n|\n|\r(?!$)/);
    const lines = [rest + first, ...others];
    hasOpenReturn = (others.at(-1) ?? first).endsWith('\r');
    rest = lines.pop() ?? '';
    if (hasOpenReturn) rest = rest.slice(0, -1);
    yield* lines;
    if (rest.length > lengthMax) break;
  }
  if (rest !== '' || hasOpenReturn) yield rest;
  return undefined;
}
