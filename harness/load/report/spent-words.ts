/** What a load or a bench has sent to a service that Idemproof did not start, and what it has left there. */

import { counted } from "../../core/counted.ts";
import type { Spending } from "../../model/run/spending.ts";
import { spendingNotes } from "../../report/remarks/spending-remarks.ts";

/** The most ids of created objects that a report stores. */
export const IDS_MAX = 100_000;

/** `file` is the name of the JSON report that lists the created ids. */
export function spentTexts(spent: Spending, file: string): readonly string[] {
  return [countsText(spent, file), ...spendingNotes(spent)];
}

function countsText({ writes, reads, throttled, created, mayHaveMore }: Spending, file: string): string {
  const sent = `sent ${counted(writes + reads, "request")} in all${throttled > 0 ? `, ${throttled} of them throttled` : ""}`;
  if (created === undefined) return sent;
  if (created.length === 0) return `${sent}; no response showed the id of a new object`;
  const least = mayHaveMore || created.length >= IDS_MAX ? "at least " : "";
  return `${sent}; created ${least}${counted(created.length, "object")}, whose ids are in \`spent.created\` of ${file}`;
}
