/**
 * A set of sent keys or operation names that is indexed only on lookup. A load test adds thousands per second and looks
 * none up.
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
