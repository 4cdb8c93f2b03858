/** Finds the scorecard cells that a violation in a journey has made fail. */
import { plainRequests } from "../model/run/key-use.ts";
import type { SituationId } from "../model/run/scorecard.ts";
import { situationOfFamily } from "../model/run/trial-situation.ts";
import { splitId } from "./parts/report-parts.ts";
import type { Report, ReportedViolation } from "./report.ts";
import { columnsOfScenario } from "./scenario-columns.ts";

/**
 * Maps a scorecard column to the columns whose trials include its trial. They fail together with it, and are not
 * confirmed separately.
 */
const FOLLOWERS: Partial<Record<SituationId, readonly SituationId[]>> = {
  retry: ["at-once", "payload", "user", "errors", "lease", "expiry", "crash"],
  "at-once": ["errors", "lease", "crash"],
  errors: ["crash"],
  crash: ["errors"],
};

/**
 * Returns the scorecard cell of the violation's trial, then the failed cells that may follow from it and have no
 * violation of their own.
 */
export function cellsOfViolation(report: Report, violation: ReportedViolation): readonly SituationId[] {
  const own = ownCellOf(report, violation);
  if (own === undefined) return [];
  const taken = violationsOn(report, violation.operation).flatMap((one) => (one.route && ownCellOf(report, one)) || []);
  const failed = failedCellsOf(report, violation.operation).map(({ situation }) => situation);
  const followers = (violation.route && FOLLOWERS[own]) || [];
  return [own, ...followers.filter((one) => failed.includes(one) && !taken.includes(one))];
}

/** The violations of journeys that fail this route. */
export function violationsOn({ invariants }: Report, route: string | undefined): readonly ReportedViolation[] {
  return invariants
    .flatMap(({ level, violations }) => (level === "must" ? violations : []))
    .filter((one) => (one.route || one.isOfJourney) && one.operation === route);
}

function ownCellOf(report: Report, { route, scenario, trigger }: ReportedViolation): SituationId | undefined {
  if (route === undefined) return columnsOfScenario(splitId(scenario)[1].replace(/@.*/, ""))[0] ?? "retry";
  const [named, other] = failedCellsOf(report, route.name).filter(({ trials }) =>
    trials.some(({ name, result }) => result === "failed" && name === plainRequests(route.trial)),
  );
  if (named && !other) return named.situation;
  return route.identity && situationOfFamily(route.identity.family, trigger === "crash");
}

function failedCellsOf({ routes = [] }: Report, route: string | undefined) {
  return routes.flatMap((one) => (one.route === route && one.cells) || []).filter(({ state }) => state === "fail");
}
