/** Sends the request from the target file's `compensated` setting, and checks that it fails. */
import { Failure } from "../../../core/fail.ts";
import { isFinal } from "../../../model/run/retry-policy.ts";
import type { ResponsePattern } from "../../../model/target/contract.ts";
import { errorCodeOf } from "../../../model/target/error-code.ts";
import { meantStatus } from "../../../model/target/inner-error.ts";
import { meaningOf } from "../../../model/target/meaning.ts";
import { describe, excerpt, type Responded } from "../../../model/target/operation.ts";
import { saysInProgress } from "../../../model/target/retry-signal.ts";
import { redacted } from "../../../model/target/secrets.ts";
import type { AttemptBuilder } from "../sending/attempt-builder.ts";
import type { Stage } from "../stage.ts";
import { failureOfJob } from "./plain-job.ts";
import { firstCallerOf, sendPlain } from "./plain-request.ts";
import { refusedCallAdvice } from "./refused-calls.ts";

/** If a refusal has no error code, this many characters of its body identify it. */
const CHARACTERS_MAX = 200;

interface Failed {
  readonly reference: string;
  /** A pattern for the error response. Set only if the contract does not already treat that response as final. */
  readonly refusal?: ResponsePattern;
}

/** Throws a `not-ready` failure unless the request gets a final refusal or its job fails. */
export async function sendFailing(
  stage: Stage,
  builder: AttemptBuilder,
  endpoint: string,
  number: number,
): Promise<Failed> {
  const { contract, file } = stage.target;
  const plan = { operation: `${endpoint}-${number}`, endpoint, caller: firstCallerOf(stage) };
  const { attempt, outcome } = await sendPlain(stage, builder, { ...plan, payload: { kind: "compensated" } });
  const { reference } = attempt;
  const operation = file.operations[endpoint];
  const got = outcome.kind === "responded" ? `${outcome.status} ${excerpt(outcome.body.text)}` : describe(outcome);
  if (outcome.kind === "responded" && operation && meaningOf(contract, operation, outcome).success) {
    if ((await failureOfJob(stage, attempt, outcome)) !== null) return { reference };
    const job = operation.pending ? ", and its job succeeded" : "";
    const where = operation.pending ? "`pending.final.failed`" : "`refused`, or add `pending` for a job";
    const advice = `Give fields that make it fail each time. If this is its failure, describe it in ${where}`;
    throw compensatedProblem(stage, endpoint, `did not fail: it got ${got}${job}. ${advice}`);
  }
  if (isFinal(contract, outcome)) return { reference };
  // No duplicate of this request was sent, so a 409 cannot mean "in progress".
  if (outcome.kind === "responded" && meantStatus(outcome) < 500 && !saysInProgress(outcome))
    return { reference, refusal: patternOf(outcome, stage) };
  const advice = refusedCallAdvice(stage) ?? "A client takes this response for a reason to retry";
  throw compensatedProblem(stage, endpoint, `got ${got}, expected a final refusal or a job that fails. ${advice}`);
}

export function compensatedProblem({ target, secrets }: Stage, endpoint: string, text: string): Failure {
  const message = `${target.file.name}: the request in operations.${endpoint}.compensated ${text}`;
  return new Failure("not-ready", redacted(message, secrets));
}

/** Builds a pattern from the refusal's error code. Without a code, it uses the body and ignores words with a digit. */
function patternOf(refusal: Responded, { secrets }: Stage): ResponsePattern {
  const code = errorCodeOf(refusal);
  if (code !== null && "value" in code && code.value !== "about:blank") return code;
  const text = redacted(refusal.body.text, secrets).slice(0, CHARACTERS_MAX);
  const parts = text.split(/[\w-]*\d[\w-]*/).map((part) => part.replace(/\W/g, "\\$&"));
  return { status: refusal.status, pointer: `^(${parts.join("[\\w-]*")})${text === "" ? "$" : ""}` };
}
