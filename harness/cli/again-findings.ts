/** The findings of `again --json`. Each keeps the id that its run gave it. */
import { readReport } from "../api/reports/report-file.ts";
import { findingWith } from "../report/reporters/findings.ts";
import type { ReportedFinding } from "../report/run-summary-schema.ts";
import type { Listed } from "./again-failures.ts";
import type { Outcome } from "./again-journeys.ts";

/** A finding that still fails has the facts of the new run, because its lines may have moved. */
export async function recheckedFinding(outcome: Outcome, saved?: Listed): Promise<ReportedFinding | undefined> {
  const { state: result, lines, finding: now } = outcome;
  const then = saved ? await savedFinding(saved) : now;
  if (then === undefined) return undefined;
  const state = result === "fixed" ? "fixed" : result === "fails-otherwise" ? "new" : then.state;
  // The new run stops at the first trial that fails, so the other routes may fail too.
  const routes = [...new Set([...(now?.routes ?? []), ...then.routes])];
  return { ...(now ?? then), id: then.id, state, routes, recheck: { result, details: [...lines] } };
}

async function savedFinding({ failure, path }: Listed): Promise<ReportedFinding> {
  const { finding, violation, headline } = failure;
  // If the report cannot be read, the outcome already says why.
  const report = await readReport(path).catch(() => undefined);
  const found = report && findingWith(report, violation);
  return found ?? { id: finding, state: "new", headline, routes: [], statements: [] };
}
