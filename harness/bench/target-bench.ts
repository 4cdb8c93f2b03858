/** The bench of one target: its environment, its history, and everything that is measured of it. */

import { join } from "node:path";
import { Failure } from "../core/fail.ts";
import { settleAll } from "../core/settle-all.ts";
import { serversIn, urlOf } from "../environment/backend.ts";
import { Environment } from "../environment/environment.ts";
import { watchWallClock } from "../environment/machine/wall-clock.ts";
import { Journal } from "../history/journal.ts";
import { emptyOf, makeLogs } from "../history/report-directory.ts";
import { Sender } from "../load/sender/sender.ts";
import type { Ending } from "../model/run/event.ts";
import type { InvariantId } from "../model/run/invariant.ts";
import { BENCH_SCENARIO } from "../model/run/scenario.ts";
import { secretsOf } from "../model/target/secrets.ts";
import { checkPlainRequest, checkSlowness } from "../runner/calibration/readiness.ts";
import { runFactsOf } from "../runner/run-facts.ts";
import { newRunId, openStage, type Stage } from "../runner/stage.ts";
import { stoppedBesideReports } from "../runner/wind-down.ts";
import { mainDatabases, STORES } from "../stores/list.ts";
import { type BenchOptions, inFlightMaxOf } from "./bench-options.ts";
import { type MeasuredCleanup, measureCleanup } from "./cleanup.ts";
import { type ExactCosts, exactCostsOf } from "./exact-costs.ts";
import { checkFill } from "./expired-records.ts";
import type { LoadTarget } from "./load-target.ts";
import type { MeasuredOperation } from "./measured-operation.ts";
import { newMeasurement } from "./measurements.ts";
import { replicasOf } from "./replica-numbers.ts";
import { makeUsedKeys } from "./single-request.ts";
import { type MeasuredStorage, measureStorage } from "./storage.ts";
import { Traffic } from "./traffic.ts";

/** What an earlier bench may have left: its figures must not be taken for this one's. */
export const REPORT_FILES = [
  "bench.html",
  "bench.json",
  "bench.md",
  "percentiles.svg",
  "differences.svg",
  "storage.svg",
  "history.ndjson",
  "logs",
];

export class TargetBench implements AsyncDisposable {
  readonly operation: MeasuredOperation;
  readonly loadTarget: LoadTarget;
  /** Path of its history, relative to the report's directory. */
  readonly history: string;
  exactCosts: ExactCosts = { costs: new Map(), note: null };
  storage: MeasuredStorage = { reason: "storage was not measured" };
  /** Null: not asked for. */
  cleanup: MeasuredCleanup | null = null;
  readonly #environment: Environment;
  readonly #clockSetMs = watchWallClock();

  private constructor(operation: MeasuredOperation, loadTarget: LoadTarget, history: string, environment: Environment) {
    this.operation = operation;
    this.loadTarget = loadTarget;
    this.history = history;
    this.#environment = environment;
  }

  static async open(
    operation: MeasuredOperation,
    isOneOfMany: boolean,
    now: () => number,
    options: BenchOptions,
  ): Promise<TargetBench> {
    const { target } = operation;
    const { backends = {}, signal, progress, timeoutMs } = options;
    const folder = isOneOfMany ? target.file.name : "";
    const directory = join(options.directory, folder);
    await emptyOf(directory, REPORT_FILES);
    await makeLogs(join(directory, "logs"));
    const secrets = secretsOf(target.file, serversIn(backends).flatMap(urlOf));
    const shared = { ...backends, logs: join(directory, "logs"), secrets, signal, onStep: progress.step };
    const environment = await Environment.open(target, {
      ...shared,
      stores: STORES,
      stage: "calm",
      usesLinks: false,
      isBench: true,
      startsBaseline: true,
      countsRoundTrips: true,
    });
    const journal = new Journal(join(directory, "history.ndjson"));
    const replicas = replicasOf(environment.target);
    const running = { ...environment.target, urls: replicas.urls };
    const stage = openStage({
      name: "calm",
      runId: newRunId(),
      target,
      running,
      journal,
      secrets,
      now,
      signal,
      timeoutMs,
    });
    await stage.sessions.open();
    // A late second effect may come after the last responses, right before the database is read.
    stage.groundTruth.expectLate();
    const traffic = new Traffic(operation, stage, replicas.underLoad, options.load.seed);
    const measurements = new Map(operation.classes.map((one) => [one, newMeasurement()]));
    return new TargetBench(operation, { stage, traffic, measurements }, join(folder, "history.ndjson"), environment);
  }

  get stage(): Stage {
    return this.loadTarget.stage;
  }

  /** Checks that the target is ready, measures exact costs and storage, and makes keys for the first replays. */
  async prepare(options: BenchOptions): Promise<void> {
    const { stage, loadTarget, operation } = this;
    await checkDurable(stage);
    await stage.state.rules?.begin(stage.signal);
    stage.journal.record({ type: "run", format: 1, at: stage.now(), run: this.#facts(options) });
    await this.#checkRequests();
    if (options.expired !== null) await checkFill(stage);
    this.#recordStart();
    using sender = new Sender(options.timeoutMs);
    await makeUsedKeys(loadTarget, sender);
    options.progress.step(`counting what one request of ${operation.target.file.name} costs`);
    const replicas = replicasOf(this.#environment.target);
    loadTarget.traffic.turnTo(replicas.counted);
    this.exactCosts = await exactCostsOf(loadTarget, operation, sender);
    loadTarget.traffic.turnTo(replicas.underLoad);
    // These replicas would only take time from the others.
    await stage.running.counted?.end();
    this.storage = await measureStorage(loadTarget, operation, sender, options.progress.step);
    // The target may have forgotten the earlier keys by now.
    await makeUsedKeys(loadTarget, sender);
  }

  async measureCleanup({ expired, load, timeoutMs, signal, progress }: BenchOptions): Promise<void> {
    if (expired === null || signal.aborted) return;
    using sender = new Sender(timeoutMs);
    const inFlightMax = inFlightMaxOf(load);
    this.cleanup = await measureCleanup(this.loadTarget, {
      expired,
      load,
      sender,
      inFlightMax,
      signal,
      onStep: progress.step,
    });
  }

  end(ending: Ending, message: string | null): void {
    const { journal, now } = this.stage;
    journal.record({ type: "scenario", at: now(), id: BENCH_SCENARIO, state: "finished" });
    journal.record({ type: "ended", at: now(), ending, message, clockSetMs: this.#clockSetMs() });
  }

  #facts({ version, command, load }: BenchOptions) {
    const facts = runFactsOf(this.stage, { seed: load.seed, version, command });
    const { baseline } = this.operation;
    const endpoint = baseline === null ? undefined : facts.endpoints[baseline];
    if (baseline === null || endpoint === undefined) return facts;
    return { ...facts, endpoints: { ...facts.endpoints, [baseline]: { ...endpoint, isBaseline: true } } };
  }

  async #checkRequests(): Promise<void> {
    const { traffic } = this.loadTarget;
    await settleAll([
      ...(["first-use", "baseline"] as const).map(async (name) => {
        const plan = traffic.plan(name, 0, null);
        if (plan !== null) await checkPlainRequest(this.stage, traffic.builder, plan);
      }),
      checkSlowness(this.stage, traffic.builder, this.operation.name),
    ]);
  }

  #recordStart(): void {
    const { journal, now } = this.stage;
    journal.record({
      type: "scenario",
      at: now(),
      id: BENCH_SCENARIO,
      state: "started",
      title: "Bench",
      requirement:
        "Under load every operation takes effect once, and every key gets the same responses as without load",
      exercises: exercisedBy(this.operation),
      stage: "calm",
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await stoppedBesideReports(this.#environment, this.stage.signal)[Symbol.asyncDispose]();
    await this.stage.journal[Symbol.asyncDispose]();
  }
}

export async function checkDurable(stage: Stage): Promise<void> {
  for (const { store, url } of mainDatabases(stage.running.databases)) {
    if (store.isDurable === undefined || (await store.isDurable(url))) continue;
    throw new Failure(
      "not-ready",
      "the database runs with fsync off, so commits cost nothing and the figures would be too good: switch fsync on",
    );
  }
}

/** The invariants that the measured classes put to the test. */
function exercisedBy({ classes }: MeasuredOperation): readonly InvariantId[] {
  return [
    "at-most-one-effect",
    "acknowledged-effect-exists",
    "replay-is-identical",
    ...(classes.includes("conflict") ? (["conflict-only-while-in-flight"] as const) : []),
    ...(classes.includes("mismatch") ? (["no-replay-across-mismatch"] as const) : []),
  ];
}
