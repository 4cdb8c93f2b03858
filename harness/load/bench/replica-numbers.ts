/**
 * The replicas that a bench sends its requests to. The history identifies a replica by its index in the list of all
 * URLs.
 */
import type { CountedReplicas } from "../../service/replicas/bench-replicas.ts";
import type { RunningTarget } from "../../service/running-target.ts";

/** Indexes into the list of all URLs. */
export interface ReplicaNumbers {
  readonly keyed: readonly number[];
  /** The replicas that get the requests without a key. */
  readonly baseline: readonly number[];
}

export interface Replicas {
  readonly urls: readonly URL[];
  readonly underLoad: ReplicaNumbers;
  /** The replicas behind a store proxy. If there are none, this equals `underLoad`. */
  readonly counted: ReplicaNumbers;
}

/** If the target has no separate baseline replicas, the same replicas get the requests with and without a key. */
export function replicasOf({ urls, baselineUrls }: RunningTarget, counted: CountedReplicas | null): Replicas {
  const all = [...urls, ...baselineUrls];
  const keyed = [...urls.keys()];
  const underLoad = {
    keyed,
    baseline: baselineUrls.length > 0 ? [...baselineUrls.keys()].map((index) => urls.length + index) : keyed,
  };
  if (counted === null) return { urls: all, underLoad, counted: underLoad };
  const { url, baselineUrl } = counted;
  const first = [all.length];
  return baselineUrl === null
    ? { urls: [...all, url], underLoad, counted: { keyed: first, baseline: first } }
    : { urls: [...all, url, baselineUrl], underLoad, counted: { keyed: first, baseline: [all.length + 1] } };
}
