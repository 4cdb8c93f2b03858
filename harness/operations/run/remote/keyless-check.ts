/** Tells a service that fails on every key from a request that is wrong, and plans the run that proves it. */

import { Failure } from "../../../core/fail.ts";
import type { AttemptPlan, Plan, PlanContext, Scenario } from "../../../model/run/scenario.ts";
import { describe } from "../../../model/target/operation.ts";
import type { Target } from "../../../model/target/target.ts";
import { attemptAt } from "../../plan/attempts.ts";
import { isSuccess, type Sent } from "../calibration/plain-request.ts";
import type { Stage } from "../stage.ts";
import type { Send } from "./experiment.ts";
import { statusOf } from "./limit-refusals.ts";
import { meterOf } from "./meter.ts";

const UNAVAILABLE = 503;
const PLAIN_RETRY = "retry-after-answer";

/** A run of scenarios catches this failure, and reports it as a finding. */
export class FailingKey extends Failure {
  readonly target: Target;

  constructor(target: Target, message: string) {
    super("not-ready", message);
    this.target = target;
  }
}

/** Throws a `not-ready` failure if `failed` got a server error, and the same request succeeds without a key. */
export async function checkWithoutKey(stage: Stage, send: Send, { outcome, place }: Sent): Promise<void> {
  if (statusOf(outcome) < 500 || meterOf(stage.target)?.writesLeft === 0) return;
  if (!isSuccess(stage, await send(stage.target, "without-key", { key: null }))) return;
  const message = `the idempotency key causes an error: a plain request at ${place} got ${describe(outcome)} with a new key, and succeeded without one. Look for the error in the service's log`;
  // A service may rightly turn requests away while its store of keys is down.
  throw statusOf(outcome) === UNAVAILABLE ? new Failure("not-ready", message) : new FailingKey(stage.target, message);
}

/**
 * No scenario can test a key that always fails. So one scenario records that failure, and the others are left out. The
 * checks that it exercises find nothing, so the run cannot pass if the error has gone.
 */
export function forFailingKey(scenarios: readonly Scenario[]): readonly Scenario[] {
  const [chosen] = [...scenarios.filter(({ id }) => id === PLAIN_RETRY), ...scenarios];
  return scenarios.map((one) => ({
    ...one,
    needs: [],
    plan: one === chosen ? withAndWithoutKey : () => ({ skip: "each request with a key gets a server error" }),
  }));
}

function withAndWithoutKey(context: PlanContext): Plan {
  const named = (operation: string): AttemptPlan => attemptAt(context, context.endpoints[0].name, operation);
  const attempts = [{ ...named("keyless"), key: null }, named("keyed"), named("keyed"), named("new-key")];
  return [{ do: "send", attempts }];
}
