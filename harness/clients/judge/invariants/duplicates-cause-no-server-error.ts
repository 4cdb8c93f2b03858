/** For `stutter`: a duplicate that hits a unique index must get a replay or a conflict. */
import { verdictOf } from "../../../model/run/invariant.ts";
import { type ClientInvariant, shownBy } from "../client-invariant.ts";

export const duplicatesCauseNoServerError: ClientInvariant = {
  id: "duplicates-cause-no-server-error",
  level: "must",
  statement: "The duplicate of a successful request gets a response, and no 5xx.",
  check({ rounds }) {
    const copied = rounds
      .flatMap(({ requests }) => requests)
      .filter(({ answer, apiAnswers = [] }) => answer === "success" && apiAnswers.length > 1);
    const violations = copied.flatMap((request) => {
      const failed = request.apiAnswers?.find(({ kind }) => kind === "error" || kind === "unanswered");
      if (failed === undefined) return [];
      return shownBy([request], {
        kind: "server-error",
        message: `the API failed on a duplicate of ${request.route}`,
        expected: "a replay, or a conflict",
        actual: String(failed.status ?? "no response"),
        repair: "If the key is already claimed, replay its response or respond that it is in progress.",
      });
    });
    return verdictOf(copied.length, violations, "no successful request was duplicated");
  },
};
