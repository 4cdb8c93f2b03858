/**
 * Defect: the fingerprint contains the amount as a rounded number, so 1999.4 counts as 1999. The second request gets
 * the first one's response, as if its own amount had been accepted.
 *
 * In the wild: `parseInt`, `Math.round`, or a column of integers in front of the comparison. Also JSON parsers that
 * read amounts as floats, so large ones lose their last digits.
 *
 * Why it looks right: every valid amount is a whole number, and tests change it by at least 1. But the comparison comes
 * before the validation, which would refuse the fraction.
 */
import { fingerprintOf } from "../../reference/idempotency/fingerprint.ts";
import { type Json, JsonNumber } from "../../reference/idempotency/json-value.ts";
import type { Steps } from "../../reference/idempotency/steps.ts";
import { serve } from "../../reference/serve.ts";

type Fields = Readonly<Record<"invalid" | "amount", Json | undefined>>;

/** Valid and invalid orders are compared in the same way. */
const fingerprintOfRounded: Steps["fingerprintOf"] = (fields, version) => {
  const { invalid } = fields as Fields;
  const order = invalid ?? fields;
  const { amount } = order as Fields;
  const isNumber = typeof amount === "string" || amount instanceof JsonNumber;
  return fingerprintOf(isNumber ? { ...(order as object), amount: rounded(amount) } : fields, version);
};

function rounded(amount: string | JsonNumber): string {
  return String(Math.round(Number(amount instanceof JsonNumber ? amount.text : amount)));
}

await serve({ fingerprintOf: fingerprintOfRounded });
