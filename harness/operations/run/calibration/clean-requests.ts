/** Checks that the service works without faults, by sending one request and its retry for each operation and caller. */
import { Failure } from "../../../core/fail.ts";
import type { AttemptPlan } from "../../../model/run/scenario.ts";
import { meantStatus } from "../../../model/target/inner-error.ts";
import type { Outcome } from "../../../model/target/operation.ts";
import { AttemptBuilder } from "../sending/attempt-builder.ts";
import type { Stage } from "../stage.ts";
import { sendPlain } from "./plain-request.ts";
import { checkPlainRequest } from "./readiness.ts";
import { outcomeWords } from "./sent-words.ts";

/** A request counts as failing only after this many failures in a row, so that a random error is ignored. */
const TRIES = 3;

/** Resolves to the first persistent failure, or to null. `name` must be unique in the environment. */
export async function lastingFailure(given: Stage, name: string): Promise<Failure | null> {
  // Check only the responses, because a mistake in a query is not a failure of the service.
  const { effects: _, totals: __, records: ___, ...file } = given.target.file;
  const stage = { ...given, target: { ...given.target, file } };
  const builder = new AttemptBuilder(stage, name);
  for (const endpoint of Object.keys(file.operations)) {
    for (const caller of Object.keys(file.callers)) {
      for (let tries = 1; ; tries += 1) {
        const plan = { operation: `${endpoint}-${caller}-${tries}`, endpoint, caller };
        const failure = await checkWithRetry(stage, builder, plan).then(() => null, notReadyOnly);
        if (failure === null) break;
        if (tries === TRIES) return failure;
      }
    }
  }
  return null;
}

/** True for a 5xx or a missing response. The service's contract may allow any other response to a retry. */
export function isError(outcome: Outcome): boolean {
  return outcome.kind !== "responded" || meantStatus(outcome) >= 500;
}

/** Returns a `not-ready` failure, and rethrows every other error. */
export function notReadyOnly(error: unknown): Failure {
  if (error instanceof Failure && error.code === "not-ready") return error;
  throw error;
}

async function checkWithRetry(stage: Stage, builder: AttemptBuilder, plan: AttemptPlan): Promise<void> {
  await checkPlainRequest(stage, builder, plan);
  const { outcome } = await sendPlain(stage, builder, plan);
  if (!isError(outcome)) return;
  const got = outcomeWords(stage, outcome);
  const message = `${stage.target.file.name}: the retry of a plain ${plan.endpoint} by ${plan.caller} got ${got}`;
  throw new Failure("not-ready", message, { service: { at: "request" } });
}
