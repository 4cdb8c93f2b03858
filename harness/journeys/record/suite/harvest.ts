/** The harvest is the result of one run of a suite: its requests, and the rows that its tests saw, where those can be read. */
import type { RouteGap } from "../../../model/run/route-facts.ts";
import type { AnsweredRequest, SentRequest } from "../../../model/run/suite-requests.ts";
import type { TestRows } from "./database/test-rows.ts";

export interface NamedRequest extends SentRequest {
  readonly route: string;
  /** Like `route`, but it has `:id` for the name of a procedure. The user's files may have this name. */
  readonly alias: string;
  /** Like `route`, but it keeps path segments such as `ship-v2` or `café`, which `route` replaces with `:id`. */
  readonly wordedRoute?: string;
  /**
   * The words in the request that may select a handler, such as `save` in `/json?func=save`.
   * Sending the request to the real service later shows whether they do.
   */
  readonly handler?: string;
  /** When the test sent the request, by `Date.now()`. */
  readonly atMs: number;
}

export interface SuiteRequest extends LoggedRequest {
  /** The rows that the test saw before the request. */
  readonly rows: TestRows;
  /** The tables that the request changed in its test. */
  readonly changed: readonly string[];
  /** Another request ran at the same time, so `changed` may have tables that only the other one wrote. */
  readonly hasOverlap?: boolean;
}

export type LoggedRequest = NamedRequest & AnsweredRequest;

export interface Harvest {
  /** For each route and set of changed tables: a few requests to try in turn, first those with the fewest mocks. */
  readonly ways: readonly (readonly SuiteRequest[])[];
  /** The successful requests of each test process, in their order. They serve the routes that no rows make work. */
  readonly log: readonly LoggedRequest[];
  /** The routes that the suite has reached and that have no entry in `ways`, each with the reason. */
  readonly gaps: readonly RouteGap[];
  /** What the reader of a report must know about this run of the suite. */
  readonly notes: readonly string[];
  /** The number of requests that the suite has sent. */
  readonly requests: number;
  /** The digest of the service's schema. */
  readonly schema: string;
  /** The routes that the real service accepted at the first replay. Undefined before that replay. */
  readonly accepted?: readonly string[];
}
