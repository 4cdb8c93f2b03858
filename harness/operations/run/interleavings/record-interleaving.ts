/** Writes one interleaving and its statements into the history. */

import type { InterleavingPair } from "../../../model/run/scenario.ts";
import type { BuiltAttempt } from "../../../service/sending/built-attempt.ts";
import { idsOf, sidesOf, switchesIn } from "../../../service/store-proxy/branches.ts";
import type { InterleavingTools } from "./interleaving-tools.ts";
import type { Scheduled } from "./scheduler.ts";

export function recordInterleaving(
  { stage: { journal, now }, scenario }: Pick<InterleavingTools, "stage" | "scenario">,
  { start, endpoint }: Pick<InterleavingPair, "start"> & { readonly endpoint: string },
  pair: readonly [BuiltAttempt, BuiltAttempt],
  { steps, moves, isCutShort, number }: Scheduled & { readonly number: number },
): void {
  for (const { side, at, statement, result, hasWaited } of steps) {
    const attemptId = pair[side].attempt.id;
    const { text } = statement;
    journal.record({ type: "statement", at, attemptId, replica: side, text, result, ...(hasWaited && { hasWaited }) });
  }
  // Record no order for an interleaving that was cut short. Its last statements ran uncontrolled, so it cannot be shown
  // or repeated.
  if (isCutShort) return;
  journal.record({
    ...{ type: "order", at: now(), scenario, endpoint, start, number },
    sides: sidesOf(moves),
    switches: switchesIn(moves),
    moves: idsOf(moves),
    attempts: pair.map(({ attempt }) => attempt.id),
  });
}
