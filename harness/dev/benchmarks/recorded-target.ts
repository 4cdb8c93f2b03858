/** Wraps a benchmark server so that every request to it is recorded in a history, as `idemproof bench` does. */

import { createReadStream } from "node:fs";
import { createInterface } from "node:readline";
import { Journal } from "../../history/journal.ts";
import type { LoadTarget } from "../../load/bench/load-target.ts";
import { measuredOperationOf } from "../../load/bench/measured-operation.ts";
import { newMeasurement } from "../../load/bench/measurements.ts";
import { Traffic } from "../../load/bench/traffic.ts";
import { HISTORY_FORMAT } from "../../model/run/event.ts";
import { newRunId } from "../../model/run/run-id.ts";
import { BENCH_SCENARIO } from "../../model/run/scenario.ts";
import { secretsOf } from "../../model/target/secrets.ts";
import { runFactsOf } from "../../operations/run/run-facts.ts";
import { openStage } from "../../operations/run/stage.ts";
import { Environment } from "../../service/environment.ts";
import { STORES } from "../../service/stores/list.ts";
import type { LoadServer } from "./load-servers.ts";

const SEED = 1;

export class RecordedTarget implements AsyncDisposable {
  readonly loadTarget: LoadTarget;
  readonly #path: string;

  private constructor(loadTarget: LoadTarget, path: string) {
    this.loadTarget = loadTarget;
    this.#path = path;
  }

  static async open(server: LoadServer, path: string, timeoutMs: number): Promise<RecordedTarget> {
    const operation = measuredOperationOf(server.target, { again: false });
    const { target } = operation;
    const secrets = secretsOf(target.file);
    const { signal } = new AbortController();
    const environment = await Environment.open(target, {
      stores: STORES,
      stage: "calm",
      usesLinks: false,
      logs: "",
      secrets,
      signal,
      onStep: () => undefined,
    });
    const began = performance.now();
    const stage = openStage({
      name: "calm",
      runId: newRunId(),
      target,
      running: environment.target,
      journal: new Journal(path),
      secrets,
      now: () => Math.round((performance.now() - began) * 1000),
      signal,
      timeoutMs,
    });
    const traffic = new Traffic(operation, stage, { keyed: [0], baseline: [] }, SEED);
    const loadTarget = { stage, traffic, measurements: new Map([["first-use", newMeasurement()] as const]) };
    const run = runFactsOf(stage, { seed: SEED, version: "0.0.0", command: "npm run bench:load" });
    stage.journal.record({ type: "run", format: HISTORY_FORMAT, at: stage.now(), run });
    stage.journal.record({
      type: "scenario",
      at: stage.now(),
      id: BENCH_SCENARIO,
      state: "started",
      title: "Load",
      requirement: "Every attempt is recorded",
      exercises: [],
    });
    return new RecordedTarget(loadTarget, path);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const { journal, now } = this.loadTarget.stage;
    journal.record({ type: "scenario", at: now(), id: BENCH_SCENARIO, state: "finished" });
    journal.record({ type: "ended", at: now(), ending: "done", message: null });
    await journal[Symbol.asyncDispose]();
  }

  /** How many attempts and how many outcomes the history contains. Call it after closing. */
  async recorded(): Promise<{ readonly invoked: number; readonly completed: number }> {
    const counts = { invoked: 0, completed: 0 };
    for await (const line of createInterface({ input: createReadStream(this.#path) })) {
      const { type } = JSON.parse(line) as { readonly type: string };
      if (type === "invoked" || type === "completed") counts[type] += 1;
    }
    return counts;
  }
}
