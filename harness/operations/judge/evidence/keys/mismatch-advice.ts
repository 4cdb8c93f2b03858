/** Advice about payload mismatches for a run with `--url`. It names a flag, because such a run has no target file. */
import { contracts } from "../../../../model/contracts/list.ts";
import type { History, Recorded } from "../../../../model/run/history.ts";
import { isMismatch } from "../../../../model/run/responses.ts";

const BEST_KNOWN = ["ietf-07", "stripe-v1"];

/** The `--contract` flag that would accept this refusal. Null if the run has a target file. */
export function contractFlagFor({ run }: History, refusal: Recorded): string | null {
  if (run.recipe?.source.kind !== "direct") return null;
  const fitting = contracts.find((one) => BEST_KNOWN.includes(one.id) && isMismatch(one, refusal));
  return `--contract ${fitting?.id ?? "neutral"}`;
}
