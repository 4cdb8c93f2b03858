/** Reads what a response tells a client beyond success or refusal. The judge sees no bodies, so it needs these facts. */
import type { ReadResponse, RefusalSignal } from "../../../model/run/route-facts.ts";
import type { Contract } from "../../../model/target/contract.ts";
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

type Signals = Pick<ReadResponse, "signal" | "wording" | "isEmpty" | "showsFailure">;

export function signalsOf(response: Responded, recorded: Responded, contract: Contract): Signals {
  const { status, headers, body } = response;
  if (status >= 500) return {};
  const values = valuesOf(response);
  const wording = hashed(
    [...values]
      .map(([field, value]) => `${field} ${withoutIds(value)}`)
      .sort()
      .join(),
  );
  if (status >= 400) return { signal: refusalSignalOf(response, contract), wording };
  const isEmpty = [...values.values()].every((value) => /^(null|\\n)*$/.test(value)) && body.digest === undefined;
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

function refusalSignalOf(response: Responded, contract: Contract): RefusalSignal {
  const { status, body } = response;
  if (IN_PROGRESS.test(body.text) && !MAY_BE_DONE.test(body.text)) return "wait";
  if (USUAL_CONFLICTS.includes(status) || retrySignalOf(contract, response) !== "final") return "conflict";
  return namesTheKey(response) || ALREADY_DONE.test(body.text) ? "key" : "final";
}
