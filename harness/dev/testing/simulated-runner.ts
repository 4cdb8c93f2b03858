/**
 * Runs a plan in virtual time, with the same steps and the same events as the real runner. Whenever the meaning of a
 * step changes, change both.
 */

import { receiptOf } from "../../http/burst/receipt.ts";
import type { Barrier, Event } from "../../model/run/event.ts";
import { isFinal, isRetryInTime, resolvesWithinMs, retryAfterMs } from "../../model/run/retry-policy.ts";
import type { AttemptPlan, Step } from "../../model/run/scenario.ts";
import { RETRY_MS } from "../../model/run/tolerances.ts";
import { redactedOutcome } from "../../model/target/secrets.ts";
import { AttemptBuilder, type BuilderStage } from "../../operations/run/sending/attempt-builder.ts";
import { isSuccess } from "../../operations/run/sending/sender.ts";
import type { RunningTarget } from "../../service/running-target.ts";
import type { BuiltAttempt } from "../../service/sending/built-attempt.ts";
import type { SimulatedClient, TimedOutcome } from "./simulated-client.ts";
import type { SimulatedGroundTruth } from "./simulated-ground-truth.ts";
import type { Pace } from "./simulated-pace.ts";
import type { SimulatedServer } from "./simulated-server.ts";
import type { Process, Task, VirtualTime } from "./virtual-time.ts";

/** These two constants have the same values as in the real runner. */
const BURST_TRIES = 5;
const LEASE_UNKNOWN_MS = 10_000;

export interface SimulatedStage extends BuilderStage {
  readonly running: RunningTarget;
  readonly time: VirtualTime;
  readonly pace: Pace;
  readonly server: SimulatedServer;
  readonly client: SimulatedClient;
  readonly groundTruth: SimulatedGroundTruth;
  readonly record: (event: Event) => void;
}

export class SimulatedRunner {
  readonly #stage: SimulatedStage;
  readonly #scenario: string;
  readonly #builder: AttemptBuilder;
  #started: Task<unknown>[] = [];
  /** The names of the operations that have received a final response. */
  readonly #responded = new Set<string>();
  /** Operations whose final response was a success. */
  readonly #succeeded = new Set<string>();
  /** When each operation was attempted first. */
  readonly #begunAt = new Map<string, number>();

  constructor(stage: SimulatedStage, scenario: string) {
    this.#stage = stage;
    this.#scenario = scenario;
    this.#builder = new AttemptBuilder(stage, scenario);
  }

  *play(steps: readonly Step[]): Process {
    for (const step of steps) {
      yield this.#stage.pace.turn();
      yield* this.#step(step);
    }
  }

  *join(): Process {
    const started = this.#started;
    this.#started = [];
    for (const task of started) yield* task.join();
  }

  *#step(step: Step): Process {
    switch (step.do) {
      case "send":
        for (const plan of this.#chosen(step)) {
          if (!this.#isDue(plan)) continue;
          yield* this.#send([this.#builder.build(plan)], "none");
          yield this.#stage.pace.turn();
        }
        return;
      case "start": {
        const built = step.attempts.filter((plan) => !this.#hasStopped(plan)).map((plan) => this.#builder.build(plan));
        this.#started.push(this.#stage.time.start(this.#send(built, "none")));
        return;
      }
      case "join":
        return yield* this.join();
      case "burst":
        return yield* this.#burst(this.#chosen(step), step.barrier);
      case "persist": {
        const clients = this.#chosen(step).map((plan) => this.#stage.time.start(this.#persist(plan)));
        for (const client of clients) yield* client.join();
        return;
      }
      case "during":
        return yield* this.#during(step);
      case "wait":
        yield step.ms * 1000;
        return;
      case "observe": {
        const from = this.#stage.time.now;
        const books = yield* this.#stage.groundTruth.read();
        this.#record({ type: "observed", from, scenario: this.#scenario, books });
      }
    }
  }

  #chosen({ attempts, only }: Extract<Step, { do: "send" | "persist" | "burst" }>): readonly AttemptPlan[] {
    const due = attempts.filter((plan) => this.#isDue(plan));
    if (only === undefined) return due;
    const begun = due.filter((plan) => !this.#builder.isFresh([plan]));
    if (only === "begun") return begun;
    return begun.filter(({ operation }) => !this.#responded.has(this.#builder.namesOf(operation).operation));
  }

  #hasStopped({ operation, stopsAtSuccess = false }: AttemptPlan): boolean {
    return stopsAtSuccess && this.#succeeded.has(this.#builder.namesOf(operation).operation);
  }

  #isDue(plan: AttemptPlan): boolean {
    if (this.#hasStopped(plan)) return false;
    const { time, target } = this.#stage;
    const begunAt = this.#begunAt.get(this.#builder.namesOf(plan.operation).operation);
    return begunAt === undefined || isRetryInTime(target.contract, begunAt, time.now);
  }

  *#burst(plans: readonly AttemptPlan[], barrier: Barrier): Process {
    if (plans.length === 0) return;
    const canRepeat = this.#builder.isFresh(plans);
    for (let tries = 1; ; tries += 1) {
      const built = plans.map((plan) => this.#builder.build(plan));
      const outcomes = yield* this.#send(built, barrier);
      const flights = outcomes.map((one, index) => ({ ...flightOf(built[index]), ...one }));
      const receipt = receiptOf(this.#scenario, barrier, flights, this.#stage.target.file.arrival);
      this.#record({ type: "released", receipt });
      if (receipt.inFlight >= 2 || plans.length < 2) return;
      if (!canRepeat || tries >= BURST_TRIES) {
        this.#record({ type: "unraced", scenario: this.#scenario, tries });
        return;
      }
      this.#builder.renew(plans);
    }
  }

  *#persist(plan: AttemptPlan): Process {
    const { contract, file } = this.#stage.target;
    const leaseMs = contract.leaseMs === "undocumented" ? LEASE_UNKNOWN_MS : contract.leaseMs;
    const slowMs = file.operations[plan.endpoint]?.slow?.ms ?? null;
    const giveUpAt = this.#stage.time.now + (resolvesWithinMs(leaseMs, slowMs) + RETRY_MS) * 1000;
    while (!this.#hasStopped(plan)) {
      const isLast = this.#stage.time.now > giveUpAt;
      const built = this.#builder.build(plan, true);
      const [timed] = yield* this.#send([built], "none");
      if (timed === undefined) return;
      if (isFinal(contract, timed.outcome) || isLast) return;
      yield retryAfterMs(timed.outcome) * 1000;
    }
  }

  *#during({ fault, steps }: Extract<Step, { do: "during" }>): Process {
    const { server, pace } = this.#stage;
    const { replica = 0 } = fault;
    const event = { type: "fault", scenario: this.#scenario, fault: fault.fault, replica } as const;
    server.pause(replica);
    yield pace.turn();
    this.#record({ ...event, state: "injected" });
    yield* this.play(steps);
    server.resume(replica);
    yield pace.turn();
    this.#record({ ...event, state: "healed" });
  }

  *#send(built: readonly BuiltAttempt[], barrier: Barrier): Process<readonly TimedOutcome[]> {
    const { client, secrets, target } = this.#stage;
    for (const { attempt } of built) {
      this.#record({ type: "invoked", attempt });
      if (!this.#begunAt.has(attempt.operation)) this.#begunAt.set(attempt.operation, this.#stage.time.now);
    }
    return yield* client.send(built, barrier !== "none", (index, { outcome }) => {
      const attempt = built[index]?.attempt;
      if (attempt !== undefined && isFinal(target.contract, outcome)) {
        this.#responded.add(attempt.operation);
        if (isSuccess(target, attempt, outcome)) this.#succeeded.add(attempt.operation);
      }
      this.#record({ type: "completed", attemptId: attempt?.id ?? "", outcome: redactedOutcome(outcome, secrets) });
    });
  }

  #record(event: WithoutTime<Event>): void {
    this.#stage.record({ ...event, at: this.#stage.time.now });
  }
}

type WithoutTime<Some> = Some extends Event ? Omit<Some, "at"> : never;

function flightOf(built: BuiltAttempt | undefined): { attemptId: string; race: string; replica: number } {
  if (built === undefined) throw new Error("every outcome has an attempt");
  const { id, caller, endpoint, query, key, replica } = built.attempt;
  return { attemptId: id, race: JSON.stringify([caller, endpoint, query, key]), replica };
}
