/** Reads what a response tells a client beyond success or refusal. The judge sees no bodies, so it needs these facts. */

import type { ReadResponse, RefusalSignal } from "../../../model/run/route-facts.ts";
import { isVolatileField } from "../../../model/run/trace-ids.ts";
import { type Contract, matchesByCode } from "../../../model/target/contract.ts";
import {
  ADMITS_FAILURE,
  ALREADY_DONE,
  IN_PROGRESS,
  MAY_BE_DONE,
  SAYS_NO,
} from "../../../model/target/english-words.ts";
import type { Responded } from "../../../model/target/operation.ts";
import { withoutIds } from "../../../model/target/operation.ts";
import { hashed } from "../../../model/target/personal-data.ts";
import { namesTheKey, retrySignalOf, USUAL_CONFLICTS } from "../../../model/target/retry-signal.ts";
import { ID_FIELD, valuesOf } from "./readings.ts";

type Signals = Partial<
  Pick<ReadResponse, "reading" | "signal" | "wording" | "isEmpty" | "showsFailure" | "isPlainError">
>;

const PAYMENT_REQUIRED = 402;
const UNAVAILABLE = 503;

/** `volatile` lists the fields that are no part of a result, such as trace ids. */
export function signalsOf(
  response: Responded,
  recorded: Responded,
  contract: Contract,
  volatile: readonly string[],
): Signals {
  const { headers, body, learned } = response;
  const { status } = learned ?? response;
  // An error inside a 200 may have a status that is only our guess.
  const isPlainError = response.status >= 500 && status !== UNAVAILABLE && headers["retry-after"] === undefined;
  if (status >= 500) return isPlainError ? { isPlainError } : {};
  const values = new Map([...valuesOf(response)].filter(([field]) => !isVolatileField(field, volatile)));
  const wording = hashed(
    [...values]
      .map(([field, value]) => `${field} ${withoutIds(value)}`)
      .sort()
      .join(),
  );
  // No experiment can tell a 200 that says "in progress" from one that has lost its result, so the contract names it.
  if (status < 300 && matchesByCode(contract.inFlight.answers, response))
    return { reading: "unknown", signal: "wait", wording };
  if (learned?.isAssumed) return { wording };
  if (status >= 400) return { signal: refusalSignalOf(response, recorded, contract), wording };
  // The message of an envelope may say "already done" in place of the result.
  const hasOwnWords = [...valuesOf(response)].some(
    ([field, value]) => !values.has(field) && !/\d/.test(value) && value !== valuesOf(recorded).get(field),
  );
  const isEmpty =
    !hasOwnWords && [...values.values()].every((value) => /^(null|\\n)*$/.test(value)) && body.digest === undefined;
  const isBareError = SAYS_NO.test(body.text) && ![...values.keys()].some((field) => ID_FIELD.test(field));
  return {
    wording,
    ...(isEmpty && headers["location"] === undefined && { isEmpty }),
    ...(hasMoreFailureWords(response, recorded) && !isBareError && { showsFailure: true }),
  };
}

/** Whether a response has more words such as "declined" than the recorded success has. */
export function hasMoreFailureWords(response: Responded, recorded: Responded): boolean {
  const countIn = ({ body }: Responded): number => body.text.match(ADMITS_FAILURE)?.length ?? 0;
  return countIn(response) > (recorded.status < 400 ? countIn(recorded) : 0);
}

function refusalSignalOf(response: Responded, recorded: Responded, contract: Contract): RefusalSignal {
  const { body, learned } = response;
  const { status } = learned ?? response;
  if (learned?.signal === "wait") return "wait";
  // The refusal may show the object, whose own status may be "pending".
  const asksToWait = IN_PROGRESS.test(body.text) && !IN_PROGRESS.test(recorded.body.text);
  if (asksToWait && !MAY_BE_DONE.test(body.text)) return "wait";
  if (USUAL_CONFLICTS.includes(status) || retrySignalOf(contract, response) !== "final") return "conflict";
  // A decline may echo the key, and is still about the payment.
  if (status === PAYMENT_REQUIRED) return "final";
  return namesTheKey(response) || ALREADY_DONE.test(body.text) ? "key" : "final";
}
