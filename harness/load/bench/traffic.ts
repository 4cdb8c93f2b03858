/**
 * Builds the request for each class, and decides whether its outcome is the expected one. A replay and a mismatch need
 * a key that was used before and has not expired. A conflict needs the key of a request in flight.
 */

import { type Random, randomOf } from "../../core/random.ts";
import { type AttemptPlan, BENCH_SCENARIO } from "../../model/run/scenario.ts";
import { isShed } from "../../model/run/shed-load.ts";
import { matchesAny } from "../../model/target/contract.ts";
import type { Micros, Outcome } from "../../model/target/operation.ts";
import { AttemptBuilder } from "../../operations/run/sending/attempt-builder.ts";
import { hasSuccessStatus } from "../../operations/run/sending/sender.ts";
import type { Stage } from "../../operations/run/stage.ts";
import type { OperationNames } from "../../service/sending/built-attempt.ts";
import { type LoadAttempt, RequestTemplate } from "../traffic/request-template.ts";
import { SPREAD_DIGITS, spreadDigits } from "../traffic/spread-digits.ts";
import type { MeasuredOperation } from "./measured-operation.ts";
import type { ReplicaNumbers } from "./replica-numbers.ts";
import type { BenchClass } from "./report/bench-class.ts";
import type { Amount } from "./subject.ts";
import { UsedOperations } from "./used-operations.ts";

/**
 * A key is reused only during this share of the retention time. Later, it could expire while the request is in flight.
 */
const REMEMBERED_SHARE = 0.5;

export interface LoadPlan extends AttemptPlan {
  /**
   * Defaults to the names that the operation has in a scenario. Computing those takes longer than writing a request.
   */
  readonly names?: OperationNames | undefined;
  /** The operation's sequence number, from which its marker and key are derived. */
  readonly number?: number | undefined;
}

/** A bench records each attempt in full, so it needs no template fields. */
export type BenchAttempt = Omit<LoadAttempt, "template" | "number">;

type Operation = Pick<LoadPlan, "operation" | "names" | "number">;

/** The kinds of request that start a new operation, instead of repeating an earlier one. */
export type NewKind = "first-use" | "baseline" | "large";
/** How many setups run between two checks of the time limit. */
const SETUPS_AT_ONCE = 8;

export class Traffic {
  readonly #measured: MeasuredOperation;
  readonly #builder: AttemptBuilder;
  readonly #random: Random;
  #replicas: ReplicaNumbers;
  readonly #rememberedMicros: Micros;
  #used = new UsedOperations();
  /** The operations whose `setup` has run. Null if the measured operation has no setup. */
  readonly #prepared: Readonly<Record<NewKind, Operation[]>> | null;
  readonly #templates = new Map<string, RequestTemplate>();
  readonly #sessions: Stage["sessions"];
  #version = 0;
  readonly #groundTruth: Stage["groundTruth"];
  readonly #keys: Stage["keys"];
  /** The fixed parts of the marker and the key, which all operations share. */
  readonly #sharedNames: Omit<OperationNames, "operation">;
  #operations = 0;
  #turn = 0;

  constructor(measured: MeasuredOperation, stage: Stage, replicas: ReplicaNumbers, seed: number) {
    const { retentionMs } = measured.target.contract;
    this.#measured = measured;
    this.#builder = new AttemptBuilder(stage, BENCH_SCENARIO);
    this.#groundTruth = stage.groundTruth;
    this.#keys = stage.keys;
    this.#sessions = stage.sessions;
    const { reference, uuid } = this.#builder.namesOf("load");
    this.#sharedNames = { reference: reference.slice(0, -SPREAD_DIGITS), uuid: uuid.slice(SPREAD_DIGITS) };
    this.#random = randomOf(seed).fork(measured.target.file.name);
    this.#replicas = replicas;
    const hasSetup = measured.target.file.operations[measured.name]?.setup !== undefined;
    this.#prepared = hasSetup ? { "first-use": [], baseline: [], large: [] } : null;
    this.#rememberedMicros = retentionMs === "undocumented" ? Infinity : retentionMs * 1000 * REMEMBERED_SHARE;
  }

  /** Sends all further requests to these replicas. It drops the used keys, which the new replicas may not know. */
  turnTo(replicas: ReplicaNumbers): void {
    this.#replicas = replicas;
    this.#used = new UsedOperations();
  }

  /** Runs the `setup` of new operations. Resolves to the number of requests of this kind that can now be made. */
  async prepare(kind: NewKind, { least, most, withinMs }: Amount): Promise<number> {
    if (this.#prepared === null) return most;
    const [prepared, endAt] = [this.#prepared[kind], performance.now() + withinMs];
    const missing = (): number => (performance.now() < endAt ? most : least) - prepared.length;
    for (let count = missing(); count > 0; count = missing()) {
      const length = Math.min(count, SETUPS_AT_ONCE);
      const operations = Array.from({ length }, () => this.#numbered(kind, ++this.#operations));
      await this.#setUp(operations, kind);
      prepared.push(...operations);
    }
    return Math.min(most, prepared.length);
  }

  /** Runs the `setup` of the slow requests that will hold a key while a duplicate arrives. */
  async prepareHolders(names: readonly string[]): Promise<void> {
    await this.#setUp(
      names.map((operation) => ({ operation })),
      "first-use",
    );
  }

  get builder(): AttemptBuilder {
    return this.#builder;
  }

  /**
   * The request of a class. Returns null if it needs a used key and none exists. `holder` is the operation in flight,
   * for a conflict.
   */
  plan(name: BenchClass, now: Micros, holder: string | null): LoadPlan | null {
    const { comparedWith, changedField } = this.#measured;
    switch (name) {
      case "again":
        return this.plan(comparedWith, now, holder);
      case "baseline":
        return this.#baseline();
      case "first-use":
        return this.firstUse();
      case "replay": {
        const used = this.#remembered(now);
        return used === null ? null : this.#keyed(used);
      }
      case "mismatch": {
        const used = this.#remembered(now);
        if (used === null || changedField === null) return null;
        return { ...this.#keyed(used), payload: { kind: "changed", field: changedField } };
      }
      case "conflict":
        return holder === null ? null : this.#keyed({ operation: holder });
    }
  }

  firstUse(): LoadPlan {
    return this.#keyed(this.#newOperation("first-use"));
  }

  /** A first use with a large response. Returns null if the target file has no such request. */
  large(): LoadPlan | null {
    const { large } = this.#measured;
    return large === null ? null : { ...this.#keyed(this.#newOperation("large")), endpoint: large };
  }

  /** Returns a unique name for a slow request that will hold a key while a duplicate arrives. */
  newHolder(): string {
    this.#operations += 1;
    return `holder-${this.#operations}`;
  }

  /** A slow request that holds the key of this operation. */
  holder(operation: string): BenchAttempt {
    return this.build({ ...this.#keyed({ operation }), condition: "slow" });
  }

  /**
   * Builds the first request of each kind, and uses it as a template for the others. Requests with a `setup` are always
   * built, because they differ in more than their names.
   */
  build(plan: LoadPlan): BenchAttempt {
    if (this.#prepared !== null) {
      const { attempt, request } = this.#builder.build(plan);
      return { id: attempt.id, replica: attempt.replica, key: attempt.key, request, text: JSON.stringify(attempt) };
    }
    const kind = `${plan.replica} ${plan.key === null} ${plan.condition} ${plan.payload?.kind} ${plan.caller} ${plan.endpoint}`;
    if (this.#version !== this.#sessions.version) {
      // Discards the templates, because they contain a caller's old login token.
      this.#templates.clear();
      this.#version = this.#sessions.version;
    }
    const { names = this.#builder.namesOf(plan.operation) } = plan;
    let template = this.#templates.get(kind);
    if (template === undefined) {
      template = new RequestTemplate(this.#builder.build(plan), this.#builder.namesOf(plan.operation));
      this.#templates.set(kind, template);
    }
    if (plan.key !== null) this.#keys.add(names.uuid);
    return template.fill(this.#builder.nextId(), names);
  }

  /** Stores this successful request, so that replays and mismatches can reuse its key. */
  remember(plan: LoadPlan, respondedAt: Micros): void {
    const { number } = plan;
    this.expect(plan);
    if (number === undefined) throw new Error("every first use of a load has a number");
    this.#used.add(number, respondedAt);
  }

  /** Makes the final read of an eventually consistent list wait for the object of this request. */
  expect({ operation, names }: LoadPlan): void {
    if (this.#groundTruth.list) this.#groundTruth.expect((names ?? this.#builder.namesOf(operation)).reference);
  }

  /**
   * Whether this is the expected response for the class. The invariants judge other responses too, but the class does
   * not describe them.
   */
  belongs(name: BenchClass, outcome: Outcome): boolean {
    const { target, name: operation, comparedWith } = this.#measured;
    if (outcome.kind !== "responded") return false;
    const { inFlight, mismatch, replay } = target.contract;
    const isSuccess = hasSuccessStatus(target, operation, outcome);
    const isMarked =
      replay.marker !== null &&
      outcome.headers[replay.marker.header.toLowerCase()]?.toLowerCase() === replay.marker.value.toLowerCase();
    switch (name) {
      case "again":
        return this.belongs(comparedWith, outcome);
      case "baseline":
        return isSuccess;
      case "first-use":
        return isSuccess && !isMarked;
      case "replay":
        return (isSuccess || matchesAny(replay.statuses, outcome)) && (replay.marker === null || isMarked);
      case "conflict":
        return inFlight.answers !== "undocumented" && matchesAny(inFlight.answers, outcome);
      case "mismatch":
        // Without a promise, the service may refuse it in any way, or execute it. The invariants find a replay.
        return mismatch === "undocumented" ? !isShed(outcome) : matchesAny(mismatch, outcome);
    }
  }

  #setUp(operations: readonly Operation[], kind: NewKind): Promise<void> {
    const { name, baseline, large, caller } = this.#measured;
    const endpoint = { "first-use": name, baseline, large }[kind] ?? name;
    return this.#builder.prepare(operations.map(({ operation }) => ({ operation, endpoint, caller })));
  }

  #newOperation(kind: NewKind): Operation {
    if (this.#prepared === null) return this.#numbered(kind, ++this.#operations);
    const operation = this.#prepared[kind].shift();
    if (operation === undefined) throw new Error(`no ${kind} request was prepared`);
    return operation;
  }

  #numbered(prefix: string, number: number): Operation {
    const operation = `${prefix}-${number}`;
    if (this.#prepared !== null) return { operation, number };
    const digits = spreadDigits(number);
    const { reference, uuid } = this.#sharedNames;
    return {
      operation,
      number,
      names: { operation: `${BENCH_SCENARIO}/${operation}`, reference: reference + digits, uuid: digits + uuid },
    };
  }

  #keyed({ operation, names, number }: Operation): LoadPlan {
    const { name, caller } = this.#measured;
    return { operation, names, number, endpoint: name, caller, replica: this.#nextOf(this.#replicas.keyed) };
  }

  #baseline(): LoadPlan | null {
    const { baseline, caller } = this.#measured;
    if (baseline === null) return null;
    const replica = this.#nextOf(this.#replicas.baseline);
    return { ...this.#newOperation("baseline"), endpoint: baseline, caller, key: null, replica };
  }

  #remembered(now: Micros): Operation | null {
    const number = this.#used.pick(now - this.#rememberedMicros, this.#random);
    return number === null ? null : this.#numbered("first-use", number);
  }

  #nextOf(replicas: readonly number[]): number {
    this.#turn += 1;
    return replicas[this.#turn % replicas.length] ?? 0;
  }
}
