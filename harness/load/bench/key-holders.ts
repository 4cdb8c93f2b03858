/**
 * A conflict needs a key holder: a slow request with the same key that starts shortly before it. One holder serves all
 * conflicts that start in the middle of its duration. Earlier it may not hold the key yet, and later it may have
 * released the key.
 */
import type { Micros } from "../../model/target/operation.ts";
import type { ScheduledRequest } from "./schedule.ts";

/** A request with its scheduled start time. */
export interface Start {
  readonly at: Micros;
  /** Null for a key holder, which is not measured. */
  readonly request: ScheduledRequest | null;
  readonly target: number;
  /** The operation that holds the key. Null if this request needs no key holder. */
  readonly holder: string | null;
}

/** The part of the holder's duration in which conflicts may start. */
const FROM_SHARE = 0.3;
const UNTIL_SHARE = 0.7;

/**
 * Adds the slow requests that hold the keys for conflicts. `slowMs` has their duration for each target, or null if it
 * gets no conflicts. Each `round` uses new keys.
 */
export function withKeyHolders(
  requests: readonly ScheduledRequest[],
  slowMs: readonly (number | null)[],
  round = 0,
): readonly Start[] {
  const starts: Start[] = [];
  const current = new Map<number, { readonly name: string; readonly at: Micros }>();
  // Delays the whole schedule, so that the first slow request does not have to start before time 0.
  const shift = Math.max(0, ...slowMs.map((ms) => (ms ?? 0) * 1000 * FROM_SHARE));
  for (const request of requests) {
    const { target } = request;
    const at = request.at + shift;
    const slow = (slowMs[target] ?? 0) * 1000;
    if (request.class !== "conflict" || slow === 0) {
      starts.push({ at, request, target, holder: null });
      continue;
    }
    let holder = current.get(target);
    if (holder === undefined || at > holder.at + slow * UNTIL_SHARE) {
      holder = { name: `holder-${target}-${round}-${starts.length}`, at: at - slow * FROM_SHARE };
      current.set(target, holder);
      starts.push({ at: holder.at, request: null, target, holder: holder.name });
    }
    starts.push({ at, request, target, holder: holder.name });
  }
  return starts.sort((one, other) => one.at - other.at);
}
