/** Tells a service that fails on every key from a request that is wrong. */

import { Failure } from "../../../core/fail.ts";
import { describe } from "../../../model/target/operation.ts";
import { isSuccess, type Sent } from "../calibration/plain-request.ts";
import type { Stage } from "../stage.ts";
import type { Send } from "./experiment.ts";
import { statusOf } from "./limit-refusals.ts";
import { meterOf } from "./meter.ts";

/** Throws a `not-ready` failure if `failed` got a server error, and the same request succeeds without a key. */
export async function checkWithoutKey(stage: Stage, send: Send, { outcome, place }: Sent): Promise<void> {
  if (statusOf(outcome) < 500 || meterOf(stage.target)?.writesLeft === 0) return;
  if (!isSuccess(stage, await send(stage.target, "without-key", { key: null }))) return;
  throw new Failure(
    "not-ready",
    `the idempotency key causes an error: a plain request at ${place} got ${describe(outcome)} with a new key, and succeeded without one. Look for the error in the service's log`,
  );
}
