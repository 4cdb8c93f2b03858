/** The parts of a target as one run: one report to show, one result, and one page. */
import { join } from "node:path";
import { type Result, worstOf } from "../../model/run/invariant.ts";
import { excerptsOf } from "../../operations/report/failures/make-excerpt.ts";
import type { Excerpt } from "../../report/failures/excerpt.ts";
import { joinedReport, type PlannedPart } from "../../report/parts/join-reports.ts";
import { idIn } from "../../report/parts/report-parts.ts";
import type { PartFolder, PartName } from "../../report/parts/whole.ts";
import type { Report } from "../../report/report.ts";
import { jsonReport } from "../../report/reporters/json.ts";
import { saveReportsWith } from "../reports/save-reports.ts";
import type { FinishedRun } from "./finished-run.ts";

export interface PartPlace {
  /** The subfolder for this part's reports. Absent for the first part, which uses the report folder itself. */
  readonly folder?: PartFolder | undefined;
}

export interface WholeRun {
  /** The joined report, or the report of the only part. */
  readonly report: Report;
  readonly result: Result;
  /** The parts that have a report, in their order. */
  readonly parts: readonly [FinishedRun, ...FinishedRun[]];
  /** What ended the command after a part was judged, such as a later part that did not start. */
  readonly error?: unknown;
}

/** `finished` has the results of the first entries of `places`. `whyUntested` says why the others have none. */
export function wholeOf(places: readonly PartPlace[], finished: WholeRun["parts"], whyUntested: string): WholeRun {
  const [first] = finished;
  if (places.length === 1) return { report: first.report, result: first.result, parts: finished };
  const planned = places.map(
    ({ folder }, index): PlannedPart => ({
      name: folder || nameOf(first.report),
      folder: folder ?? "",
      report: finished[index]?.report,
    }),
  );
  const result = worstOf(places.map((_, index) => finished[index]?.result ?? "inconclusive"));
  return { report: joinedReport(planned, whyUntested), result, parts: finished };
}

function nameOf({ watched }: Report): PartName {
  if (watched?.groupKinds?.includes("journey")) return "journeys";
  if (watched?.groups) return "related";
  return watched?.isReceiver ? "deliveries" : "operations";
}

/** The excerpts of all parts, with the violation ids of the joined report. */
export function excerptsOfWhole({ report, parts }: Pick<WholeRun, "report" | "parts">): readonly Excerpt[] {
  return parts.flatMap((part, index) => withIds(excerptsOfPart(part), report, index));
}

function excerptsOfPart({ excerpts, judgement, report }: FinishedRun): readonly Excerpt[] {
  return excerpts ?? excerptsOf(judgement, report);
}

function withIds(excerpts: readonly Excerpt[], { whole }: Report, index: number): readonly Excerpt[] {
  const folder = whole?.parts[index]?.folder ?? "";
  return excerpts.map((excerpt) => ({ ...excerpt, violation: idIn(folder, excerpt.violation) }));
}

export async function pageOfWhole({ report, parts }: WholeRun): Promise<string> {
  const { withPlaces } = await import("../reports/page.ts");
  const { htmlReport } = await import("../../report/reporters/html/report-page.tsx");
  const excerpts = await Promise.all(
    parts.map(async (part, index) => {
      const placed = part.excerpts ?? (await withPlaces(excerptsOfPart(part), join(part.directory, "history.ndjson")));
      return withIds(placed, report, index);
    }),
  );
  return htmlReport(report, excerpts.flat());
}

/**
 * Overwrites the first part's page, report.md, and junit.xml with the joined ones. Its report.json still describes that
 * part, because `again` and `merge` read it together with the part's history.
 */
export async function saveWhole(whole: WholeRun, directory: string): Promise<void> {
  if (whole.report.whole === undefined) return;
  await saveReportsWith(whole.report, directory, () => pageOfWhole(whole), jsonOfParts(whole)[0]);
}

/** Returns the text of each part's report.json. The first also includes the combined result of all parts. */
export function jsonOfParts({ report: { whole }, parts }: WholeRun): readonly string[] {
  return parts.map(({ report }, index) => jsonReport(index === 0 && whole ? { ...report, whole } : report));
}
