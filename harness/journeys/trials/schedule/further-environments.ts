/**
 * Starts more copies of the service and its stores, because parallel trials cannot share a database. Each copy records
 * the test itself, and takes work from a shared agenda. The first environment does whatever is left, so the copies
 * affect only the speed.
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

/** Limits the parallel environments, including the first, because each needs the memory of a whole service. */
const ENVIRONMENTS_MAX = 3;
/**
 * One environment is added for every this many routes,
 * whose trials take about as long as starting it and recording the test.
 */
const ROUTES_PER_ENVIRONMENT = 5;
/** The CPU time for each spare core that starting more environments may use. More would slow down the running trials. */
const START_CPU_MS_MAX = 40_000;
const LOOK_EVERY_MS = 20;

export class FurtherEnvironments {
  readonly #first: JourneyRun;
  readonly #isQuick: boolean;
  /** Estimates the CPU time for starting an environment, from what the first one's replicas have used so far. */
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

  /** Starts as many additional environments as this number of routes justifies. */
  growFor(routes: number): void {
    const { file, tools, target } = this.#first;
    // Stay with one environment if the copies would share a port, a folder, or a store.
    if (file.port !== undefined || !tools.stage.running.folder?.copy || target.unrestored.length > 0) return;
    const spareCores = availableParallelism() - 1;
    const affordable = Math.min(spareCores, Math.floor((spareCores * START_CPU_MS_MAX) / this.#startCpuMs));
    const useful = Math.min(1 + Math.floor(routes / ROUTES_PER_ENVIRONMENT), 1 + affordable, ENVIRONMENTS_MAX);
    while (this.#runs.length + 1 < (file.environments ?? useful)) {
      const start = new AbortController();
      this.#starting.add(start);
      const signal = AbortSignal.any([tools.stage.signal, start.signal, this.#all.signal]);
      const run = tools.inAnotherEnvironment?.(signal, (own) => this.#help(own, () => this.#starting.delete(start)));
      // If an additional environment fails, only mention it.
      // The first one takes over its work, and reports any real problem of the service.
      const tell = (error: unknown) =>
        signal.aborted ||
        tools.stage.trialWatch?.tell(
          `going on with one environment less: ${redacted(messageOf(error), tools.stage.secrets)}`,
        );
      this.#runs.push(run?.catch(tell));
    }
  }

  /** The route results that the additional environments have recorded so far. */
  get groups(): readonly RouteGroup[] {
    return [...this.#records.values()].flatMap((records) => records());
  }

  /**
   * Stops the additional environments.
   * If all work is done (`isDone`), only those still starting are aborted, and the rest end by themselves.
   */
  async end(isDone: boolean): Promise<void> {
    for (const one of isDone ? this.#starting : [this.#all]) one.abort();
    await Promise.all(this.#runs);
  }

  async #help(tools: TrialTools, onReady: () => void): Promise<void> {
    const first = this.#first;
    await using target = await RestorableTarget.open(tools.stage);
    using traces = new TrialTraces(tools.stage);
    await target.observeIdle();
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
      // An additional environment may run one tier of phases ahead,
      // so that it is not idle during work that only the first one can do.
      await until(() => first.agenda.tier >= tier - 1 || tools.stage.signal.aborted, Infinity, LOOK_EVERY_MS);
      tools.stage.signal.throwIfAborted();
      await runner.run(phasesUpTo(tier).filter((one) => !one.needsFirstEnvironment));
    }
  }
}
