/** Runs one piece of work at a time, in the order of arrival. A failure reaches only the caller of that work. */
export class SerialQueue {
  #last: Promise<unknown> = Promise.resolve();

  run<Value>(work: () => Promise<Value>): Promise<Value> {
    const done = this.#last.then(work);
    this.#last = done.catch(() => undefined);
    return done;
  }

  /** Waits for the work that has arrived so far. Never rejects. */
  async settled(): Promise<void> {
    await this.#last;
  }
}
