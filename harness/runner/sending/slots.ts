/** Limits the requests in flight. Groups get their slots in the order in which they asked. */
export class Slots {
  readonly #limit: number;
  readonly #waiting: { readonly count: number; readonly begin: () => void }[] = [];
  #taken = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  /** A group that is larger than the limit runs alone. */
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
