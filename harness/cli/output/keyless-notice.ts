/**
 * Suggests `contract: neutral` for a Stripe checkout. It seldom takes idempotency keys, and then violates the default
 * contract in many ways.
 */
import { shellWord } from "../../core/shell-word.ts";
import type { Target } from "../../model/target/target.ts";
import { webhooksOf } from "../../model/target/target-dependencies.ts";

/**
 * Call this for a failed first part of a run. Returns null if its file has no Stripe webhook, or has another contract
 * or key records.
 */
export function keylessNotice({ file, contract, isRelated }: Target, path = "target.yaml"): string | null {
  const isAboutKeys = contract.id !== "strict" || file.records !== undefined;
  if (isRelated || isAboutKeys || webhooksOf(file).length === 0) return null;
  const related = shellWord(`${path.replace(/#\w+$/, "")}#related`);
  return `note: this run checked every promise of the contract strict, which is the default. If the operations take no idempotency key, write \`contract: neutral\` to check only for harm, or test only Stripe's events with \`idemproof run ${related}\``;
}
