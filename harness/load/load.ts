/**
 * Runs a load test:
 *
 * 1. Start the target, and learn from sample requests what an operation writes and calls.
 * 2. Send the traffic and inject the faults. Another thread watches tables and calls, and judges each finished part of
 * the history (a window).
 * 3. Wait until the service is idle, and retry a sample of the keys that got no final response.
 * 4. Judge the last windows, and decide the result.
 *
 * Steps 3 and 4 share one deadline. The report lists what was not checked in time.
 */

import { Failure, messageOf } from "../core/fail.ts";
import { warn } from "../core/warning.ts";
import type { Progress } from "../model/run/progress.ts";
import { redacted } from "../model/target/secrets.ts";
import { endedProcessOf } from "../service/running-target.ts";
import { conclude, type MeasuredLoad } from "./conclusion.ts";
import { type Deadline, TIME_IS_OVER } from "./deadline.ts";
import { injectFaults } from "./fault-schedule.ts";
import { followUpNotes, unacknowledgedGap } from "./follow-up-notes.ts";
import { type Findings, withoutOpenLosses } from "./judging/findings.ts";
import type { JudgeThread } from "./judging/judge-thread.ts";
import { showLiveLine, showTimeLeft } from "./live-line.ts";
import { runningLoad, startJudge, supervise } from "./load-parts.ts";
import { type LoadEnd, measuredLoad } from "./measured-load.ts";
import type { Measures } from "./metrics/load-metrics.ts";
import { watchOtherWork } from "./other-work.ts";
import { type LoadOptions, type ReadyTarget, readyTarget } from "./ready-target.ts";
import { blindLoadWarning } from "./remote/blind-load.ts";
import { isListed, keepUpWithList, listedEffects } from "./remote/listed-effects.ts";
import type { LoadReport } from "./report/load-report.ts";
import { countText } from "./report/load-words.ts";
import { Sender } from "./sender/sender.ts";
import { type ServiceEnd, waitForService } from "./service-end.ts";
import { untilIdle } from "./shapes/idle-service.ts";
import type { PacedLoad, RunningLoad } from "./shapes/running-load.ts";
import { runSearch } from "./shapes/search.ts";
import { runStages } from "./shapes/stages.ts";
import type { OperationMix } from "./traffic/operation-mix.ts";
import { Windows } from "./traffic/windows.ts";
import { unmeasuredLoad } from "./unmeasured-load.ts";
import { lastRules, watchRules, withRules } from "./watching/load-rules.ts";

/** Throws a `Failure` if the load cannot start. Later problems and Ctrl-C are recorded in the report instead. */
export function runLoad(mix: OperationMix, options: LoadOptions): Promise<LoadReport> {
  const names = mix.operations.map(({ name }) => name);
  return concluded(measure(mix, options), unmeasuredLoad(mix.target, names, options), options);
}

export async function concluded(
  measuring: Promise<MeasuredLoad>,
  unmeasured: MeasuredLoad,
  options: LoadOptions,
): Promise<LoadReport> {
  const measured = await measuring.catch((error: unknown) => {
    if (!options.signal.aborted || !isCausedByInterruption(error)) throw error;
    return unmeasured;
  });
  return conclude(measured, options.plan.thresholds);
}

async function measure(mix: OperationMix, options: LoadOptions): Promise<MeasuredLoad> {
  const { plan, directory, signal, deadline, progress } = options;
  await using ready = await unlessInterrupted(deadline, readyTarget(mix, options));
  const warning = blindLoadWarning(ready.measured.target, plan);
  if (warning !== undefined) warn(warning);
  using sender = new Sender(plan.timeoutMs);
  using patientSender = new Sender(ready.stage.timeoutMs);
  const stop = new AbortController();
  signal.throwIfAborted();
  signal.addEventListener("abort", () => stop.abort(INTERRUPTED));
  await using judge = startJudge(ready, options, stop);
  // The compact history format works only without a watcher of tables or calls, which reads each request while it is in
  // flight.
  const isShort = !plan.keepsAll && !ready.watch?.calls && !ready.watch?.tables.calibration;
  const windows = new Windows(ready.stage, ready.facts, directory, isShort, (window, span) => judge.add(window, span));
  const load = runningLoad(ready, options, { windows, sender, patientSender, stop });
  const usualMs = await unlessInterrupted(deadline, prepare(load, judge, ready, options));

  const announceEnd = (): void =>
    judge.announceEnd({ at: load.stage.now() + deadline.leftMs("judge") * 1000, isHurried: signal.aborted });
  void deadline.begun.then(() => {
    announceEnd();
    signal.addEventListener("abort", announceEnd);
  });
  const [{ lastMarker, stillDown, gap }] = await Promise.all([
    runTraffic(load, { stop, judge, usualMs, progress }),
    isListed(load.stage) && keepUpWithList(load),
  ]);
  const found = await lastFindings(load, judge, lastMarker, progress);
  const gaps = [gap, unacknowledgedGap(ready.followUps)].filter((one) => one !== null);
  const rules = await lastRules(load, gap !== null || stillDown !== null || stop.signal.reason !== DONE);
  const unseen = (await ready.stage.running.unseenEffects?.()) ?? [];
  const findings = withRules(gaps.reduce(withoutOpenLosses, { ...found, gaps: [...found.gaps, ...unseen] }), rules);
  const notes = [...(await followUpNotes(load)), ...(rules?.notes ?? [])];
  const end = endOf(ready, stop.signal.reason, signal);
  progress.step("stopping");
  return measuredLoad(load, ready, options, {
    ...end,
    findings,
    notes,
    stillDown: end.ending === "done" ? stillDown : null,
  });
}

interface Traffic extends Pick<Measures, "judge"> {
  readonly stop: AbortController;
  /** The latency of the idle service. */
  readonly usualMs: number;
  readonly progress: Progress;
}

/** Sends the traffic with its faults, and waits until the service is idle. */
export async function runTraffic(load: PacedLoad, { stop, judge, usualMs, progress }: Traffic): Promise<ServiceEnd> {
  using supervisor = supervise(load);
  watchRules(load).catch((error: unknown) => stop.abort(error));
  stop.signal.addEventListener("abort", load.endTraffic);
  const otherWork = watchOtherWork();
  const traffic = sendTraffic(load, usualMs, progress)
    .catch((error: unknown) => stop.abort(error))
    .finally(load.endTraffic);
  {
    using _ = showLiveLine(load, judge, progress, (lost) => stop.abort(new Failure("target-lost", lost)));
    await load.deadline.begun;
  }
  const end = await waitForService(load, { traffic, supervisor, usualMs, progress });
  load.meter.otherWork = otherWork();
  stop.abort(DONE);
  return end;
}

/** The abort reasons that stop the clients and are not errors. */
export const INTERRUPTED = Symbol("interrupted");
export const DONE = Symbol("done");

/**
 * Waits for work before the traffic, and throws an `AbortError` at the deadline. In this phase, only Ctrl-C sets a
 * deadline.
 */
export async function unlessInterrupted<Value>(deadline: Deadline, work: Promise<Value>): Promise<Value> {
  const result = await deadline.within("judge", work);
  if (result === TIME_IS_OVER) throw new DOMException("the load was interrupted", "AbortError");
  return result;
}

/** An aborted start fails in many ways. Only internal errors should still be thrown. */
function isCausedByInterruption(error: unknown): boolean {
  return error instanceof Failure || (error instanceof Error && error.name === "AbortError");
}

/** Resolves to the latency of the idle service. */
async function prepare(
  load: RunningLoad,
  judge: JudgeThread,
  ready: ReadyTarget,
  options: LoadOptions,
): Promise<number> {
  const { signal, metrics } = options;
  await judge.watching;
  const before = await untilIdle(load);
  signal.throwIfAborted();
  if (before.down !== null) {
    const found = load.signal.aborted ? messageOf(load.signal.reason) : `${before.down}, expected a success`;
    throw new Failure("not-ready", `${ready.facts.target}: ${redacted(found, load.stage.secrets)}`);
  }
  const operations = load.measured.operations.map(({ name }) => name);
  if (metrics !== undefined) metrics.measures = { meter: load.meter, operations, judge };
  await judge.begin(before.marker);
  signal.throwIfAborted();
  return before.latencyMs;
}

async function lastFindings(
  load: RunningLoad,
  judge: JudgeThread,
  lastMarker: string | null,
  progress: Progress,
): Promise<Findings> {
  const { windows, deadline, meter, stage } = load;
  await windows.closeAll();
  const listed = isListed(stage) ? await listedEffects(load, progress) : undefined;
  using _ = showTimeLeft(progress, deadline, "judge", () => {
    const [left, all] = [judge.progress.unjudged, windows.all].map(({ operations }) => countText(operations));
    return left === "0" ? "judging: looking for late effects" : `judging: ${left} of ${all} operations left`;
  });
  return await judge.finish(lastMarker, meter, listed);
}

async function sendTraffic(load: PacedLoad, usualMs: number, progress: Progress): Promise<void> {
  const { shape, startAt } = load.plan;
  if (shape.mode === "search") return runSearch(load, shape, usualMs);
  // Imports the closed loop only if it is needed, because its dependency autocannon is slow to load.
  const closed = shape.mode === "connections" ? await import("./shapes/closed-loop.ts") : null;
  if (startAt !== null) progress.step(`waiting until ${new Date(startAt).toISOString()}`);
  const from = load.stage.now() + (startAt === null ? 0 : (startAt - Date.now()) * 1000);
  if (shape.mode === "connections") return closed?.runClosedLoop(load, shape, from);
  const durationMs = shape.stages.reduce((sum, stage) => sum + stage.durationMs, 0);
  return injectFaults(load, { from, durationMs }, () => runStages(load, shape.stages, from).finally(load.endTraffic));
}

export function endOf({ stage }: Pick<ReadyTarget, "stage">, reason: unknown, interruption: AbortSignal): LoadEnd {
  if (reason === INTERRUPTED || (reason === DONE && interruption.aborted))
    return { ending: "interrupted", endingMessage: null };
  const lost = endedProcessOf(stage.running);
  if (lost !== null) return { ending: "target-lost", endingMessage: redacted(lost, stage.secrets) };
  if (reason === DONE) return { ending: "done", endingMessage: null };
  return { ending: "failed", endingMessage: redacted(messageOf(reason), stage.secrets) };
}
