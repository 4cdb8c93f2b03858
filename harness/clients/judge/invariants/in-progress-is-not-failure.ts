/**
 * Checks that a client does not treat "still in progress" as a failure, because the operation will probably take
 * effect.
 */
import { undocumented, verdictOf } from "../../../model/run/invariant.ts";
import { type ClientInvariant, responseText, shownBy } from "../client-invariant.ts";
import { lastOf } from "../operations.ts";

export const inProgressIsNotFailure: ClientInvariant = {
  id: "in-progress-is-not-failure",
  level: "must",
  statement: 'After an "in progress" response, the client retries or reports an unknown outcome.',
  check({ run, operations }) {
    if (run.contract.inFlight.answers === "undocumented") return undocumented("inFlight.answers");
    const told = operations.filter(
      ({ round, requests }) => round.end?.how === "exited" && requests.some(({ answer }) => answer === "conflict"),
    );
    // An unknown outcome is accepted only from a client that does not also report final refusals as unknown.
    const knowsUnknown = !operations.some(
      ({ round, requests }) => round.end?.told === "unknown" && lastOf(requests).answer === "refusal",
    );
    const violations = told.flatMap(({ round: { end }, requests }) => {
      const last = lastOf(requests);
      if (last.answer !== "conflict" || end?.lookUp !== undefined || (end?.told === "unknown" && knowsUnknown))
        return [];
      return shownBy(requests, {
        kind: "gave-up-on-conflict",
        message:
          `the client treated ${responseText(last)} as a final response, and never ` +
          "learned that the operation took effect",
        expected: "another attempt with the same key",
        actual: `it ${end?.words}`,
        repair:
          `Retry ${last.status} like a 503. If your API promises no such response, name its contract, or write ` +
          "`contract: { inFlight: { answers: undocumented } }` into the client file.",
      });
    });
    return verdictOf(told.length, violations, 'the client never got an "in progress" response');
  },
};
