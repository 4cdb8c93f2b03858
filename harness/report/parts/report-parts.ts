/**
 * Gives reporters access to the parts of a joined report. Text that depends on the kind of part is generated per part.
 */

import { grouped } from "../../core/grouped.ts";
import { isKeyless } from "../../model/target/related.ts";
import type { Report } from "../report.ts";
import type { PartName } from "./whole.ts";

export interface ReportPart {
  readonly name: PartName;
  /** The part's report, with the violation ids of the joined report. */
  readonly report: Report;
}

/** A report over all parts. It is only displayed, and never saved as report.json. */
export interface JoinedReport extends Report {
  /** The parts that were tested. */
  readonly parts: readonly ReportPart[];
}

export function isJoined(report: object): report is JoinedReport {
  return "parts" in report;
}

export function reportsIn(report: Report): readonly Report[] {
  return isJoined(report) ? report.parts.map((part) => part.report) : [report];
}

/**
 * Whether the run has only actions without a key, such as `once`, `scheduled`, or `race`. The contract says nothing
 * about them.
 */
export function isKeylessRun(report: Report): boolean {
  return reportsIn(report).every(({ watched }) => watched?.groupKinds?.every(isKeyless));
}

export function hasContract(report: Report): boolean {
  return !isKeylessRun(report) || reportsIn(report).some(({ watched }) => watched?.checksContract);
}

export function isJourneyRun(report: Report): boolean {
  return reportsIn(report).every(({ watched }) => watched?.groupKinds?.includes("journey"));
}

/**
 * Collects items from all parts of a report, without duplicates. An item that only some parts have gets their names as
 * a prefix, such as `[deliveries] `.
 */
export function fromParts<Item>(
  report: Report,
  itemsOf: (part: Report) => readonly Item[],
  withPrefix: (item: Item, prefix: string) => Item,
): readonly Item[] {
  if (!isJoined(report)) return itemsOf(report);
  const found = report.parts.flatMap((part) => itemsOf(part.report).map((item) => ({ item, name: part.name })));
  const count = report.whole?.parts.length;
  return [...grouped(found, ({ item }) => JSON.stringify(item)).values()].map((same) => {
    const names = [...new Set(same.map(({ name }) => name))];
    return names.length === count ? same[0].item : withPrefix(same[0].item, `[${names.join(", ")}] `);
  });
}

export function textsFromParts(report: Report, textsOf: (part: Report) => readonly string[]): string[] {
  return [...fromParts(report, textsOf, (text, prefix) => prefix + text)];
}

/** The id of a violation or a scenario in a joined report, such as `deliveries/consumed-once.1`. */
export function idIn(folder: string, id: string): string {
  return folder === "" ? id : `${folder}/${id}`;
}

/** Splits an id of a joined report into the part's folder and the id within that part. */
export function splitId(id: string): readonly [folder: string, id: string] {
  const slash = id.indexOf("/");
  return [id.slice(0, Math.max(0, slash)), id.slice(slash + 1)];
}
