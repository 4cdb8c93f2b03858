/** Says what a failed trial of a batch has done to its items. */

import { batchOf } from "../../model/run/batch.ts";
import type { Anomaly } from "./anomaly.ts";
import { isSurplus } from "./differences.ts";
import { isOtherNumber } from "./roles/quantities.ts";
import type { Comparison } from "./violation.ts";

export function wrongItemIn({ group, trial, differences }: Comparison): Anomaly {
  const isOverlap = batchOf(trial)?.trial === "overlap";
  const item = isOverlap ? "an item that two batches share" : "an item that a batch lists twice";
  const facts = { told: "success", expected: "one effect for each item", isHeadline: true } as const;
  if (differences.some(isSurplus))
    return { ...facts, kind: "extra-effect", work: "surplus", actual: `${item} took effect again` };
  const isLost = differences.some((one) => one.side === "missing" || isOtherNumber(group, one));
  const lost = isOverlap ? "a batch with a known item lost the work of its new item" : `the work of ${item} was lost`;
  return { ...facts, kind: "missing-effect", work: "lacking", actual: isLost ? lost : `${item} changed the result` };
}
