/** Collects the events of one scenario and builds its history. */

import type { BlockedKey } from "../model/run/blocked-key.ts";
import type { Event, GroundTruthReading, RaceReceipt, RunFacts, StageName } from "../model/run/event.ts";
import type { Explored, History, InterleavingStep, RunInterleaving, ScenarioFacts } from "../model/run/history.ts";
import type { RecoveryCheck } from "../model/run/recovery.ts";
import type { RelatedGroup } from "../model/run/related.ts";
import { LOAD_SCENARIO } from "../model/run/scenario.ts";
import type { Job } from "../model/target/job.ts";
import type { Micros } from "../model/target/operation.ts";
import type { ScenarioAttempts } from "./attempts/attempt-store.ts";
import { effectsByReference, type Truths, truthsOfScenario } from "./ground-truth.ts";
import { ScenarioFaults } from "./scenario-faults.ts";

export class ScenarioDraft {
  #facts: ScenarioFacts;
  readonly #attempts: ScenarioAttempts;
  readonly faults = new ScenarioFaults();
  readonly receipts: RaceReceipt[] = [];
  trace: History["trace"];
  /** The jobs, by the id of their first attempt. */
  readonly #jobs = new Map<string | undefined, Job>();
  /** The groups, by name. Repeating the scenario replaces them. */
  readonly related = new Map<string, RelatedGroup>();
  readonly resent = new Set<string>();
  readonly blockedKeys = new Map<string, BlockedKey>();
  readonly recoveries: RecoveryCheck[] = [];
  readonly #interleavings: RunInterleaving[] = [];
  #explored: Explored[] = [];
  readonly #observations: { readonly from: Micros; readonly at: Micros; readonly books: GroundTruthReading }[] = [];

  constructor(id: string, attempts: ScenarioAttempts) {
    this.#attempts = attempts;
    this.#facts = {
      id,
      title: id,
      requirement: "",
      exercises: [],
      stage: "calm",
      skipped: null,
      isLacking: false,
      finished: false,
      unraced: 0,
      startedAt: null,
      finishedAt: null,
    };
  }

  get stage(): StageName {
    return this.#facts.stage;
  }

  addState(event: Extract<Event, { type: "scenario" }>): void {
    switch (event.state) {
      case "started": {
        const { title, requirement, exercises } = event;
        this.#facts = {
          ...this.#facts,
          title,
          requirement,
          exercises,
          ...(event.batch && { batch: event.batch }),
          startedAt: event.at,
          stage: event.stage ?? "calm",
        };
        return;
      }
      case "skipped": {
        const { title, reason: skipped, kind: skipKind, isLacking = false, isCutShort } = event;
        this.#facts = {
          ...this.#facts,
          title,
          skipped,
          skipKind,
          isLacking,
          finished: true,
          ...(isCutShort && { isCutShort }),
        };
        return;
      }
      case "repeated":
        this.#repeat(event);
        return;
      case "finished":
        this.#facts = { ...this.#facts, finished: true, finishedAt: event.at };
        this.#attempts.close();
    }
  }

  #repeat({ at, reason, remedy }: Extract<Event, { state: "repeated" }>): void {
    const { repeats = [], finishedAt } = this.#facts;
    const repeat = { after: finishedAt ?? at, at, remedy, reason };
    this.#facts = { ...this.#facts, finished: false, finishedAt: null, repeats: [...repeats, repeat] };
    if (remedy !== "run-again") return;
    this.#facts = { ...this.#facts, unraced: 0 };
    this.faults.beginAgain();
    this.#explored = [];
  }

  /** Replaces any earlier record of the job, because a repeated scenario records every job again. */
  addJob(job: Job): void {
    this.#jobs.set(job.attempts[0], job);
  }

  /** Counts a burst whose requests never overlapped. */
  addUnraced(): void {
    this.#facts = { ...this.#facts, unraced: this.#facts.unraced + 1 };
  }

  /** Adds an interleaving. `steps` are the statements of its two requests. */
  addOrder(
    { type: _, at: __, scenario: ___, ...order }: Extract<Event, { type: "order" }>,
    steps: readonly InterleavingStep[],
  ): void {
    this.#interleavings.push({ ...order, steps });
  }

  addExplored({ type: _, at: __, scenario: ___, ...explored }: Extract<Event, { type: "explored" }>): void {
    this.#explored.push(explored);
  }

  addObservation({ at, from = at, books }: Extract<Event, { type: "observed" }>): void {
    this.#observations.push({ from, at, books });
  }

  /** `truths` is the ground truth from the environment's final reading. */
  history(
    run: RunFacts,
    truths: Truths,
    around: Pick<History, "otherFaults" | "environment" | "busy" | "ruleReadings">,
  ): History {
    const attempts = this.#attempts;
    attempts.close();
    let grouped: ReturnType<ScenarioAttempts["grouped"]> | null = null;
    const group = (): ReturnType<ScenarioAttempts["grouped"]> => {
      grouped ??= attempts.grouped();
      return grouped;
    };
    return {
      run,
      contract: run.contract,
      scenario: this.#facts,
      attemptCount: attempts.size,
      get attempts() {
        return group().attempts;
      },
      get groups() {
        return group().groups;
      },
      get operations() {
        return group().operations;
      },
      putAway() {
        // Keep the objects of a load test. Its window is small, and its verdict reads the attempts again.
        if (this.scenario.id !== LOAD_SCENARIO) grouped = null;
      },
      receipts: this.receipts,
      trace: this.trace,
      jobs: [...this.#jobs.values()],
      interleavings: this.#interleavings,
      explored: this.#explored,
      ...(this.related.size > 0 && { related: [...this.related.values()] }),
      ...(this.resent.size > 0 && { resent: this.resent }),
      ...(this.blockedKeys.size > 0 && { blockedKeys: this.blockedKeys }),
      faults: this.faults.windows,
      ...around,
      recoveries: this.recoveries,
      missedFaults: this.faults.missed,
      forestalledFaults: this.faults.forestalled,
      absentFaults: this.faults.absent,
      impossibleFault: this.faults.impossible,
      observations: this.#observations.map(({ from, at, books }) => ({
        from,
        at,
        effects: books.effects ? effectsByReference(books.effects) : null,
        records: books.records,
      })),
      ...truthsOfScenario(truths, run, this.#facts.id),
    };
  }
}
