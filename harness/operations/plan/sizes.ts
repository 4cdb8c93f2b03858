/** Scales the request counts of a plan to the load that the service can handle. */
import type { LoadLimits } from "../../model/run/load.ts";

/** A count of keys or repetitions, made smaller for a slow service. */
export function scaled({ share = 1 }: LoadLimits, usual: number, least = 1): number {
  return Math.min(usual, Math.max(least, Math.round(usual * share)));
}

/**
 * How many keys can be in flight together if each has `perKey` concurrent requests. The default is a request and its
 * duplicate.
 */
export function keysAtOnce({ inFlightMax = Infinity }: LoadLimits, usual: number, perKey = 2): number {
  return Math.max(1, Math.min(usual, Math.floor(inFlightMax / perKey)));
}

export function wavesOf<Value>(values: readonly Value[], size = Infinity): readonly (readonly Value[])[] {
  return values.length <= size ? [values] : [values.slice(0, size), ...wavesOf(values.slice(size), size)];
}
