/** Where a run looked for effects. A pass says nothing about any other place. */
import type { Report } from "../report.ts";
import { sourcesOf } from "../sources.ts";
import { counted } from "./counted.ts";

/** Such as `watched 7 tables, stripe, mail`. */
export function watchedText(report: Report): string {
  return isResponsesOnly(report)
    ? "watched no effects: this run judged responses only, so it can miss a duplicate effect"
    : `watched ${placesOf(report).join(", ")}`;
}

export function isResponsesOnly(report: Report): boolean {
  return placesOf(report).length === 0;
}

function placesOf(report: Report): readonly string[] {
  if (report.starts !== undefined) return report.books.effects ? ["the effects in the mock API"] : [];
  const { tables, dependencies, queries } = sourcesOf(report);
  return [
    ...(tables.length > 0 ? [counted(tables.length, "table")] : []),
    ...dependencies,
    ...queries.map((name) => `the ${name} query`),
  ];
}
