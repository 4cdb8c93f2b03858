/**
 * Observed effects take priority over similar response bodies: a request that has its own effect was not treated as a
 * duplicate.
 */
import type { History, Recorded } from "../../../../model/run/history.ts";
import { saySame } from "../../../../model/run/response-values.ts";
import { isSuccess, type RecordedResponse } from "../../../../model/run/responses.ts";
import { carries } from "../keys/key-group.ts";
import { effectCounter } from "./effect-counts.ts";

/**
 * Whether the attempt's marker has at least one effect for each successful operation that used it. False if effects
 * cannot be counted.
 */
export function hasOwnEffect(history: History, { attempt: { reference } }: Recorded): boolean {
  const countOf = effectCounter(history);
  if (countOf === null) return false;
  const acknowledged = history.operations.filter(
    (one) => one.reference === reference && one.attempts.some((attempt) => isSuccess(history, attempt)),
  );
  return countOf(reference) >= Math.max(1, acknowledged.length);
}

/**
 * Whether the attempt got the response of the operation with the marker `reference`. A cart may list earlier items, so
 * finding the marker is enough only if the attempt has no effect of its own. Otherwise the body must match that
 * operation's response and mention no other operation.
 */
export function showsResponseOf(history: History, responded: RecordedResponse, reference: string): boolean {
  const { attempt, outcome } = responded;
  const { text } = outcome.body;
  if (!text.includes(reference) || carries(attempt, reference) || text.includes(attempt.reference)) return false;
  if (!hasOwnEffect(history, responded)) return true;
  const shown = history.operations.filter((one) => text.includes(one.reference));
  return (
    shown.every((one) => one.reference === reference) &&
    shown.some(({ attempts }) =>
      attempts.some((one) => isSuccess(history, one) && saySame(one.outcome.body, outcome.body)),
    )
  );
}
