/** Stores the idempotency keys that a mock has seen, each with its first request and that request's result. */

import { deferred } from "../deferred.ts";
import { type SavedEntries, SavedMap } from "./saved-map.ts";

export interface KeyUse<Result> {
  /** The fingerprint of the first request, which a retry with this key must match. */
  readonly request: string;
  /** Null while the first request is in flight. */
  readonly result: Result | null;
  /** Resolves when the first request has a result, or has released the key. */
  readonly settled: Promise<void>;
}

export interface Claim<Result> {
  complete(result: Result): void;
  /** Frees the key for reuse. Call this if the request had no effect. */
  release(): void;
}

type TimedUse<Result> = KeyUse<Result> & { readonly until: number; usedAt: number };

interface SavedKeys<Result> {
  readonly uses: SavedEntries<TimedUse<Result>>;
  readonly inFlight: readonly string[];
}

export class KeyStore<Result> {
  readonly #uses = new SavedMap<TimedUse<Result>>();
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

  save(): SavedKeys<Result> {
    return { uses: this.#uses.save(), inFlight: [...this.#inFlight] };
  }

  /** Leaves out the keys that were in flight, because they would never settle. */
  restore({ uses, inFlight }: SavedKeys<Result>): void {
    this.#uses.restore(uses);
    for (const key of inFlight) this.#uses.delete(key);
  }

  /** Deletes the keys that were last used before `time`, a `performance.now()` value. Keys in flight are kept. */
  forgetBefore(time: number): void {
    for (const [key, { result, usedAt }] of this.#uses) if (result !== null && usedAt < time) this.#uses.delete(key);
  }
}
