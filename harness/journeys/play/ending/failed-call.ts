/** Decides how long a trial waits for the retry of a failed call, if no timer of the service announces that retry. */

import type { HandlerPoint } from "../../../model/run/trial-plan.ts";

/**
 * Slightly more than the common back-offs of 5 s and 10 s. A lost reply gets the longer wait, because its retry does
 * the work twice. So does a wrong state, which a retry may repair.
 */
const BACK_OFF_MS = { short: 6_000, long: 11_000 };

export interface FailedCall {
  readonly place: string;
  /** Whether the provider has done the work. */
  readonly isReplyLost: boolean;
  /** How many later calls to that place are no retries, such as those for the other items of a list. */
  readonly callsLeft: number;
  /** When the service saw the failure, as a `performance.now()` value. */
  readonly at: number;
  /** How many steps the gate had observed at the failure, and at the end of the request that met it. */
  readonly steps: { readonly atFault: number; readonly atResponse: number };
}

export interface AfterFailedCall {
  readonly observed: readonly { readonly at: Pick<HandlerPoint, "place" | "isLate"> }[];
  /** The timers that are set. Undefined if a process does not show its timers. */
  readonly timers: readonly { readonly leftMs: number }[] | undefined;
  readonly comesBackMs: number;
  /** Whether the trial would fail as it is now. */
  readonly isWrong: boolean;
}

/** The time from the failure until a retry is no longer expected. 0 if there is nothing to wait for. */
export function retryWaitMs(call: FailedCall, { observed, timers, comesBackMs, isWrong }: AfterFailedCall): number {
  const { place, isReplyLost, callsLeft, steps } = call;
  const repeats = observed.flatMap(({ at }, index) =>
    index >= steps.atFault && at.place === place ? { at, index } : [],
  );
  if (repeats.filter(({ at, index }) => at.isLate || index < steps.atResponse).length > callsLeft) return 0;
  if (timers === undefined)
    return isReplyLost ? Math.max(BACK_OFF_MS.long, comesBackMs) : BACK_OFF_MS[isWrong ? "long" : "short"];
  // A loop may take the retry from a list in memory. If the client's retry has repeated the call, we know its effect.
  const hasLoop = timers.some(({ leftMs }) => leftMs < BACK_OFF_MS.short);
  return isReplyLost && !isWrong && hasLoop && repeats.length <= callsLeft ? BACK_OFF_MS.short : 0;
}
