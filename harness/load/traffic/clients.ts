/** The clients of a load. They retry as real ones do, so that an overloaded service gets a retry storm. */

import { setTimeout as sleep } from "node:timers/promises";
import type { Random } from "../../core/random.ts";
import { isRetryInTime } from "../../model/run/retry-policy.ts";
import { UNANSWERED_WORK_MS } from "../../model/run/tolerances.ts";
import type { Micros } from "../../model/target/operation.ts";
import { contractOf } from "../../model/target/target.ts";
import { webhooksOf } from "../../model/target/target-dependencies.ts";
import type { StepTally } from "../figures/step-tally.ts";
import type { LoadPlan } from "../load-plan.ts";
import { joinedSpan, NO_OPERATIONS, type OperationSpan } from "../operation-span.ts";
import { AcceptedJobs } from "./accepted-jobs.ts";
import { extraAt, retryWaitMs, triesIn } from "./client-habits.ts";
import { HeldRetries } from "./held-retries.ts";
import { Operation, type OperationParts, type Sent, type TrafficParts } from "./operation.ts";
import type { MixedOperation } from "./operation-mix.ts";
import type { Transport } from "./transport.ts";
import { Turns } from "./turns.ts";
import { UnresolvedKeys } from "./unresolved-keys.ts";

/** One request and two retries, as in Stripe's libraries. */
export const TRIES = 3;
/** The longest delay between a success and the late retry or mismatch that follows it. */
const LATE_MS_MAX = 1_000;
/**
 * Retries stop after this time, because Stripe's mock may forget a Checkout Session after two minutes. A later success
 * could not be paid, and would look lost.
 */
const PAYABLE_MICROS = 100_000_000;

export class Clients {
  readonly held = new HeldRetries();
  readonly #unresolved: UnresolvedKeys;
  /** Operations whose clients are still at work. */
  readonly #active = new Set<Operation>();
  readonly #parts: OperationParts;
  readonly #turns: Turns<MixedOperation>;
  readonly #plan: Pick<LoadPlan, "mix" | "timeoutMs">;
  readonly #kinds: Random;
  readonly #waits: Random;
  readonly #stop: AbortController;
  #count = 0;

  /** No client sends another request after `stop` is aborted. An internal error in any client aborts `stop`. */
  constructor(parts: TrafficParts, plan: Pick<LoadPlan, "mix" | "timeoutMs">, random: Random, stop: AbortController) {
    this.#parts = { ...parts, jobs: new AcceptedJobs(parts.stage, stop.signal), timeoutMs: plan.timeoutMs };
    this.#turns = new Turns(parts.measured);
    this.#plan = plan;
    this.#kinds = random.fork("kinds");
    this.#waits = random.fork("waits");
    this.#stop = stop;
    this.#unresolved = new UnresolvedKeys(parts, (operation) => this.#isRemembered(operation, 0));
  }

  /** Starts one operation. Without a setup or a queue, its first request reaches the transport before this returns. */
  start(step: StepTally, transport: Transport, dueAt?: Micros): void {
    if (this.#parts.remote?.mayStart() === false) return;
    this.#run(step, transport, dueAt).catch(this.#fail);
  }

  /** Sends one request of a new operation. The request does not count in the statistics. */
  async sendPlain(transport: Transport, replica: number): Promise<Sent & { readonly marker: string }> {
    const { target, operations } = this.#parts.measured;
    const mixed = operations.find(({ name }) => target.file.operations[name]?.setup === undefined) ?? operations[0];
    const operation = new Operation(this.#parts, ++this.#count, { mixed, count: 0 }, null, replica);
    const failure = operation.hasSetup ? await operation.setUp(transport) : null;
    const sent: Sent =
      failure === null
        ? await operation.send(transport, "plain")
        : { outcome: { kind: "refused", reason: failure }, result: "failed" };
    this.#end(operation).catch(this.#fail);
    return { ...sent, marker: operation.names.reference };
  }

  /** Call it when the service is idle. It retries some keys that got no final response, and waits for the last jobs. */
  async finish(transport: Transport): Promise<void> {
    await this.#unresolved.retry(transport, this.#stop.signal);
    await this.settled();
    await this.#parts.jobs.untilUnnamedEnded();
  }

  /** Resolves when every client is done. */
  async settled(): Promise<void> {
    while (this.#active.size > 0) await sleep(20);
  }

  /** The start time of the first operation whose client gave up permanently. Infinity if no client did. */
  get abandonedAt(): Micros {
    return this.#unresolved.abandonedAt;
  }

  /** Says which locked keys the load could not judge. */
  get lockGaps(): readonly string[] {
    return this.#unresolved.gaps;
  }

  /** The operations that wait for a response, for a job, or for their retry after the load. */
  get unfinished(): OperationSpan {
    return [...new Set([...this.#active, ...this.#unresolved.operations])]
      .map(({ begunAt }) => ({ operations: 1, from: begunAt, until: begunAt }))
      .reduce(joinedSpan, NO_OPERATIONS);
  }

  async #run(step: StepTally, transport: Transport, dueAt: Micros | undefined): Promise<void> {
    const operation = new Operation(this.#parts, ++this.#count, this.#turns.next(), step);
    this.#active.add(operation);
    this.#parts.meter.countStart(step, operation.mixed.name, operation.begunAt);
    try {
      if (operation.hasSetup) await this.#sendAfterSetup(operation, step, transport);
      else if (step.kind === "without-keys") await operation.send(transport, "baseline");
      else await this.#sendMix(operation, transport, dueAt);
      await operation.end();
    } finally {
      this.#active.delete(operation);
    }
  }

  async #end(operation: Operation): Promise<void> {
    this.#active.add(operation);
    await operation.end().finally(() => this.#active.delete(operation));
  }

  /** Stops the load after an error in a client, for example when the history can no longer be written. */
  readonly #fail = (error: unknown): void => this.#stop.abort(error);

  async #sendAfterSetup(operation: Operation, step: StepTally, transport: Transport): Promise<void> {
    const { meter } = this.#parts;
    meter.inFlight += 1;
    const failure = await operation.setUp(transport);
    meter.inFlight -= 1;
    if (failure !== null) meter.countFailedSetup(step, operation.mixed.name, failure);
    else if (!this.#stop.signal.aborted) await this.#sendMix(operation, transport, undefined);
  }

  async #sendMix(operation: Operation, transport: Transport, dueAt: Micros | undefined): Promise<void> {
    const extra = extraAt(this.#kinds.next() * 100, this.#plan.mix);
    const first = this.#untilFinal(operation, transport, dueAt);
    const { followUps } = operation;
    // Only a duplicated operation gets its follow-ups twice, because the judge treats every other operation as a clean
    // sample.
    if (extra === "duplicate") {
      await Promise.all([first, this.#untilFinal(operation, transport, dueAt), followUps?.race()]);
      this.#parts.remote?.noteRace(operation.log);
      await followUps?.send(true);
      return;
    }
    await first;
    if (followUps !== null) await followUps.send();
    if (!operation.hasSucceeded) return;
    const held = this.held.join();
    if (held && (await held.then(() => this.#wait(operation, 0)))) await operation.send(transport, "plain");
    if (extra === null) return;
    const kind = extra === "retry" ? "plain" : "mismatch";
    if (kind === "mismatch" && !operation.canMismatch) return;
    if (!(await this.#wait(operation, this.#waits.next() * this.#lateMsMax(operation)))) return;
    await operation.send(transport, kind);
    if (kind === "plain") await followUps?.sendAgain();
  }

  /** Keeps late requests within the step, because a closed loop and a search wait for their clients after each step. */
  #lateMsMax({ step }: Operation): number {
    if (step?.kind !== "warm-up" && step?.kind !== "with-keys" && step?.kind !== "search") return LATE_MS_MAX;
    return Math.max(0, Math.min(LATE_MS_MAX, (step.until - this.#parts.stage.now()) / 1000));
  }

  async #untilFinal(operation: Operation, transport: Transport, dueAt: Micros | undefined): Promise<void> {
    const tries = triesIn(operation.step, TRIES);
    for (let count = 1; ; count += 1) {
      const { outcome, result } = await operation.send(transport, "plain", count === 1 ? dueAt : undefined);
      if (result === "success" || result === "refused") return;
      const waitMs = retryWaitMs(count, outcome, this.#waits);
      const retries = count < tries && waitMs !== null && (await this.#wait(operation, waitMs));
      if (operation.hasSucceeded) return;
      if (retries) continue;
      this.#unresolved.add(operation, result);
      return;
    }
  }

  /** Waits for `ms`. Returns false if the client must not send another request. */
  async #wait(operation: Operation, ms: number): Promise<boolean> {
    if (this.#stop.signal.aborted || !this.#isRemembered(operation, ms)) return false;
    await sleep(ms);
    return !this.#stop.signal.aborted && this.#isRemembered(operation, 0);
  }

  /**
   * Whether the target will still know the key when a request that is sent in `ms` times out. After the key has
   * expired, the target may execute the operation again.
   */
  #isRemembered({ begunAt, mixed }: Operation, ms: number): boolean {
    const { target, now } = this.#parts.stage;
    if (webhooksOf(target.file).length > 0 && now() - begunAt > PAYABLE_MICROS) return false;
    const contract = contractOf(target, mixed.name);
    const { retentionMs } = contract;
    if (retentionMs === "undocumented") return true;
    // The margin is at most half the retention time. Otherwise a long timeout would forbid every retry.
    const marginMs = Math.min(this.#plan.timeoutMs + UNANSWERED_WORK_MS, retentionMs / 2);
    return isRetryInTime(contract, begunAt, now() + (ms + marginMs) * 1000);
  }
}
