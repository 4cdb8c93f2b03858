/** The short form of a bench: it measures only the latency that a new key adds, and writes no report. */

import { randomInt } from "node:crypto";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TIMEOUT_MS } from "../../model/run/load.ts";
import type { Target } from "../../model/target/target.ts";
import type { Backends } from "../../service/backend.ts";
import { BUSY_SHARE } from "../report/measurement.ts";
import { senderTo } from "./bench.ts";
import type { LoadOptions } from "./bench-options.ts";
import { classReportOf } from "./class-report.ts";
import { measuredOperationOf } from "./measured-operation.ts";
import { timeRange } from "./report/answer.ts";
import { containsZero } from "./report/key-cost.ts";
import { underLoad } from "./rounds.ts";
import { TargetBench } from "./target-bench.ts";

/** This load gives 100 samples of each request class, as the first round of a full bench does. */
const LOAD = { rate: 125, durationMs: 1_600, pace: "constant" } as const;
const CLASSES = ["baseline", "first-use"] as const;

/** Returns a sentence with the difference of the medians. Throws unless each request got its expected response. */
export async function quickBench(target: Target, backends: Partial<Backends>, signal: AbortSignal): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-bench-"));
  return measure(withOneReplica(target), {
    load: { ...LOAD, seed: randomInt(2 ** 31) },
    choices: { again: false },
    thresholds: [],
    timeoutMs: TIMEOUT_MS,
    progress: { step() {}, scenario() {} },
    backends,
    directory,
    signal,
  }).finally(() => rm(directory, { recursive: true, force: true }));
}

/** Also turns the store proxy off, so that the bench starts no extra replica to count statements. */
function withOneReplica(target: Target): Target {
  const { file } = target;
  return file.start
    ? { ...target, file: { ...file, start: { ...file.start, replicas: 1, storeProxy: false } } }
    : target;
}

async function measure(target: Target, options: LoadOptions): Promise<string> {
  const operation = { ...measuredOperationOf(target, options.choices), classes: CLASSES };
  await using one = await TargetBench.open(operation, false, () => Math.round(performance.now() * 1000), options);
  const { blocks, generated, otherWork } = await underLoad([one], senderTo([one], options), options);
  options.signal.throwIfAborted();
  const classes = CLASSES.map((name) => classReportOf(name, one, blocks, options.load.seed));
  const added = classes[1]?.figures[0]?.difference;
  if (!added || generated.notStarted > 0 || classes.some((own) => own.strayed + own.unanswered > 0))
    throw new Error("some requests failed");
  const time = containsZero(added) ? "no measurable time" : timeRange([added.value]);
  const busy = otherWork >= BUSY_SHARE ? "; the machine was busy" : "";
  return `A new key adds ${time} to the median latency (95 % interval ${timeRange([added.low, added.high])}${busy}).`;
}
