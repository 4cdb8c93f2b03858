/** Checks that a service which requires an idempotency key refuses requests without one, instead of executing them. */

import type { History } from "../../../model/run/history.ts";
import { type Invariant, undocumented, type Violation, verdictOf, violation } from "../../../model/run/invariant.ts";
import { endpointOf, hasResponse, isTurnedAway, name } from "../../../model/run/responses.ts";
import { matchesAny, patternsText } from "../../../model/target/contract.ts";
import { ABOUT_THE_CALLER, explanationOf } from "../evidence/excuses/explanation.ts";
import { attemptsOfKind } from "../evidence/kind.ts";

export const missingKeyIsRejected = {
  id: "missing-key-is-rejected",
  level: "must",
  statement: "A request without a key is refused as the contract says",

  check(history: History) {
    const { missing } = history.contract.key;
    if (missing === "undocumented") return undocumented("the response to a missing key");
    if (missing === "executes") {
      return {
        result: "skip",
        kind: "not-promised",
        reason: "by the contract a request without a key is executed",
        excused: true,
      };
    }
    const byEndpoint = new Map<string, Violation>();
    let checked = 0;
    for (const recorded of attemptsOfKind(history, ({ key }) => key === null)) {
      const { endpoint, payload } = recorded.attempt;
      if (!hasResponse(recorded) || endpointOf(history, recorded).isBaseline) continue;
      const isRight = matchesAny(missing, recorded.outcome);
      // Skips a request that a rate limit, a gateway, or payload validation may have refused before the key was
      // checked.
      const isAboutTheCaller = explanationOf(history, recorded, ABOUT_THE_CALLER) !== null;
      if (!isRight && (isTurnedAway(recorded) || isAboutTheCaller || payload.kind === "invalid")) continue;
      checked += 1;
      if (isRight || byEndpoint.has(endpoint)) continue;
      const proof = {
        kind: "not-refused" as const,
        message: `${name(recorded)} had no key, and was not refused as promised`,
        expected: patternsText(missing),
        actual: String(recorded.outcome.status),
      };
      byEndpoint.set(endpoint, violation([recorded], proof));
    }
    return verdictOf(checked, [...byEndpoint.values()], "no request without a key got a response");
  },
} as const satisfies Invariant;
