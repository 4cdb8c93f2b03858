/**
 * Executes the scenario steps that send requests. It decides which planned requests to send, and when to retry them.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { type Flight, receiptOf } from "../../../http/burst/receipt.ts";
import { hasLongLease, isRetryInTime } from "../../../model/run/retry-policy.ts";
import type { AttemptPlan, Step } from "../../../model/run/scenario.ts";
import { RETRY_MS } from "../../../model/run/tolerances.ts";
import { meantStatus } from "../../../model/target/inner-error.ts";
import type { Attempt, Outcome } from "../../../model/target/operation.ts";
import type { BuiltAttempt } from "../../../service/sending/built-attempt.ts";
import { wavesOf } from "../../plan/sizes.ts";
import { withinLimit } from "../../plan/within-limit.ts";
import type { FaultRunner, ScenarioParts } from "../faults/fault-runner.ts";
import type { PlacedFaults } from "../faults/placed-faults.ts";
import { meterOf, Spent } from "../remote/meter.ts";
import { NO_BURSTS, throttlingOf } from "../remote/throttling.ts";
import type { Stage } from "../stage.ts";
import type { AttemptBuilder } from "./attempt-builder.ts";
import { conditionAtStore, type Landed } from "./message-record.ts";
import type { RetryingClient } from "./retrying-client.ts";
import type { Sender } from "./sender.ts";

/** How often to send a burst whose requests do not overlap, before recording that no race was possible. */
const BURST_TRIES = 5;
/** Limit for the retries of a request that fails on dead connections in the service's pool. */
const APPROACHES_MAX = 10;
/**
 * A repeated scenario retries this many unresolved operations at once. More would recreate the overload that left them
 * unresolved.
 */
const RETRIES_AT_ONCE = 10;

export class AttemptSteps {
  readonly #stage: Stage;
  readonly #scenario: string;
  readonly #builder: AttemptBuilder;
  readonly #placedFaults: PlacedFaults;
  readonly #sender: Sender;
  readonly #faults: FaultRunner;
  #started: Promise<unknown>[] = [];
  #spent: Spent | undefined;

  constructor(parts: ScenarioParts, faults: FaultRunner) {
    this.#stage = parts.stage;
    this.#scenario = parts.scenario;
    this.#builder = parts.builder;
    this.#placedFaults = parts.placedFaults;
    this.#sender = parts.sender;
    this.#faults = faults;
  }

  async send(step: Extract<Step, { do: "send" }>): Promise<void> {
    for (const plan of this.#chosen(step)) {
      this.#stage.signal.throwIfAborted();
      if (this.#isDue(plan)) await this.#approach(plan);
      this.#sender.checkTarget();
    }
  }

  /** Starts the attempts, and waits until the proxy holds the slow ones, because the next steps need them in flight. */
  async startAll(step: Extract<Step, { do: "start" }>): Promise<void> {
    const { target, running } = this.#stage;
    const attempts = step.attempts.filter((plan) => !this.#hasStopped(plan));
    const works = attempts.map((plan) => (step.until === "final" ? this.#persist(plan) : this.#approach(plan)));
    for (const work of works) this.#start(work);
    const keys = attempts
      .filter(({ endpoint, condition = null }) => conditionAtStore(target, { endpoint, condition }) === "slow")
      .map(({ operation }) => this.#builder.namesOf(operation).uuid);
    if (keys.length > 0) await running.statements?.slow.untilHeld(keys, Promise.allSettled(works));
  }

  /** Waits for the steps that were started in the background. */
  async join(): Promise<void> {
    const started = this.#started;
    this.#started = [];
    await Promise.all(started);
  }

  /** Splits the burst if a rate limit has been detected since the plan was made. */
  async burst(step: Extract<Step, { do: "burst" }>): Promise<void> {
    const parts = withinLimit([step], this.#burstMax());
    for (const part of parts) if (part.do === "burst") await this.#burst(part);
  }

  #burstMax(): number {
    return meterOf(this.#stage.target)?.pace.burstMax ?? Infinity;
  }

  /**
   * Sends requests concurrently. If they did not overlap, they tested no race, so the burst is repeated with new keys.
   */
  async #burst(step: Extract<Step, { do: "burst" }>): Promise<void> {
    const { barrier, mayMiss, meetsHolders } = step;
    const plans = this.#chosen(step);
    if (meetsHolders && step.attempts.every((plan) => this.#hasResponse(plan))) this.#faults.recordLate();
    if (plans.length === 0) return;
    const lacksSetup = this.#placedFaults.areAtWork && plans.some((plan) => this.#builder.hasSetup(plan));
    const canRepeat = this.#builder.isFresh(plans) && !lacksSetup;
    for (let tries = 1; ; tries += 1) {
      const built = plans.map((plan) => this.#builder.build(plan));
      const landed = await this.#sender.send(built, barrier);
      const flights = built.map((one, index) => flightOf(one, landed[index]));
      const receipt = receiptOf(this.#scenario, barrier, flights, this.#stage.target.file.arrival);
      this.#stage.journal.record({ type: "released", at: this.#stage.now(), receipt });
      this.#sender.checkTarget();
      if (receipt.inFlight >= 2 || plans.length < 2 || mayMiss) return;
      await this.#checkBurstsAllowed(built);
      if (!canRepeat || tries >= BURST_TRIES) {
        this.#stage.journal.record({ type: "unraced", at: this.#stage.now(), scenario: this.#scenario, tries });
        return;
      }
      this.#stage.signal.throwIfAborted();
      this.#builder.renew(plans);
      await this.#builder.prepare(plans);
    }
  }

  /** Ends the scenario if the rate limit keeps all requests apart. Each repeat would only use up the allowed objects. */
  async #checkBurstsAllowed(built: readonly BuiltAttempt[]): Promise<void> {
    const meter = meterOf(this.#stage.target);
    if (meter === undefined) return;
    await throttlingOf(meter).testBursts(
      this.#stage,
      built.map(({ attempt }) => attempt),
    );
    if (!meter.pace.allowsBursts) throw new Spent(NO_BURSTS);
  }

  async persist(step: Extract<Step, { do: "persist" }>): Promise<void> {
    for (const wave of wavesOf(this.#chosen(step), this.#burstMax()))
      await Promise.all(wave.map((plan) => this.#persist(plan)));
    await this.#untilThrottledClientsRetry();
    if (this.#spent) throw this.#spent;
  }

  /**
   * Waits for rate-limited clients, whose retry time may have run out. If the service stores 429s, sends the retries
   * that prove it.
   */
  async #untilThrottledClientsRetry(): Promise<void> {
    const { target } = this.#stage;
    const meter = meterOf(target);
    if (meter === undefined || !(await throttlingOf(meter).settled())) return;
    for (const built of throttlingOf(meter).findings.stores429 ? [...this.#sender.open.values()] : [])
      await this.#sender.send([this.#builder.again(built)], "none");
  }

  /** Retries these operations from earlier tries until each has a final response. */
  async retry(operations: readonly string[]): Promise<void> {
    const open = operations.flatMap((operation) => this.#sender.open.get(operation) ?? []);
    for (const wave of wavesOf(open, RETRIES_AT_ONCE)) {
      this.#stage.signal.throwIfAborted();
      const inTime = wave.filter(({ attempt }) => this.#isRetained(attempt.operation));
      await Promise.all(inTime.map((built) => this.#ask(built.attempt, () => this.#builder.again(built))));
      this.#sender.checkTarget();
    }
  }

  hasSuccess(operation: string): boolean {
    return this.#sender.succeeded.has(this.#builder.namesOf(operation).operation);
  }

  #chosen({ attempts, only }: Extract<Step, { do: "send" | "persist" | "burst" }>): readonly AttemptPlan[] {
    const due = attempts.filter((plan) => this.#isDue(plan));
    if (only === undefined) return due;
    const begun = due.filter((plan) => !this.#builder.isFresh([plan]));
    if (only === "begun") return begun;
    return begun.filter((plan) => !this.#hasResponse(plan));
  }

  #isDue(plan: AttemptPlan): boolean {
    return !this.#hasStopped(plan) && this.#isRetained(this.#builder.namesOf(plan.operation).operation);
  }

  #hasStopped({ operation, stopsAtSuccess = false }: AttemptPlan): boolean {
    return stopsAtSuccess && this.hasSuccess(operation);
  }

  /** Whether a retry is still within the key's retention. `operation` is its name in the run. */
  #isRetained(operation: string): boolean {
    const { now, target } = this.#stage;
    const begunAt = this.#sender.begunAt.get(operation);
    return begunAt === undefined || isRetryInTime(target.contract, begunAt, now());
  }

  #hasResponse({ operation }: AttemptPlan): boolean {
    return this.#sender.responded.has(this.#builder.namesOf(operation).operation);
  }

  /**
   * Sends the request, and retries if it failed before it reached the point of its planned fault. An earlier fault can
   * cause that, by leaving dead connections in a pool or by crashing the replica.
   */
  async #approach(plan: AttemptPlan): Promise<void> {
    for (let tries = 1; ; tries += 1) {
      const built = this.#builder.build(plan);
      const [landed] = await this.#sender.send([built], "none");
      if (!plan.waitsUntilFired || tries >= APPROACHES_MAX || this.#stage.signal.aborted) return;
      const hasFailed = landed !== undefined && isFailure(landed.outcome);
      const placed = this.#placedFaults.placedAt(built.attempt.operation);
      if (!hasFailed || placed.length === 0 || placed.some(({ hasFired }) => hasFired)) return;
      if (landed.outcome.kind !== "responded") await this.#awaitRestart();
    }
  }

  async #awaitRestart(): Promise<void> {
    // Wait briefly first, because a process's exit is noticed only after its connections close.
    await sleep(RETRY_MS);
    await this.#stage.running.supervision?.settled();
  }

  #persist(plan: AttemptPlan): Promise<void> {
    const { operation } = this.#builder.namesOf(plan.operation);
    // Check before each retry whether to stop, because another request of the operation may have succeeded meanwhile.
    const build = () => (this.#hasStopped(plan) ? null : this.#builder.build(plan, true));
    return this.#ask({ operation, endpoint: plan.endpoint }, build);
  }

  #ask(
    { operation, endpoint }: Pick<Attempt, "operation" | "endpoint">,
    build: () => BuiltAttempt | null,
  ): Promise<void> {
    const { target, running, now, signal, background } = this.#stage;
    const { contract, file } = target;
    const client: RetryingClient = {
      contract,
      slowMs: file.operations[endpoint]?.slow?.ms ?? running.statements?.slowMsOf(endpoint) ?? null,
      patienceMs: file.patienceMs,
      now,
      signal,
      send: async () => {
        const built = build();
        const [tried] =
          built === null ? [] : await this.#sender.send([built], "none").catch((error) => this.#stopClient(error));
        return built === null || tried === undefined ? null : { ...tried, attempt: built.attempt };
      },
    };
    if (contract.leaseMs !== "undocumented" && !hasLongLease(contract)) return background.ask(operation, client);
    return background.waitFor(operation, client);
  }

  /**
   * Stops a client at the request limit or on abort. These must not end the run, because a client may outlive its
   * scenario.
   */
  #stopClient(error: unknown): readonly never[] {
    if (error instanceof Spent) this.#spent = error;
    else if (!this.#stage.signal.aborted) throw error;
    return [];
  }

  /** Tracks background work. Its error is suppressed until `join` throws it. */
  #start(work: Promise<unknown>): void {
    work.catch(() => undefined);
    this.#started.push(work);
  }
}

function isFailure(outcome: Outcome): boolean {
  if (outcome.kind === "responded") return meantStatus(outcome) >= 500;
  return outcome.kind === "refused" || outcome.reason === "reset";
}

function flightOf({ attempt }: BuiltAttempt, landed: Landed | undefined): Flight {
  if (landed === undefined) throw new Error(`attempt ${attempt.id} has no outcome`);
  const race = JSON.stringify([attempt.caller, attempt.endpoint, attempt.query, attempt.key]);
  return { attemptId: attempt.id, race, ...landed };
}
