/** Builds the message that describes a failed trial. */

import { grouped } from "../../core/grouped.ts";
import type { Proof } from "../../model/run/invariant.ts";
import { plainPlaces } from "../../model/run/plain-places.ts";
import type { ConfirmedTrial } from "../../model/run/recipe.ts";
import type { ReadResponse } from "../../model/run/route-facts.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import { type StateDifference, siteOfDifference } from "../../model/run/state-changes.ts";
import type { Harm } from "../../model/target/harm.ts";
import { repeatInWords } from "../../model/target/journeys.ts";
import { type Assessment, failingIn } from "./assessment.ts";
import { brokenRulesText } from "./broken-rules.ts";
import { amountsOf, routeLineOf, wordsOf } from "./counted-trials.ts";
import { openTransactionIn } from "./open-transaction.ts";
import { byHarm } from "./roles/rank.ts";
import { isOfState, mainDifference, withStatisticsLast } from "./roles/shown-difference.ts";
import { strandedStatusAt } from "./roles/stranded-status.ts";

const OTHERS_NAMED_MAX = 3;

/**
 * Collects the facts for a failure message. `wrong` lists the failing differences, the worst first.
 * `kept` lists the tables in which a failed attempt left rows.
 */
export function factsOfFailure(group: RouteGroup, trial: RouteTrial, assessment: Assessment) {
  const { clean, differences } = assessment;
  const response = assessment.response?.level === "failure" ? assessment.response : null;
  const failing = byHarm(group, failingIn(assessment), (trial as ConfirmedTrial).plan?.contested);
  const ranked = withStatisticsLast(failing, trial);
  const worst = ranked[0] && mainDifference(ranked[0], ranked);
  const others = ranked.filter((one) => one !== worst);
  const state = worst && amountsOf(worst, assessment);
  const also = alsoWrong(
    others.filter((one) => worst && siteOfDifference(one) !== siteOfDifference(worst)),
    assessment,
  );
  const { frequency, withoutHolding, needsTwoReplicas, responses, repeat, brokenRules } = trial.end;
  const [last] = Object.values(trial.refused);
  const kept =
    response && !worst && clean.sent.length === 0 ? differences.map((one) => one.difference.change.place) : [];
  const [stranded] = differences.flatMap(
    ({ difference: one }) => (one.side === "extra" && strandedStatusAt(group, trial, one)) || [],
  );
  // These sentences go only into the violation's message. A finding shows the same facts in its harms and steps.
  const recorded = [
    ...(also.length > 0 ? [`Also wrong: ${also.join(", ")}`] : []),
    `Responses: ${[...responses, ...(repeat ? [repeat] : [])].map(statusInWords).join(", ")}${last ? ` (${last})` : ""}`,
  ];
  const open = response?.kind === "open-transaction" ? undefined : openTransactionIn(trial);
  const details = [
    open && `Also, ${open.actual}`,
    stranded && `A row stays in which ${stranded.what} is ${stranded.found}`,
    brokenRules && !response?.ownerRules && `Also, ${brokenRulesText(brokenRules)}`,
    kept.length > 0 && `The failed try has left a write in ${[...new Set(kept)].join(", ")}`,
    frequency && `It does not happen each time: ${frequency.failed} of ${frequency.tries} plays showed it`,
    withoutHolding && withoutDelayText(withoutHolding),
    // Mention this only for retries.
    // A race may pass on one replica merely because the paused request blocks the whole process.
    needsTwoReplicas && trial.kind === "repeat" && "A repeat to the same replica was right",
  ].flatMap((text) => text || []);
  const got = [response?.actual, state && `${state.what} is ${state.found}`].filter(Boolean).join(": ");
  return { wrong: worst ? [worst, ...others] : [], kept, response, state, got, recorded, details };
}

function statusInWords({ status, sentStatus }: ReadResponse): string {
  return sentStatus === undefined ? String(status || "none") : `${sentStatus} that means ${status}`;
}

/** Names the first few places and each wrong state. A cell comes with its values. */
function alsoWrong(differences: readonly StateDifference[], assessment: Assessment): readonly string[] {
  return [...grouped(differences, siteOfDifference)].flatMap(([site, [one]], index) => {
    if (index >= OTHERS_NAMED_MAX && !isOfState(one)) return [];
    const { found, expected } = amountsOf(one, assessment);
    return one.side === "other" && found !== expected ? `${site} (${found}, not ${expected})` : site;
  });
}

function withoutDelayText({ failed, tries }: { readonly failed: number; readonly tries: number }): string {
  return failed === 0
    ? `It is rare: it did not happen in ${tries} tries without a forced pause`
    : `It also happened in ${failed} of ${tries} tries without a forced pause`;
}

export function routeProof(group: RouteGroup, trial: RouteTrial, assessment: Assessment, harm: Harm): Proof {
  const { wrong, response, state, got, recorded, details } = factsOfFailure(group, trial, assessment);
  const [worst] = wrong;
  const sentences = [
    `after ${wordsOf(trial, assessment)}, ${got}`,
    state && `After ${assessment.clean.words} it is ${state.expected}`,
    ...regressionIn(group, trial),
    ...recorded,
    ...details,
  ];
  const kind = harm === "twice" ? "extra-effect" : worst?.side === "other" ? "wrong-final-state" : "missing-effect";
  const mayRecover = trial.fault !== undefined && harm !== "twice" && !group.hasWaited && group.hasBackgroundWork;
  return {
    harm,
    kind: response?.kind ?? kind,
    message: plainPlaces(sentences.filter(Boolean).join(". ")),
    expected: state ? `${state.what}: ${state.expected}` : (response?.expected ?? ""),
    actual: state ? `${state.what}: ${state.found}` : (response?.actual ?? ""),
    markers: [trial.reference],
    ...(response?.ownerRules?.[0] !== undefined && { rule: { name: response.ownerRules[0] } }),
    ...(mayRecover && { permit: "work.comesBackMs (how long a job may take to repair it)" }),
  };
}

/** A sentence, if the trial shows that the route is no longer as safe as its snapshot says. */
export function regressionIn(group: RouteGroup, { kind, end }: RouteTrial): readonly string[] {
  const { wasSafe } = group.facts;
  if (wasSafe === undefined || kind !== "repeat" || end.isOfRules) return [];
  return [
    `The snapshot says "${repeatInWords(wasSafe)}", and now a repeat runs again. If you intend that, add \`${routeLineOf(group, "allowed")}\``,
  ];
}
