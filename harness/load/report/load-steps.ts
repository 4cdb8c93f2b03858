/** Questions about a load's steps that its verdict, terminal output, and HTML page share. */
import type { LoadFigures, LoadReport, LoadStep, LoadViolation } from "./load-report.ts";

/** Whether the load generator fell behind its schedule in this step. */
export function isLate({ lateMicros, notStarted }: LoadStep, { load }: Pick<LoadReport, "load">): boolean {
  return lateMicros > load.lateMicrosMax || notStarted > 0;
}

/** Whether the time `ms` is within the step. Allows 1 ms before it, because the step's start time is rounded. */
export function isDuring({ atMs, durationMs }: LoadStep, ms: number): boolean {
  return atMs <= ms + 1 && ms < atMs + durationMs;
}

/**
 * Whether the violation was found in a journey's sums. These are read after the traffic, so it has no time and no
 * request.
 */
export function isOfSums({ rule }: LoadViolation, { load }: Pick<LoadReport, "load">): boolean {
  return load.isOfJourneys === true && rule === undefined;
}

/** The unit of the load's rates: "journey" or "operation". */
export function nounOf({ isOfJourneys }: LoadReport["load"]): string {
  return isOfJourneys ? "journey" : "operation";
}

/** From this share of errors on, the latency of all requests no longer describes the successes. */
const SPLIT_FROM_SHARE = 0.01;

/** The latencies of the successes and of the other requests, each with its label. Empty if few requests failed. */
export function latenciesApart({ successes, refusals, errors, requests }: LoadFigures) {
  if (successes === undefined || refusals === undefined || errors < SPLIT_FROM_SHARE * requests) return [];
  return [
    { label: "successes", ...successes },
    { label: "refusals, timeouts", ...refusals },
  ];
}
