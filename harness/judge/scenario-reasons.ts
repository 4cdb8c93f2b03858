/** Reasons why a scenario is inconclusive, whatever its invariants found. */

import { counted } from "../core/counted.ts";
import type { History, Recorded } from "../model/run/history.ts";
import { LOAD_SCENARIO } from "../model/run/scenario.ts";
import { isShed, isUnderLoad } from "../model/run/shed-load.ts";
import { UNANSWERED_SHARE_MAX } from "../model/run/tolerances.ts";
import { describe } from "../model/target/operation.ts";
import { gaveUpReasons } from "./evidence/abandoned-keys.ts";
import { credentialsLostAt } from "./evidence/credentials.ts";
import { explanationOf } from "./evidence/explanation.ts";
import { unfollowedReasons } from "./evidence/jobs.ts";
import type { Reconciliation } from "./reconciliation.ts";

export function scenarioReasons(history: History): string[] {
  const { scenario, attempts, missedFaults } = history;
  const reasons: string[] = [];
  if (scenario.skipped !== null) reasons.push(scenario.skipped);
  if (!scenario.finished) reasons.push("the scenario did not run to its end");
  if (attempts.length === 0) reasons.push("no request was sent");
  if (scenario.unraced > 0)
    reasons.push(`the requests of ${counted(scenario.unraced, "burst")} never overlapped, even after repeats`);
  for (const { endpoint, belowFloor } of history.explored) if (belowFloor) reasons.push(`${endpoint}: ${belowFloor}`);
  const lost = credentialsLostAt(history);
  if (lost !== null) {
    reasons.push(
      `the credentials of ${lost.caller} stopped working at ${(lost.at / 1_000_000).toFixed(1)} s: every later request got 401. Give the caller credentials that outlive the run`,
    );
  }
  if (missedFaults.length > 0) {
    reasons.push(
      `${counted(missedFaults.length, "fault")} never fired: ${[...new Set(missedFaults)].slice(0, 3).join("; ")}`,
    );
  }
  const unanswered = attempts.filter((recorded) => isUnexplained(history, recorded));
  if (unanswered.length > attempts.length * UNANSWERED_SHARE_MAX) {
    const how = [...new Set(unanswered.map(({ outcome }) => describe(outcome)))].join(", ");
    reasons.push(
      `${unanswered.length} of ${attempts.length} attempts got no response, and no active fault explains it ` +
        `(${how})${resetsIn(unanswered)}`,
    );
  }
  return [...reasons, ...gaveUpReasons(history), ...unfollowedReasons(history)];
}

/** A burst opens many connections at once, and closing a connection with unread bytes causes a reset. */
function resetsIn(unanswered: readonly Recorded[]): string {
  const isReset = unanswered.some(({ outcome }) => outcome.kind === "indeterminate" && outcome.reason === "reset");
  return isReset
    ? "; a server resets simultaneous connections if its listen backlog is too short, or if it closes them before " +
        "it has read the request"
    : "";
}

/** True if there was no response, although the client did not disconnect and no fault explains it. */
function isUnexplained(history: History, recorded: Recorded): boolean {
  const { outcome } = recorded;
  if (outcome.kind === "responded") return false;
  if (outcome.kind === "indeterminate" && outcome.reason === "aborted") return false;
  if (history.scenario.id === LOAD_SCENARIO || (isUnderLoad(history.scenario) && isShed(outcome))) return false;
  return explanationOf(history, recorded, ["fault"]) === null;
}

/** If the outcome of a key is unknown, the scenario does not pass, whatever the invariants found. */
export function unresolvedReasons({ unresolved }: Reconciliation): string[] {
  const [first] = unresolved;
  if (first === undefined) return [];
  const { reference, lastAnswer, effects, charges, record } = first;
  const charged = charges === null ? "" : `, ${counted(charges, "charge")}`;
  return [
    `the outcome of ${counted(unresolved.length, "key")} is unresolved: ${reference} (${lastAnswer}; ` +
      `${counted(effects, "effect")}${charged}, record ${record ?? "none"})`,
  ];
}
