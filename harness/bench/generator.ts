/**
 * Sends the requests of a schedule, each at its time, and records them like any other attempt. A latency lasts from the
 * moment at which the request should have started to the end of its answer.
 */
import type { Micros, Outcome } from "../model/target/operation.ts";
import type { Start } from "./key-holders.ts";
import { type LoadTarget, sendAndRecord } from "./load-target.ts";
import { type ClassMeasurement, measure, newHistogram } from "./measurements.ts";
import { loopClock, openLoop } from "./open-loop.ts";
import type { Sender } from "./sender/sender.ts";

export interface GeneratorOptions {
  readonly sender: Sender;
  /** With more requests in flight, the target does not keep up, and the load ends. */
  readonly inFlightMax: number;
  readonly signal: AbortSignal;
  readonly onStart: (index: number) => void;
}

export interface Generated {
  readonly started: number;
  /** How late requests were started, in microseconds. */
  readonly lateness: { readonly p50: Micros; readonly p99: Micros; readonly max: Micros };
  /** Because too many were in flight, or the bench was interrupted. */
  readonly notStarted: number;
  /** The load ended because too many requests were in flight. */
  readonly isOverrun: boolean;
  readonly mostInFlight: number;
  readonly inFlightHalfway: number;
  /**
   * The fewest in flight while the last tenth was started. After a short pause of the target this number is small
   * again; if the target falls behind, it stays large.
   */
  readonly inFlightAtEnd: number;
}

/** The end of a load begins here. */
const LAST_SHARE = 0.9;

export async function generate(
  starts: readonly Start[],
  targets: readonly LoadTarget[],
  options: GeneratorOptions,
): Promise<Generated> {
  const [first] = targets;
  if (first === undefined) throw new Error("a load needs a target");
  const { now } = first.stage;
  const lateness = newHistogram();
  const pending = new Set<Promise<void>>();
  const holdersInFlight = new Set<string>();
  const began = now();
  let failure: { readonly error: unknown } | null = null;
  let started = 0;
  let mostInFlight = 0;
  let isOverrun = false;
  let inFlightHalfway = 0;
  let inFlightAtEnd = options.inFlightMax;
  await openLoop(
    starts.map(({ at }) => began + at),
    loopClock(now),
    (index, late) => {
      const start = starts[index];
      const target = targets[start?.target ?? -1];
      if (start === undefined || target === undefined) throw new Error("every start has a target");
      isOverrun = pending.size >= options.inFlightMax;
      if (failure !== null || options.signal.aborted || isOverrun) return false;
      lateness.recordValue(Math.max(1, Math.round(late)));
      options.onStart(index);
      const sending = send(target, start, began + start.at, { sender: options.sender, holdersInFlight })
        .catch((error: unknown) => {
          failure ??= { error };
        })
        .finally(() => pending.delete(sending));
      pending.add(sending);
      started += 1;
      mostInFlight = Math.max(mostInFlight, pending.size);
      if (started === Math.floor(starts.length / 2)) inFlightHalfway = pending.size;
      if (started > starts.length * LAST_SHARE) inFlightAtEnd = Math.min(inFlightAtEnd, pending.size);
      return true;
    },
  );
  await Promise.all(pending);
  // For example, the history cannot be written any more.
  if (failure !== null) throw (failure as { error: unknown }).error;
  return {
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
  /** Key holders without an answer so far. */
  readonly holdersInFlight: Set<string>;
}

/** `intended`: when the request should have started. */
async function send(target: LoadTarget, { request, holder }: Start, intended: Micros, sending: Sending): Promise<void> {
  const { sender, holdersInFlight } = sending;
  const { stage, traffic, measurements } = target;
  if (request === null) {
    if (holder === null) return;
    holdersInFlight.add(holder);
    await sendAndRecord(target, traffic.holder(holder), sender);
    holdersInFlight.delete(holder);
    return;
  }
  const measurement = measurements.get(request.class);
  if (measurement === undefined) throw new Error(`the schedule contains ${request.class}, which is not measured`);
  const isCounted = request.block >= 0;
  const plan = traffic.plan(request.class, stage.now(), holder);
  if (plan === null) {
    if (isCounted) measurement.impossible += 1;
    return;
  }
  const wasHeld = holder !== null && holdersInFlight.has(holder);
  const { outcome, at } = await sendAndRecord(target, traffic.build(plan), sender);
  const belongs = traffic.belongs(request.class, outcome);
  if (request.class === "first-use" && belongs) traffic.remember(plan, at);
  // The client of a cut connection has no answer, as if it had waited until its time limit.
  const latency = outcome.kind === "responded" ? at - intended : Math.max(at - intended, stage.timeoutMs * 1000);
  const hasWaitedForHolder = wasHeld && !holdersInFlight.has(holder);
  const foundKeyFree = holder !== null && !hasWaitedForHolder;
  if (isCounted) count(measurement, request.block, latency, { outcome, belongs, foundKeyFree });
}

interface Result {
  readonly outcome: Outcome;
  /** It is what the class is about. */
  readonly belongs: boolean;
  /** A conflict that came too late for its holder, and did not wait for it either. */
  readonly foundKeyFree: boolean;
}

/**
 * Refused requests and those without an answer are samples, too. Without them, the worst latencies would be missing.
 */
function count(measurement: ClassMeasurement, block: number, latency: Micros, result: Result): void {
  const { outcome, belongs, foundKeyFree } = result;
  if (outcome.kind !== "responded") measurement.unanswered += 1;
  else if (!belongs) {
    measurement.strayed.set(outcome.status, (measurement.strayed.get(outcome.status) ?? 0) + 1);
    if (foundKeyFree) {
      measurement.unmeasured += 1;
      return;
    }
  }
  measure(measurement, block, latency);
}
