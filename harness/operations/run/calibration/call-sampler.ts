/** Sends fault-free sample requests, from which a run learns the service's calls to its dependencies. */
import { setTimeout as sleep } from "node:timers/promises";
import type { CallSite } from "../../../model/run/outbound.ts";
import type { AttemptPlan } from "../../../model/run/scenario.ts";
import type { Outcome, Payload } from "../../../model/target/operation.ts";
import { changeableFields } from "../../../model/target/payload.ts";
import type { CallPlan } from "../../../service/mocks/call-plans.ts";
import type { Dependencies } from "../../../service/mocks/dependencies.ts";
import { AttemptBuilder } from "../sending/attempt-builder.ts";
import { hasSuccessStatus } from "../sending/sender.ts";
import type { Stage } from "../stage.ts";
import { firstCallerOf, sendPlain } from "./plain-request.ts";

const SAMPLES = 2;
/** How long to wait for a dependency call that the service sends right after its response. */
const QUIET_MS = 100;
/**
 * How long to wait for a background job to make the first call to a dependency. The longer wait applies if no
 * dependency has been called yet, because a job is then more likely.
 */
const FIRST_CALL_MS = 2_000;
const VERY_FIRST_CALL_MS = 6_000;

/** For each endpoint, the markers (unique `${operation}` values) of its fault-free sample requests. */
export type CallSamples = Readonly<Record<string, readonly string[]>>;

export class Sampler {
  readonly #stage: Stage;
  readonly #dependencies: Dependencies;
  readonly #builder: AttemptBuilder;

  constructor(stage: Stage, dependencies: Dependencies, scenario: string) {
    this.#stage = stage;
    this.#dependencies = dependencies;
    this.#builder = new AttemptBuilder(stage, scenario);
  }

  async sendSamples(): Promise<CallSamples> {
    const { faults, log, facts } = this.#dependencies;
    const samples: Record<string, string[]> = {};
    await this.#quiet();
    faults.isLearning = true;
    for (const endpoint of Object.keys(this.#stage.target.file.operations)) {
      for (let number = 0; number < SAMPLES; number += 1) {
        const { reference } = await this.#send({ operation: `${endpoint}-${number}`, endpoint });
        samples[endpoint] = [...(samples[endpoint] ?? []), reference];
      }
    }
    faults.isLearning = false;
    const end = performance.now() + (log.calls.length === 0 ? VERY_FIRST_CALL_MS : FIRST_CALL_MS);
    const isSilent = (name: string): boolean => !log.calls.some(({ dependency }) => dependency === name);
    const hasJobs = (): boolean => log.calls.some(({ delayMs }) => delayMs !== undefined);
    while (Object.keys(facts).some(isSilent) && !hasJobs() && performance.now() < end) await this.#quiet();
    await this.#quiet();
    return samples;
  }

  /**
   * Finds a payload with which one resource accepts a second operation, such as a second partial refund of a payment. A
   * service may instead treat both as one operation: it then repeats its first response and writes nothing.
   */
  async secondOperation(endpoint: string, sites: readonly CallSite[]): Promise<Pick<CallPlan, "secondOperation">> {
    const { facts, log } = this.#dependencies;
    const operation = this.#stage.target.file.operations[endpoint];
    if (operation?.setup === undefined || !sites.some(({ dependency }) => facts[dependency]?.honoursKeys)) return {};
    const changed = changeableFields(operation).map((field): Payload => ({ kind: "changed", field }));
    for (const payload of [{ kind: "original" } as const, ...changed.slice(0, 1)]) {
      const name = `${endpoint}-${payload.kind}`;
      const first = await this.#send({ operation: name, endpoint });
      const from = log.calls.length;
      const second = await this.#send({ operation: `${name}-again`, endpoint, payload, resourceOf: name });
      const calls = log.calls
        .slice(from)
        .filter(({ key, noun, isGuarded }) => key !== null && noun !== null && !isGuarded);
      if (calls.some(({ result }) => result === "mismatch")) return { secondOperation: payload };
      if (calls.length === 0 || !second.isSuccess) return {};
      if (await this.#hasTwoEffects(first, second)) return { secondOperation: payload };
    }
    return {};
  }

  async #hasTwoEffects(first: Sent, second: Sent): Promise<boolean> {
    const { effects } = await this.#stage.groundTruth.read();
    if (effects !== null) return effects.filter(({ operation }) => operation === first.reference).length > 1;
    const [one, other] = [first, second].map(({ outcome }) => (outcome.kind === "responded" ? outcome.body.text : ""));
    return one !== other;
  }

  async #send(partial: Omit<AttemptPlan, "caller">): Promise<Sent> {
    const plan = { ...partial, caller: firstCallerOf(this.#stage) };
    const { attempt, outcome } = await sendPlain(this.#stage, this.#builder, plan);
    await this.#quiet();
    const isSuccess = hasSuccessStatus(this.#stage.target, attempt.endpoint, outcome);
    return { reference: attempt.reference, outcome, isSuccess };
  }

  /** Waits for a pause in the calls. The wait is limited, so that a job that keeps calling cannot block the run. */
  async #quiet(): Promise<void> {
    const end = performance.now() + FIRST_CALL_MS;
    do await sleep(QUIET_MS, undefined, { signal: this.#stage.signal });
    while (this.#dependencies.log.quietMs < QUIET_MS && performance.now() < end);
  }
}

interface Sent {
  readonly reference: string;
  readonly outcome: Outcome;
  readonly isSuccess: boolean;
}
