/** The result of each route in words. The scorecard and JUnit are made from these rows. */

import { counted } from "../../core/counted.ts";
import { isJourneyRun, reportsIn } from "../parts/report-parts.ts";
import type { Report } from "../report.ts";
import type { ReportedRoute } from "../reported-route.ts";
import { worstOf } from "../reported-route.ts";
import { isKnown } from "./failures/told-causes.ts";
import { fewNames } from "./few-names.ts";
import { leftOutOfRoutes } from "./route-limits.ts";
import { routeListLines } from "./route-list-lines.ts";

export interface RouteRow {
  readonly route: string;
  readonly state: Report["verdict"] | "known";
  /** The symbol to show. A route gets no tick if its repeat is unsafe, and no `?` if only known failures leave it open. */
  readonly mark: RouteRow["state"];
  /** `repeat` and `reason` combined in one line. */
  readonly text: string;
  /** What happens when the request is repeated. */
  readonly repeat: string | undefined;
  readonly reason: string | undefined;
  readonly cells: NonNullable<ReportedRoute["cells"]>;
  /** The category under which the summary counts this route. */
  readonly count: keyof typeof COUNTS;
  readonly notes: readonly string[];
}

const REPEATS = {
  "same-response": "same response",
  "changes-nothing": "changes nothing",
  "other-response": "another response",
  refused: "refused",
  "server-error": "server error",
  "runs-again": "runs again",
};

const COUNTS = {
  fail: "failed",
  known: "known to fail",
  inconclusive: "undecided",
  pass: "passed",
  unproved: "partly tested",
  skip: "not tested",
};

/** The maximum number of rows for unreached routes. More would make the results hard to find. */
const UNREACHED_ROWS_MAX = 5;
const UNREACHED_NAMES_MAX = 3;

export function routeRows(report: Report): readonly RouteRow[] {
  const failing = report.invariants.flatMap(({ level, violations }) => (level === "must" ? violations : []));
  const fresh = failing.filter((one) => !isKnown(report, one));
  const newProblemOf = (route: string): string | undefined => {
    const broken = new Set(fresh.flatMap((one) => (one.isOfJourney && one.operation === route ? one.invariant : [])));
    const harm = worstOf(
      fresh.map((one) => one.route),
      route,
    )?.problem;
    return harm ?? (report.known && broken.size > 0 ? `breaks the contract (${[...broken].join(", ")})` : undefined);
  };
  // Whether a route is undecided only as a race partner in known failures. Other failures do not change its mark.
  const isBesideKnown = ({ route, obstacles, doubts, cells = [] }: ReportedRoute): boolean => {
    const shared = failing.filter((one) => one.route?.partners.includes(route));
    const isOpen = obstacles || doubts || cells.some(({ state }) => state === "undecided" || state === "fail");
    return !isOpen && shared.length > 0 && shared.every((one) => !fresh.includes(one));
  };
  return (report.routes ?? []).map((one) => {
    const { route, result, repeat, status = 0, notes = [], cells = [] } = one;
    const isUnsafe = repeat === "runs-again" || repeat === "server-error";
    // Prefers the route's new failure, so that a known one does not hide it.
    const reason = (result === "fail" && newProblemOf(route)) || one.reason;
    const state = stateOf(one, report);
    const ofRepeat = repeat && repeatInWords(repeat, status);
    const text =
      [ofRepeat, reason, state === "known" && (report.against ? "old" : "known")].filter(Boolean).join("; ") ||
      "no failure";
    const mark = (state === "pass" && isUnsafe) || (state === "inconclusive" && isBesideKnown(one)) ? "skip" : state;
    const ofMark = mark !== "skip" || repeat === undefined ? mark : "unproved";
    const count = mark === "inconclusive" ? countOfUndecided(one, report) : ofMark;
    return { route, state, mark, count, text, repeat: ofRepeat, reason, cells, notes };
  });
}

function stateOf(one: ReportedRoute, report: Report): RouteRow["state"] {
  const isAccepted = one.obstacles !== undefined || hasFailedCell(one);
  if (one.result === "inconclusive" && report.known?.result === "pass" && isAccepted) return "known";
  return one.result === "fail" && isAllKnown(report, one) ? "known" : one.result;
}

/** Counts an inconclusive route by the mark that the scorecard gives its row. */
function countOfUndecided(one: ReportedRoute, report: Report): RouteRow["count"] {
  const result = report.known?.result ?? report.verdict;
  if (result === "pass") return "unproved";
  return result === "fail" && hasFailedCell(one) && !isAllKnown(report, one) ? "fail" : "inconclusive";
}

/** A route can have a failed cell and still not be blamed, if another route's defect explains its failed race. */
function hasFailedCell({ cells = [] }: ReportedRoute): boolean {
  return cells.some(({ state }) => state === "fail");
}

function repeatInWords(repeat: keyof typeof REPEATS, status: number): RouteRow["repeat"] {
  const hasStatus = repeat === "refused" || repeat === "server-error";
  return hasStatus ? `${REPEATS[repeat]} (${status || "no response"})` : REPEATS[repeat];
}

export interface ShownRoutes {
  readonly rows: readonly RouteRow[];
  /** A summary line that replaces the rows of unreached routes, if there are many. */
  readonly folded?: string;
}

export function foldedRoutes(report: Report): ShownRoutes {
  const rows = routeRows(report);
  // If many routes have no test, one line replaces their rows. A new route keeps its row, because the report asks the
  // user about it.
  const names = (report.routes ?? []).flatMap((one) => (one.isUnreached && one.result === "skip" ? one.route : []));
  if (names.length <= UNREACHED_ROWS_MAX) return { rows };
  return {
    rows: rows.filter(({ route }) => !names.includes(route)),
    folded: `no test reaches ${names.length} routes: ${fewNames(names, UNREACHED_NAMES_MAX)}`,
  };
}

export function notesOfRoutes({ routes = [] }: Report): Record<"serverErrors" | "others", readonly string[]> {
  const all = routes.flatMap(({ notes = [] }) => notes);
  const serverErrors = routes.flatMap((one) => one.serverErrors ?? []);
  return { serverErrors, others: [...new Set(all)].filter((one) => !serverErrors.includes(one)) };
}

/** Server errors come first, because they may indicate a lost request. */
export function allNotes(report: Report): readonly string[] {
  const { serverErrors, others } = notesOfRoutes(report);
  return [...serverErrors, ...routeListLines(report, true), ...leftOutOfRoutes(report), ...report.notes, ...others];
}

/** Returns the route counts as one line if the run used a test suite, and no line otherwise. */
export function testedLines(report: Report): readonly string[] {
  return report.testedRoutes === undefined ? [] : [routeCounts(report)];
}

/**
 * The number of trials in a run. With operations, a scenario counts as one trial for each route that it tests.
 * Undefined for a report without a scorecard.
 */
export function trialsIn(report: Report): number | undefined {
  const counts = reportsIn(report).flatMap((part) => {
    const cells = (part.routes ?? []).flatMap((one) => one.cells ?? []);
    // Prefer the judge's count, because a journey's cells list each race twice: once under each route.
    const judged = part.invariants.find(({ id }) => id === "ends-as-clean-sequence")?.checked;
    return cells.length > 0 || isJourneyRun(part) ? judged || cells.flatMap(({ trials }) => trials).length : [];
  });
  return counts.length === 0 ? undefined : counts.reduce((sum, one) => sum + one, 0);
}

export function workText(report: Report): string {
  const trials = trialsIn(report);
  return trials === undefined ? `${report.attempts} attempts` : counted(trials, "trial");
}

/** Such as `14 routes: 1 failed, 13 passed`. For a change, leaves out the untested routes that it has not selected. */
export function routeCounts(report: Report): string {
  const { since, testedRoutes } = report;
  const isSelected = (route: string): boolean => since?.changed.some((one) => one.route === route) ?? true;
  const rows = routeRows(report).filter(({ route, count }) => count !== "skip" || isSelected(route));
  const counts = Object.entries(COUNTS).flatMap(([count, word]) => {
    const { length } = rows.filter((one) => one.count === count);
    const isOld = count === "known" && report.against !== undefined;
    return length === 0 ? [] : `${length} ${isOld ? "with old failures" : word}`;
  });
  const all = counted(rows.length, "route");
  const whole = testedRoutes === undefined || since ? all : `${testedRoutes} of ${all} tested`;
  return rows.length === 0 ? "no route was tested" : `${whole}: ${counts.join(", ")}`;
}

/**
 * Whether all failures of the route are known. An operation's defect names only its first request, so any new defect of
 * an operation may also affect this route.
 */
function isAllKnown({ known }: Report, { route }: ReportedRoute): boolean {
  return (
    known?.new.every(({ operation, place, differs }) => (place ?? differs) !== undefined && operation !== route) ??
    false
  );
}
