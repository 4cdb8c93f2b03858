/**
 * A map that can be saved and restored for checkpoints. Saved states share their entries, so many take no more memory
 * than one.
 */

interface Change<Value> {
  readonly previous: Change<Value> | undefined;
  readonly key: string;
  /** Undefined if the key was deleted. */
  readonly value: Value | undefined;
}

/** The entries of a map at one moment, as its latest change. */
export type SavedEntries<Value> = Change<Value> | undefined;

export class SavedMap<Value> {
  #entries = new Map<string, Value>();
  #last: Change<Value> | undefined;
  /** Changes are logged only after the first save. A load never saves, and must not keep deleted entries. */
  #isSaved = false;

  get(key: string): Value | undefined {
    return this.#entries.get(key);
  }

  set(key: string, value: Value): void {
    this.#entries.set(key, value);
    if (this.#isSaved) this.#last = { previous: this.#last, key, value };
  }

  delete(key: string): void {
    this.#entries.delete(key);
    if (this.#isSaved) this.#last = { previous: this.#last, key, value: undefined };
  }

  [Symbol.iterator](): MapIterator<[string, Value]> {
    return this.#entries.entries();
  }

  save(): SavedEntries<Value> {
    if (!this.#isSaved) for (const [key, value] of this.#entries) this.#last = { previous: this.#last, key, value };
    this.#isSaved = true;
    return this.#last;
  }

  restore(last: SavedEntries<Value>): void {
    const changes: Change<Value>[] = [];
    for (let change = last; change !== undefined; change = change.previous) changes.push(change);
    this.#entries = new Map();
    for (const { key, value } of changes.reverse())
      value === undefined ? this.#entries.delete(key) : this.#entries.set(key, value);
    this.#last = last;
    this.#isSaved = true;
  }
}
