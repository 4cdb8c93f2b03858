/** When a lease expires, only one of the waiting requests may take the key. */
import { counted } from "../../../core/counted.ts";
import { isTwice, weighed } from "../../../model/judging/harm.ts";
import type { History } from "../../../model/run/history.ts";
import { type Invariant, undocumented, type Violation, verdictOf, violation } from "../../../model/run/invariant.ts";
import { hasResponse, isMarkedReplay, name, type RecordedResponse } from "../../../model/run/responses.ts";
import { withoutConflicts } from "../evidence/keys/conflict.ts";
import { leaveNothing, readingOf, type Takeover, takeoversOf } from "../evidence/keys/takeover.ts";
import { bodyDifference, sayOther } from "../evidence/responses/response-difference.ts";
import { entryOf } from "../ledger/ledger.ts";

export const singleTakeover = {
  id: "single-takeover",
  level: "must",
  statement: "When a lease expires, only one request takes over the key",

  check(history: History) {
    const { contract } = history;
    if (contract.leaseMs === "undocumented") return undocumented("the lease");
    const silent = withoutConflicts(contract);
    if (silent !== null) return silent;
    const marksReplays = hasMarkedReplay(history);
    const canCompare = marksReplays || contract.replay.body === "verbatim";
    const violations: Violation[] = [];
    let checked = 0;
    const takeovers = takeoversOf(history);
    for (const takeover of takeovers) {
      const readsGroundTruth = readingOf(history, takeover) !== null;
      if (!readsGroundTruth && !(canCompare && takeover.successes.length > 1)) continue;
      checked += 1;
      const found = twoEffects(history, takeover) ?? twoResponses(history, takeover, marksReplays);
      if (found !== null) violations.push(found);
    }
    if (checked === 0 && leaveNothing(history)) {
      return {
        result: "skip",
        reason: "the keys of killed requests were free at once, so there was no lease to take over",
        excused: true,
      };
    }
    if (checked === 0 && takeovers.length > 0 && !canCompare) {
      return {
        result: "skip",
        kind: "not-promised",
        reason: "by the contract a replay may differ from the first response, so only the effects of a takeover count",
        excused: true,
      };
    }
    return verdictOf(checked, violations, "no request took over an expired lease");
  },
} as const satisfies Invariant;

function twoEffects(history: History, { group, holders, taker }: Takeover): Violation | null {
  for (const { reference } of group.kinds) {
    const entry = entryOf(history, reference);
    const tally = entry?.tallies.find(
      ({ source, attempts }) => source === "pause" && attempts?.includes(taker.attempt.id),
    );
    if (entry === undefined || tally === undefined || !isTwice(tally, entry)) continue;
    const [found, allowed] = [tally.least, entry.may];
    return violation([...holders.slice(0, 1), taker], {
      ...weighed("extra-effect"),
      count: { noun: "effect", found, due: allowed },
      message:
        `while ${holders[0]?.attempt.id} held the key and was paused, ${name(taker)} took the key over, and ` +
        `there were then ${found} effects of ${reference}`,
      expected: `at most ${counted(allowed, "effect")} of ${reference} during the pause`,
      actual: `${found} effects in the stored data`,
    });
  }
  return null;
}

/**
 * Finds two different responses, or two that are not marked as replays. A missing replay header counts only if this
 * target does mark replays.
 */
function twoResponses(
  { contract }: History,
  { taker, successes, kind }: Takeover,
  marksReplays: boolean,
): Violation | null {
  const isVerbatim = contract.replay.body === "verbatim";
  const other = successes.find(({ outcome }) => isVerbatim && sayOther(outcome.body, taker.outcome.body, contract));
  if (other !== undefined) {
    const { expected, actual } = bodyDifference(taker.outcome.body, other.outcome.body);
    return accuse(kind, taker, other, expected, actual);
  }
  const [first, second] = successes.filter((one) => isMarkedReplay(contract, one) === false);
  if (!marksReplays || first === undefined || second === undefined) return null;
  return accuse(
    kind,
    first,
    second,
    "only one response that is not a replay",
    "two responses that are not marked as replays",
  );
}

function hasMarkedReplay({ contract, attempts }: History): boolean {
  return attempts.some((one) => hasResponse(one) && isMarkedReplay(contract, one) === true);
}

function accuse(
  kind: Takeover["kind"],
  one: RecordedResponse,
  other: RecordedResponse,
  expected: string,
  actual: string,
): Violation {
  const message =
    `while the request that held their key was ${kind}, ${name(one)} and ` + `${name(other)} were both executed`;
  return violation([one, other], { kind: "two-responses", message, expected, actual });
}
