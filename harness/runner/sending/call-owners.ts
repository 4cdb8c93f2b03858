/** Tells the stand-ins of dependencies which request is in flight, so that they can tie calls to it. */
import type { Landing } from "../../environment/dependencies/owners.ts";
import { textWithIds } from "../../model/run/name-index.ts";
import { isFinal } from "../../model/run/retry-policy.ts";
import type { Contract } from "../../model/target/contract.ts";
import type { Outcome } from "../../model/target/operation.ts";
import type { Stage } from "../stage.ts";
import type { BuiltAttempt } from "./attempt-builder.ts";

/** Call it before the attempt is sent, and the returned function when it has ended. */
export function expectCalls(
  { running, target }: Pick<Stage, "running" | "target">,
  { attempt, request, isMessage }: BuiltAttempt,
): ((outcome: Outcome) => void) | undefined {
  const { deliveries, related } = target.file;
  // A group says itself which of its events have happened.
  const isAboutObject =
    !target.isRelated && deliveries?.[attempt.endpoint] && (related ?? deliveries[attempt.endpoint]?.setup);
  if (isAboutObject) running.dependencies?.announce(request.body);
  const land = running.dependencies?.log.owners.request(attempt, isMessage ? null : attempt.replica);
  return land && ((outcome) => land(landingOf(target.contract, outcome)));
}

function landingOf(contract: Contract, outcome: Outcome): Landing {
  if (outcome.kind !== "responded") return { kind: outcome.kind === "refused" ? "wait" : "abandoned", text: "" };
  const text = textWithIds(outcome);
  const kind = isFinal(contract, outcome) ? "final" : outcome.status >= 500 ? "error" : "wait";
  return { kind, text, isAcknowledged: outcome.status < 400 };
}
