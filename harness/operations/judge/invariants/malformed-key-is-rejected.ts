/** A malformed key (empty, too long, or with forbidden characters) must be refused, not truncated or repaired. */

import type { History } from "../../../model/run/history.ts";
import { type Invariant, undocumented, type Violation, verdictOf, violation } from "../../../model/run/invariant.ts";
import { hasResponse, isTurnedAway, name, type RecordedResponse } from "../../../model/run/responses.ts";
import { type Contract, matchesAny, patternsText, type ResponsePattern } from "../../../model/target/contract.ts";
import type { Attempt } from "../../../model/target/operation.ts";
import { ABOUT_THE_CALLER, explanationOf } from "../evidence/excuses/explanation.ts";
import { attemptsOfKind } from "../evidence/kind.ts";

type Malformed = NonNullable<Attempt["malformed"]>;

const REASONS: Readonly<Record<Malformed, string>> = {
  empty: "an empty key",
  "too-long": "a key longer than the contract allows",
  charset: "a key with characters that the contract forbids",
};

export const malformedKeyIsRejected = {
  id: "malformed-key-is-rejected",
  level: "must",
  statement: "A request with a malformed key is refused as the contract says",

  check(history: History) {
    const { malformed: promised } = history.contract.key;
    if (promised === "undocumented") return undocumented("the response to a malformed key");
    const byCase = new Map<string, Violation>();
    let checked = 0;
    for (const recorded of attemptsOfKind(history, ({ malformed }) => malformed !== null)) {
      const { malformed, endpoint, key } = recorded.attempt;
      if (malformed === null || key === null || !hasResponse(recorded)) continue;
      const allowed = allowedFor(malformed, promised, history.contract);
      const isRight = matchesAny(allowed, recorded.outcome);
      if (!isRight && isOtherwiseRefused(history, recorded)) continue;
      checked += 1;
      const id = JSON.stringify([endpoint, malformed]);
      if (isRight || byCase.has(id)) continue;
      const proof = {
        kind: "not-refused" as const,
        message: `${name(recorded)} had ${REASONS[malformed]}, and was not refused as promised`,
        expected: patternsText(allowed),
        actual: String(recorded.outcome.status),
      };
      byCase.set(id, violation([recorded], proof));
    }
    return verdictOf(checked, [...byCase.values()], "no request with a malformed key got a response");
  },
} as const satisfies Invariant;

/** An empty key may be refused as a missing one, because many servers cannot tell the two apart. */
function allowedFor(
  malformed: Malformed,
  promised: readonly ResponsePattern[],
  { key }: Contract,
): readonly ResponsePattern[] {
  return malformed === "empty" && typeof key.missing !== "string" ? [...promised, ...key.missing] : promised;
}

/**
 * Whether the refusal may have a cause other than the key: a rate limit, authentication, a gateway, or an invalid
 * payload.
 */
function isOtherwiseRefused(history: History, responded: RecordedResponse): boolean {
  if (responded.attempt.payload.kind === "invalid" || isTurnedAway(responded)) return true;
  return explanationOf(history, responded, ABOUT_THE_CALLER) !== null;
}
