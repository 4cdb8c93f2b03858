/**
 * Trials cannot share a database, so a long journey gets further environments. Each makes its own recording, and takes
 * phases from the agenda of the first one. What it cannot do stays there, so it changes only the time of a run.
 */
import { availableParallelism } from "node:os";
import { messageOf } from "../../../core/fail.ts";
import { until } from "../../../environment/until.ts";
import type { RouteGroup } from "../../../model/run/route-group.ts";
import { redacted } from "../../../model/target/secrets.ts";
import { TrialTraces } from "../../../runner/trace/trial-traces.ts";
import type { TrialTools } from "../../../runner/trials/trial.ts";
import { RestorableTarget } from "../../play/service/restorable-target.ts";
import { phasesUpTo, TIERS } from "../phases.ts";
import { orBareRecord } from "./bare-record.ts";
import { JourneyRun } from "./journey-run.ts";
import { PhaseRunner } from "./phase-runner.ts";
import { furtherRecordOf } from "./route-record.ts";

/** With the first one. Each needs the memory of a whole service. */
const ENVIRONMENTS_MAX = 3;
/** A start and a recording take about as long as the trials of so many routes. */
const ROUTES_FOR_EACH = 5;
/** For each spare core. A start that needs more takes it from the trials of the first environment. */
const START_CPU_MS_MAX = 40_000;
const LOOK_EVERY_MS = 20;

export class FurtherEnvironments {
  readonly #first: JourneyRun;
  readonly #isQuick: boolean;
  /** The processor time that the replicas of the first environment have needed so far. */
  readonly #startCpuMs: number;
  readonly #runs: (Promise<unknown> | undefined)[] = [];
  readonly #starting = new Set<AbortController>();
  readonly #all = new AbortController();
  readonly #records = new Map<JourneyRun, () => readonly RouteGroup[]>();

  constructor(first: JourneyRun, isQuick: boolean) {
    this.#first = first;
    this.#isQuick = isQuick;
    const { cpuMs, urls } = first.tools.stage.running;
    this.#startCpuMs = Math.max(1, (cpuMs?.() ?? 0) * urls.length);
  }

  /** Starts as many as so many routes are worth. */
  growFor(routes: number): void {
    const { file, tools, target } = this.#first;
    // They would share a port, a folder, or a store.
    if (file.port !== undefined || !tools.stage.running.folder?.copy || target.unrestored.length > 0) return;
    const spareCores = availableParallelism() - 1;
    const affordable = Math.min(spareCores, Math.floor((spareCores * START_CPU_MS_MAX) / this.#startCpuMs));
    const useful = Math.min(1 + Math.floor(routes / ROUTES_FOR_EACH), 1 + affordable, ENVIRONMENTS_MAX);
    while (this.#runs.length + 1 < (file.environments ?? useful)) {
      const start = new AbortController();
      this.#starting.add(start);
      const signal = AbortSignal.any([tools.stage.signal, start.signal, this.#all.signal]);
      const run = tools.inAnotherEnvironment?.(signal, (own) => this.#help(own, () => this.#starting.delete(start)));
      // The first environment does the rest, and reports a problem of the service if it meets it too.
      const tell = (error: unknown) =>
        signal.aborted ||
        tools.stage.trialWatch?.tell(
          `going on with one environment less: ${redacted(messageOf(error), tools.stage.secrets)}`,
        );
      this.#runs.push(run?.catch(tell));
    }
  }

  /** What they have recorded so far. */
  get groups(): readonly RouteGroup[] {
    return [...this.#records.values()].flatMap((records) => records());
  }

  /** `isDone`: no phase is left, so those that have started end by themselves. */
  async end(isDone: boolean): Promise<void> {
    for (const one of isDone ? this.#starting : [this.#all]) one.abort();
    await Promise.all(this.#runs);
  }

  async #help(tools: TrialTools, onReady: () => void): Promise<void> {
    const first = this.#first;
    await using target = await RestorableTarget.open(tools.stage);
    using traces = new TrialTraces(tools.stage);
    await target.listen();
    traces.endIdleTime();
    const journey = new JourneyRun(tools, target, first.name, first.file, first.agenda);
    const routes = await journey.follow(first, this.#isQuick);
    onReady();
    const records = () =>
      routes.flatMap((one) =>
        one.run.trials.length + one.run.omitted.size + one.run.gaps.length > 0
          ? orBareRecord(one.run, () => traces.addedTo(furtherRecordOf(journey, one)))
          : [],
      );
    this.#records.set(journey, records);
    const runner = new PhaseRunner(first, routes, this.#isQuick);
    for (const tier of TIERS.keys()) {
      // It may be one tier ahead, so that it does not wait for the bursts and cures of the first environment.
      await until(() => first.agenda.tier >= tier - 1 || tools.stage.signal.aborted, Infinity, LOOK_EVERY_MS);
      tools.stage.signal.throwIfAborted();
      await runner.run(phasesUpTo(tier).filter((one) => !one.needsFirstEnvironment));
    }
  }
}
