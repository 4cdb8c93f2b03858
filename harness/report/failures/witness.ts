/** One attempt that proves a violation, as the report lists it. */
import type { History, Recorded } from "../../model/run/history.ts";
import { describe } from "../../model/target/operation.ts";
import type { ReportedViolation } from "../report.ts";
import { curlOf } from "./curl.ts";
import { shownAttempt } from "./shown-attempt.ts";

export function witnessOf(recorded: Recorded, history: History): ReportedViolation["witnesses"][number] {
  const { attempt, invokedAt, completedAt, outcome } = recorded;
  return {
    id: attempt.id,
    request: `${attempt.request.method} ${attempt.request.path}${attempt.caller === "anyone" ? "" : ` by ${attempt.caller}`} on replica ${attempt.replica}${spacesIn(attempt.key)}`,
    invokedAt,
    completedAt: Number.isFinite(completedAt) ? completedAt : null,
    outcome: describe(outcome),
    curl: curlOf(shownAttempt(attempt, history), history.run),
  };
}

/** Points out spaces around a key, which the reader cannot see. */
function spacesIn(key: string | null): string {
  return key === null || key === key.trim()
    ? ""
    : `, key ${JSON.stringify(key)}: spaces around a header's value are not part of it (RFC 9110 section 5.5)`;
}
