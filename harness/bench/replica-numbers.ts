/** Where a bench sends its requests. The history names a replica by its place in one list of all URLs. */
import type { CountedReplicas } from "../environment/replicas/bench-replicas.ts";
import type { RunningTarget } from "../environment/running-target.ts";

/** Places in that list. */
export interface ReplicaNumbers {
  readonly keyed: readonly number[];
  /** For requests without a key. */
  readonly baseline: readonly number[];
}

export interface Replicas {
  readonly urls: readonly URL[];
  readonly underLoad: ReplicaNumbers;
  /** The replicas behind a store proxy. Without such replicas: those under load. */
  readonly counted: ReplicaNumbers;
}

/** A target without a second start for the baseline gets both kinds of requests at the same replicas. */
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
