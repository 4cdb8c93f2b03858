import type { ItemWork } from "../../model/run/batch.ts";
import type { UnmockedCall } from "../../service/hooks/unmocked-calls.ts";
import { ResultFields } from "./responses/result-fields.ts";
import { QUIET_MS } from "./service/waits.ts";

/** Moves some columns of `keptTimes` forward before the others are backdated. kept-times.ts says why. */
export interface Advance {
  readonly sites: readonly string[];
  readonly ms: number;
  /** The real time to wait after that. */
  readonly waitMs: number;
}

export interface UnseenWrite {
  readonly store: string;
  readonly place: string;
}

export class Learnt {
  /** The number of replicas over which the requests are spread. */
  replicas = 1;
  /** How long the service must be idle before the work after a response counts as finished. */
  quietMs = QUIET_MS;
  /** The response fields that have varied without a fault. Every run adds to this set. */
  varyingFields = new Set<string>();
  results = new ResultFields();
  /** The timestamp columns that must not be backdated, because the service derives keys or signatures from them. */
  keptTimes: ReadonlySet<string> = new Set();
  advance: Advance | undefined;
  /**
   * True if the service still responded with 429 after a restart, in a trial for which Idemproof had edited rows.
   * A restart resets a rate limit in memory, so a 429 in such trials means that a quota in the database is used up.
   */
  hasQuota = false;
  /** The writes of the request or its job that bypass the store proxies. */
  unseenWrites: readonly UnseenWrite[] = [];
  /**
   * True if the route has a background job, but we cannot tell which replica runs it, because the replicas connect
   * through the same database proxy.
   */
  hasUnknownWorker = false;
  /** The calls of the request or its job to servers that are no mocks. No trial can count them, or make them fail. */
  unmockedCalls: readonly UnmockedCall[] = [];
  /** Set once an experiment has shown that the request is a batch. */
  itemWork: ItemWork | undefined;
}
