/**
 * Runs a load that has no given rate. Finds the highest rate that the service sustains, overloads it, and checks that
 * it recovers.
 */
import { injectFaults } from "../fault-schedule.ts";
import { RecoveryWatch } from "../figures/recovery-watch.ts";
import type { Shape } from "../load-plan.ts";
import { latencyLimitOf } from "../thresholds.ts";
import { IDLE_WITHIN_MS, untilIdle } from "./idle-service.ts";
import { type OpenStep, runOpenStep } from "./open-step.ts";
import { highestRate, type Trial } from "./rate-search.ts";
import { isTrafficOver, type PacedLoad } from "./running-load.ts";
import { inFlightMax, resultOf, steadyMs, trialMs } from "./trial.ts";

const OVERLOAD = { factor: 2, msMin: 6_000, timeouts: 3 };
const RECOVERY_SHARE = 1 / 4;
/** The traffic goes on for this long after the recovery, so that the charts have a whole point that shows it. */
const RECOVERED_MS = 2_000;
const FAULTS = { share: 1 / 2, durationMs: 60_000 };

/** `usualMs`: the latency of the idle service. */
export async function runSearch(
  load: PacedLoad,
  shape: Extract<Shape, { mode: "search" }>,
  usualMs: number,
): Promise<void> {
  const { stage, meter, plan, clients, signal } = load;
  const flat = (kind: OpenStep["kind"], rate: number, durationMs: number): OpenStep => ({
    kind,
    from: stage.now(),
    durationMs,
    rates: [rate, rate],
  });
  const operationMs = (): number => clients.usualMs ?? usualMs;
  const endAt = stage.now() + (shape.budgetMs ?? Infinity) * 1000;
  const trial: Trial = async (rate, kind) => {
    const durationMs = trialMs(rate, kind, operationMs(), shape.durationMs);
    meter.isOverBudget = stage.now() + durationMs * 1000 > endAt;
    if (meter.isOverBudget) return "unknown";
    const limit = inFlightMax(rate, operationMs(), plan.thresholds);
    let isOverrun = false;
    const isOver = (): boolean => (isOverrun ||= meter.inFlight > limit);
    const step = await runOpenStep(load, { ...flat(kind === "confirm" ? kind : "search", rate, durationMs), isOver });
    step.isOverrun = isOverrun;
    await clients.settled();
    if (isTrafficOver(load)) return "unknown";
    const result = resultOf(step, plan.thresholds);
    if (result !== "held" && (await untilIdle(load, usualMs)).down !== null) return "unknown";
    await load.afterRate?.(rate);
    return result;
  };
  const rate = await highestRate(trial, clients.usualMs);
  if (rate === null || signal.aborted) return;
  if (load.faults.length > 0) {
    const step = flat("faults", rate * FAULTS.share, FAULTS.durationMs);
    await injectFaults(load, step, () => runOpenStep(load, step));
    await untilIdle(load, usualMs);
  }
  if (!signal.aborted) await load.beforeOverload?.();
  if (signal.aborted) return;
  const overloadMs = Math.max(OVERLOAD.msMin, OVERLOAD.timeouts * plan.timeoutMs, steadyMs(operationMs()));
  const { from, until } = await runOpenStep(load, flat("overload", rate * OVERLOAD.factor, overloadMs));
  if (signal.aborted) return;
  const watch = new RecoveryWatch(until, latencyLimitOf(plan.thresholds));
  meter.recovery = watch;
  const isOver = (): boolean =>
    (stage.now() - until) / 1000 >= (watch.recoveredAfterMs(stage.now()) ?? Infinity) + RECOVERED_MS;
  await runOpenStep(load, { ...flat("recovery", rate * RECOVERY_SHARE, IDLE_WITHIN_MS), isOver });
  const recoveryMs = watch.recoveredAfterMs(stage.now());
  load.disruptions.push({
    id: "overload",
    label: `overload at ${OVERLOAD.factor} times the held rate`,
    atMs: Math.round((from - meter.began) / 1000),
    untilMs: Math.round((until - meter.began) / 1000),
    recovery: recoveryMs !== null ? "recovered" : signal.aborted ? "unknown" : "not-recovered",
    recoveryMs,
  });
}
