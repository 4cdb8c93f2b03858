/**
 * Checks the user-defined `rules`: data that must never be in the database, such as a negative balance or two bookings
 * of one seat.
 */
import type { History, Recorded } from "../../../model/run/history.ts";
import { type Invariant, type Verdict, type Violation, verdictOf, violation } from "../../../model/run/invariant.ts";
import { rowsText } from "../../../model/run/owner-rules.ts";
import { name } from "../../../model/run/responses.ts";
import { isFinal } from "../../../model/run/retry-policy.ts";
import { type Blame, blamesIn } from "../evidence/effects/rule-blame.ts";

const NAMED_MAX = 4;

export const ownerRulesHold = {
  id: "owner-rules-hold",
  level: "must",
  statement: "Each query under `rules` in the target file returns no row",

  check(history: History): Verdict {
    const { run, scenario, ruleReadings = [] } = history;
    if (run.rules === undefined) return { result: "skip", reason: "the target file has no `rules`", excused: true };
    const own = blamesIn(history).filter((blame) => blame.scenario === scenario.id);
    const proved = own.filter((blame) => !mayBeHalfDone(history, blame));
    const checked = history.attemptCount === 0 ? 0 : run.rules.length;
    if (proved.length > 0)
      return verdictOf(
        checked,
        proved.map((blame) => accuse(history, blame)),
        "",
      );
    const [open] = own;
    if (open !== undefined) {
      const reason = `${foundText(open)}. A client had stopped before its final response, so its retry might still repair that`;
      return { result: "inconclusive", reason };
    }
    const triedAt = scenario.repeats?.at(-1)?.at ?? scenario.startedAt ?? 0;
    const later = ruleReadings.filter(({ at }) => at >= triedAt);
    const settled = later.find((reading) => reading.scenario === null);
    if (settled === undefined)
      return { result: "inconclusive", reason: "the run ended before it read the rules for the last time" };
    const failure = settled.failure ?? later.find((reading) => reading.scenario === scenario.id)?.failure;
    return failure ? { result: "inconclusive", reason: failure } : verdictOf(checked, [], "no request was sent");
  },
} as const satisfies Invariant;

/**
 * Whether the violating rows may come from unfinished work. A fault can stop a request between two commits, and the
 * service may rely on a retry to finish it.
 */
function mayBeHalfDone({ faults, operations, contract }: History, { by, marker, suspects }: Blame): boolean {
  if (faults.length === 0) return false;
  const markers = new Set(by === "name" ? [marker] : suspects);
  return operations.some(
    ({ reference, attempts }) => markers.has(reference) && !attempts.some(({ outcome }) => isFinal(contract, outcome)),
  );
}

function accuse(history: History, blame: Blame): Violation {
  const attempts = history.attempts.filter(({ attempt }) => attempt.reference === blame.marker);
  const { rule, others } = blame;
  return violation(attempts, {
    kind: "broken-rule",
    rule: { name: rule, ...(others.length > 0 && { otherScenarios: [...others] }) },
    message: `${foundText(blame)}. ${originText(blame, attempts)}`,
    expected: "no row",
    actual: rowsText(blame.rows, blame.count),
  });
}

function foundText({ rule, rows, count }: Blame): string {
  return `the rule ${rule} returned ${rowsText(rows, count)}`;
}

function originText({ by, count, suspects, others }: Blame, attempts: readonly Recorded[]): string {
  const [they, share] = count === 1 ? ["It", "The row shares"] : ["They", "The rows share"];
  if (by === "none")
    return `${they} turned up before the first scenario. The first requests of a run include bursts, and one body under two keys`;
  const more = attempts.length > NAMED_MAX ? ` and ${attempts.length - NAMED_MAX} more` : "";
  const named = `${attempts.slice(0, NAMED_MAX).map(name).join(", ")}${more}`;
  if (by === "name") return `${share} an id or a text with the request${attempts.length === 1 ? "" : "s"} ${named}`;
  if (suspects.length === 1 && others.length === 0) return `${they} turned up after ${named}`;
  const beside = others.length === 0 ? "" : `, also of ${others.slice(0, NAMED_MAX).join(", ")}`;
  return `${they} turned up after ${named} and other requests${beside}. No value shows which of them matter`;
}
