/**
 * Sends the requests of a schedule, each at its time, and records them like any other attempt. A latency lasts from the
 * planned start of a request to the end of its response.
 */

import { isShed } from "../../model/run/shed-load.ts";
import type { Micros, Outcome } from "../../model/target/operation.ts";
import { unlessOverdue } from "../../operations/run/wind-down.ts";
import { newHistogram } from "../figures/histogram.ts";
import { type Allowance, allowanceOf, isThrottled } from "../remote/allowance.ts";
import type { Sender } from "../sender/sender.ts";
import { loopClock, openLoop } from "../shapes/open-loop.ts";
import type { Start } from "./key-holders.ts";
import { limitedLoop, type Turn } from "./limited-loop.ts";
import { type LoadTarget, sendAndRecord } from "./load-target.ts";
import { type ClassMeasurement, measure } from "./measurements.ts";

export interface GeneratorOptions {
  readonly sender: Sender;
  /** The load stops at this many requests in flight, because the target is not keeping up. */
  readonly inFlightMax: number;
  readonly signal: AbortSignal;
  readonly allowance?: Allowance | undefined;
  readonly onStart: (index: number) => void;
}

export interface Generated {
  /** The start time of the load. The times in the schedule are relative to it. */
  readonly began: Micros;
  readonly started: number;
  /** How late requests were started, in microseconds. */
  readonly lateness: { readonly p50: Micros; readonly p99: Micros; readonly max: Micros };
  /** Requests that were never sent, because too many were in flight or the bench was interrupted. */
  readonly notStarted: number;
  /** True if the load stopped because too many requests were in flight. */
  readonly isOverrun: boolean;
  readonly mostInFlight: number;
  readonly inFlightHalfway: number;
  /**
   * The lowest number of requests in flight during the last tenth of the load. It is small after a short pause of the
   * target, and stays large if the target falls behind.
   */
  readonly inFlightAtEnd: number;
}

/** `inFlightAtEnd` is measured after this share of the requests. */
const LAST_SHARE = 0.9;

export async function generate(
  starts: readonly Start[],
  targets: readonly LoadTarget[],
  options: GeneratorOptions,
): Promise<Generated> {
  const [first] = targets;
  if (first === undefined) throw new Error("a load needs a target");
  const sending: Sending = { sender: options.sender, holdersInFlight: new Set(), shedHolders: new Set() };
  return generateWith(
    starts,
    first.stage,
    { ...options, allowance: allowanceOf(first.stage.target) },
    (start, intended, turn) => {
      const target = targets[start.target];
      if (target === undefined) throw new Error("every start has a target");
      return send(target, start, intended, sending, turn);
    },
  );
}

/** `sendOne` gets the time at which the request should have started. */
export async function generateWith<Planned extends Pick<Start, "at">>(
  starts: readonly Planned[],
  { now, signal }: Pick<LoadTarget["stage"], "now" | "signal">,
  options: Omit<GeneratorOptions, "sender">,
  sendOne: (start: Planned, intended: Micros, turn?: Turn) => Promise<void>,
): Promise<Generated> {
  const lateness = newHistogram();
  const pending = new Set<Promise<void>>();
  const began = now();
  let failure: { readonly error: unknown } | null = null;
  let started = 0;
  let mostInFlight = 0;
  let isOverrun = false;
  let inFlightHalfway = 0;
  let inFlightAtEnd = options.inFlightMax;
  const begin = (index: number, late: Micros, turn?: Turn): boolean => {
    const start = starts[index];
    if (start === undefined) throw new Error("every time has a start");
    isOverrun = pending.size >= options.inFlightMax;
    if (failure !== null || options.signal.aborted || isOverrun) return false;
    lateness.recordValue(Math.max(1, Math.round(late)));
    options.onStart(index);
    const request = sendOne(start, began + start.at, turn)
      .catch((error: unknown) => {
        failure ??= { error };
      })
      .finally(() => pending.delete(request));
    pending.add(request);
    started += 1;
    mostInFlight = Math.max(mostInFlight, pending.size);
    if (started === Math.floor(starts.length / 2)) inFlightHalfway = pending.size;
    if (started > starts.length * LAST_SHARE) inFlightAtEnd = Math.min(inFlightAtEnd, pending.size);
    return true;
  };
  const [times, { allowance }] = [starts.map(({ at }) => began + at), options];
  await (allowance
    ? limitedLoop(times, { allowance, now, signal: options.signal }, begin)
    : openLoop(times, loopClock(now), begin));
  await unlessOverdue(Promise.all(pending), signal);
  // Rethrows the first error of a request, for example when the history can no longer be written.
  if (failure !== null) throw (failure as { error: unknown }).error;
  return {
    began,
    started,
    lateness: {
      p50: lateness.getValueAtPercentile(50),
      p99: lateness.getValueAtPercentile(99),
      max: lateness.maxValue,
    },
    notStarted: starts.length - started,
    isOverrun,
    mostInFlight,
    inFlightHalfway,
    inFlightAtEnd,
  };
}

interface Sending {
  readonly sender: Sender;
  /** The slow requests that hold a key for a concurrent duplicate, and have no response yet. */
  readonly holdersInFlight: Set<string>;
  /**
   * The slow requests that the target rejected under load. Their duplicates are not sent, because the key is free and
   * no conflict would occur.
   */
  readonly shedHolders: Set<string>;
}

/** `intended`: when the request should have started. */
async function send(
  target: LoadTarget,
  { request, holder }: Start,
  intended: Micros,
  sending: Sending,
  turn?: Turn,
): Promise<void> {
  const { sender, holdersInFlight, shedHolders } = sending;
  const { stage, traffic, measurements } = target;
  if (request === null) {
    if (holder === null) return;
    holdersInFlight.add(holder);
    const { outcome } = await sendAndRecord(target, traffic.holder(holder), sender, turn?.ticket);
    if (isShed(outcome)) shedHolders.add(holder);
    holdersInFlight.delete(holder);
    return;
  }
  const measurement = measurements.get(request.class);
  if (measurement === undefined) throw new Error(`the schedule contains ${request.class}, which is not measured`);
  const isCounted = request.block >= 0;
  const plan = holder !== null && shedHolders.has(holder) ? null : traffic.plan(request.class, stage.now(), holder);
  if (plan === null) {
    if (isCounted) measurement.impossible += 1;
    return;
  }
  const wasHeld = holder !== null && holdersInFlight.has(holder);
  const { outcome, at: endedAt } = await sendAndRecord(target, traffic.build(plan), sender, turn?.ticket);
  const belongs = traffic.belongs(request.class, outcome);
  if (request.class === "first-use" && belongs) traffic.remember(plan, endedAt);
  if (plan.key === null && belongs) traffic.expect(plan);
  if (turn && !belongs && isThrottled(outcome)) {
    if (isCounted) measurement.throttled += 1;
    return;
  }
  const at = endedAt - (turn?.heldMicros ?? 0);
  // A cut connection gives the client no response, so it counts like a timeout.
  const latency = outcome.kind === "responded" ? at - intended : Math.max(at - intended, stage.timeoutMs * 1000);
  const hasWaitedForHolder = wasHeld && !holdersInFlight.has(holder);
  const foundKeyFree = holder !== null && !hasWaitedForHolder;
  if (isCounted) countResult(measurement, request.block, { outcome, intended, at, latency, belongs, foundKeyFree });
}

interface Result {
  readonly outcome: Outcome;
  readonly intended: Micros;
  /** When the outcome was known. */
  readonly at: Micros;
  readonly latency: Micros;
  /** True if the response is the expected one for the request's class, such as a replay. */
  readonly belongs: boolean;
  /** True for a conflict request that was not in flight when its key holder finished. */
  readonly foundKeyFree: boolean;
}

/**
 * Records one result. Refusals and timeouts count as latency samples, because dropping them would hide the worst
 * latencies.
 */
export function countResult(measurement: ClassMeasurement, block: number, result: Result): void {
  const { outcome, intended, at, latency, belongs, foundKeyFree } = result;
  // An expected 429 or 503 does not count as load shedding, because a contract may use these statuses for conflicts.
  const wasShed = !belongs && isShed(outcome);
  if (wasShed) measurement.shedAt.push(at);
  if (outcome.kind !== "responded") {
    measurement.unanswered += 1;
    if (wasShed) measurement.timedOut += 1;
  } else if (belongs) measurement.servedAt.push(at);
  else {
    measurement.strayed.set(outcome.status, (measurement.strayed.get(outcome.status) ?? 0) + 1);
    if (foundKeyFree && !wasShed) {
      measurement.unmeasured += 1;
      return;
    }
  }
  measure(measurement, block, intended, latency);
}
