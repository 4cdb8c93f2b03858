/** Where a run looked for effects. A pass says nothing about any other place. */
import type { Report } from "../report.ts";
import { counted } from "./counted.ts";

type Watching = Report & { readonly watched?: { readonly tables: string[]; readonly dependencies: string[] } };

/** Such as `watched 7 tables, stripe, mail`. */
export function watchedText(report: Report): string {
  return isResponsesOnly(report)
    ? "watched no effects: this run judged responses only, so it can miss a duplicate effect"
    : `watched ${sourcesOf(report).join(", ")}`;
}

export function isResponsesOnly(report: Report): boolean {
  return sourcesOf(report).length === 0;
}

function sourcesOf({ books, starts, watched }: Watching): readonly string[] {
  if (starts !== undefined) return books.effects ? ["the effects in the mock API"] : [];
  const { tables = [], dependencies = [] } = watched ?? {};
  return [
    ...(tables.length > 0 ? [counted(tables.length, "table")] : []),
    ...(dependencies.length === 0 && books.downstream ? ["the payment processor"] : dependencies),
    ...(books.effects ? ["the effects query"] : []),
    ...(books.totals ? ["the totals query"] : []),
  ];
}
