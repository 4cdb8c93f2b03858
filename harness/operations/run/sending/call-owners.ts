/** Tells the dependency mocks which request is in flight, so that they can attribute outgoing calls to it. */

import { textWithIds } from "../../../model/run/name-index.ts";
import { isFinal } from "../../../model/run/retry-policy.ts";
import type { Contract } from "../../../model/target/contract.ts";
import { meantStatus } from "../../../model/target/inner-error.ts";
import type { Outcome } from "../../../model/target/operation.ts";
import type { Landing } from "../../../service/mocks/owners.ts";
import type { BuiltAttempt } from "../../../service/sending/built-attempt.ts";
import type { Stage } from "../stage.ts";

/** Call this function before sending the request. Call the returned function when the request has ended. */
export function expectCalls(
  { running, target }: Pick<Stage, "running" | "target">,
  { attempt, request, isMessage }: BuiltAttempt,
): ((outcome: Outcome) => void) | undefined {
  announceObject({ running, target }, attempt.endpoint, request.body);
  const land = running.dependencies?.log.owners.request(attempt, isMessage ? null : attempt.replica);
  return land && ((outcome) => land(landingOf(target.contract, outcome)));
}

/**
 * Registers a webhook's object with the mocks, so that the service can fetch it. Call this function before sending the
 * webhook.
 */
export function announceObject(
  { running, target }: Pick<Stage, "running" | "target">,
  endpoint: string,
  body: string,
): void {
  const { deliveries, related } = target.file;
  // A group of related messages announces its own events.
  const isOfGroup = target.isRelated || related?.[endpoint] !== undefined;
  if (!isOfGroup && deliveries?.[endpoint] && (related ?? deliveries[endpoint]?.setup))
    running.dependencies?.announce(body);
}

function landingOf(contract: Contract, outcome: Outcome): Landing {
  if (outcome.kind !== "responded") return { kind: outcome.kind === "refused" ? "wait" : "abandoned", text: "" };
  const text = textWithIds(outcome);
  const kind = isFinal(contract, outcome) ? "final" : meantStatus(outcome) >= 500 ? "error" : "wait";
  return { kind, text, isAcknowledged: meantStatus(outcome) < 400 };
}
