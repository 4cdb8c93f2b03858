/** Suggests the fix for a batch that doubles or loses an item. */
import type { BatchTrial } from "../../../model/run/batch.ts";
import type { Repair, Seen } from "./seen.ts";

const FACTS: Readonly<Record<BatchTrial, string>> = {
  twice: "An item that comes again in a later request is ignored. In the same request, it changes the result.",
  overlap: "An item that comes again alone is ignored. Beside a new item, it changes the result.",
};

export function batchRepair({ effects, last, violation }: Seen, trial: BatchTrial): Repair {
  const check = last.findLast(({ step }) => step.reads.length + step.writes.length > 0);
  return {
    id: "claim-each-item",
    title: "decide for each item of a batch whether it is new",
    text: "Claim the id of each item with one atomic write, such as an insert under a unique index. Do the work of exactly those items whose claim succeeded, and go on after a duplicate.",
    about: (violation.harm === "twice" ? effects.at(-1) : check)?.step,
    facts: [FACTS[trial]],
  };
}
