/** Reasons why a scenario is inconclusive, whatever its invariants found. */

import { counted } from "../../core/counted.ts";
import type { History, Recorded } from "../../model/run/history.ts";
import type { Reconciliation } from "../../model/run/reconciliation.ts";
import type { Reason } from "../../model/run/repeat.ts";
import { name } from "../../model/run/responses.ts";
import { hasRoutes } from "../../model/run/route-group.ts";
import { UNANSWERED_SHARE_MAX } from "../../model/run/tolerances.ts";
import { describe } from "../../model/target/operation.ts";
import { unfollowedReasons } from "./evidence/effects/jobs.ts";
import { credentialsLostAt } from "./evidence/excuses/credentials.ts";
import { clientsThatGaveUp } from "./evidence/keys/abandoned-keys.ts";
import { attemptsOfLastTry, isInLastTry } from "./evidence/tries.ts";
import { awaitsResponse, isUnanswered, stillOpenReasons } from "./open-operations.ts";

export function scenarioReasons(history: History): readonly Reason[] {
  return [
    ...lastingReasons(history).map((text) => ({ text })),
    ...timingReasons(history).map((text): Reason => ({ text, remedy: "run-again" })),
    ...stillOpenReasons(history),
  ];
}

/** The reasons that a repeat cannot resolve. */
function lastingReasons(history: History): readonly string[] {
  const { scenario, attempts } = history;
  const reasons: string[] = [];
  if (scenario.skipped !== null) reasons.push(scenario.skipped);
  if (!scenario.finished) reasons.push("the scenario did not run to its end");
  if (attempts.length === 0) reasons.push("no request was sent");
  for (const { endpoint, belowFloor } of history.explored) if (belowFloor) reasons.push(`${endpoint}: ${belowFloor}`);
  // The control runs of a journey check its credentials, and its last kill may rightly end all sessions.
  const lost = hasRoutes(history) ? null : credentialsLostAt(history);
  if (lost !== null) {
    reasons.push(
      `the credentials of ${lost.caller} stopped working at ${(lost.at / 1_000_000).toFixed(1)} s: every later request got 401. Give the user credentials that outlive the run`,
    );
  }
  return [...reasons, ...unfollowedReasons(history)];
}

/** The timing problems of the last try, which a repeat may resolve. */
function timingReasons(history: History): readonly string[] {
  const { scenario, missedFaults } = history;
  const reasons: string[] = [];
  if (scenario.unraced > 0)
    reasons.push(`the requests of ${counted(scenario.unraced, "burst")} never overlapped, even after repeats`);
  if (missedFaults.length > 0) {
    reasons.push(
      `${counted(missedFaults.length, "fault")} never fired: ${[...new Set(missedFaults)].slice(0, 3).join("; ")}${unusedDatabase(history)}`,
    );
  }
  const attempts = attemptsOfLastTry(history);
  const unanswered = attempts.filter((recorded) => isUnanswered(history, recorded));
  if (unanswered.length > attempts.length * UNANSWERED_SHARE_MAX) {
    const how = [...new Set(unanswered.map(({ outcome }) => describe(outcome)))].join(", ");
    reasons.push(
      `${unanswered.length} of ${attempts.length} attempts got no response, and no active fault explains it ` +
        `(${how})${resetsIn(unanswered)}`,
    );
  }
  const stopped = clientsThatGaveUp(history).filter((one) => isInLastTry(history, one));
  if (stopped[0] !== undefined)
    reasons.push(
      `${counted(stopped.length, "client")} gave up before a final response, such as at ${name(stopped[0])}`,
    );
  return reasons;
}

/**
 * A hint for `each-write-refused`. Its first fault does not depend on timing, so a miss suggests that the service
 * writes nothing.
 */
function unusedDatabase({ scenario }: History): string {
  return scenario.id === "each-write-refused"
    ? ". If the service writes nothing to ${postgres} or ${scratch}, point it there, or remove that name from `start`"
    : "";
}

/**
 * Returns a hint if connections were reset. A burst opens many connections at once, and closing one with unread bytes
 * causes a reset.
 */
function resetsIn(unanswered: readonly Recorded[]): string {
  const isReset = unanswered.some(({ outcome }) => outcome.kind === "indeterminate" && outcome.reason === "reset");
  return isReset
    ? "; a server resets simultaneous connections if its listen backlog is too short, or if it closes them before " +
        "it has read the request"
    : "";
}

/** If the outcome of a key is unknown, the scenario does not pass, whatever the invariants found. */
export function unresolvedReasons(history: History, { unresolved }: Reconciliation): readonly Reason[] {
  const [first] = unresolved;
  if (first === undefined) return [];
  const { reference, lastAnswer, effects, charges, record } = first;
  const charged = charges === null ? "" : `, ${counted(charges, "charge")}`;
  const text =
    `the outcome of ${counted(unresolved.length, "key")} is unresolved: ${reference} (${lastAnswer}; ` +
    `${counted(effects, "effect")}${charged}, record ${record ?? "none"})`;
  const open = new Set(history.operations.flatMap((one) => (awaitsResponse(history, one) ? one.reference : [])));
  if (unresolved.every((one) => open.has(one.reference))) return [{ text, remedy: "retry-keys" }];
  return [
    { text: `${text}. The sources disagree: check that \`effects\` and \`records\` find the rows of this operation` },
  ];
}
