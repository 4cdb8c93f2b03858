/** What a run has sent to a service that Idemproof did not start, and what it has left there. */

import { counted } from "../../core/counted.ts";
import type { Spending } from "../../model/run/spending.ts";
import type { Report } from "../report.ts";

type Remark = { readonly kind: "coverage" | "partial" | "detail"; readonly text: string };

export function spendingRemarks({ spent, scenarios, shard, recipe }: Report): readonly Remark[] {
  if (spent === undefined) return [];
  const { writes, reads, throttled, created, conflictsWith429 } = spent;
  const leftOut = scenarios.filter(({ skipKind }) => skipKind === "no-objects").length;
  const parts = [
    `sent ${counted(writes + reads, "request")}${throttled > 0 ? `, ${throttled} of them throttled` : ""}`,
    ...(created?.length
      ? [
          `created ${spent.mayHaveMore ? "at least " : ""}${counted(created.length, "object")}, whose ids are in the report`,
        ]
      : []),
    ...(leftOut > 0 ? [`--max-objects left out ${counted(leftOut, "scenario")}`] : []),
  ];
  const remarks: Remark[] = created || throttled > 0 ? [{ kind: "coverage", text: parts.join("; ") }] : [];
  for (const text of spendingNotes(spent)) remarks.push({ kind: "coverage", text });
  if (conflictsWith429)
    remarks.push({
      kind: "coverage",
      text: "a duplicate in flight gets 429. Two different keys at once do not, so that is no rate limit",
    });
  if (shard && recipe?.source.kind === "direct" && recipe.source.maxObjects)
    remarks.push({ kind: "coverage", text: `--max-objects applies to each of the ${shard.count} shards separately` });
  if (created?.length) remarks.push({ kind: "detail", text: `created: ${created.join(", ")}` });
  return remarks;
}

/** What a run, a load, and a bench all say about the rate limit and the list. */
export function spendingNotes({ throttlesWith, watchedMs }: Spending): readonly string[] {
  return [
    throttlesWith !== undefined &&
      `the service throttles with ${throttlesWith.join(" and ")}: the same request works at a slower rate. --rate-limit names its limit`,
    watchedMs !== undefined &&
      `watched the list for ${Math.floor(watchedMs / 1000)} s after the last request, so a duplicate that appears later was not seen`,
  ].filter((one) => one !== false);
}
