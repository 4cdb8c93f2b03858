/** Suggests the setting that lets a refused retry count as a success, without matching other refusals. */

import { leavesIn } from "../../../http/samples/sample.ts";
import { matches, matchesAny, type ResponsePattern, type Statuses } from "../../../model/target/contract.ts";
import { errorCodeOf } from "../../../model/target/error-code.ts";
import type { Responded } from "../../../model/target/operation.ts";
import { PLAIN_TEXT } from "./mismatch-code.ts";

/** Matches a constant error message. A text with a digit may differ for each request. */
const FIXED_SENTENCE = /^(?!(bad request|unprocessable \w+)$)[^\d\n<{]{1,80} [^\d\n]{1,80}$/i;

/**
 * `refusal` is the response to the retry. `invalid` is the response to an invalid request, which the suggested setting
 * must not match.
 */
export function alreadyDoneAdvice(refusal: Responded, invalidStatus: Statuses, invalid?: Responded): string {
  const narrow = patternsOf(refusal).find((one) => invalid === undefined || !matches(one, invalid));
  const isShared = matchesAny(invalidStatus, refusal) || invalid?.status === refusal.status;
  if (narrow === undefined && isShared)
    return 'If this means "already done", give it an error code that an invalid request does not get, and name that code in `replay.statuses`';
  return `If this means "already done", write \`statuses: [${JSON.stringify(narrow ?? refusal.status)}]\` below \`replay\``;
}

function patternsOf(refusal: Responded): readonly ResponsePattern[] {
  const { status, body } = refusal;
  const code = errorCodeOf(refusal);
  const leaves = leavesIn(body.text);
  const texts = leaves.length > 0 ? leaves : [{ pointer: PLAIN_TEXT, value: body.text.trim() }];
  const sentences = texts.flatMap(({ pointer, value }) =>
    typeof value === "string" && FIXED_SENTENCE.test(value) ? { status, pointer, value } : [],
  );
  return [...(code === null ? [] : [code]), ...sentences];
}
