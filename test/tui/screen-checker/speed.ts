/** The rule that the first row's speed changes at most once in two seconds, unless a key is pressed. */

const steadyMs = 2_000;

/** The speed without the words that yield to a narrow row. A replay names one only while it fast-forwards. */
function speedIn(firstRow: string): string | null {
  const [speed] = /slowed [\d.]+x|[\d.]+x (?:slow|speed)|full speed/.exec(firstRow) ?? [];
  return speed ?? (firstRow.includes('replay') ? 'as recorded' : null);
}

/** Takes the keys and the frames of one screen in their order, each with its time on the wall. */
export class SpeedWatch {
  /** Each speed that was shown, in turn. */
  readonly speeds: string[] = [];
  #changedAtMs = Number.NEGATIVE_INFINITY;
  #keyAtMs = Number.NEGATIVE_INFINITY;

  noteKey(atMs: number): void {
    this.#keyAtMs = atMs;
  }

  /** Throws if the frame breaks the rule. */
  see(firstRow: string, atMs: number): void {
    const speed = speedIn(firstRow);
    const before = this.speeds.at(-1);
    if (speed === null || speed === before) return;
    this.speeds.push(speed);
    if (before === undefined) return;
    const stoodMs = atMs - this.#changedAtMs;
    if (stoodMs < steadyMs && atMs - this.#keyAtMs >= steadyMs)
      throw new Error(`"${before}" stood for only ${stoodMs} ms, without a key:\n${firstRow}`);
    this.#changedAtMs = atMs;
  }
}
