/** Suggests settings that the user can add to the target file, so that a run checks more. */
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import type { Given, Proposal } from "./proposal.ts";

const NAMED = 3;

/** Returns at most three suggestions: those that enable the most checks. */
export function additionsTo(
  { place, own = {}, callers }: Given,
  { effects, operations, contract }: Proposal,
): readonly string[] {
  // All additions concern operations with a key.
  if (operations.length === 0) return [];
  const isStarted = "start" in place;
  const lacks = (...path: readonly string[]): boolean => valueIn(own, path) === undefined;
  const all = [
    effects?.isOff &&
      lacks("effects") &&
      "`effects`: a run then counts what really happened, instead of trusting the responses",
    operations.some(({ lines }) => lines["pending"]?.isOff) &&
      "`pending`: a run then waits for the job behind a 202 response",
    operations.some(
      ({ name, lines }) => Object.keys(lines.outcome.value).length === 0 && lacks("operations", name, "outcome"),
    ) && "`outcome`: a run then sends other payloads with a used key",
    !isStarted &&
      "`start` instead of `urls`: a run then kills replicas, injects database faults, and runs interleavings of statements",
    Object.keys(callers ?? mapIn(own, ["callers"])).length < 2 &&
      "a second user in `callers`: a run then checks that users do not share keys",
    isStarted &&
      // Only for a service that refuses concurrent duplicates. One that makes them wait has no claim that could outlive
      // a request.
      contract.some(({ promise, value }) => promise === "inFlight.answers" && Array.isArray(value)) &&
      lacks("contract", "leaseMs") &&
      "`contract.leaseMs`, if a retry may take over the key of a request that died: a run then checks that takeover",
    !isStarted && "`slow`: a run then sends retries while the first request is in progress",
    lacks("contract", "retentionMs") &&
      "`contract.retentionMs`, with a retention of 30 seconds or less: a run then checks when a key expires",
  ];
  return all.filter((one) => typeof one === "string").slice(0, NAMED);
}
