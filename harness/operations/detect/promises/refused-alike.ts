/**
 * Compares two refusals. A reused key caused a refusal only if the same request with a new key is not refused in the
 * same way.
 */
import { isDeepStrictEqual } from "node:util";
import { errorCodeOf } from "../../../model/target/error-code.ts";
import type { Exchange } from "../client.ts";

/** Matches ids, times, and counts, which the comparison ignores. */
const WORD_WITH_DIGIT = /[\w-]*\d[\w-]*/g;

export function isRefusedAlike(one: Exchange, other: Exchange): boolean {
  return one.isRefusal && other.isRefusal && isDeepStrictEqual(reasonOf(one), reasonOf(other));
}

function reasonOf({ answer }: Exchange): readonly unknown[] {
  return [answer.status, errorCodeOf(answer), answer.body.text.replaceAll(WORD_WITH_DIGIT, "")];
}
