/**
 * With `--against`, two kinds of failure make a run inconclusive: those that were not compared with the base, and the
 * rest of an incomplete repair. This file takes them out of a report, and puts a line or a question in their place.
 */
import { lineText } from "../core/source-line.ts";
import type { SituationId } from "../model/run/scorecard.ts";
import { cellsOfViolation } from "./failure-cells.ts";
import { incompleteQuestion } from "./incomplete-question.ts";
import { type Defect, isAmong } from "./known-defects.ts";
import type { Report, ReportedViolation } from "./report.ts";
import type { ReportedRoute } from "./reported-route.ts";
import { sourceOf } from "./reporters/failures/failure-source.ts";
import { causeWith, isDefectOf, type ToldCause, toldCauses } from "./reporters/failures/told-causes.ts";
import type { Summary } from "./summary.ts";

const NOT_COMPARED = "a pass needs a comparison with the base";

/** `report.known` must list the failures that are neither known nor old. */
export function withoutWithheld(report: Report): Report {
  const { known, against } = report;
  if (known === undefined || against === undefined) return report;
  const { uncompared, incomplete = [] } = against;
  const listed = [...(uncompared ?? []), ...incomplete.flatMap(({ failures }) => failures)];
  const others = known.new.filter((one) => !isAmong(listed, one));
  // A cause that also has a new failure is shown in full.
  const open = toldCauses(report).filter(({ isAdvice, isKnown }) => !isAdvice && !isKnown);
  const withheld = open.filter((cause) => !hasAny(cause, others));
  const shown = open.filter((cause) => !withheld.includes(cause));
  const questions = incomplete.flatMap(({ route, improved, failures }) => {
    const [first, ...rest] = withheld.filter((cause) => hasAny(cause, failures));
    return first ? incompleteQuestion(route, improved, [first, ...rest]) : [];
  });
  if (uncompared === undefined && questions.length === 0) return report;
  const fresh = known.new.filter((one) => others.includes(one) || causeWith(shown, one) !== undefined);
  const unlisted = withheld.filter((cause) => hasAny(cause, uncompared ?? []));
  const reasons = [
    ...(uncompared && unlisted.length === 0 ? [NOT_COMPARED] : unlisted.map(lineOf)),
    ...questions.map(({ name }) => `the repair of ${name} is incomplete: finish it, or answer the question`),
  ];
  const rest = withoutCauses(report, withheld, reasons, (route) =>
    questions.some(({ name }) => name === route) ? "its repair is incomplete" : "its failure was not compared",
  );
  return {
    ...rest,
    verdict: rest.invariants.some(isBroken) && report.verdict === "fail" ? "fail" : "inconclusive",
    reasons: [...new Set([...report.reasons, ...reasons])],
    ...(questions.length > 0 && { weakEvidence: [...questions, ...(report.weakEvidence ?? [])] }),
    known: { ...known, new: fresh, result: known.result === "fail" && fresh.length > 0 ? "fail" : "inconclusive" },
  };
}

/** Whether one of these defects belongs to the cause. */
export function hasAny(cause: ToldCause, defects: readonly Defect[]): boolean {
  return defects.some((defect) => membersOf(cause).some((one) => isDefectOf(one, defect)));
}

function membersOf({ lead, others }: ToldCause): readonly ReportedViolation[] {
  return [lead, ...others];
}

function lineOf(cause: ToldCause): string {
  const [line] = sourceOf(cause) ?? [];
  return `this may be old or new: ${cause.title}${line ? ` at ${lineText(line)}` : ""}`;
}

function isBroken({ verdict, level }: Report["invariants"][number]): boolean {
  return verdict === "fail" && level === "must";
}

/** All that only these causes have made fail becomes inconclusive. `reasonOf` gives the reason for a route. */
function withoutCauses(
  report: Report,
  causes: readonly ToldCause[],
  reasons: string[],
  reasonOf: (route: string) => string,
): Report {
  const gone = causes.flatMap(membersOf);
  if (gone.length === 0) return report;
  const isLeft = (id: string): boolean => gone.every((one) => one.id !== id);
  const invariants = report.invariants.map((one) => {
    const violations = one.violations.filter(({ id }) => isLeft(id));
    const violationCount = violations.length && one.violationCount - one.violations.length + violations.length;
    const verdict = isBroken(one) && violations.length === 0 ? ("inconclusive" as const) : one.verdict;
    return { ...one, violations, violationCount, verdict, ...(verdict !== one.verdict && { reasons }) };
  });
  const left = invariants.filter(isBroken).flatMap(({ violations }) => violations);
  const failsIn = (id: string): boolean => left.some(({ scenario }) => scenario === id);
  const summary = Object.entries(report.summary ?? {}).map(([harm, one]) => [
    harm,
    one.state === "broken" && !one.scenarios.some(failsIn) ? { ...one, state: "inconclusive", scenarios: [] } : one,
  ]);
  const rowOf = (row: ReportedRoute): ReportedRoute => {
    const isOwn = ({ operation = "" }: ReportedViolation) => [row.route, ...row.operations].includes(operation);
    const cells = gone.filter(isOwn).flatMap((one) => cellsOfViolation(report, one));
    return gone.some(isOwn) ? undecidedRow(row, left.some(isOwn) ? cells : undefined, reasonOf(row.route)) : row;
  };
  return {
    ...report,
    invariants,
    scenarios: report.scenarios.map((one) =>
      one.verdict === "fail" && !failsIn(one.id) ? { ...one, verdict: "inconclusive", failed: [], reasons } : one,
    ),
    ...(report.causes && { causes: report.causes.filter(({ violation }) => isLeft(violation)) }),
    ...(report.summary && { summary: Object.fromEntries(summary) as Summary }),
    ...(report.routes && { routes: report.routes.map(rowOf) }),
  };
}

/** Without `situations`, it changes each failed cell. */
function undecidedRow(
  row: ReportedRoute,
  situations: readonly SituationId[] | undefined,
  reason: string,
): ReportedRoute {
  const cells = row.cells?.map((cell) => {
    if (cell.state !== "fail" || situations?.includes(cell.situation) === false) return cell;
    const trials = cell.trials.map((one) => (one.result === "failed" ? { ...one, result: "undecided" as const } : one));
    return { ...cell, state: "undecided" as const, reason, trials };
  });
  return { ...row, result: "inconclusive", reason, ...(cells && { cells }) };
}
