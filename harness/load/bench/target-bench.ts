/** The bench of one target: its environment, its history, and everything that is measured of it. */

import { join } from "node:path";
import { Failure } from "../../core/fail.ts";
import { settleAll } from "../../core/settle-all.ts";
import { Journal } from "../../history/journal.ts";
import { emptyOf } from "../../history/report-directory.ts";
import { type Ending, HISTORY_FORMAT } from "../../model/run/event.ts";
import type { InvariantId } from "../../model/run/invariant.ts";
import { newRunId } from "../../model/run/run-id.ts";
import { BENCH_SCENARIO } from "../../model/run/scenario.ts";
import { learnSetups } from "../../operations/run/calibration/learn-setups.ts";
import { teachSetups } from "../../operations/run/calibration/lessons.ts";
import { checkPlainRequest, checkSlowness } from "../../operations/run/calibration/readiness.ts";
import { runFactsOf } from "../../operations/run/run-facts.ts";
import { openStage, type Stage } from "../../operations/run/stage.ts";
import { stoppedBesideReports } from "../../operations/run/wind-down.ts";
import type { Environment } from "../../service/environment.ts";
import { watchWallClock } from "../../service/machine/wall-clock.ts";
import type { CountedReplicas } from "../../service/replicas/bench-replicas.ts";
import { mainDatabases } from "../../service/stores/list.ts";
import { calmEnvironment } from "../calm-environment.ts";
import { allowanceOf } from "../remote/allowance.ts";
import { Sender } from "../sender/sender.ts";
import { type BenchOptions, inFlightMaxOf, type LoadOptions } from "./bench-options.ts";
import { commitCaveats } from "./caveats/cheap-commits.ts";
import { developmentCaveats } from "./caveats/development-server.ts";
import { type MeasuredCleanup, measureCleanup } from "./cleanup.ts";
import { learnOperation } from "./direct-operation.ts";
import { type ExactCosts, exactCostsOf } from "./exact-costs.ts";
import { checkFill } from "./expired-records.ts";
import type { LoadTarget } from "./load-target.ts";
import type { MeasuredOperation } from "./measured-operation.ts";
import { type Measurements, newMeasurement } from "./measurements.ts";
import type { KeyPlace } from "./price/key-places.ts";
import type { Priced } from "./price/key-price.ts";
import { keyStorageOf } from "./price/key-storage.ts";
import { priceOperation } from "./price/operation-price.ts";
import { StatementLog } from "./price/statement-log.ts";
import { NOT_STARTED, Tracer } from "./price/tracer.ts";
import { watchedCostsOf, watchedDatabases } from "./price/watched-costs.ts";
import { recordQueryOf } from "./record-query.ts";
import { type Replicas, replicasOf } from "./replica-numbers.ts";
import type { BenchClass } from "./report/bench-class.ts";
import type { BenchTarget } from "./report/bench-report.ts";
import type { Load } from "./schedule.ts";
import { makeUsedKeys, sendSingle } from "./single-request.ts";
import { type MeasuredStorage, measureStorage } from "./storage.ts";
import { type Amount, exactly, type Subject } from "./subject.ts";
import { Traffic } from "./traffic.ts";

/** The files to delete first, so that results of an earlier bench are not mistaken for new ones. */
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

interface Started {
  readonly environment: Environment;
  /** The replicas behind a store proxy, or a string that says why there are none. */
  readonly counted: CountedReplicas | string;
  readonly replicas: Replicas;
  readonly sender: Sender;
  readonly notes: readonly string[];
}

export class TargetBench implements Subject, AsyncDisposable {
  readonly operation: MeasuredOperation;
  readonly loadTarget: LoadTarget;
  /** The path of this target's history file, relative to the report folder. */
  readonly history: string;
  exactCosts: ExactCosts = { costs: new Map(), note: null };
  priced: Priced = { reason: "the statements were not read" };
  storage: MeasuredStorage = { reason: "storage was not measured" };
  /** Null without `--expired`. */
  cleanup: MeasuredCleanup | null = null;
  readonly caveats: string[] = [];
  readonly #started: Started;
  #bodyBytes = 0;
  /** Where the service stores a key. */
  #places: readonly KeyPlace[] = [];
  readonly #clockSetMs = watchWallClock();

  private constructor(operation: MeasuredOperation, loadTarget: LoadTarget, history: string, started: Started) {
    this.operation = operation;
    this.loadTarget = loadTarget;
    this.history = history;
    this.#started = started;
  }

  static async open(
    given: MeasuredOperation,
    isOneOfMany: boolean,
    now: () => number,
    options: LoadOptions,
  ): Promise<TargetBench> {
    const { target } = given;
    const { signal, timeoutMs } = options;
    const folder = isOneOfMany ? target.file.name : "";
    const directory = join(options.directory, folder);
    await emptyOf(directory, REPORT_FILES);
    const needs = { usesLinks: false, startsBaseline: true };
    const { environment, secrets } = await calmEnvironment(target, { ...options, directory }, needs);
    const journal = new Journal(join(directory, "history.ndjson"));
    try {
      const { target: running } = environment;
      const counted = (await running.startCounted?.()) ?? NOT_STARTED;
      const replicas = replicasOf(running, typeof counted === "string" ? null : counted);
      const parts = { runId: newRunId(), target, running, journal, secrets, now, signal, timeoutMs };
      // Logins and setups skip the replicas behind the store proxy, which stop before the load.
      const opened = { ...openStage({ ...parts, name: "calm" }), running: { ...running, urls: replicas.urls } };
      await opened.sessions.open();
      const { stage, operation, notes } = await learnOperation(opened, given, options.choices);
      // Waits for late effects, because a duplicate may be written after the last response.
      stage.groundTruth.expectLate();
      const traffic = new Traffic(operation, stage, replicas.underLoad, options.load.seed);
      const measurements = new Map(operation.classes.map((one) => [one, newMeasurement()]));
      const started = { environment, counted, replicas, notes, sender: new Sender(timeoutMs) };
      return new TargetBench(operation, { stage, traffic, measurements }, join(folder, "history.ndjson"), started);
    } catch (error) {
      await environment[Symbol.asyncDispose]();
      await journal[Symbol.asyncDispose]();
      throw error;
    }
  }

  get measurements(): Measurements {
    return this.loadTarget.measurements;
  }

  get stage(): Stage {
    return this.loadTarget.stage;
  }

  get remoteFacts(): Pick<BenchTarget, "spent" | "notes"> {
    const spent = allowanceOf(this.stage.target)?.spent(this.stage.secrets);
    return spent ? { spent, notes: [...this.#started.notes] } : {};
  }

  /**
   * Checks that the target is ready. Then sends single requests to measure the database work and the storage that a key
   * costs.
   */
  async measureSingles(options: BenchOptions): Promise<void> {
    const { stage, loadTarget, operation } = this;
    await checkDurable(stage);
    await stage.state.rules?.begin(stage.signal);
    stage.journal.record({ type: "run", format: HISTORY_FORMAT, at: stage.now(), run: this.#facts(options) });
    teachSetups([stage], await learnSetups(stage));
    await this.#checkRequests();
    this.caveats.push(...(await commitCaveats(stage)));
    if (options.expired !== null) await checkFill(stage);
    this.#recordStart();
    if (stage.target.remote?.isDirect) {
      this.priced = { reason: "a URL shows no statements" };
      this.storage = { reason: "storage was not measured: a URL shows no database" };
      return;
    }
    options.progress.step(`counting what one request of ${operation.target.file.name} costs`);
    await this.#count();
    this.storage = await measureStorage(loadTarget, operation, this.#started.sender, options.progress.step);
  }

  async prepare(classes: readonly BenchClass[], amount: Amount): Promise<number> {
    const { traffic } = this.loadTarget;
    // Creates new keys for the replays, because the earlier keys may have expired.
    await makeUsedKeys(this.loadTarget, this.#started.sender);
    const withinMs = amount.withinMs / classes.length;
    const firstUses = await traffic.prepare("first-use", { ...amount, withinMs });
    const bare = classes.filter((name) => name !== "first-use").length;
    if (bare === 0) return firstUses;
    const wanted = { least: bare * amount.least, most: bare * firstUses, withinMs: bare * withinMs };
    return Math.floor((await traffic.prepare("baseline", wanted)) / bare);
  }

  async sendOne(name: BenchClass): Promise<boolean> {
    return (await sendSingle(this.loadTarget, name, this.#started.sender)).stray === null;
  }

  /** Measures the storage in the places of the key, unless `records` has shown it. Call it after the load. */
  async measureFoundRecords(): Promise<void> {
    const isKnown = "figures" in this.storage || "query" in recordQueryOf(this.stage);
    if (isKnown) return;
    const found = await keyStorageOf(this.stage, this.#places, this.#bodyBytes);
    if ("figures" in found || this.#places.length > 0) this.storage = found;
  }

  async measureCleanup(load: Load, { expired, timeoutMs, signal, progress }: BenchOptions): Promise<void> {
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

  async #count(): Promise<void> {
    const { loadTarget, operation, stage } = this;
    const { counted, replicas, sender } = this.#started;
    if (typeof counted === "string") {
      this.priced = { reason: counted };
      if (watchedDatabases(stage).length === 0)
        this.exactCosts = await exactCostsOf(loadTarget, operation, sender, null);
      else
        ({
          exactCosts: this.exactCosts,
          places: this.#places,
          bodyBytes: this.#bodyBytes,
        } = await watchedCostsOf(loadTarget, sender));
      return;
    }
    // Stops these replicas afterwards, so that they take no CPU time from the others.
    await using _ = counted;
    const log = new StatementLog(counted.proxy);
    const tracer = await Tracer.listen(log, stage.signal);
    loadTarget.traffic.turnTo(replicas.counted);
    const metered = await exactCostsOf(loadTarget, operation, sender, log);
    const { priced, traced, bodyBytes } = await priceOperation(loadTarget, tracer, sender);
    // The proxy also counts the statements of a store that has no counters. If it has none either, the note says why.
    const isOnlyTraced = metered.costs.size === 0 && traced.size > 0;
    this.exactCosts = isOnlyTraced ? { costs: traced, traced, note: null } : { ...metered, traced };
    this.priced = priced;
    this.#places = "places" in priced ? priced.places : [];
    this.#bodyBytes = bodyBytes;
    loadTarget.traffic.turnTo(replicas.underLoad);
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
        if (this.operation.classes.includes(name)) await traffic.prepare(name, exactly(1));
        const plan = traffic.plan(name, 0, null);
        const outcome = plan && (await checkPlainRequest(this.stage, traffic.builder, plan)).acknowledged[0]?.outcome;
        if (name === "first-use" && outcome?.kind === "responded")
          this.caveats.push(...developmentCaveats(this.stage.target.file.start, outcome.headers["server"]));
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
    const { environment, counted, sender } = this.#started;
    sender[Symbol.dispose]();
    if (typeof counted !== "string") await counted[Symbol.asyncDispose]();
    await stoppedBesideReports(environment, this.stage.signal)[Symbol.asyncDispose]();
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
