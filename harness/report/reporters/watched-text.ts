/** Where a run looked for effects. A pass says nothing about any other place. */
import type { Report } from "../report.ts";
import { counted } from "./counted.ts";

/** Such as `watched 7 tables, stripe, mail`. */
export function watchedText(report: Report): string {
  return isResponsesOnly(report)
    ? "watched no effects: this run judged responses only, so it can miss a duplicate effect"
    : `watched ${sourcesOf(report).join(", ")}`;
}

export function isResponsesOnly(report: Report): boolean {
  return sourcesOf(report).length === 0;
}

function sourcesOf({ books, starts, watched }: Report): readonly string[] {
  if (starts !== undefined) return books.effects ? ["the effects in the mock API"] : [];
  // Reports of earlier releases have only `books`.
  const { tables, dependencies, queries } = watched ?? {
    tables: [],
    dependencies: books.downstream ? ["processor"] : [],
    queries: (["effects", "totals"] as const).filter((name) => books[name]),
  };
  return [
    ...(tables.length > 0 ? [counted(tables.length, "table")] : []),
    ...dependencies,
    ...queries.map((name) => `the ${name} query`),
  ];
}
