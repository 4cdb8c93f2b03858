/**
 * `init --run` starts the service as a run does, and records its test with the run's recorder. The run then takes over
 * the processes and the recording, if the written target file still describes them. Nothing is kept beyond this
 * process.
 */

import { join, resolve } from "node:path";
import { Journal } from "../../history/journal.ts";
import { removedAtEnd } from "../../history/removed-at-end.ts";
import { emptyOf, makeLogs, ReportDirectory, RUN_FILES } from "../../history/report-directory.ts";
import { RestorableTarget } from "../../journeys/play/service/restorable-target.ts";
import { type FirstRecording, observeIdleService } from "../../journeys/record/idle-service.ts";
import { recordWithSpreadIds } from "../../journeys/record/ids/spread-recording.ts";
import { type Exchanged, type RecordedTest, recordTest } from "../../journeys/record/record-test.ts";
import { newRunId } from "../../model/run/run-id.ts";
import type { JourneyFile } from "../../model/target/journeys.ts";
import { secretsOf } from "../../model/target/secrets.ts";
import type { Target } from "../../model/target/target.ts";
import { type Environments, type EnvironmentsOptions, openEnvironments } from "../../operations/run/environments.ts";
import { openStage, type Stage } from "../../operations/run/stage.ts";
import { serversIn, urlOf } from "../../service/backend.ts";
import type { RunningTarget } from "../../service/running-target.ts";
import { TrialTraces } from "../../service/trace/trial-traces.ts";
import { FIRST_TIMEOUT_MS } from "./fit-run.ts";
import { journeyNeeds } from "./journey-needs.ts";
import { sizeOf } from "./run-size.ts";
import { startsAlike } from "./starts-alike.ts";

type Options = Omit<EnvironmentsOptions, "size">;

export class StartedService implements AsyncDisposable {
  readonly upAt = performance.now();
  /** Whether the test had to be recorded again with the ids that the database gives by default. */
  needsFixedIds = false;
  readonly #target: Target;
  readonly #options: Options;
  readonly #environments: Environments;
  #claim: ReportDirectory | undefined;
  #stores: RestorableTarget | undefined;
  #recording: FirstRecording | undefined;
  /** False once the service has stopped, or a run has taken it over. */
  #isOwn = true;

  /** `directory` in the options is the report folder, which gets the logs. */
  static async open(target: Target, given: Options): Promise<StartedService> {
    const options = { ...given, directory: resolve(given.directory), size: sizeOf({ quick: true }, true) };
    const claim = await ReportDirectory.claim(options.directory);
    try {
      await emptyOf(options.directory, RUN_FILES);
      await makeLogs(join(options.directory, "logs"));
      const environments = await openEnvironments(target, journeyNeeds(), secretsIn(target, options), options);
      return new StartedService(target, options, environments, claim);
    } catch (error) {
      await claim[Symbol.asyncDispose]();
      throw error;
    }
  }

  private constructor(target: Target, options: Options, environments: Environments, claim: ReportDirectory) {
    this.#target = target;
    this.#options = options;
    this.#environments = environments;
    this.#claim = claim;
  }

  get running(): RunningTarget {
    return this.#environments.first[1].target;
  }

  /** Throws a `TestFailure` if the test fails. */
  async record(name: string, journey: JourneyFile): Promise<readonly Exchanged[]> {
    const { progress } = this.#options;
    const recorded = await this.observe((stage, target) =>
      recordWithSpreadIds(target, {
        name,
        fixedIds: journey.fixedIds,
        record: () => recordTest(stage, target, name, journey, "short", progress.step),
        onFallback: (text) => {
          this.needsFixedIds = true;
          progress.step(text);
        },
      }),
    );
    return recorded?.exchanges ?? [];
  }

  /** Learns what the idle service does. Without `record`, the run sends the first requests, as for a suite. */
  async observe(
    record?: (stage: Stage, target: RestorableTarget) => Promise<RecordedTest>,
  ): Promise<RecordedTest | undefined> {
    const { signal, directory } = this.#options;
    // Creates a temporary history file, because `openStage` requires one. Recording writes nothing to it.
    const path = join(directory, "history.ndjson");
    using _ = removedAtEnd(path);
    await using journal = new Journal(path);
    const stage = openStage({
      name: this.#environments.first[0],
      runId: newRunId(),
      target: this.#target,
      running: this.running,
      journal,
      secrets: secretsIn(this.#target, this.#options),
      now: () => Math.round(performance.now() * 1000),
      signal,
      timeoutMs: FIRST_TIMEOUT_MS,
    });
    const target = await RestorableTarget.open(stage);
    this.#stores = target;
    using traces = new TrialTraces(stage);
    const idle = await observeIdleService(target, traces);
    const recorded = await record?.(stage, target);
    this.#recording = { ...idle, target, recorded };
    return recorded;
  }

  /**
   * Keeps the service for the run if the new target file would start it in the same way, and otherwise stops it. Call
   * this before the run locks its report folder.
   */
  async prepareFor([written, ...others]: readonly Target[]): Promise<void> {
    const { dependencies, useReadyOf } = this.running;
    const { mocks = [], log } = dependencies ?? {};
    for (const mock of mocks) {
      const hasKeyedCall = log?.calls.some(({ dependency, key }) => dependency === mock.name && key !== null);
      if (mock.file.key && !written?.file.dependencies?.[mock.name]?.key && !hasKeyedCall) mock.dropKey();
    }
    const started = {
      ...this.#target.file,
      dependencies: Object.fromEntries(mocks.map((one) => [one.name, one.file])),
    };
    if (written?.file.start && others.length === 0 && startsAlike(started, written.file))
      useReadyOf?.(written.file.start);
    else await this[Symbol.asyncDispose]();
    await this.#release();
  }

  /** Only the first caller gets the environments, and must stop them. */
  takeEnvironments(): Environments | undefined {
    const wasOwn = this.#isOwn;
    this.#isOwn = false;
    return wasOwn ? this.#environments : undefined;
  }

  /** Only the first caller gets the recording, and must close its stores. */
  takeRecording(): FirstRecording | undefined {
    const recording = this.#recording;
    this.#recording = undefined;
    this.#stores = undefined;
    return recording;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stores?.[Symbol.asyncDispose]();
    this.takeRecording();
    await this.takeEnvironments()?.[Symbol.asyncDispose]();
    await this.#release();
  }

  async #release(): Promise<void> {
    await this.#claim?.[Symbol.asyncDispose]();
    this.#claim = undefined;
  }
}

function secretsIn({ file }: Target, { backends = {} }: Options): readonly string[] {
  return secretsOf(file, serversIn(backends).flatMap(urlOf));
}
