/** Runs the steps of a plan that inject a fault, and numbers the faults of a scenario. */

import { settleAll } from "../../../core/settle-all.ts";
import type { FaultStep, InterleavingFault } from "../../../model/run/fault.ts";
import type { Step } from "../../../model/run/scenario.ts";
import type { Attempt, Micros } from "../../../model/target/operation.ts";
import { deferred } from "../../../service/deferred.ts";
import type { Arm } from "../../../service/failpoints.ts";
import type { OperationNames } from "../../../service/sending/built-attempt.ts";
import { learnSqliteWrites } from "../calibration/learn-sqlite-writes.ts";
import type { AttemptBuilder } from "../sending/attempt-builder.ts";
import { attemptsIn } from "../sending/planned-attempts.ts";
import { ownWritesOf } from "../sending/request-identity.ts";
import type { Sender } from "../sending/sender.ts";
import type { Stage } from "../stage.ts";
import { LockWatch } from "./lock-watch.ts";
import { PlacedFault, type PlacedFaultOptions } from "./placed-fault.ts";
import type { PlacedFaults } from "./placed-faults.ts";
import { checkRecovery } from "./recovery-check.ts";
import { RecoveryOperations } from "./recovery-operations.ts";

/**
 * Injections may use only this share of the key retention before their operations are retried, because the retries may
 * have to wait for leases.
 */
const INJECTIONS_SHARE = 0.25;

export interface ScenarioParts {
  readonly stage: Stage;
  readonly scenario: string;
  readonly builder: AttemptBuilder;
  readonly placedFaults: PlacedFaults;
  readonly sender: Sender;
  /** Runs nested plan steps, such as those during which a fault is active. */
  run(steps: readonly Step[]): Promise<void>;
}

export class FaultRunner {
  readonly #parts: ScenarioParts;
  readonly #locks: LockWatch;
  readonly #operations: RecoveryOperations;
  #count: number;
  /** For each replica, the most connections that one fault has cut. */
  #cut: readonly number[] = [];

  /** `earlier` is the runner of the scenario's previous try. Numbering continues from it, so fault ids stay unique. */
  constructor(parts: ScenarioParts, earlier?: FaultRunner) {
    this.#count = earlier === undefined ? 0 : earlier.#count;
    this.#parts = parts;
    this.#locks = new LockWatch(parts.stage, parts.scenario);
    this.#operations = new RecoveryOperations(parts.builder);
  }

  /** Runs the `setup` of all operations before the first fault is injected. */
  async prepare(steps: readonly Step[]): Promise<void> {
    const plans = attemptsIn(steps);
    await this.#parts.builder.prepare(plans);
    if (this.#parts.stage.name !== "calm") await this.#operations.setUpSpare(plans);
  }

  /** Checks that the service has recovered from the faults. Call this method at the end of the scenario. */
  async checkRecovery(): Promise<void> {
    const { stage, placedFaults } = this.#parts;
    // A group of related requests needs no check, because it ends with fault-free trials.
    if (stage.name !== "calm" && !stage.target.isRelated && placedFaults.hasAnyEnded)
      await checkRecovery({ ...this.#parts, operations: this.#operations }, this.#cut);
  }

  async whileFired({ injections, inTime = [] }: Extract<Step, { do: "while-fired" }>): Promise<void> {
    const [first] = injections;
    if (first === undefined) return;
    const { now, target } = this.#parts.stage;
    const { retentionMs } = target.contract;
    const turnMicros = retentionMs === "undocumented" ? Infinity : retentionMs * 1000 * INJECTIONS_SHARE;
    if (first.fault.statement === undefined)
      await learnSqliteWrites(this.#parts.stage, `${this.#parts.scenario}-${this.#count}`, first.steps);
    let since = now();
    const takeBack = await PlacedFault.prepare(this.#placedFaultBy(first));
    try {
      for (const inject of injections) {
        const isKnown = inject.fault.statement !== undefined;
        const mayMiss = isKnown ? (inject.mayMiss ?? false) : inject !== first;
        if (!(await this.during(inject, { isPrepared: true, mayMiss })) && !isKnown) return;
        if (now() - since < turnMicros) continue;
        await this.#parts.run(inTime);
        since = now();
      }
    } finally {
      await takeBack();
    }
  }

  async run(step: Extract<Step, { do: "during" }>): Promise<void> {
    const { meanwhile = [], mayMiss = false } = step;
    const { promise: fired, resolve: onFired } = deferred();
    const own = this.during(step, { mayMiss, onFired });
    await settleAll([own, Promise.race([own, fired]).then(() => this.#parts.run(meanwhile))]);
  }

  /** Runs the nested steps with the fault in place. Resolves to true if the fault fired. */
  async during(
    step: Extract<Step, { do: "during" }>,
    how: Pick<PlacedFaultOptions, "isPrepared" | "mayMiss" | "onFired"> = {},
  ): Promise<boolean> {
    return this.#while(step, how, () => this.#parts.run(step.steps));
  }

  /** Runs `work` with a fault in the handler of one message. Without `arm`, the fault is injected at once. */
  around(fault: FaultStep, names: OperationNames, work: () => Promise<unknown>, arm?: Arm): Promise<boolean> {
    const how = { mayMiss: true, namesOf: () => names, own: { operation: names.operation, arm } };
    return this.#while({ do: "during", fault, steps: [] }, how, work);
  }

  async #while(
    step: Extract<Step, { do: "during" }>,
    how: Partial<PlacedFaultOptions>,
    work: () => Promise<unknown>,
  ): Promise<boolean> {
    this.#count += 1;
    const placedFault = await PlacedFault.begin({ ...this.#placedFaultBy(step), ...how });
    this.#parts.placedFaults.begin(placedFault);
    const before = this.#parts.sender.throughLink.length;
    if (step.fault.at !== undefined) this.#parts.builder.place(step.fault.at);
    let hasFired = false;
    try {
      await work();
    } finally {
      const outcomes = this.#parts.sender.throughLink.slice(before);
      hasFired = await placedFault.heal(outcomes).finally(() => this.#parts.placedFaults.end(placedFault));
    }
    return hasFired;
  }

  #placedFaultBy(step: Extract<Step, { do: "during" }>): PlacedFaultOptions {
    return {
      stage: this.#parts.stage,
      scenario: this.#parts.scenario,
      id: `${this.#parts.scenario}/${this.#parts.stage.idPrefix ?? ""}f${this.#count}`,
      step: step.fault,
      ownWrites: ownWritesOf(this.#parts.stage, this.#parts.builder, step),
      locks: this.#locks,
      onCut: (connections) => {
        this.#cut = connections.map((count, replica) => Math.max(count, this.#cut[replica] ?? 0));
      },
      namesOf: (operation) => this.#parts.builder.namesOf(operation),
    };
  }

  /** Records the current fault as missed, because the requests that it should have hit had already ended. */
  recordLate(): void {
    const { stage, scenario } = this.#parts;
    const facts = { scenario, fault: "pause-replica", label: "a pause while a request holds its key", replica: null };
    stage.journal.record({ type: "fault", at: stage.now(), state: "missed", ...facts });
  }

  /** Records in the history that the store proxy disturbed `attempt` between the time `from` and now. */
  record(fault: InterleavingFault, attempt: Attempt, from: Micros): void {
    this.#count += 1;
    const { journal, now } = this.#parts.stage;
    const facts = {
      type: "fault",
      scenario: this.#parts.scenario,
      id: `${this.#parts.scenario}/f${this.#count}`,
      fault,
      replica: attempt.replica,
      operation: attempt.operation,
    } as const;
    journal.record({ ...facts, at: now(), from, state: "injected" });
    journal.record({ ...facts, at: now(), state: "healed" });
  }
}
