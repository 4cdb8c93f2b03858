/** Sends requests to a service that Idemproof did not start. `Meter` limits their rate and their total number. */

import type { Completion } from "../../../http/burst/burst.ts";
import type { Attempt, Outcome } from "../../../model/target/operation.ts";
import { ASSUMED } from "../../../model/target/refusals/refusals.ts";
import { renewingBurst } from "../sending/renewing-burst.ts";
import type { StageParts } from "../stage-parts.ts";
import type { Meter, Write } from "./meter.ts";
import { throttlingOf } from "./throttling.ts";

/**
 * Waits until the attempts may be sent, and resolves to the function that sends them. Those that the rate limit refuses
 * are sent again one at a time, so that they never count as a part of the race.
 */
export async function meteredBurst(
  stage: StageParts,
  meter: Meter,
  attempts: readonly Attempt[],
): Promise<typeof renewingBurst> {
  const writes = await meter.admit(attempts, stage.signal);
  const throttling = throttlingOf(meter);
  const marked = (outcome: Outcome): Outcome => stage.refusals.marked(outcome, ASSUMED.error);
  return async (sessions, requests, options, onCompleted) => {
    const refused = new Map<number, { readonly write: Write; last: Completion }>();
    const first = await renewingBurst(sessions, requests, options, (index, last, renewals) => {
      const write = writes[index];
      if (write === undefined || throttling.land(stage, write, marked(last.outcome)))
        onCompleted(index, last, renewals);
      else refused.set(index, { write, last });
    });
    try {
      for (const [index, one] of refused)
        await throttling.outlast(stage, one.write, async () => {
          await renewingBurst(
            sessions,
            requests.slice(index, index + 1),
            { ...options, barrier: "none" },
            (_, last) => {
              one.last = last;
            },
          );
          return marked(one.last.outcome);
        });
    } finally {
      for (const [index, { last }] of refused)
        onCompleted(index, { ...last, outcome: throttling.marked(last.outcome) }, 0);
    }
    return first.map((completion, index) => refused.get(index)?.last ?? completion);
  };
}

/** Like `meteredBurst`, for a single attempt outside any scenario. */
export async function meteredAttempt(
  stage: StageParts,
  meter: Meter,
  attempt: Attempt,
  send: () => Promise<Outcome>,
): Promise<Outcome> {
  const [write] = await meter.admit([attempt], stage.signal);
  let outcome = await send();
  if (write === undefined || throttlingOf(meter).land(stage, write, outcome)) return outcome;
  await throttlingOf(meter).outlast(stage, write, async () => {
    outcome = await send();
    return outcome;
  });
  return outcome;
}
