/**
 * A sample of the operations whose clients gave up. They are retried when the load is over, to find keys that the
 * overload has left stuck, or with a stored refusal.
 */

import { contractOf } from "../../model/target/target.ts";
import { type LockLimit, lockGaps, lockLimitOf, retryAfterLoad, SAMPLE_MAX } from "./last-retries.ts";
import type { Operation, TrafficParts } from "./operation.ts";
import type { RequestResult } from "./request-result.ts";
import type { Transport } from "./transport.ts";

type IsRemembered = (operation: Operation) => boolean;

export class UnresolvedKeys {
  readonly #parts: TrafficParts;
  readonly #isRemembered: IsRemembered;
  readonly #samples = new Map<RequestResult, Set<Operation>>();
  /** The keys that stayed locked, but may be locked for longer than a load can wait. The history cannot show that. */
  readonly #unjudged: { readonly name: string; readonly limit: LockLimit }[] = [];

  /** The start time of the first operation that never succeeded. */
  abandonedAt = Infinity;

  constructor(parts: TrafficParts, isRemembered: IsRemembered) {
    this.#parts = parts;
    this.#isRemembered = isRemembered;
  }

  /** Adds the operation to the sample, which keeps its window open. A full sample drops its oldest operation. */
  add(operation: Operation, last: RequestResult): void {
    const sample = this.#samples.get(last) ?? new Set();
    this.#samples.set(last, sample);
    if (sample.has(operation)) return;
    operation.window.holders += 1;
    sample.add(operation);
    const [oldest] = sample;
    if (oldest === undefined || sample.size <= SAMPLE_MAX) return;
    sample.delete(oldest);
    this.#abandon(oldest);
    this.#parts.windows.release(oldest.window);
  }

  /** The sampled operations whose retry has not ended. */
  get operations(): ReadonlySet<Operation> {
    return new Set([...this.#samples.values()].flatMap((sample) => [...sample]));
  }

  get gaps(): readonly string[] {
    const [first] = this.#unjudged;
    const names = [...new Set(this.#unjudged.map(({ name }) => name))].join(" and ");
    return first === undefined ? [] : lockGaps(first.limit, names, this.#unjudged.length);
  }

  /** Retries the sampled operations until they get a final response. Call this when the service is idle. */
  async retry(transport: Transport, signal: AbortSignal): Promise<void> {
    const retries = [...this.operations].map(async (operation) => {
      await this.#retryOne(operation, transport, signal);
      this.#abandon(operation);
      await operation.end();
      for (const sample of this.#samples.values()) sample.delete(operation);
    });
    await Promise.all(retries);
  }

  #abandon({ hasSucceeded, begunAt }: Operation): void {
    if (!hasSucceeded) this.abandonedAt = Math.min(this.abandonedAt, begunAt);
  }

  async #retryOne(operation: Operation, transport: Transport, signal: AbortSignal): Promise<void> {
    const { target, now } = this.#parts.stage;
    const { name } = operation.mixed;
    const { operations, patienceMs } = target.file;
    const [contract, slowMs] = [contractOf(target, name), operations[name]?.slow?.ms ?? null];
    operation.step = null;
    const send = async () => {
      if (operation.hasSucceeded || !this.#isRemembered(operation)) return null;
      const { outcome, result } = await operation.send(transport, "patient");
      return result === "aborted" ? null : outcome;
    };
    const locked = await retryAfterLoad({ contract, slowMs, patienceMs, now, signal, send });
    const limit = lockLimitOf(contract, patienceMs, slowMs);
    if (locked !== null && limit.is === "beyond") this.#unjudged.push({ name, limit });
  }
}
