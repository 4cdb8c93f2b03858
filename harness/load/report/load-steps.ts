/** What the result, the terminal, and the page of a load all ask about its steps. */
import type { LoadReport, LoadStep } from "./load-report.ts";

/** The generator fell behind in this step. */
export function isLate({ lateMicros, notStarted }: LoadStep, { load }: Pick<LoadReport, "load">): boolean {
  return lateMicros > load.lateMicrosMax || notStarted > 0;
}

/** The start of a step is rounded to a millisecond, so its first request can seem to come before it. */
export function isDuring({ atMs, durationMs }: LoadStep, ms: number): boolean {
  return atMs <= ms + 1 && ms < atMs + durationMs;
}
