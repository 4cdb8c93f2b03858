/**
 * Checks fencing: a stalled request whose lease expired and whose key was taken over must not finish its work when it
 * resumes.
 */
import { counted } from "../../../core/counted.ts";
import { weighed } from "../../../model/judging/harm.ts";
import type { History, Recorded } from "../../../model/run/history.ts";
import { type Invariant, undocumented, type Violation, verdictOf, violation } from "../../../model/run/invariant.ts";
import { hasResponse, isMarkedReplay, isSuccess, name } from "../../../model/run/responses.ts";
import { withoutConflicts } from "../evidence/keys/conflict.ts";
import { readingOf, type Takeover, takeoversOf } from "../evidence/keys/takeover.ts";
import { otherResponse } from "../evidence/responses/response-difference.ts";
import { entryOf } from "../ledger/ledger.ts";

export const zombieIsFenced = {
  id: "zombie-is-fenced",
  level: "must",
  statement: "A stalled request whose key was taken over cannot finish its work when it resumes",

  check(history: History) {
    if (history.contract.leaseMs === "undocumented") return undocumented("the lease");
    const silent = withoutConflicts(history.contract);
    if (silent !== null) return silent;
    const violations: Violation[] = [];
    let checked = 0;
    for (const takeover of takeoversOf(history)) {
      if (takeover.kind !== "paused" && takeover.kind !== "delayed") continue;
      const counts = effectsOf(history, takeover);
      if (counts === null && !takeover.holders.some(hasResponse)) continue;
      checked += 1;
      const found = respondedOtherwise(history, takeover) ?? lateEffect(history, takeover, counts);
      if (found !== null) violations.push(found);
    }
    return verdictOf(checked, violations, "no stalled request resumed after its key was taken over");
  },
} as const satisfies Invariant;

interface Counts {
  readonly during: number;
  readonly final: number;
  /** How many of the later effects come from retries. */
  readonly ofRetries: number;
}

/**
 * Counts the operation's effects during the pause and at the end, or returns null if they cannot be compared. The count
 * during the pause is at least 1, because the snapshot may have begun before the request that took over wrote its
 * effect.
 */
function effectsOf(history: History, takeover: Takeover): Counts | null {
  const { group, taker } = takeover;
  const observed = readingOf(history, takeover);
  const { reference } = taker.attempt;
  if (!history.effects.known || observed === null) return null;
  if (history.operations.filter((operation) => operation.reference === reference).length > 1) return null;
  return {
    during: Math.max(1, observed.effects.get(reference)?.length ?? 0),
    final: history.effects.value.get(reference)?.length ?? 0,
    ofRetries: group.attempts.filter((one) => one.completedAt > observed.at && isExecuted(history, takeover, one))
      .length,
  };
}

/**
 * Whether a retry was executed again, as its different success response shows. That is a separate defect, which the
 * stalled request did not cause.
 */
function isExecuted(history: History, { holders, taker }: Takeover, one: Recorded): boolean {
  return (
    one.attempt.reference === taker.attempt.reference &&
    !holders.includes(one) &&
    isSuccess(history, one) &&
    isMarkedReplay(history.contract, one) !== true &&
    otherResponse(taker.outcome, one.outcome, history.contract) !== null
  );
}

function respondedOtherwise(history: History, { holders, taker, kind }: Takeover): Violation | null {
  for (const holder of holders) {
    if (!isSuccess(history, holder)) continue;
    const found = otherResponse(taker.outcome, holder.outcome, history.contract);
    if (found === null) continue;
    return violation([taker, holder], {
      kind: "other-response",
      message:
        `${name(holder)} was ${kind} and lost its key to ${name(taker)}, and when it resumed it responded with a ` +
        `different ${found.what}`,
      expected: found.expected,
      actual: found.actual,
    });
  }
  return null;
}

/** Reports an extra effect of the resumed request: one that appeared after the pause, and that no retry explains. */
function lateEffect(history: History, { holders: [holder], taker }: Takeover, counts: Counts | null): Violation | null {
  if (!entryOf(history, taker.attempt.reference)?.harms.includes("twice")) return null;
  if (counts === null || holder === undefined || counts.final <= counts.during + counts.ofRetries) return null;
  return violation([taker, holder], {
    ...weighed("extra-effect"),
    count: { noun: "effect", found: counts.final, due: counts.during },
    message: `${name(holder)} was paused and lost its key to ${name(taker)}, but still took effect after it resumed`,
    expected: `${counted(counts.during, "effect")} of ${taker.attempt.reference}, as during the pause`,
    actual: `${counts.final} effects in the stored data`,
  });
}
