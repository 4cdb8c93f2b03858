/** One step of an open loop: it starts each operation at its time, however many are still in flight. */

import { setTimeout as sleep } from "node:timers/promises";
import type { Micros } from "../../model/target/operation.ts";
import type { StepTally } from "../figures/step-tally.ts";
import type { LoadStep } from "../report/load-report.ts";
import { openLoop } from "./open-loop.ts";
import { isTrafficOver, type PacedLoad } from "./running-load.ts";
import { StartClock, tickMsOf } from "./start-clock.ts";

/** Limits the requests in flight. Each needs a connection, and a process has a limited number of files and ports. */
const IN_FLIGHT_MAX = 15_000;
/**
 * Skips an operation whose start is overdue by more than this and `--lateness`, so that an overloaded generator still
 * ends on time.
 */
const LATE_MICROS_MAX = 1_000_000;
/** The precision of timers. If a start is later than its tick plus this, the delay counts as latency. */
const TIMER_MICROS = 1_000;
/** At a very low rate, the loop still checks this often whether it must end. */
const SLEEP_MS_MAX = 200;

export interface OpenStep {
  readonly kind: LoadStep["kind"];
  readonly from: Micros;
  readonly durationMs: number;
  /** Operations per second of all shards, at the start and at the end of the step. */
  readonly rates: readonly [number, number];
  /** Ends the step early. */
  readonly isOver?: () => boolean;
}

/** Resolves at the end of the step. Its last operations may still be in flight. */
export async function runOpenStep(load: PacedLoad, planned: OpenStep): Promise<StepTally> {
  const { stage, meter, clients, transport, plan } = load;
  const step = meter.begin(planned.kind, planned.from, planned.durationMs);
  const isOver = (): boolean => isTrafficOver(load) || (planned.isOver?.() ?? false);
  let isPause = false;
  function* times(): Generator<Micros> {
    let last = step.from;
    const due = dueTimes(load, planned);
    for (let next = due.next(); last < step.until; next = due.next()) {
      const time = next.done ? step.until : next.value;
      isPause = true;
      for (last += SLEEP_MS_MAX * 1000; last < time; last += SLEEP_MS_MAX * 1000) yield last;
      isPause = next.done === true;
      last = time;
      yield time;
    }
  }
  const perSecond = Math.max(...planned.rates) / plan.shard.count;
  const clock = new StartClock(stage.now, () => tickMsOf(meter.inFlight, perSecond, plan.lateMicrosMax));
  await openLoop(times(), clock, (_, late) => {
    if (isOver()) return false;
    if (isPause) return true;
    const now = stage.now();
    step.countLateness(late);
    if (late > Math.max(LATE_MICROS_MAX, plan.lateMicrosMax) || meter.inFlight >= IN_FLIGHT_MAX)
      meter.countNotStarted(step, now - late);
    else clients.start(step, transport, late > clock.tickMs * 1000 + TIMER_MICROS ? now - late : now);
    return true;
  });
  step.until = Math.max(step.from, Math.min(step.until, stage.now()));
  return step;
}

/** The scheduled start times of this shard. With a constant pace, the shards take turns. */
function* dueTimes(
  { plan, random }: PacedLoad,
  { from, durationMs, rates: [first, last] }: OpenStep,
): Generator<Micros> {
  const { pace, shard } = plan;
  const seconds = durationMs / 1000;
  const count = ((first + last) / 2) * seconds;
  const slope = (last - first) / seconds;
  const gap = (): number => shard.count * (pace === "constant" ? 1 : -Math.log(1 - random.next()));
  for (let position = pace === "constant" ? shard.index - 1 : gap(); position < count; position += gap()) {
    // The time at which `first * t + slope * t² / 2` operations have started, in a form that allows a slope of zero.
    const second = position === 0 ? 0 : (2 * position) / (first + Math.sqrt(first ** 2 + 2 * slope * position));
    yield from + Math.round(second * 1_000_000);
  }
}

/** Resolves at this time, or when the load is to end. */
export async function sleepUntil({ stage, signal }: Pick<PacedLoad, "stage" | "signal">, time: Micros): Promise<void> {
  const ms = (time - stage.now()) / 1000;
  if (ms > 0) await sleep(ms, undefined, { signal }).catch(() => undefined);
}
