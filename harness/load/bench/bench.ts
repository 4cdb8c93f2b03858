/**
 * Runs a bench:
 *
 * 1. Start the environment of each target.
 * 2. Send single requests to measure the database work and the storage that a key costs.
 * 3. Measure the capacity, and send the load to all targets at the same time.
 * 4. With `--expired`, measure each target's cleanup of expired keys.
 * 5. Read the effects, and stop everything.
 * 6. Judge the recorded histories, and build the report.
 */

import { join } from "node:path";
import { asFailure, Failure, messageOf } from "../../core/fail.ts";
import { readHistory } from "../../history/read-history.ts";
import type { Ending } from "../../model/run/event.ts";
import type { Invariant } from "../../model/run/invariant.ts";
import { redacted } from "../../model/target/secrets.ts";
import type { Target } from "../../model/target/target.ts";
import { judge } from "../../operations/judge/judge.ts";
import { readGroundTruth } from "../../operations/run/last-reading.ts";
import { unlessOverdue } from "../../operations/run/wind-down.ts";
import { endedProcessOf } from "../../service/running-target.ts";
import { allowanceOf } from "../remote/allowance.ts";
import { Sender } from "../sender/sender.ts";
import { type BenchOptions, inFlightMaxOf, type LoadOptions } from "./bench-options.ts";
import { finishedReport, judgedBy, type MeasuredTarget } from "./finished-report.ts";
import { generate } from "./generator.ts";
import { ignoresKey } from "./hidden-duplicates.ts";
import { withKeyHolders } from "./key-holders.ts";
import { measuredOperationOf } from "./measured-operation.ts";
import type { BenchReport } from "./report/bench-report.ts";
import { classesOf, type Loaded, plannedTimesOf, type SendRound, underLoad } from "./rounds.ts";
import { scheduleOf } from "./schedule.ts";
import { TargetBench } from "./target-bench.ts";

const PROGRESS_MS = 2_000;
/** The statuses of a service that does not have a route. */
const NO_ROUTE = [404, 405];

/** Throws a `Failure` if the bench ends before the load begins. Later errors are recorded in the histories. */
export async function bench(
  targets: readonly Target[],
  invariants: readonly Invariant[],
  options: BenchOptions,
): Promise<BenchReport> {
  const { signal, against } = options;
  const operations = targets.map((target) => measuredOperationOf(target, options.choices));
  checkNames(targets);
  const { rate, durationMs: givenMs } = options.load;
  // Validates the schedule early, so that too few requests are reported before a target starts.
  if (rate !== null && givenMs !== null)
    scheduleOf(classesOf(operations.map((operation) => ({ operation }))), {
      ...options.load,
      rate,
      durationMs: givenMs,
    });
  const startedAt = new Date();
  const began = performance.now();
  const now = (): number => Math.round((performance.now() - began) * 1000);
  const benches: TargetBench[] = [];
  let loaded: Loaded | null = null;
  try {
    const openAll = async (): Promise<void> => {
      for (const operation of operations)
        benches.push(await TargetBench.open(operation, operations.length > 1, now, options));
      for (const one of benches) {
        await unlessOverdue(one.measureSingles(options), signal);
        signal.throwIfAborted();
      }
    };
    await (against?.openBranch(openAll) ?? openAll());
    const base = await against?.openBase((target) => openBase(target, now, options));
    if (base) benches.push(base);
    loaded = await underLoad(benches, senderTo(benches, options), options);
    // Measures the targets one after another, because one target's cleanup slows down every database on this machine.
    for (const one of lossIn(benches) === null && !signal.aborted ? benches : []) {
      await unlessOverdue(one.measureFoundRecords(), signal);
      await unlessOverdue(one.measureCleanup(loaded.load, options), signal);
    }
    options.progress.step("waiting until the service stops writing");
    for (const { stage } of benches) await unlessOverdue(readGroundTruth(stage), signal);
    const lost = lossIn(benches);
    const ending: Ending = lost === null ? "done" : "target-lost";
    if (loaded.generated.notStarted > 0) for (const one of benches) checkAllowance(one);
    for (const one of benches) one.end(signal.aborted ? "interrupted" : ending, lost);
  } catch (error) {
    if (loaded === null) throw error;
    const ending = signal.aborted ? "interrupted" : "failed";
    for (const one of benches) one.end(ending, redacted(messageOf(error), one.stage.secrets));
  } finally {
    options.progress.step("stopping the environment");
    await Promise.all(benches.map((one) => one[Symbol.asyncDispose]()));
  }
  options.progress.step("judging");
  const measured: MeasuredTarget[] = [];
  for (const {
    operation,
    measurements,
    exactCosts,
    priced,
    storage,
    cleanup,
    caveats,
    history,
    remoteFacts,
  } of benches) {
    const shown = (doing: string) => (share: number) =>
      options.progress.computing?.(`${doing} the history of ${operation.target.file.name}`, share);
    const recorded = await readHistory(join(options.directory, history), shown("reading"));
    const judgement = judge(recorded, invariants, shown("judging"));
    const judged = {
      ...judgedBy(judgement, operation, options),
      ...remoteFacts,
      history,
      check: options.checkCommand(history),
    };
    const found = { operation, measurements, exactCosts, priced, storage, cleanup, caveats, judged };
    measured.push({ ...found, ignoresKey: ignoresKey(judgement, operation.target) });
  }
  const durationMs = Math.round(now() / 1000);
  return finishedReport([{ ...loaded, targets: measured }], { ...options, startedAt, durationMs });
}

/** Returns null if the base does not have the operation. */
async function openBase(target: Target, now: () => number, options: BenchOptions): Promise<TargetBench | null> {
  const base = await TargetBench.open(measuredOperationOf(target, options.choices), true, now, options);
  try {
    await unlessOverdue(base.measureSingles(options), options.signal);
    options.signal.throwIfAborted();
    return base;
  } catch (error) {
    await base[Symbol.asyncDispose]();
    const { refusal, isOfSetup } = asFailure(error);
    if (!isOfSetup && NO_ROUTE.includes(refusal?.status ?? 0)) return null;
    throw error;
  }
}

export function checkNames(targets: readonly Target[]): void {
  const names = targets.map(({ file }) => file.name);
  const repeated = names.find((name, index) => names.indexOf(name) !== index);
  if (repeated !== undefined) {
    throw new Failure("usage", `expected a different name for each target, found two with the name ${repeated}`);
  }
}

/** Throws if a request limit has cut the schedule short, because such a bench must not pass. */
function checkAllowance({ stage }: TargetBench): void {
  const allowance = allowanceOf(stage.target);
  if (allowance?.isBlocked)
    throw new Failure(
      "not-ready",
      "the service responds with 429 for over a minute: wait until its limit is renewed, and name it, such as --rate-limit 1000/h",
    );
  if (allowance?.left === 0)
    throw new Failure(
      "usage",
      "the bench reached its bound of requests before its end: name the --rate-limit, or raise --max-objects",
    );
}

/** Describes the process of a target or of its environment that has ended. Null if all are running. */
function lossIn(benches: readonly TargetBench[]): string | null {
  for (const { stage } of benches) {
    const ended = endedProcessOf(stage.running);
    if (ended !== null) return ended;
  }
  return null;
}

/**
 * Returns the function that sends one round of the load. If a target's process exits, the round stops but keeps its
 * measurements.
 */
export function senderTo(benches: readonly TargetBench[], { signal, progress, timeoutMs }: LoadOptions): SendRound {
  const slowMs = benches.map(({ operation }) => (operation.classes.includes("conflict") ? operation.slowMs : null));
  let round = 0;
  return async (schedule, load) => {
    const starts = withKeyHolders(schedule, slowMs, round++);
    for (const [index, { loadTarget }] of benches.entries())
      await loadTarget.traffic.prepareHolders(
        starts.flatMap(({ target, request, holder }) => (target === index && request === null ? (holder ?? []) : [])),
      );
    const lastMs = (starts.at(-1)?.at ?? 0) / 1000;
    let shownAtMs = -PROGRESS_MS;
    const loss = new AbortController();
    const onStart = (index: number): void => {
      const atMs = (starts[index]?.at ?? 0) / 1000;
      if (atMs - shownAtMs < PROGRESS_MS) return;
      shownAtMs = atMs;
      if (lossIn(benches) !== null) loss.abort();
      const secondsLeft = Math.ceil((lastMs - atMs) / 1000);
      progress.scenario(index + 1, starts.length, `requests at ${load.rate} a second, ${secondsLeft} s left`);
    };
    using sender = new Sender(timeoutMs);
    const generated = await generate(
      starts,
      benches.map(({ loadTarget }) => loadTarget),
      { sender, inFlightMax: inFlightMaxOf(load), signal: AbortSignal.any([signal, loss.signal]), onStart },
    );
    const measured = starts.slice(0, generated.started).filter(({ request }) => request !== null && request.block >= 0);
    const planned = plannedTimesOf(benches, measured, generated);
    return { generated, planned, isCut: lossIn(benches) !== null };
  };
}
