/** The keys that the processor has seen, each with its first request and the result of that request. */

import { deferred } from "../deferred.ts";
import { SavedMap } from "./saved-map.ts";

export interface KeyUse<Result> {
  /** What a later request with this key must be equal to. */
  readonly request: string;
  /** Null while the first request is in flight. */
  readonly result: Result | null;
  /** Resolves when the first request has a result, or has released the key. */
  readonly settled: Promise<void>;
}

export interface Claim<Result> {
  complete(result: Result): void;
  /** Nothing took effect, so the key may be used again. */
  release(): void;
}

export class KeyStore<Result> {
  readonly #uses = new SavedMap<KeyUse<Result> & { readonly until: number; usedAt: number }>();
  readonly #inFlight = new Set<string>();
  readonly #retentionMs: number;

  constructor(retentionMs = Infinity) {
    this.#retentionMs = retentionMs;
  }

  get(key: string): KeyUse<Result> | undefined {
    const use = this.#uses.get(key);
    if (use === undefined) return undefined;
    use.usedAt = performance.now();
    return use.result === null || use.usedAt < use.until ? use : undefined;
  }

  claim(key: string, request: string): Claim<Result> {
    const { promise: settled, resolve: settle } = deferred();
    const usedAt = performance.now();
    const use = { request, result: null as Result | null, settled, usedAt, until: usedAt + this.#retentionMs };
    this.#uses.set(key, use);
    this.#inFlight.add(key);
    return {
      complete: (result) => {
        this.#inFlight.delete(key);
        use.result = result;
        use.usedAt = performance.now();
        settle();
      },
      release: () => {
        this.#inFlight.delete(key);
        this.#uses.delete(key);
        settle();
      },
    };
  }

  /**
   * Returns a function that restores the current keys. Keys in flight are left out, because they would never settle.
   */
  save(): () => void {
    const [restore, inFlight] = [this.#uses.save(), [...this.#inFlight]];
    return () => {
      restore();
      for (const key of inFlight) this.#uses.delete(key);
    };
  }

  /** Forgets the keys that were last used before this time of `performance.now`. A key in flight stays. */
  forgetBefore(time: number): void {
    for (const [key, { result, usedAt }] of this.#uses) if (result !== null && usedAt < time) this.#uses.delete(key);
  }
}
