/**
 * Lets connections that got their responses at the same moment write their next requests together. A single write often
 * wakes the target, which costs more than the write itself. No connection waits for a response that has not arrived.
 */

/** A larger batch would leave the target idle while the responses are read. */
const SIZE_MAX = 16;

export class WriteBatches {
  #size = 0;
  #released: Promise<void> | null = null;
  #resolve = (): void => undefined;

  /** Resolves when the batch is full, or when all responses of this turn of the event loop are read. */
  join(): Promise<void> {
    this.#released ??= new Promise((resolve) => {
      this.#resolve = resolve;
      setImmediate(this.#release);
    });
    const released = this.#released;
    this.#size += 1;
    if (this.#size === SIZE_MAX) this.#release();
    return released;
  }

  readonly #release = (): void => {
    this.#size = 0;
    this.#released = null;
    this.#resolve();
  };
}
