/** `--known`: compares a run with reports that a team keeps, and fails it only for what they do not have. */
import { comparedWith, knownFileOf } from "../../report/known.ts";
import type { KnownFile } from "../../report/known-file.ts";
import type { Report } from "../../report/report.ts";
import { readKnown } from "../reports/report-file.ts";

/** Reads the reports before the run begins, so that a wrong path costs no time. */
export async function knownReports(paths: readonly string[] | undefined): Promise<(report: Report) => Report> {
  const earlier = paths && (await Promise.all(paths.map(readKnown)));
  return (report) => withKnown(report, earlier);
}

/** In their short form, which a shard stores for `merge`. */
export async function knownFiles(paths: readonly string[] | undefined): Promise<KnownFile[] | undefined> {
  const earlier = paths && (await Promise.all(paths.map(readKnown)));
  return earlier?.map((one) => ("verdict" in one ? knownFileOf([one]) : one));
}

export function withKnown(report: Report, earlier: readonly (Report | KnownFile)[] | undefined): Report {
  return earlier === undefined ? report : { ...report, known: comparedWith(report, earlier) };
}
