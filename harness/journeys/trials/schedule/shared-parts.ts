/**
 * Lets idle environments help with a long phase, so that one slow route does not keep the run waiting.
 *
 * The environment that has begun the phase is its owner, and plays the parts from the front. Helpers take them from the
 * back. A helper may give a part back, and the owner then plays it in its turn.
 */

import type { Part } from "../journey-route.ts";

export class SharedParts {
  #parts: readonly Part[] = [];
  readonly #states = new Map<string, "begun" | "lent" | "done">();
  /** A part that came back suggests a defect, which most other parts would show too. */
  #isClosed = false;

  /** Whether a helper can take a part. */
  get hasFree(): boolean {
    return this.#free !== undefined;
  }

  /** Both are 0 until the owner has listed the parts. */
  get counts(): { readonly done: number; readonly all: number } {
    return { done: this.#parts.filter(({ id }) => this.#states.get(id) === "done").length, all: this.#parts.length };
  }

  /** Whether a helper has the part that the owner must finish next. */
  get isBlocked(): boolean {
    const next = this.#parts.find(({ id }) => this.#states.get(id) !== "done");
    return next !== undefined && this.#states.get(next.id) === "lent";
  }

  /** Plays the open parts in their order. Resolves to false at a part that a helper has not finished yet. */
  async play(parts: readonly Part[]): Promise<boolean> {
    this.#parts = parts;
    for (const { id, play } of parts) {
      const state = this.#states.get(id);
      if (state === "lent") return false;
      if (state === "done") continue;
      this.#states.set(id, "begun");
      await play();
      this.#states.set(id, "done");
    }
    return true;
  }

  /** Passes a free part to `work`, which says whether that part is done. */
  async lend(work: (part: Part) => Promise<boolean>): Promise<void> {
    const part = this.#free;
    if (part === undefined) return;
    this.#states.set(part.id, "lent");
    let isDone = false;
    try {
      isDone = await work(part);
    } finally {
      if (isDone) this.#states.set(part.id, "done");
      else this.#states.delete(part.id);
      this.#isClosed ||= !isDone;
    }
  }

  get #free(): Part | undefined {
    return this.#isClosed ? undefined : this.#parts.findLast(({ id }) => !this.#states.has(id));
  }
}
