/**
 * Decides whether a saved failure of a journey is fixed in a new run. A failure is identified by its route and its
 * trial.
 */
import { placeOfWrong } from "../../model/run/wrong-place.ts";
import { cellsOfViolation, violationsOn } from "../../report/failure-cells.ts";
import type { Report, ReportedViolation } from "../../report/report.ts";
import type { FailedRoute } from "../../report/reported-route.ts";

export interface SavedCause {
  readonly report: Report;
  /** All violations with this cause. The first is the one that the report's headline describes. */
  readonly violations: readonly ReportedViolation[];
}

export type RecheckOutcome =
  | { readonly state: "fixed" }
  | { readonly state: "still-fails" | "fails-otherwise"; readonly violation: ReportedViolation }
  | { readonly state: "cannot-tell"; readonly reason: string };

/**
 * Decides whether the new report, `now`, still shows the failure `saved`. `all` lists every failure that was rechecked,
 * so that each violation is matched to the right one.
 */
export function recheckOutcome(saved: SavedCause, all: readonly SavedCause[], now: Report): RecheckOutcome {
  const routes = new Set(saved.violations.map(({ operation }) => operation));
  const found = [...routes].flatMap((route) => violationsOn(now, route));
  const same = found.find((one) => ownersOf(one, all).includes(saved));
  const other = found.find((one) => ownersOf(one, all).length === 0 && isInPlaceOf(saved, one, now));
  const violation = same ?? other;
  if (violation && now.verdict === "fail") return { state: same ? "still-fails" : "fails-otherwise", violation };
  const isUnreliable = violation !== undefined || now.ending !== "done";
  const [reason] = isUnreliable
    ? [...now.reasons, "the run could not be judged"]
    : saved.violations.flatMap((one) => doubtAbout(one, saved.report, now) ?? []);
  return reason === undefined ? { state: "fixed" } : { state: "cannot-tell", reason };
}

/** Whether a violation of the new run belongs to none of the saved failures. */
export function isUnrelated(violation: ReportedViolation, all: readonly SavedCause[], now: Report): boolean {
  return ownersOf(violation, all).length === 0 && !all.some((saved) => isInPlaceOf(saved, violation, now));
}

/**
 * Whether the same trial still causes all or part of the earlier harm. If a failure has no named trial, compares only the
 * kind of trial and the affected places, such as tables.
 */
export function isSameFailure(now: FailedRoute, then: FailedRoute): boolean {
  if (now.name !== then.name) return false;
  const [ours, theirs] = [now.identity, then.identity];
  if (!ours?.wrong || !theirs?.wrong)
    return now.disturbance === then.disturbance && now.places.some((one) => then.places.includes(one));
  const isOld = (wrong: string) => theirs.wrong?.includes(wrong) || theirs.mayVary?.includes(placeOfWrong(wrong));
  return ours.name === theirs.name && ours.wrong.every(isOld);
}

/**
 * Finds the saved failures that a new violation belongs to. Two failures may have the same trial name, so those with
 * exactly the same harm are preferred.
 */
function ownersOf(now: ReportedViolation, all: readonly SavedCause[]): readonly SavedCause[] {
  const isSame = (then: ReportedViolation): boolean =>
    now.route && then.route
      ? isSameFailure(now.route, then.route)
      : (["invariant", "scenario", "operation", "differs"] as const).every((field) => now[field] === then[field]);
  const isExact = (then: ReportedViolation): boolean =>
    isSame(then) && String(now.route?.identity?.wrong) === String(then.route?.identity?.wrong);
  const exact = all.filter(({ violations }) => violations.some(isExact));
  return exact.length > 0 ? exact : all.filter(({ violations }) => violations.some(isSame));
}

/**
 * Whether `found` replaces the saved failure: it has the same route, and the same scenario or scorecard cell. False if
 * the earlier run skipped that kind of trial, as with `--only`.
 */
function isInPlaceOf({ report, violations }: SavedCause, found: ReportedViolation, now: Report): boolean {
  const own = violations.filter(({ operation }) => operation === found.operation);
  if (found.route === undefined) return own.some(({ scenario }) => scenario === found.scenario);
  const [cell] = cellsOfViolation(now, found);
  const wasPlayed = rowOf(report, found)?.trials?.some(({ family }) => family === found.route?.identity?.family);
  return Boolean(wasPlayed && cell && own.some((one) => cellsOfViolation(report, one).includes(cell)));
}

/** Returns why the violation may still exist although the new run did not show it. Undefined if it counts as fixed. */
function doubtAbout(violation: ReportedViolation, then: Report, now: Report): string | undefined {
  const row = rowOf(now, violation);
  if (row?.cells === undefined) return `the test no longer sends ${violation.operation}, or that request wrote nothing`;
  const situations = cellsOfViolation(then, violation);
  const cells = row.cells.filter(({ situation }) => situations.includes(situation));
  const undecided = cells.find(({ state }) => state === "undecided");
  if (undecided) return undecided.reason ?? "a trial is undecided";
  if (violation.route === undefined) {
    const check = row.key?.checks.find(({ scenario }) => scenario === violation.scenario);
    const ran = now.scenarios.find(({ id }) => id === violation.scenario);
    const isJudged = check?.got !== undefined && (ran?.verdict === "pass" || ran?.verdict === "fail");
    return isJudged ? undefined : (check?.notChecked ?? ran?.reasons[0] ?? `${violation.scenario} was not checked`);
  }
  const own = cells.find(({ situation }) => situation === situations[0]);
  if (own?.state === "limit" && own.trials.length === 0) return own.reason ?? "no trial was played";
  // Looks for undecided trials inside failed scorecard cells. One failed trial marks the whole cell as failed, which
  // hides them.
  const hidden = cells.flatMap(({ state, trials }) => (state === "fail" ? trials : []));
  const open = hidden.find(({ result }) => result === "undecided" || result === "not-reached");
  if (hidden.length > 0 && (open || row.obstacles)) return row.obstacles?.[0] ?? `${open?.name} is undecided`;
  return undefined;
}

function rowOf({ routes }: Report, { operation }: ReportedViolation) {
  return routes?.find(({ route }) => route === operation);
}
