/** Groups the failed trials by root cause. Every violation is still listed, because `--known` matches each one separately. */

import { grouped } from "../../core/grouped.ts";
import { shellWord } from "../../core/shell-word.ts";
import { lineText, type Source } from "../../core/source-line.ts";
import type { Judgement } from "../../judge/judge.ts";
import { isGenerated } from "../../model/run/generated-plan.ts";
import { ingredientsOf } from "../../model/run/recipe.ts";
import { routeGroupsIn } from "../../model/run/route-group.ts";
import type { Step } from "../../model/run/scenario.ts";
import { isRaceForLimit } from "../../model/run/trial-plan.ts";
import { TRIGGERS } from "../../report/failures/trigger.ts";
import type { IsKnown } from "../../report/journey-report.ts";
import type { Report, ReportedRecipe, ReportedViolation } from "../../report/report.ts";
import { severityOf } from "../../report/reported-route.ts";
import { witnessOf } from "../../report/reported-violation.ts";
import { followsFromRace } from "../../report/same-race.ts";
import type { Case } from "../../report/trace/case.ts";
import { traceOf } from "../../report/trace/make-trace.ts";
import { isWrong } from "../judge/assessment.ts";
import { assessmentsOf } from "../judge/route-tallies.ts";
import { type FailedTrial, failedTrialOf } from "./failed-trial.ts";
import { type Repair, seenIn } from "./repairs/seen.ts";
import { repairOf } from "./route-advice.ts";
import { routeRemarks } from "./route-remarks.ts";
import { routeSource } from "./route-source.ts";

type Cause = NonNullable<Report["causes"]>[number];

interface Listed extends FailedTrial {
  readonly reported: ReportedViolation;
  readonly repair: Repair | undefined;
}

/**
 * Lists the violations and their causes.
 * Known and new failures are never merged, so that the report shows each new one in full.
 */
export function routeFailuresOf(
  { invariants, history }: Judgement,
  isKnown?: IsKnown,
): {
  violations: readonly ReportedViolation[];
  causes: Cause[];
} {
  const writers = routeGroupsIn(history.scenarios).map(({ facts }) => facts.route);
  const all = invariants.flatMap(({ invariant: { id }, violations }) =>
    violations.flatMap(({ scenario, violation }, index): Listed | [] => {
      const own = history.scenarios.find((one) => one.scenario.id === scenario);
      const failed = own && failedTrialOf(own, violation);
      return failed ? listed(failed, id, index + 1, writers) : [];
    }),
  );
  const kinds = [...grouped(all, ({ reported }) => isKnown?.(reported)).values()];
  const causes = kinds
    .flatMap(causesOf)
    .sort((one, other) => severityOf(one.lead.route) - severityOf(other.lead.route))
    .map(({ cause }) => cause);
  const shown = new Map(causes.map(({ violation, recipe }) => [violation, recipe]));
  // The trace normally belongs to the reproduction steps (`recipe`). If the history has none, attach it to the violation.
  const violations = all.map((one) =>
    shown.has(one.reported.id) && !shown.get(one.reported.id) ? traced(one) : one.reported,
  );
  return { violations, causes };
}

function causesOf(all: readonly Listed[]): readonly { readonly lead: Listed; readonly cause: Cause }[] {
  const culpritOf = (one: Listed) => all.find((other) => followsFromRace(one.route, other.route));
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
  return clusters.map(ledBy).map((members) => {
    const followers = all.filter((one) => culpritOf(one) && members.includes(rootOf(one)));
    return { lead: members[0], cause: causeOf(members, followers) };
  });
}

function listed(failed: FailedTrial, invariant: string, number: number, writers: readonly string[]): Listed {
  const { violation, history, route, trigger } = failed;
  const { kind, message, expected, actual, harm, permit } = violation;
  const { run, scenario } = history;
  const id = `${invariant}.${number}`;
  const seen = seenIn(failed);
  const repair = repairOf(seen);
  const source = routeSource(seen, repair);
  const partners = route.partners.filter((one) => writers.includes(one));
  const flags = [route.name, ...partners].map((one) => `--route ${shellWord(one)}`);
  const reported: ReportedViolation = {
    id,
    invariant,
    kind,
    route: { ...route, partners, ...(source && { source: [...source] }) },
    message,
    scenario: scenario.id,
    operation: route.name,
    requirement: scenario.requirement,
    expected,
    actual,
    key: null,
    harm,
    trigger,
    ...(permit && { permit }),
    ...(repair && { advice: adviceOf(repair) }),
    attempts: [...violation.attempts],
    witnesses: history.attempts.map((one) => witnessOf(one, history)),
    repeat: [run.command, ...(isGenerated(failed.trial.plan) ? [`--seed ${run.seed}`] : []), ...flags].join(" "),
    replay: run.recipe ? `${run.recipe.command} ${id}` : "",
  };
  return { ...failed, reported, repair };
}

function adviceOf({ id, title, text, facts, about }: Repair): ReportedViolation["advice"] {
  return { id, title, text, facts, code: "", ...(about?.source && { source: [...about.source] }) };
}

/**
 * Orders failures for grouping: those with a suggested fix first, then by the most common trigger,
 * then by the fewest concurrent requests.
 */
function rankOf({ reported, trigger, trial }: Listed): number {
  const [step] = trial.plan?.steps ?? [];
  const atOnce =
    trial.kind === "at-once"
      ? 3
      : step?.do === "overtake"
        ? step.members.length
        : step?.do === "fail" && step.hasDuplicate
          ? 2
          : 1;
  return (reported.advice ? 0 : 100) + 10 * TRIGGERS.indexOf(trigger) + atOnce;
}

/**
 * Whether two failures share a root cause: they blame the same source line, or similar trials harm the same table and
 * suggest no different fixes.
 */
function haveOneCause(lead: Listed, other: Listed): boolean {
  const [ours, theirs] = [lead.route, other.route];
  const [repair, otherRepair] = [lead.reported.advice, other.reported.advice];
  // Keep these two defects apart: an idempotency key with too wide a scope, and a payload that is not compared.
  if (lead.keyUse && other.keyUse && (lead.keyUse.by === "payload") !== (other.keyUse.by === "payload")) return false;
  if (haveOneLine(lead, other)) return true;
  if (ours.disturbance !== theirs.disturbance || (otherRepair && repair?.id !== otherRepair.id)) return false;
  const [place = ""] = theirs.places;
  // Do not merge an exceeded limit, an expired lease, or a lost idempotency key into an unrelated plain race,
  // which would hide it.
  const isAlike = occasionOf(lead) === occasionOf(other);
  if (!isAlike && !(occasionOf(other) === "limit" && ours.places.includes(place))) return false;
  if (ours.name === theirs.name || (ours.partners.includes(theirs.name) && theirs.partners.includes(ours.name)))
    return (
      theirs.places.some((one) => ours.places.includes(one)) ||
      (otherRepair !== undefined && repair?.facts.join() === otherRepair.facts.join())
    );
  const [ourLine, theirLine] = [lead, other].map(({ reported }) => innermost(reported.route?.source));
  const hasOtherLine = ourLine !== undefined && theirLine !== undefined && ourLine !== theirLine;
  const hasOtherStatement = hasOtherLine || repair?.facts.join() !== otherRepair?.facts.join();
  return (
    ours.places[0] === place &&
    lead.wrong[0]?.column === other.wrong[0]?.column &&
    place !== "response" &&
    lead.violation.harm === other.violation.harm &&
    !hasOtherStatement
  );
}

/** Whether both failures suggest the same fix at the same source line. */
function haveOneLine({ repair: ours }: Listed, { repair: theirs }: Listed): boolean {
  if (ours === undefined || theirs === undefined || ours.id !== theirs.id) return false;
  return (["about", "sharedStep"] as const).some((step) => {
    const line = innermost(ours[step]?.source);
    return line !== undefined && line === innermost(theirs[step]?.source);
  });
}

function innermost([line]: Source = []): string | undefined {
  return line && lineText(line);
}

function occasionOf({ trial: { plan, end } }: Listed): "limit" | "lease" | "final-repeat" | "plain" {
  if (plan && isRaceForLimit(plan)) return "limit";
  return end.hasExpired ? "lease" : end.beforeRepeat ? "final-repeat" : "plain";
}

/**
 * Moves a group's representative failure to the front: the most severe one with the group's fix,
 * preferably with a known source line.
 */
function ledBy(members: readonly [Listed, ...Listed[]]): [Listed, ...Listed[]] {
  const costOf = ({ route, reported }: Listed): number =>
    2 * severityOf(route) + Number(reported.route?.source === undefined);
  const lead = members
    .filter(({ repair }) => repair?.id === members[0].repair?.id)
    .reduce((best, one) => (costOf(one) < costOf(best) ? one : best));
  return [lead, ...members.filter((one) => one !== lead)];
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
  const trace = traceOf(history, reported, { remarksOn, end: trial.end });
  return trace ? { ...reported, trace } : reported;
}
