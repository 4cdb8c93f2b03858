/**
 * This folder turns judged trials into findings, and into one row of the scorecard for each route.
 *
 * For example, five races of `POST /orders` have each created a second order.
 *
 * 1. failed-trial.ts extracts what each trial did, and route-problem.ts writes its headline.
 * 2. route-advice.ts matches the traced statements against the rules in repairs/, to suggest a fix. Here both requests
 *    read the idempotency key before either wrote it. route-source.ts finds the line of code.
 * 3. This file merges the five failures, because one change fixes them all, and picks one trial to reproduce. Every
 *    violation is still listed, because `--known` matches each one separately.
 * 4. route-table.ts gives the route the result `fail`, with the headline as its reason.
 */

import { grouped } from "../../core/grouped.ts";
import { shellWord } from "../../core/shell-word.ts";
import type { Check } from "../../model/judging/check.ts";
import type { BaseComparison } from "../../model/run/base-comparison.ts";
import { isGenerated } from "../../model/run/generated-plan.ts";
import { JOURNEY_INVARIANT } from "../../model/run/invariant.ts";
import { ingredientsOf } from "../../model/run/recipe.ts";
import { routeGroupsIn } from "../../model/run/route-group.ts";
import type { Step } from "../../model/run/scenario.ts";
import { TRIGGERS } from "../../report/failures/trigger.ts";
import { witnessOf } from "../../report/failures/witness.ts";
import type { Findings, IsKnown } from "../../report/findings.ts";
import type { Report, ReportedRecipe, ReportedViolation } from "../../report/report.ts";
import { severityOf } from "../../report/reported-route.ts";
import { type Case, caseOf } from "../../report/trace/case.ts";
import { traceOf } from "../../report/trace/make-trace.ts";
import { isWrong } from "../judge/assessment.ts";
import { assessmentsOf } from "../judge/counted-trials.ts";
import { violationsIn } from "../judge/judge-trials.ts";
import { adviceOf, ledByWorst } from "./cause-lead.ts";
import { type FailedTrial, failedTrialOf } from "./failed-trial.ts";
import { asNewFailures, asOldFailure, type Cluster } from "./in-pull-request.ts";
import { seenIn } from "./repairs/seen.ts";
import { repairOf } from "./route-advice.ts";
import { routeRemarks } from "./route-remarks.ts";
import { routeSource } from "./route-source.ts";
import { followsFrom, haveOneCause, type Listed } from "./same-cause.ts";
import { stepAtFault } from "./step-at-fault.ts";

type Cause = NonNullable<Report["causes"]>[number];

/**
 * Lists the violations and their causes.
 * Known and new failures are never merged, so that the report shows each new one in full.
 */
export function routeFindings(checks: readonly Check[], isKnown?: IsKnown, against?: BaseComparison): Findings {
  const writers = routeGroupsIn(checks.map(({ history }) => history)).map(({ facts }) => facts.route);
  const all = checks
    .flatMap((check) => violationsIn(check).map((violation) => failedTrialOf(check.history, violation)))
    .map((failed, index) => listed(failed, JOURNEY_INVARIANT.id, index + 1, writers));
  const clusters = [...grouped(all, ({ reported }) => isKnown?.(reported))].flatMap(([isOld, kind]) => {
    if (against === undefined) return clustersOf(kind);
    return isOld ? clustersOf(kind.map(asOldFailure)) : asNewFailures(clustersOf(kind), against);
  });
  const found = clusters
    .map(({ members, followers }) => ({ lead: members[0], cause: causeOf(members, followers) }))
    .sort((one, other) => severityOf(one.lead.route) - severityOf(other.lead.route));
  // The trace normally belongs to the reproduction steps (`recipe`). If the history has none, attach it to the violation.
  const leads = found.map(({ lead, cause }) => (cause.recipe ? lead.reported : traced(lead)));
  const others = clusters.flatMap(({ members, followers }) => [...members.slice(1), ...followers]);
  const shown = new Map([...others.map(({ reported }) => reported), ...leads].map((one) => [one.id, one]));
  return {
    violations: all.map(({ reported }) => shown.get(reported.id) ?? reported),
    causes: found.map(({ cause }) => cause),
  };
}

function clustersOf(all: readonly Listed[]): readonly Cluster[] {
  const culpritOf = (one: Listed) => all.find((other) => followsFrom(one, other));
  const rootOf = (one: Listed): Listed => {
    const culprit = culpritOf(one);
    return culprit ? rootOf(culprit) : one;
  };
  const clusters: [Listed, ...Listed[]][] = [];
  for (const one of all.filter((any) => !culpritOf(any)).sort((first, second) => rankOf(first) - rankOf(second))) {
    const cluster = clusters.find(([lead]) => haveOneCause(lead, one));
    if (cluster) cluster.push(one);
    else clusters.push([one]);
  }
  return clusters.map((members) => {
    const followers = all.filter((one) => culpritOf(one) && members.includes(rootOf(one)));
    return { members: ledByWorst(members), followers };
  });
}

function listed(failed: FailedTrial, invariant: string, number: number, writers: readonly string[]): Listed {
  const { violation, history, route, trigger } = failed;
  const { kind, message, expected, actual, harm, permit, rule } = violation;
  const { run, scenario } = history;
  const id = `${invariant}.${number}`;
  const seen = seenIn(failed);
  const repair = repairOf(seen);
  const source = routeSource(seen, repair);
  const atFault = stepAtFault(seen, repair);
  const partners = route.partners.filter((one) => writers.includes(one));
  const flags = [route.name, ...partners].map((one) => `--route ${shellWord(one)}`);
  const reported: ReportedViolation = {
    id,
    invariant,
    kind,
    route: { ...route, partners, ...(atFault && { atFault }), ...(source && { source: [...source] }) },
    message,
    scenario: scenario.id,
    operation: route.name,
    requirement: scenario.requirement,
    expected,
    actual,
    key: null,
    harm,
    trigger,
    ...(rule && { rule }),
    ...(permit && { permit }),
    ...(repair && { advice: adviceOf(repair) }),
    attempts: [...violation.attempts],
    witnesses: history.attempts.map((one) => witnessOf(one, history)),
    repeat: [run.command, ...(isGenerated(failed.trial.plan) ? [`--seed ${run.seed}`] : []), ...flags].join(" "),
    replay: run.recipe ? `${run.recipe.command} ${id}` : "",
  };
  return { ...seen, reported, repair };
}

/**
 * Orders failures for grouping: those with the widest fix first, then by the most common trigger,
 * then by the fewest concurrent requests and the least preparation.
 */
function rankOf({ repair, trigger, trial, violation }: Listed): number {
  // A broken rule suggests no fix, and a clean sequence shows it best.
  if (violation.rule) return trial.end.isOfRules ? 1000 : 1001;
  const [step] = trial.plan?.steps ?? [];
  const atOnce =
    trial.kind === "at-once"
      ? 3
      : step?.do === "overtake"
        ? step.members.length
        : step?.do === "fail" && step.hasDuplicate
          ? 2
          : 1;
  const preparation = Number(trial.plan?.setup !== undefined) + 2 * Number(trial.end.hasExpired === true);
  return (repair?.isWholeClaim ? 0 : repair ? 100 : 200) + 10 * TRIGGERS.indexOf(trigger) + atOnce + preparation / 4;
}

function causeOf(members: readonly [Listed, ...Listed[]], followers: readonly Listed[]): Cause {
  const [lead, ...others] = members;
  const { id, harm, advice } = lead.reported;
  const operations = [...new Set(members.map(({ route }) => route.name))];
  const recipe = recipeOf(lead);
  return {
    harm,
    ...(advice && { repair: advice.id }),
    violation: id,
    consequences: [...others, ...followers].map(({ reported }) => reported.id),
    scenarios: [...new Set(members.map(({ reported }) => reported.scenario))],
    ...(operations.length > 1 && { operations }),
    ...(recipe && { recipe }),
  };
}

/** Builds the steps to reproduce a failure from the trial's own plan, so nothing has to run again. */
function recipeOf(lead: Listed): ReportedRecipe | undefined {
  const { group, trial } = lead;
  if (trial.plan === undefined) return undefined;
  const only = { group: group.name, trials: [trial.plan] };
  const steps: Step[] = [{ do: "related", kind: "journey", rounds: 1, withoutInterleavings: null, only }];
  const plays = [...assessmentsOf(group)].filter(
    ([{ words, story }]) => words === trial.words && story === trial.story,
  );
  return {
    words: [trial.words],
    failed: plays.filter(([, assessment]) => isWrong(assessment)).length,
    tries: plays.length,
    controls: [],
    ingredients: [...ingredientsOf(steps)],
    labels: {},
    steps,
    isFaulty: true,
    failure: traced(lead),
  };
}

function traced({ history, reported, route, trial, repair }: Listed): ReportedViolation {
  const remarksOn = (failure: Case) => [...routeRemarks(failure, route), ...(repair?.notes ?? [])];
  const trace = traceOf(caseOf(history, reported), (failure) => ({ remarks: remarksOn(failure), end: trial.end }));
  return trace ? { ...reported, trace } : reported;
}
