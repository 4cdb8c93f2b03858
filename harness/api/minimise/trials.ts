/** Runs recipes one at a time, judges them, and writes them into the history separately from the run's own events. */

import { devNull } from "node:os";
import { dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { HistoryBuilder } from "../../history/history-builder.ts";
import { Journal } from "../../history/journal.ts";
import { weight } from "../../model/judging/check.ts";
import type { ScenarioVerdict } from "../../model/judging/judgement.ts";
import { type Event, HISTORY_FORMAT } from "../../model/run/event.ts";
import type { History, RunHistory } from "../../model/run/history.ts";
import { type BrokenInvariant, ingredientsOf } from "../../model/run/recipe.ts";
import type { Step } from "../../model/run/scenario.ts";
import type { Trace } from "../../model/run/trace.ts";
import { quietMsOf } from "../../model/run/work.ts";
import { invariants } from "../../operations/judge/invariants/list.ts";
import { judgeScenarios } from "../../operations/judge/judge.ts";
import { withTrialFootprints } from "../../operations/judge/trials/minimised.ts";
import { readGroundTruth } from "../../operations/run/last-reading.ts";
import { watchMachine } from "../../operations/run/machine-watch.ts";
import { runRecipe } from "../../operations/run/run-recipe.ts";
import { manyListeners } from "../../operations/run/running-order.ts";
import type { Stage } from "../../operations/run/stage.ts";
import { overhear, overheardTrace } from "../../operations/run/trace/overheard.ts";
import { recordTraces, traced } from "../../operations/run/trace/recorder.ts";

/** The name prefix of the extra operations that follow a recipe. Their own violations do not count. */
export const CONTEXT = "context-";

/** The last reading of the effects may end this long after the time budget of its cause. */
const READING_GRACE_MS = 5_000;
/** The jobs of earlier trials get this multiple of a fault-free job's duration to finish. */
const BACKLOG_TIMES = 4;

export interface Trial {
  readonly id: string;
  readonly ms: number;
  readonly history: History;
  readonly isFine: boolean;
  /** The violations that would fail a run. */
  readonly violations: readonly BrokenInvariant[];
}

export interface Wanted {
  readonly steps: readonly Step[];
  /** The total number of trials that these steps should have. */
  readonly tries: number;
  /** The steps get no further trial in this batch once their trials have taken this long. */
  readonly msMax: number;
  /** The estimated duration of one trial, used until one has run. */
  readonly expectedMs: number;
}

export class Trials implements AsyncDisposable {
  readonly #run: RunHistory;
  readonly #history: Journal;
  readonly #journal = new Journal(devNull, (event) => this.#add(event));
  readonly #builder = new HistoryBuilder();
  /** Each reading of the effects includes all earlier ones, so only the last of each kind is stored. */
  readonly #readings = new Map<string, Event>();
  readonly #done = new Map<string, Trial[]>();
  readonly #stages = new Map<string, Stage>();
  readonly #ids = new Set<string>();
  /** How long the last batch took to read and judge. */
  #judgingMs = 0;

  constructor(run: RunHistory, history: Journal) {
    this.#run = run;
    this.#history = history;
    if (run.run !== null) this.#builder.add({ type: "run", format: HISTORY_FORMAT, at: 0, run: run.run });
  }

  /** Returns the finished trials of these steps in the given environment. */
  of({ name }: Stage, steps: readonly Step[]): readonly Trial[] {
    return this.#done.get(JSON.stringify([name, steps])) ?? [];
  }

  /**
   * Runs and judges a batch of trials. Skips any trial that would end after `until`, on the clock of
   * `performance.now()`.
   */
  async run(given: Stage, batch: readonly Wanted[], until: number): Promise<void> {
    const stage = { ...given, journal: this.#journal };
    const endMachineWatch = watchMachine(stage);
    const begun = await this.#play(stage, batch, until - this.#judgingMs).finally(endMachineWatch);
    if (begun.length === 0) return recordTraces(stage);
    const from = performance.now();
    // Reading the effects gets a timeout, because it may wait minutes for a lost job. After a timeout, the batch is not
    // judged.
    const late = AbortSignal.timeout(Math.round(Math.max(0, until - from)) + READING_GRACE_MS);
    await readGroundTruth({ ...stage, signal: AbortSignal.any([stage.signal, late]) }, { waitsForBusyTables: false });
    await recordTraces(stage);
    stage.signal.throwIfAborted();
    if (late.aborted) return;
    const history = this.history();
    const scenarios = history.scenarios.filter(({ scenario }) => begun.some(({ id }) => id === scenario.id));
    for (const verdict of judgeScenarios({ ...history, scenarios }, invariants)) {
      const { steps = [], ms = 0, id = "" } = begun.find((one) => one.id === verdict.history.scenario.id) ?? {};
      const violations = violationsIn(verdict);
      const isFine = verdict.result === "pass" || (verdict.result === "fail" && violations.length === 0);
      const trial = { id, ms, history: verdict.history, isFine, violations };
      this.#done.set(JSON.stringify([stage.name, steps]), [...this.of(stage, steps), trial]);
    }
    this.#judgingMs = performance.now() - from;
  }

  /**
   * Records the trace of the object with this marker. A group's trial has many objects, and the others stay out of the
   * history.
   */
  traceObject(stage: Stage, { id, history }: Trial, marker: string): void {
    const trace = overheardTrace(stage, id, [history.attempts.filter(({ attempt }) => attempt.reference === marker)]);
    if (trace !== undefined) this.replaceTrace(stage, id, trace);
  }

  stageOf(trial: string): Stage | undefined {
    return this.#stages.get(trial);
  }

  replaceTrace(stage: Stage, trial: string, trace: Trace): void {
    this.#journal.record({ type: "trace", at: stage.now(), scenario: trial, trace });
  }

  history(): RunHistory {
    return withTrialFootprints(this.#run, this.#builder.build());
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const event of this.#readings.values()) this.#history.record({ type: "trial", at: event.at, event });
    await this.#journal[Symbol.asyncDispose]();
  }

  async #play(stage: Stage, batch: readonly Wanted[], until: number) {
    const begun: { id: string; steps: readonly Step[]; ms: number }[] = [];
    const late = AbortSignal.timeout(Math.max(0, Math.round(until - performance.now())));
    const signal = manyListeners(AbortSignal.any([stage.signal, late]));
    const distinct = new Map(batch.map((one) => [JSON.stringify(one.steps), one]));
    for (const { steps, tries, msMax, expectedMs } of distinct.values()) {
      const earlier = this.of(stage, steps);
      let lastMs = earlier.at(-1)?.ms ?? expectedMs;
      for (let count = earlier.length, spentMs = 0; count < tries && spentMs < msMax; count += 1) {
        if (performance.now() + lastMs > until || stage.state.isBroken) break;
        // Waits for the jobs of earlier trials first, because the fault would hit them.
        if (begun.length > 0 && ingredientsOf(steps).includes("fault")) await untilWorkIsDone(stage, until);
        const from = performance.now();
        const id = this.#nextId();
        await this.#playOne({ ...stage, signal }, id, steps).catch((error: unknown) => {
          if (!signal.aborted) throw error;
        });
        if (signal.aborted) return begun;
        lastMs = performance.now() - from;
        spentMs += lastMs;
        begun.push({ id, steps, ms: lastMs });
      }
    }
    return begun;
  }

  async #playOne(stage: Stage, id: string, steps: readonly Step[]): Promise<void> {
    this.#stages.set(id, stage);
    using overheard = overhear(stage, id, steps);
    const play = (one: Stage): Promise<void> => runRecipe(one, id, steps);
    await (overheard ? play(stage) : traced(stage, id, dirname(this.#history.path), play));
  }

  /** Returns a new trial id that is unique across all shards. */
  #nextId(): string {
    const { index = 1, count = 1 } = this.#run.run?.shard ?? {};
    const id = `trial-${this.#ids.size * count + index}`;
    this.#ids.add(id);
    return id;
  }

  #add(event: Event): void {
    // Ignores events of the run's own scenarios. A reading also reports their jobs.
    if ("scenario" in event && typeof event.scenario === "string" && !this.#ids.has(event.scenario)) return;
    this.#builder.add(event);
    // A reading of the rules has only the new rows, so each one is stored.
    const isWhole = event.type !== "scenario" && event.type !== "rules";
    const isReading = "stage" in event && isWhole && !("scenario" in event && event.scenario);
    if (isReading) this.#readings.set(`${event.type} ${event.stage}`, event);
    else this.#history.record({ type: "trial", at: event.at, event });
    // Forwards the attempts, because the table watcher follows them.
    if (event.type === "invoked" || event.type === "completed") this.#history.announce(event);
  }
}

async function untilWorkIsDone({ running: { workers }, signal }: Stage, until: number): Promise<void> {
  if (!workers || workers.delayMs === 0) return;
  const quietMs = quietMsOf(workers);
  // Waits first, because a worker that has not polled yet looks idle.
  await sleep(quietMs, undefined, { signal });
  await workers.watch.untilSettled(quietMs, Math.min(BACKLOG_TIMES * quietMs, until - performance.now()), signal);
}

function violationsIn({ checks, history }: ScenarioVerdict): readonly BrokenInvariant[] {
  const context = history.attempts.flatMap(({ attempt }) =>
    attempt.operation.includes(`/${CONTEXT}`) ? attempt.id : [],
  );
  return checks.flatMap((check) =>
    (weight(check) === "fail" && check.verdict.result === "fail" ? check.verdict.violations : [])
      .filter(({ attempts }) => !attempts.some((id) => context.includes(id)))
      .map((violation) => ({ invariant: check.invariant.id, violation })),
  );
}
