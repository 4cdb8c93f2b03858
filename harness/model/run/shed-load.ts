/**
 * Load shedding: a service may reject requests when it is overloaded. Load tests and benchmarks report that as a
 * statistic, not as a violation.
 */

import { meantStatus } from "../target/inner-error.ts";
import type { Outcome } from "../target/operation.ts";
import { BENCH_SCENARIO, LOAD_SCENARIO } from "./scenario.ts";

export function isUnderLoad({ id }: { readonly id: string }): boolean {
  return id === BENCH_SCENARIO || id === LOAD_SCENARIO;
}

/** Histories identify a connect timeout only by this text, so it must not change. */
const CONNECT_TIMEOUT = "no connection within";

/** The `reason` of a request that was refused because its connection was not accepted in time. */
export function connectTimeoutOf(ms: number): string {
  return `${CONNECT_TIMEOUT} ${ms} ms`;
}

/** Whether the outcome indicates overload: a 429, a 503, or a timeout. */
export function isShed(outcome: Outcome): boolean {
  if (outcome.kind === "responded") return meantStatus(outcome) === 429 || meantStatus(outcome) === 503;
  return outcome.kind === "indeterminate" ? outcome.reason === "timeout" : outcome.reason.startsWith(CONNECT_TIMEOUT);
}
