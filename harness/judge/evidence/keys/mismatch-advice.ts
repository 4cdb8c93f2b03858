/** A run with `--url` has no target file, so advice about its response to another payload names a flag. */
import { contracts } from "../../../contracts/list.ts";
import type { History, Recorded } from "../../../model/run/history.ts";
import { isMismatch } from "../responses/responses.ts";

const BEST_KNOWN = ["ietf-07", "stripe-v1"];

/** The flag under which this refusal is a mismatch, or is left open. Null: the run has a target file. */
export function contractFlagFor({ run }: History, refusal: Recorded): string | null {
  if (run.recipe?.source.kind !== "direct") return null;
  const fitting = contracts.find((one) => BEST_KNOWN.includes(one.id) && isMismatch(one, refusal));
  return `--contract ${fitting?.id ?? "neutral"}`;
}
