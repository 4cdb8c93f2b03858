/** Files that earlier releases wrote, and what must stay the same when today's version reads them. */
import { join } from "node:path";
import type { Report } from "../../report/report.ts";
import { PROJECT } from "./command.ts";

export const FIXTURES = join(PROJECT, "harness", "dev", "testing", "fixtures");

/** `checked` is left out: an invariant may learn to look at more. */
export function verdictsIn(
  { verdict, attempts, reconciliation, invariants }: Report,
  ids: ReadonlySet<string>,
): object {
  const results = invariants
    .filter(({ id }) => ids.has(id))
    .map(({ id, verdict, violationCount, violations }) => ({
      id,
      verdict,
      violationCount,
      violations: violations.map((violation) => violation.id),
    }));
  return { verdict, attempts, counts: reconciliation.counts, results };
}
