/** What a run of a suite gives: requests, each with the rows that its test saw before it. */
import type { TestRows } from "./database/test-rows.ts";
import type { SentRequest } from "./hooks/hook-message.ts";

export interface SuiteRequest extends SentRequest {
  readonly route: string;
  /** When its test sent it, by `Date.now()`. */
  readonly atMs: number;
  readonly rows: TestRows;
  /** The tables that it changed in its test. */
  readonly changed: readonly string[];
}

export interface Harvest {
  /** For each route and set of changed tables: a few requests to try in turn, first those with the fewest mocks. */
  readonly ways: readonly (readonly SuiteRequest[])[];
  /** By route: why the suite has reached it, and has given no request. */
  readonly gaps: Readonly<Record<string, string>>;
  /** What the reader of a report must know about this run of the suite. */
  readonly notes: readonly string[];
  /** How many the suite has sent. */
  readonly requests: number;
  /** The digest of the service's schema. */
  readonly schema: string;
  /** The routes that the real service accepted at the first replay. Left out before it. */
  readonly accepted?: readonly string[];
}
