/** The keys that the processor has seen, each with its first request and the result of that request. */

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
  readonly #uses = new Map<string, KeyUse<Result> & { readonly until: number }>();
  readonly #retentionMs: number;

  constructor(retentionMs = Infinity) {
    this.#retentionMs = retentionMs;
  }

  get(key: string): KeyUse<Result> | undefined {
    const use = this.#uses.get(key);
    return use !== undefined && (use.result === null || performance.now() < use.until) ? use : undefined;
  }

  claim(key: string, request: string): Claim<Result> {
    let settle = (): void => undefined;
    const settled = new Promise<void>((resolve) => {
      settle = resolve;
    });
    const use = { request, result: null as Result | null, settled, until: performance.now() + this.#retentionMs };
    this.#uses.set(key, use);
    return {
      complete: (result) => {
        use.result = result;
        settle();
      },
      release: () => {
        this.#uses.delete(key);
        settle();
      },
    };
  }
}
