/** Drops promises about keys and replays when the client sends no key and the service reads none. */
import type { Observation } from "../../operations/detect/promises/observation.ts";
import type { TriedOperation } from "./tried-operation.ts";

/** Keeps only harm that needs no promise, and the other statuses that a repeat may get. */
export function withoutKeyPromises(tried: TriedOperation): TriedOperation {
  return { ...tried, observations: tried.observations.filter(needsNoKey) };
}

/** Turns refused repeats into notes. They are not defects, because a service without keys may refuse a repeat. */
export function refusedRepeatNotes({ line, observations }: TriedOperation): readonly string[] {
  return observations.flatMap(({ refusedRetry }) => (refusedRetry === undefined ? [] : `${line}: ${refusedRetry}`));
}

function needsNoKey({ promise, value, actual, refusedRetry }: Observation): boolean {
  if (promise === "replay.statuses") return Array.isArray(value) && value.length > 0;
  if (promise === "replay.body") return actual !== undefined && value !== "verbatim" && refusedRetry === undefined;
  return promise === "inFlight.answers" && actual !== undefined;
}
