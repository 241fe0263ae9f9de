/**
 * Shows the progress of a long command. A terminal gets one line that is overwritten. A file or pipe gets a plain line
 * every few seconds.
 */

export type ProgressLine = {
  /** Shows the progress, unless the last update was too recent. The callback builds the text from the elapsed time. */
  show(textAfter: (elapsedMs: number) => string): void;
  /** Erases the line. */
  clear(): void;
};

export type ProgressOutput = Pick<NodeJS.WriteStream, 'isTTY' | 'columns' | 'write'>;

const redrawIntervalMs = 100;
const columnsMax = 120;

/**
 * Creates the progress line. If the output is not a terminal, the line cannot be redrawn, so we print a new line every
 * `plainLineMs`. A long interval keeps log files short.
 */
export function createProgressLine(output: ProgressOutput, nowMs: () => number, plainLineMs: number): ProgressLine {
  const startMs = nowMs();
  const isLive = output.isTTY && process.env.TERM !== 'dumb';
  let lastMs = isLive ? Number.NEGATIVE_INFINITY : startMs;
  return {
    show(textAfter) {
      const atMs = nowMs();
      if (atMs - lastMs < (isLive ? redrawIntervalMs : plainLineMs)) return;
      lastMs = atMs;
      const text = textAfter(atMs - startMs);
      if (isLive) output.write(`\r${text.slice(0, (output.columns || columnsMax) - 1)}\u001B[K`);
      else output.write(`${text}\n`);
    },
    clear() {
      if (isLive) output.write('\r\u001B[K');
    },
  };
}
