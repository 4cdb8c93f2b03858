/** The violations that a report lists, and their causes. */

import { grouped } from "../../../core/grouped.ts";
import type { Judgement } from "../../../model/judging/judgement.ts";
import type { History } from "../../../model/run/history.ts";
import type { Findings } from "../../../report/findings.ts";
import { type Report, type ReportedViolation, VIOLATIONS_LISTED_MAX } from "../../../report/report.ts";
import { orderOf } from "../../../report/reported-interleaving.ts";
import { candidatesOf } from "../advice/candidates.ts";
import type { DiagnosedViolation } from "../advice/diagnosed-violation.ts";
import { diagnoser } from "../advice/diagnosis.ts";
import { type Cause, causesOf } from "../advice/grouping.ts";
import { groupOf, handlerOf, keyLayerOf } from "../advice/key-layers.ts";
import { withExperiment } from "../advice/minimised.ts";
import { withSequence } from "../fuzz/make-sequence-report.ts";
import { recipeFor } from "./make-recipe.ts";
import { otherRequestsOf } from "./other-traffic.ts";
import { reportedViolation } from "./reported-violation.ts";

type ReportedLimit = NonNullable<Report["limits"]>[number];
type ReportedCause = NonNullable<Report["causes"]>[number];
type Found = Judgement["invariants"][number]["violations"][number];

/**
 * The maximum number of keys to diagnose per invariant, scenario, and operation. It exceeds the size of any fault
 * matrix.
 */
const KEYS_DIAGNOSED_MAX = 50;

export function operationFindings(judgement: Judgement, listedMax = VIOLATIONS_LISTED_MAX): Findings {
  const histories = new Map(judgement.history.scenarios.map((one) => [one.scenario.id, one]));
  const findings = findingsOf(judgement, histories);
  const causes = causesOf(findings);
  const leads = new Set(causes.map(({ lead }) => lead));
  const ids = new Map(
    [...grouped(findings, ({ invariant }) => invariant).values()].flatMap((same) =>
      same
        .filter((one, index) => index < listedMax || leads.has(one))
        .map((one, index) => [one, `${one.invariant}.${index + 1}`] as const),
    ),
  );
  const violations = [...ids].map(([one, id]): ReportedViolation => {
    const otherRequests = one.isUnrepeated ? otherRequestsOf(one, judgement.history) : undefined;
    const reported = reportedViolation(id, one, histories.get(one.scenario), leads.has(one));
    return { ...reported, ...(otherRequests && { otherRequests }) };
  });
  return {
    violations: violations.map((one) => withSequence(one, judgement)),
    causes: causes.map(({ lead, members }) => ({
      ...(lead.violation.harm && { harm: lead.violation.harm }),
      ...(lead.repair && { repair: lead.repair.id }),
      violation: ids.get(lead) ?? "",
      consequences: members.filter((one) => one !== lead).flatMap((one) => ids.get(one) ?? []),
      scenarios: [...new Set(members.map(({ scenario }) => scenario))],
      ...operationsOf({ lead, members }),
      ...minimisingOf(
        lead,
        violations.find(({ id }) => id === ids.get(lead)),
      ),
    })),
  };
}

/** The violations of the first failing cause that has not been minimised, most promising first. */
export function nextToMinimise(judgement: Judgement): readonly DiagnosedViolation[] {
  const histories = new Map(judgement.history.scenarios.map((one) => [one.scenario.id, one]));
  return candidatesOf(causesOf(findingsOf(judgement, histories)));
}

/** Returns the main violation of each failure that occurred while many other requests were in flight. */
export function leadsInTraffic(judgement: Judgement): readonly DiagnosedViolation[] {
  const histories = new Map(judgement.history.scenarios.map((one) => [one.scenario.id, one]));
  const leads = causesOf(findingsOf(judgement, histories)).map(({ lead }) => lead);
  return leads.filter((one) => one.isMust && otherRequestsOf(one, judgement.history) !== undefined);
}

function operationsOf({ members }: Cause): Pick<ReportedCause, "operations"> {
  const operations = [...new Set(members.map(({ operation }) => operation))].filter((name) => name !== "");
  return operations.length > 1 ? { operations } : {};
}

function minimisingOf(
  { experiment, notMinimised }: DiagnosedViolation,
  lead: ReportedViolation | undefined,
): Pick<ReportedCause, "recipe" | "notMinimised"> {
  if (experiment === undefined || lead === undefined) return notMinimised === undefined ? {} : { notMinimised };
  const { recipe, trial, shown } = experiment;
  const failure = { ...reportedViolation(lead.id, shown, trial, true), repeat: lead.repeat, replay: lead.replay };
  return { recipe: { ...recipeFor(recipe, trial, failure), ...(shown.isOfJob && { isOfJob: true }) } };
}

function findingsOf(judgement: Judgement, histories: ReadonlyMap<string, History>): readonly DiagnosedViolation[] {
  const diagnose = diagnoser(judgement);
  const sorted = judgement.invariants.map((one) => ({ ...one, violations: inTurns(one.violations, histories) }));
  const keyOf = ({ scenario, violation }: Found): string => `${scenario} ${violation.key ?? violation.attempts[0]}`;
  // Selects the keys to diagnose. Each is diagnosed under every invariant that it breaks, so that a symptom is not
  // mistaken for a separate defect.
  const keys = new Set(
    sorted.flatMap(({ violations }) => violations.filter(({ turn }) => turn < KEYS_DIAGNOSED_MAX)).map(keyOf),
  );
  return sorted.flatMap(({ invariant: { id }, level, violations }) => {
    const open = new Set(keys);
    return violations
      .filter((one) => open.delete(keyOf(one)) || one.turn < KEYS_DIAGNOSED_MAX)
      .map(({ scenario, violation }): DiagnosedViolation => {
        const history = histories.get(scenario);
        const switches = (history && orderOf(history, violation))?.switches ?? null;
        const diagnosis = diagnose(history, { invariant: id, violation });
        const group = history && groupOf(history, violation);
        const operation = group ?? diagnosis.attempts.at(-1)?.attempt.endpoint ?? "";
        const finding = {
          ...diagnosis,
          operation,
          handler: history === undefined ? "" : (group ?? handlerOf(history.run, operation)),
          keyLayer: history === undefined ? "" : (group ?? keyLayerOf(history.run, operation)),
          invariant: id,
          isMust: level === "must",
          scenario,
          violation,
          switches,
        };
        return withExperiment(finding, judgement.history, diagnose);
      });
  });
}

/**
 * Orders violations round-robin over scenarios and operations, because where a violation happens matters more than how
 * often.
 */
function inTurns(
  violations: readonly Found[],
  histories: ReadonlyMap<string, History>,
): readonly (Found & { readonly turn: number })[] {
  const turns = new Map<string, number>();
  const endpoints = new Map<string, ReadonlyMap<string, string>>();
  const placeOf = ({ scenario, violation }: Found): string => {
    const history = histories.get(scenario);
    if (history === undefined || (Object.keys(history.run.endpoints).length < 2 && !history.run.checksContract))
      return scenario;
    const known =
      endpoints.get(scenario) ?? new Map(history.attempts.map(({ attempt }) => [attempt.id, attempt.endpoint]));
    endpoints.set(scenario, known);
    return `${scenario} ${known.get(violation.attempts[0] ?? "")}`;
  };
  const inTurn = violations.map((found) => {
    const place = `${placeOf(found)} ${found.violation.rule?.name}`;
    const turn = turns.get(place) ?? 0;
    turns.set(place, turn + 1);
    return { ...found, turn };
  });
  return inTurn.sort((one, other) => one.turn - other.turn);
}

/** Lists the documented limitations of the service that caused harm in this run, each with a count. */
export function reportedLimits({ scenarios }: Judgement): readonly ReportedLimit[] {
  const seen = new Map<string, ReportedLimit>();
  for (const { history, checks } of scenarios) {
    for (const { violation, limit } of checks.flatMap(({ limited }) => limited)) {
      const id = JSON.stringify(limit);
      const known = seen.get(id);
      const first = { ...limit, count: 0, scenario: history.scenario.id, message: violation.message };
      seen.set(id, { ...(known ?? first), count: (known?.count ?? 0) + 1 });
    }
  }
  return [...seen.values()];
}
