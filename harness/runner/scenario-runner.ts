/** Runs the steps of a plan and records what happened. It does not judge. */

import { setTimeout as sleep } from "node:timers/promises";
import { type Flight, receiptOf } from "../burst/receipt.ts";
import { settleAll } from "../core/settle-all.ts";
import type { Watch } from "../environment/process/supervision.ts";
import { hasLongLease, isRetryInTime } from "../model/run/retry-policy.ts";
import type { AttemptPlan, Scenario, Step } from "../model/run/scenario.ts";
import { RETRY_MS } from "../model/run/tolerances.ts";
import { isWorkFault } from "../model/run/work.ts";
import { meantStatus } from "../model/target/inner-error.ts";
import type { Attempt, Outcome } from "../model/target/operation.ts";
import { wavesOf } from "../plan/sizes.ts";
import { FaultRunner } from "./faults/fault-runner.ts";
import { PlacedFaults } from "./faults/placed-faults.ts";
import { replicaWatch } from "./faults/replica-watch.ts";
import { runInterleavings } from "./interleavings/interleavings.ts";
import { recordRulesAfter } from "./rules/record-rules.ts";
import { AttemptBuilder, type BuiltAttempt } from "./sending/attempt-builder.ts";
import { conditionAtStore, type Landed } from "./sending/message-record.ts";
import type { RetryingClient } from "./sending/retrying-client.ts";
import { Sender } from "./sending/sender.ts";
import type { Again, Stage } from "./stage.ts";
import { runJourneys } from "./trials/journeys/run-journeys.ts";
import { runGroups } from "./trials/related/run-groups.ts";
import type { TrialTools } from "./trials/related/trial.ts";
import { runFlows } from "./trials/stripe/run-flows.ts";
import { settle, withTheirJobs } from "./work/settle.ts";

/** How often a burst that did not overlap is repeated before it counts as unable to overlap. */
const BURST_TRIES = 5;
/** Limit for the tries of a request that gets dead connections in a pool. */
const APPROACHES_MAX = 10;

/** A repeat retries this many open operations at once. More would be the crowd that left them open. */
const RETRIES_AT_ONCE = 10;

export async function play(stage: Stage, scenario: Scenario, steps: readonly Step[]): Promise<Again> {
  const { journal, now } = stage;
  let runner = new Runner(stage, scenario.id);
  const { id, title, requirement, exercises } = scenario;
  const started = {
    id,
    title,
    requirement,
    exercises,
    stage: stage.name,
    ...(scenario.batch && { batch: scenario.batch }),
  } as const;
  const finish = (): void => journal.record({ type: "scenario", at: now(), id, state: "finished" });
  journal.record({ type: "scenario", at: now(), state: "started", ...started });
  await runner.runAll(steps);
  await stage.state.tables?.checkRestarts();
  await recordRulesAfter(stage, id);
  finish();
  return async (patient, { remedy, reason, operations }) => {
    journal.record({ type: "scenario", at: now(), id, state: "repeated", remedy, reason });
    // The links of the environment may have been opened for the first try.
    runner = new Runner({ ...patient, running: stage.running }, id, runner);
    await runner.retry(operations);
    if (remedy === "run-again") await runner.runAll(steps);
    await recordRulesAfter(patient, id);
    finish();
  };
}

/** One try of a scenario. */
class Runner {
  readonly #stage: Stage;
  readonly #scenario: string;
  readonly #builder: AttemptBuilder;
  readonly #watch: Watch;
  #started: Promise<unknown>[] = [];
  readonly #faults: FaultRunner;
  readonly #placedFaults: PlacedFaults;
  readonly #sender: Sender;
  readonly #isRepeat: boolean;

  /** `earlier`: the last try. The operations of this one get fresh names. */
  constructor(stage: Stage, scenario: string, earlier?: Runner, builder = new AttemptBuilder(stage, scenario)) {
    this.#stage = stage;
    this.#scenario = scenario;
    this.#isRepeat = earlier !== undefined;
    this.#builder = earlier === undefined ? builder : earlier.#builder;
    if (earlier !== undefined) this.#builder.startAnew();
    this.#placedFaults = new PlacedFaults(stage.now);
    this.#sender = new Sender(stage, this.#placedFaults, () => this.#builder.nextId());
    if (earlier !== undefined) this.#sender.takeOver(earlier.#sender);
    this.#watch = replicaWatch(stage, scenario, () => this.#placedFaults.areFelt);
    const parts = {
      stage,
      scenario,
      builder: this.#builder,
      placedFaults: this.#placedFaults,
      sender: this.#sender,
      run: (steps: readonly Step[]) => this.run(steps),
    };
    this.#faults = new FaultRunner(parts, earlier === undefined ? undefined : earlier.#faults);
  }

  async runAll(steps: readonly Step[]): Promise<void> {
    this.#stage.running.supervision?.follow(this.#watch);
    try {
      await this.#faults.prepare(steps);
      await this.run(steps);
      await this.join();
      await this.#stage.afterSteps?.();
      if (this.#stage.skipsRecovery) return;
      const check = () => this.#faults.checkRecovery();
      const isInWork = steps.some((step) => step.do === "during" && isWorkFault(step.fault.fault));
      await (isInWork && this.#placedFaults.hasAnyEnded ? withTheirJobs(this.#stage, check) : check());
    } finally {
      await this.join();
    }
  }

  /** The clients of these operations of earlier tries retry until they have a final response. */
  async retry(operations: readonly string[]): Promise<void> {
    const open = operations.flatMap((operation) => this.#sender.open.get(operation) ?? []);
    for (const wave of wavesOf(open, RETRIES_AT_ONCE)) {
      this.#stage.signal.throwIfAborted();
      const inTime = wave.filter(({ attempt }) => this.#isRetained(attempt.operation));
      await Promise.all(inTime.map((built) => this.#ask(built.attempt, () => this.#builder.again(built))));
      this.#sender.checkTarget();
    }
  }

  async run(steps: readonly Step[]): Promise<void> {
    for (const step of steps) {
      this.#stage.signal.throwIfAborted();
      // Under a fault a replica may be unable to start.
      if (!this.#placedFaults.areAtWork) await this.#stage.running.supervision?.settled();
      this.#sender.checkTarget();
      await this.#step(step);
    }
  }

  /** Waits for the steps that were started in the background. */
  async join(): Promise<void> {
    const started = this.#started;
    this.#started = [];
    await Promise.all(started);
  }

  #trialTools(): TrialTools {
    const [stage, scenario, builder] = [this.#stage, this.#scenario, this.#builder];
    const inAnotherEnvironment: TrialTools["inAnotherEnvironment"] = async (signal, work) =>
      stage.withAnother?.(signal, (other) => {
        const watch = stage.trialWatch && { trialWatch: { ...stage.trialWatch, tell() {} } };
        const runner = new Runner({ ...other, ...watch }, scenario, undefined, builder);
        const endWatch = other.running.supervision?.follow(runner.#watch);
        return work(runner.#trialTools()).finally(endWatch);
      });
    return { stage, scenario, builder, sender: this.#sender, faults: this.#faults, inAnotherEnvironment };
  }

  async #step(step: Step): Promise<void> {
    switch (step.do) {
      case "send":
        for (const plan of this.#chosen(step)) {
          this.#stage.signal.throwIfAborted();
          if (this.#isDue(plan)) await this.#approach(plan);
          this.#sender.checkTarget();
        }
        return;
      case "start":
        return this.#startAll(step);
      case "join":
        return this.join();
      case "together":
        await settleAll(step.lanes.map((lane) => this.run(lane)));
        return;
      case "interleavings":
        return this.#interleavings(step);
      case "related": {
        const tools = this.#trialTools();
        if (step.kind === "journey") return runJourneys(step, tools);
        await runGroups(step, tools);
        return step.kind === "inOrder" ? runFlows(step, tools) : undefined;
      }
      case "burst":
        return this.#burst(step);
      case "persist":
        await Promise.all(this.#chosen(step).map((plan) => this.#persist(plan)));
        return;
      case "during":
        return this.#during(step);
      case "while-fired":
        return this.#faults.whileFired(step);
      case "wait": {
        const ms = step.sinceFault ? Math.max(0, step.ms - this.#placedFaults.ageMs) : step.ms;
        return sleep(ms, undefined, { signal: this.#stage.signal });
      }
      case "until-fired":
        return this.#placedFaults.untilFired();
      case "settle":
        return settle(this.#stage, step, this.#isRepeat);
      case "observe":
        return this.#observe();
    }
  }

  async #during(step: Extract<Step, { do: "during" }>): Promise<void> {
    const { afterSuccessOf, fault } = step;
    if (afterSuccessOf !== undefined && !this.#hasSuccess(afterSuccessOf)) return;
    // Only a further attempt can reach this fault, so the client forgets its success.
    if (fault.at !== undefined) this.#sender.succeeded.delete(this.#builder.namesOf(fault.at.operation).operation);
    return this.#faults.run(step);
  }

  /**
   * The next steps expect slow requests to be in flight. On a busy machine it takes a while until the proxy holds one.
   */
  async #startAll(step: Extract<Step, { do: "start" }>): Promise<void> {
    const { target, running } = this.#stage;
    const attempts = step.attempts.filter((plan) => !this.#hasStopped(plan));
    const works = attempts.map((plan) => (step.until === "final" ? this.#persist(plan) : this.#approach(plan)));
    for (const work of works) this.#start(work);
    const keys = attempts
      .filter(({ endpoint, condition = null }) => conditionAtStore(target, { endpoint, condition }) === "slow")
      .map(({ operation }) => this.#builder.namesOf(operation).uuid);
    if (keys.length > 0) await running.statements?.slow.untilHeld(keys, Promise.allSettled(works));
  }

  #interleavings(step: Extract<Step, { do: "interleavings" }>): Promise<void> {
    return runInterleavings(step, {
      stage: this.#stage,
      scenario: this.#scenario,
      prepare: (plans) => this.#builder.prepare(plans),
      build: (plan) => this.#builder.build(plan),
      send: async (built) => (await this.#sender.send([built], "none"))[0],
      whileCutting: async (work) => {
        const end = this.#placedFaults.injectRequest();
        return work().finally(end);
      },
      recordFault: (fault, { attempt }, from) => this.#faults.record(fault, attempt, from),
    });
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
    return stopsAtSuccess && this.#hasSuccess(operation);
  }

  #hasSuccess(operation: string): boolean {
    return this.#sender.succeeded.has(this.#builder.namesOf(operation).operation);
  }

  /** `operation`: its name in the run. */
  #isRetained(operation: string): boolean {
    const { now, target } = this.#stage;
    const begunAt = this.#sender.begunAt.get(operation);
    return begunAt === undefined || isRetryInTime(target.contract, begunAt, now());
  }

  #hasResponse({ operation }: AttemptPlan): boolean {
    return this.#sender.responded.has(this.#builder.namesOf(operation).operation);
  }

  /** A burst proves something only if its requests overlapped. If they did not, it runs again under fresh names. */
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
      if (!canRepeat || tries >= BURST_TRIES) {
        this.#stage.journal.record({ type: "unraced", at: this.#stage.now(), scenario: this.#scenario, tries });
        return;
      }
      this.#stage.signal.throwIfAborted();
      this.#builder.renew(plans);
      await this.#builder.prepare(plans);
    }
  }

  /**
   * Sends the attempt, and sends it again if it failed before it reached the phase of its fault. A pool may still hold
   * connections that an earlier fault has cut, or that fault may have ended the replica.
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
    // The end of a process is noticed a moment after its connections close.
    await sleep(RETRY_MS);
    await this.#stage.running.supervision?.settled();
  }

  #persist(plan: AttemptPlan): Promise<void> {
    const { operation } = this.#builder.namesOf(plan.operation);
    // Another request of the operation may get the success while this client waits.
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
        const [tried] = built === null ? [] : await this.#sender.send([built], "none");
        return built === null || tried === undefined ? null : { ...tried, attempt: built.attempt };
      },
    };
    if (contract.leaseMs !== "undocumented" && !hasLongLease(contract)) return background.ask(operation, client);
    return background.waitFor(operation, client);
  }

  async #observe(): Promise<void> {
    if (!this.#stage.groundTruth.exists) return;
    const from = this.#stage.now();
    const books = await this.#stage.groundTruth.read();
    this.#stage.journal.record({ type: "observed", at: this.#stage.now(), from, scenario: this.#scenario, books });
  }

  /** `join` throws its error. Until then the error must not end the process. */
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
