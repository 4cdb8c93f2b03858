/** Adds the results of the idempotency contract checks to a route's row in the report. */

import { firstOfEach, grouped } from "../../core/grouped.ts";
import { onceFor } from "../../core/once-for.ts";
import { type Check, weight } from "../../model/judging/check.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import { openCandidate } from "../../model/run/candidates.ts";
import { isKeyCheck, situationOf } from "../../model/run/contract-checks.ts";
import type { History } from "../../model/run/history.ts";
import { isKeySituation, type KeyCheck, situationInWords } from "../../model/run/key-checks.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import { joinedCells, type ScoreCell, withCandidates } from "../../model/run/scorecard.ts";
import { uncheckedRoutes } from "../../operations/judge/unchecked-routes.ts";
import type { ReportedRoute } from "../../report/reported-route.ts";
import { columnsOfScenario } from "../../report/scenario-columns.ts";

const uncheckedIn = onceFor(({ history, checks }: Judgement["scenarios"][number]) => uncheckedRoutes(history, checks));

export function withKeyChecks(
  row: ReportedRoute,
  { facts: { key, keyLife } }: RouteGroup,
  judgement: Judgement,
): ReportedRoute {
  if (key === undefined) return row;
  const measured = Object.entries(keyLife?.checks ?? {}).flatMap(([scenario, seen]) =>
    isKeySituation(scenario) ? { scenario, ...seen } : [],
  );
  const checks = [...key.checks, ...measured].map((one) => ({ ...one, situation: situationInWords(one.scenario) }));
  const scenarios = judgement.scenarios.filter(({ history }) => isKeyCheck(history));
  const broken = scenarios.flatMap(({ checks }) => checks).filter((one) => isBrokenOn(row.route, one));
  const failed = broken.filter((one) => weight(one) === "fail");
  const open = scenarios.filter((one) => uncheckedIn(one).some(({ route }) => route === row.route));
  const cells = joinedCells([
    ...(row.cells ?? []),
    ...failed.map((one) => cellOf(one.history, "fail", `breaks the contract: ${brokenInWords([one])}`)),
    ...open.map(({ history }) =>
      cellOf(history, "undecided", `not decided by the contract: ${openInWords(history, key.checks)}`),
    ),
  ]);
  const own = { ...row, cells, key: { ...key, checks } };
  if (row.result === "fail") return own;
  if (failed.length > 0) {
    const result = judgement.result === "fail" ? "fail" : "inconclusive";
    return { ...own, result, reason: `breaks the contract: ${brokenInWords(failed)}` };
  }
  const reasons = [
    row.reason,
    open.length > 0 &&
      `not decided by the contract: ${open.map(({ history }) => openInWords(history, key.checks)).join(", ")}`,
    broken.length > 0 && `not as the contract recommends: ${brokenInWords(broken)}`,
  ].filter(Boolean);
  return {
    ...own,
    ...(open.length > 0 && { result: "inconclusive" }),
    ...(reasons.length > 0 && { reason: reasons.join("; ") }),
  };
}

function cellOf(history: History, state: "fail" | "undecided", reason: string): ScoreCell {
  const scenario = situationOf(history);
  const trial = {
    name: situationInWords(scenario),
    result: state === "fail" ? "failed" : state,
    detail: reason,
  } as const;
  return withCandidates({ situation: columnsOfScenario(scenario)[0] ?? "retry", trials: [trial] }, [
    state === "fail" ? { id: trial.name, state: "failed", reason } : openCandidate(trial.name, reason, true),
  ]);
}

function isBrokenOn(route: string, { verdict, history }: Check): boolean {
  const last = verdict.result === "fail" ? verdict.violations.map(({ attempts }) => attempts.at(-1)) : [];
  return history.attempts.some(({ attempt }) => attempt.endpoint === route && last.includes(attempt.id));
}

/** Describes the violated invariants. Each is listed once, under the first scenario that violates it. */
function brokenInWords(checks: readonly Check[]): string {
  const firsts = firstOfEach(checks, ({ invariant }) => invariant.id);
  return [...grouped(firsts, ({ history }) => situationOf(history))]
    .map(([id, same]) => `${situationInWords(id)} (${same.map(({ invariant }) => invariant.id).join(", ")})`)
    .join(", ");
}

function openInWords(history: History, checks: readonly KeyCheck[]): string {
  const check = checks.find(({ scenario }) => scenario === situationOf(history));
  return `${situationInWords(situationOf(history))}${check && "got" in check ? ` gets ${check.got}` : ""}`;
}
