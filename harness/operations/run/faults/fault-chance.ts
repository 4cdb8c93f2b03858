/**
 * Observes the request that a fault is meant to hit, to explain why the fault did not fire. The request may have used
 * other statements than the calibration saw. The next try then also arms the fault at the matching statement among
 * those.
 */
import type { Event } from "../../../model/run/event.ts";
import type { FaultStep } from "../../../model/run/fault.ts";
import { meaningOf } from "../../../model/target/meaning.ts";
import { type Attempt, describe, type Outcome } from "../../../model/target/operation.ts";
import { contractOf } from "../../../model/target/target.ts";
import type { OperationNames } from "../../../service/sending/built-attempt.ts";
import { type Moment, momentsOfFirstUse, type SeenStatement } from "../../../service/store-proxy/moments.ts";
import type { Stage } from "../stage.ts";
import { momentOfEffectCommit } from "./effect-commit.ts";

export interface Miss {
  readonly reason: string;
  /** True if the service twice finished its work without the step at which the fault should fire. */
  readonly isAbsent?: true;
}

type Place = NonNullable<FaultStep["at"]>;

/** These phases need an earlier request, so the statements of a single request do not show them. */
const LATER_PHASES: readonly string[] = ["replaying", "taking-over"];

/** Where the last miss found the phase, by environment and planned fault. Null means that the work had no such step. */
const lessons = new WeakMap<Stage["state"], Map<string, Moment | null>>();

export class FaultChance implements Disposable {
  readonly #stage: Stage;
  readonly #at: Place;
  readonly #id: string;
  readonly #lessons: Map<string, Moment | null>;
  readonly #stops: readonly (() => void)[];
  readonly #seen: SeenStatement[] = [];
  #first: Attempt | undefined;
  #outcome: Outcome | undefined;
  /** The number of statements in `#seen` that came before the second request. Zero if the two requests overlapped. */
  #ofFirst: number | undefined;

  constructor(stage: Stage, scenario: string, at: Place, { operation, uuid }: OperationNames) {
    this.#stage = stage;
    this.#at = at;
    this.#id = JSON.stringify([scenario, at]);
    this.#lessons = lessons.get(stage.state) ?? new Map();
    lessons.set(stage.state, this.#lessons);
    this.#stops = [
      stage.journal.listen((event) => this.#note(event, operation)),
      stage.running.statements?.follow(uuid, (one) => this.#seen.push(one)) ?? (() => undefined),
    ];
  }

  /** The statement at which the phase occurred when this fault last failed to fire. */
  get detour(): Moment | undefined {
    return this.#lessons.get(this.#id) ?? undefined;
  }

  /** Explains why a fault in the request did not fire. */
  missOfRequest(): Miss {
    const { target, running } = this.#stage;
    const [attempt, outcome] = [this.#first, this.#outcome];
    if (attempt === undefined) return { reason: "its request was not sent" };
    if (outcome === undefined) return { reason: "its request had not ended" };
    const learned = running.statements?.momentOf(attempt.endpoint, this.#at.phase);
    const ended = `its request ended (${describe(outcome)})`;
    if (learned === undefined) return { reason: `${ended}, and the service did not come to that phase` };
    if (this.#seen.length === 0) return { reason: `${ended}, and no statement had its key or its marker` };
    const reason = `${ended}, and did not come to the point ${learned.words}`;
    const rules = target.file.operations[attempt.endpoint];
    const contract = contractOf(target, attempt.endpoint);
    const isSuccess = rules && outcome.kind === "responded" && meaningOf(contract, rules, outcome).success;
    return isSuccess ? this.#learnFrom(attempt, reason) : { reason };
  }

  /** Explains why a fault in the background work did not fire. Undefined unless a worker skipped the fault's step. */
  missOfWork(): Miss | undefined {
    return this.#stage.running.workers?.watch.hasSkippedStep
      ? this.#withoutStep("the job did its work without that step")
      : undefined;
  }

  [Symbol.dispose](): void {
    for (const stop of this.#stops) stop();
  }

  #learnFrom({ endpoint }: Attempt, reason: string): Miss {
    const { phase, pass, keyOwner } = this.#at;
    const seen = this.#seen.slice(0, this.#ofFirst);
    const isFirstUse = pass === 1 && keyOwner === undefined && !LATER_PHASES.includes(phase);
    if (!isFirstUse || !seen.some(({ isPublished }) => isPublished)) return { reason };
    const tables = this.#stage.running.statements?.effectTables.get(endpoint) ?? [];
    const found = momentsOfFirstUse(seen, tables).get(phase) ?? momentOfEffectCommit(seen, tables).get(phase);
    if (found === undefined) return this.#withoutStep("its request succeeded, and its statements have no such phase");
    this.#lessons.set(this.#id, found);
    return { reason };
  }

  #withoutStep(reason: string): Miss {
    const isAgain = this.#lessons.get(this.#id) === null;
    this.#lessons.set(this.#id, null);
    return isAgain ? { reason, isAbsent: true } : { reason };
  }

  #note(event: Event, operation: string): void {
    if (event.type === "completed" && event.attemptId === this.#first?.id) this.#outcome = event.outcome;
    if (event.type !== "invoked" || event.attempt.operation !== operation) return;
    if (this.#first === undefined) this.#first = event.attempt;
    else this.#ofFirst ??= this.#outcome === undefined ? 0 : this.#seen.length;
  }
}
