/** Closes everything that was opened, in reverse order. This happens at the end of a run, and after a failed start. */
export class Teardown {
  readonly #steps: (() => void | Promise<void>)[] = [];
  #over: Promise<void> | null = null;

  add(step: () => void | Promise<void>): void {
    this.#steps.push(step);
  }

  /** Runs every step, even if some fail, and then rejects with the first error. Later calls return the same promise. */
  run(): Promise<void> {
    this.#over ??= this.#runAll();
    return this.#over;
  }

  async #runAll(): Promise<void> {
    const failures: unknown[] = [];
    for (const step of this.#steps.reverse()) {
      try {
        await step();
      } catch (error) {
        failures.push(error);
      }
    }
    if (failures.length > 0) throw failures[0];
  }
}

/**
 * Calls `open` with a new `Teardown`, and returns the result of `open`. If `open` throws, runs the clean-up steps that
 * it has registered so far.
 */
export async function openOrTearDown<Opened>(open: (teardown: Teardown) => Opened): Promise<Opened> {
  const teardown = new Teardown();
  try {
    return open(teardown);
  } catch (error) {
    await teardown.run();
    throw error;
  }
}
