/** A completed request stays completed: no later attempt gets a conflict, a refusal, or a different response. */

import type { History } from "../../../model/run/history.ts";
import { type Invariant, type Violation, verdictOf, violation } from "../../../model/run/invariant.ts";
import { name } from "../../../model/run/responses.ts";
import { ownGroups } from "../evidence/keys/key-scope.ts";
import { deviation, ownedKey } from "../evidence/keys/owner.ts";

export const onceCompletedAlwaysCompleted = {
  id: "once-completed-always-completed",
  level: "must",
  statement: "After a request has succeeded, every retry gets the same response until the key expires",

  check(history: History) {
    const violations: Violation[] = [];
    let checked = 0;
    for (const group of ownGroups(history)) {
      const owned = ownedKey(history, group);
      if (owned === null) continue;
      const { owner, later } = owned;
      checked += later.length;
      for (const one of later) {
        const found = deviation(history, owner, one);
        if (found === null) continue;
        violations.push(
          violation([owner, one], {
            kind: "other-response",
            message:
              `${name(owner)} had completed the request, but the retry ` + `${name(one)} got a different ${found.what}`,
            expected: found.expected,
            actual: found.actual,
          }),
        );
        break;
      }
    }
    return verdictOf(checked, violations, "no retry of a successful request got a response");
  },
} as const satisfies Invariant;
