/**
 * Names that were sent. Under load, thousands are added each second and none is looked up, so indexing waits until a
 * lookup.
 */
export class SentNames {
  readonly #known = new Set<string>();
  #waiting: string[] = [];

  add(name: string): void {
    this.#waiting.push(name);
  }

  has(name: string): boolean {
    for (const each of this.#waiting) this.#known.add(each);
    this.#waiting = [];
    return this.#known.has(name);
  }
}
