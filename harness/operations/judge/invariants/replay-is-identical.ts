/** Every retry gets the same response: status, body, and promised headers. */

import { isKeyCheck } from "../../../model/run/contract-checks.ts";
import type { History, Recorded } from "../../../model/run/history.ts";
import { type Invariant, type Violation, verdictOf, violation } from "../../../model/run/invariant.ts";
import {
  contractFor,
  endpointOf,
  hasResponse,
  isConflictOrMismatch,
  isSuccess,
  name,
  type RecordedResponse,
  withinRetention,
} from "../../../model/run/responses.ts";
import { learnedStatus } from "../../../model/target/inner-error.ts";
import { linkPlace } from "../../../model/target/job.ts";
import { areTwoJobs, jobOf } from "../evidence/effects/jobs.ts";
import { ownerOf } from "../evidence/keys/key-group.ts";
import { requestOf } from "../evidence/keys/key-scope.ts";
import { withoutLongResponses } from "../evidence/keys/told-apart.ts";
import { type Difference, difference } from "../evidence/responses/response-difference.ts";
import { uselessReplay } from "../evidence/responses/useless-replay.ts";

export const replayIsIdentical = {
  id: "replay-is-identical",
  level: "must",
  statement: "All success responses for one key are identical: status, body, and promised headers",

  check(history: History) {
    const violations: Violation[] = [];
    let checked = 0;
    for (const group of history.groups) {
      const first = ownerOf(history, group);
      if (first === null) continue;
      const before = violations.length;
      const contract = contractFor(history, first);
      for (const later of withinRetention(contract, group)) {
        if (later === first || !isDone(history, first, later)) continue;
        if (requestOf(contract, later.attempt) !== requestOf(contract, first.attempt)) continue;
        checked += 1;
        const found =
          otherJob(history, first, later) ??
          difference(first.outcome, later.outcome, contract, headersToCompare(history, first, later));
        if (found === null) continue;
        violations.push(accuse(first, later, found, permitOf(history, first, later, found)));
        break;
      }
      // The judge of a journey reads its replays itself.
      const useless = violations.length > before || isKeyCheck(history) ? null : uselessReplay(history, group);
      if (useless === null) continue;
      checked += 1;
      violations.push(accuse(useless.first, useless.replay, useless, { harm: "wrong-answer" }));
    }
    const excuse = checked === 0 ? withoutLongResponses(history) : null;
    return excuse ?? verdictOf(checked, violations, "no key got two success responses");
  },
} as const satisfies Invariant;

function accuse(
  first: RecordedResponse,
  later: RecordedResponse,
  { kind, header, what, expected, actual }: Difference,
  rest: Pick<Violation, "permit" | "harm">,
): Violation {
  return violation([first, later], {
    kind,
    ...(header !== undefined && { header }),
    message: `${name(first)} and ${name(later)} sent the same key and payload, but their responses differ in the ${what}`,
    expected,
    actual,
    ...rest,
  });
}

/**
 * Whether the response reports the operation as done. After the first success, any 2xx counts, so that a changed status
 * is detected. Before it, an unusual 2xx may mean "in progress".
 */
function isDone(history: History, first: RecordedResponse, recorded: Recorded): recorded is RecordedResponse {
  if (isSuccess(history, recorded)) return true;
  if (recorded.invokedAt <= first.completedAt) return false;
  const isOfThatKind = hasResponse(recorded) && learnedStatus(recorded.outcome) < 300;
  return isOfThatKind && !isConflictOrMismatch(history.contract, recorded);
}

/**
 * Reports a replay that refers to another job. Even if replays may show the current state, they must refer to the same
 * job.
 */
function otherJob(history: History, first: RecordedResponse, later: RecordedResponse): Difference | null {
  const [one, other] = [jobOf(history, first), jobOf(history, later)];
  return areTwoJobs(one, other)
    ? { kind: "other-job", what: "job", expected: `the job ${one?.path}`, actual: `the job ${other?.path}` }
    : null;
}

/** Omits the header with the job's URL, which may differ between replicas. `otherJob` compares the jobs instead. */
function headersToCompare(history: History, first: RecordedResponse, later: RecordedResponse): readonly string[] {
  const { headers } = contractFor(history, first).replay;
  const { pending } = endpointOf(history, first);
  const isKnown = (one: RecordedResponse): boolean =>
    Boolean(jobOf(history, one)?.path) || one.outcome.status !== pending?.status;
  if (pending === undefined || !jobOf(history, first) || !isKnown(first) || !isKnown(later)) return headers;
  const place = linkPlace(pending);
  return headers.filter((header) => !("header" in place && header.toLowerCase() === place.header));
}

/**
 * The setting that would allow this difference, because many APIs respond to a retry with the current state of its job.
 */
function permitOf(
  history: History,
  first: RecordedResponse,
  later: RecordedResponse,
  { kind }: Difference,
): Pick<Violation, "permit"> {
  if (jobOf(history, first) === undefined || (kind !== "other-status" && kind !== "other-body")) return {};
  const statuses = kind === "other-status" ? `, statuses: [${later.outcome.status}]` : "";
  return { permit: `contract.replay: { body: current-state${statuses} }` };
}
