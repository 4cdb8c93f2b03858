/** For `stutter`: a copy that meets a unique index must get a replay or a conflict. */
import { verdictOf } from "../../../model/run/invariant.ts";
import { type ClientInvariant, shownBy } from "../client-invariant.ts";

export const duplicatesCauseNoServerError: ClientInvariant = {
  id: "duplicates-cause-no-server-error",
  level: "must",
  statement: "The copy of a successful request gets an answer, and no 5xx.",
  check({ rounds }) {
    const copied = rounds
      .flatMap(({ requests }) => requests)
      .filter(({ answer, apiAnswers = [] }) => answer === "success" && apiAnswers.length > 1);
    const violations = copied.flatMap((request) => {
      const failed = request.apiAnswers?.find(({ kind }) => kind === "error" || kind === "unanswered");
      if (failed === undefined) return [];
      return shownBy([request], {
        message: `the API failed on a copy of ${request.route}`,
        expected: "a replay, or a conflict",
        actual: String(failed.status ?? "no answer"),
        repair: "When the claim of a key finds it taken, replay its answer or say that it is in progress.",
      });
    });
    return verdictOf(copied.length, violations, "no successful request was copied");
  },
};
