/** The clients of a load. They retry as real ones do, so that an overloaded service gets a retry storm. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Random } from "../../core/random.ts";
import { isRetryInTime, retryAfterMs } from "../../model/run/retry-policy.ts";
import { UNANSWERED_WORK_MS } from "../../model/run/tolerances.ts";
import type { Micros } from "../../model/target/operation.ts";
import type { StepTally } from "../figures/step-tally.ts";
import type { LoadPlan } from "../load-plan.ts";
import { Operation, type Sent, type TrafficParts } from "./operation.ts";
import type { Transport } from "./transport.ts";
import { UnresolvedKeys } from "./unresolved-keys.ts";

/** One request and two retries, as in Stripe's libraries. */
const TRIES = 3;
/** The wait before the first retry. It doubles, and half of it is random. */
const BACKOFF_MS = 200;
/** A late retry or a mismatch follows the success after a time up to this. */
const LATE_MS_MAX = 1_000;
/** A client that is told to wait for longer gives up. */
const RETRY_AFTER_MS_MAX = 5_000;

export class Clients {
  readonly unresolved: UnresolvedKeys;
  /** Operations whose clients are still at work. */
  #active = 0;
  readonly #parts: TrafficParts;
  readonly #plan: Pick<LoadPlan, "mix" | "timeoutMs">;
  readonly #kinds: Random;
  readonly #waits: Random;
  readonly #stop: AbortController;
  #count = 0;

  /** Once `stop` is aborted, no client sends another request. An error of a client aborts it. */
  constructor(parts: TrafficParts, plan: Pick<LoadPlan, "mix" | "timeoutMs">, random: Random, stop: AbortController) {
    this.#parts = parts;
    this.#plan = plan;
    this.#kinds = random.fork("kinds");
    this.#waits = random.fork("waits");
    this.#stop = stop;
    this.unresolved = new UnresolvedKeys(parts, (operation, withinMs) => this.#isRemembered(operation, withinMs));
  }

  /** Starts one operation. Its first request reaches the transport before this returns. */
  start(step: StepTally, transport: Transport, dueAt?: Micros): void {
    this.#active += 1;
    this.#run(step, transport, dueAt)
      // For example, the history cannot be written any more.
      .catch((error: unknown) => this.#stop.abort(error))
      .finally(() => {
        this.#active -= 1;
      });
  }

  /** One request of a new operation, outside of the figures. */
  async sendPlain(transport: Transport, replica: number): Promise<Sent & { readonly marker: string }> {
    const operation = new Operation(this.#parts, ++this.#count, null, replica);
    const sent = await operation.send(transport, "plain");
    this.#parts.windows.release(operation.window);
    return { ...sent, marker: operation.names.reference };
  }

  /** Resolves when every client is done. */
  async settled(): Promise<void> {
    while (this.#active > 0) await sleep(20);
  }

  async #run(step: StepTally, transport: Transport, dueAt: Micros | undefined): Promise<void> {
    const operation = new Operation(this.#parts, ++this.#count, step);
    this.#parts.meter.countStart(step, operation.begunAt);
    if (step.kind === "without-keys") await operation.send(transport, "baseline");
    else await this.#sendMix(operation, transport, dueAt);
    this.#parts.windows.release(operation.window);
  }

  async #sendMix(operation: Operation, transport: Transport, dueAt: Micros | undefined): Promise<void> {
    const { duplicates, retries, mismatches } = this.#plan.mix;
    const draw = this.#kinds.next() * 100;
    const first = this.#untilFinal(operation, transport, dueAt);
    if (draw < duplicates) {
      await Promise.all([first, this.#untilFinal(operation, transport, dueAt)]);
      return;
    }
    await first;
    if (!operation.hasSucceeded || draw >= duplicates + retries + mismatches) return;
    if (await this.#wait(operation, this.#waits.next() * LATE_MS_MAX)) {
      await operation.send(transport, draw < duplicates + retries ? "plain" : "mismatch");
    }
  }

  async #untilFinal(operation: Operation, transport: Transport, dueAt: Micros | undefined): Promise<void> {
    // Retries would keep the queue of a recovering service full.
    const tries = operation.step?.kind === "recovery" ? 1 : TRIES;
    for (let count = 1; ; count += 1) {
      const { outcome, result } = await operation.send(transport, "plain", count === 1 ? dueAt : undefined);
      if (result === "success" || result === "refused") return;
      const backoffMs = BACKOFF_MS * 2 ** (count - 1) * (1 - this.#waits.next() / 2);
      const waitMs = Math.max(backoffMs, retryAfterMs(outcome));
      const retries = count < tries && waitMs <= RETRY_AFTER_MS_MAX && (await this.#wait(operation, waitMs));
      if (operation.hasSucceeded) return;
      if (retries) continue;
      this.unresolved.add(operation, result);
      return;
    }
  }

  /** False: the client must not send another request. */
  async #wait(operation: Operation, ms: number): Promise<boolean> {
    if (this.#stop.signal.aborted || !this.#isRemembered(operation, ms)) return false;
    await sleep(ms);
    return !this.#stop.signal.aborted && this.#isRemembered(operation, 0);
  }

  /** Will the target still know the key when a request that is sent in `ms` times out? Later, it may execute it again. */
  #isRemembered({ begunAt }: Operation, ms: number): boolean {
    const { target, now } = this.#parts.stage;
    const { retentionMs } = target.contract;
    if (retentionMs === "undocumented") return true;
    // With a very short retention, a long timeout would forbid every retry.
    const marginMs = Math.min(this.#plan.timeoutMs + UNANSWERED_WORK_MS, retentionMs / 2);
    return isRetryInTime(target.contract, begunAt, now() + (ms + marginMs) * 1000);
  }
}
