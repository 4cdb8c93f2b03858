/** `--known`: compares a run with reports that a team keeps, and fails it only for what they do not have. */
import { comparedWith } from "../report/known.ts";
import type { Report } from "../report/report.ts";
import { readKnown } from "./report-file.ts";

/** Reads the reports before the run begins, so that a wrong path costs no time. */
export async function knownReports(paths: readonly string[] | undefined): Promise<(report: Report) => Report> {
  if (paths === undefined) return (report) => report;
  const earlier = await Promise.all(paths.map(readKnown));
  return (report) => ({ ...report, known: comparedWith(report, earlier) });
}
