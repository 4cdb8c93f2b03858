/**
 * Detects a request that works only once or twice because it uses something up. Without this check, every scenario
 * would attribute the failure to the fault that it injected.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { Failure, messageOf } from "../../../core/fail.ts";
import { namesIn } from "../../../core/placeholder.ts";
import type { AttemptBuilder } from "../sending/attempt-builder.ts";
import type { Stage } from "../stage.ts";
import { failureOfJob } from "./plain-job.ts";
import { firstCallerOf, isSuccess, sendPlain } from "./plain-request.ts";
import { outcomeWords, requestLine } from "./sent-words.ts";

/** How many operations must succeed, including the first plain request of each caller. */
const OPERATIONS = 3;
/**
 * The pauses after consecutive failures. They let a transient error or a short lock pass; the scenarios judge those.
 */
const PAUSES_MS = [0, 0, 0, 250, 1_000, 2_000];
/** Rate limits and load shedding are not failures here, because the clients of a run wait and retry. */
const BUSY: readonly number[] = [429, 503];

/**
 * Throws a `not-ready` failure if new operations stop working. Skips operations with a `setup`, which get fresh
 * resources.
 */
export async function checkFurtherOperations(stage: Stage, builder: AttemptBuilder, endpoint: string): Promise<void> {
  const { name, operations, callers, deliveries } = stage.target.file;
  const operation = operations[endpoint];
  if (deliveries !== undefined || operation?.setup !== undefined || operation?.scheduled) return;
  // The number of objects is limited, so save them for the scenarios.
  if (stage.target.remote?.objectsMax !== undefined) return;
  // A caller's setup creates a resource that operations share, as refunds share a payment. If it runs out with a 5xx,
  // the scenarios report that.
  const steps = Object.values(callers).flatMap(({ setup = {} }) => Object.keys(setup));
  const isShared = namesIn(operation?.request.path ?? "").some((one) => steps.includes(one));
  let refusals = 0;
  // Send at least one more operation, because each caller may have its own resource to use up.
  const wanted = Math.max(1, OPERATIONS - Object.keys(callers).length);
  for (let sent = 0, worked = 0; worked < wanted; sent += 1) {
    const plan = { operation: `${endpoint}-further-${sent}`, endpoint, caller: firstCallerOf(stage) };
    const one = await sendPlain(stage, builder, plan);
    const { attempt, outcome } = one;
    if (outcome.kind !== "responded" || BUSY.includes(outcome.status) || (isShared && outcome.status >= 500)) return;
    if (isSuccess(stage, one)) {
      // Wait for the operation's job, so that it does not run during later samples.
      await failureOfJob(stage, attempt, outcome).catch(messageOf);
      worked += 1;
      refusals = 0;
      continue;
    }
    const pauseMs = PAUSES_MS[refusals];
    refusals += 1;
    if (pauseMs === undefined) {
      const got = outcomeWords(stage, outcome);
      throw new Failure(
        "not-ready",
        `${name}: ${endpoint} worked at first, and then ${refusals} new operations in a row failed without any fault. The last got ${got}. A run needs many: write \${operation} or \${number} into the field that works only once, or create what the request uses up with \`setup\`. If it uses nothing up, this is a defect of the service${requestLine(attempt)}`,
        { service: { at: "request" } },
      );
    }
    await sleep(pauseMs, undefined, { signal: stage.signal });
  }
}
