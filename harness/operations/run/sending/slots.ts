/** A semaphore that limits the requests in flight. Groups of requests are admitted in arrival order. */
export class Slots {
  readonly #limit: number;
  readonly #waiting: { readonly count: number; readonly begin: () => void }[] = [];
  #taken = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  /** Runs `work` when `count` slots are free. If `count` exceeds the limit, `work` runs alone. */
  async use<Value>(count: number, work: () => Promise<Value>): Promise<Value> {
    await new Promise<void>((begin) => {
      this.#waiting.push({ count, begin });
      this.#admit();
    });
    try {
      return await work();
    } finally {
      this.#taken -= count;
      this.#admit();
    }
  }

  #admit(): void {
    for (let [next] = this.#waiting; next !== undefined; [next] = this.#waiting) {
      if (this.#taken > 0 && this.#taken + next.count > this.#limit) return;
      this.#taken += next.count;
      this.#waiting.shift();
      next.begin();
    }
  }
}
