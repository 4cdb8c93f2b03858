/**
 * Asks the user whether a repeated request is meant to take effect again, such as a second payment.
 * No experiment can tell.
 */

import { sourceText } from "../../core/source-line.ts";
import type { Question } from "../../model/run/footprint.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import { differenceInWords, type StateDifference, siteOfDifference } from "../../model/run/state-changes.ts";
import { isWrong } from "./assessment.ts";
import { isExtraRow, isListedIn } from "./differences.ts";
import { writesOfRepeat } from "./right-ends.ts";
import { doubtAboutCall } from "./roles/calls.ts";
import { mayCountUnits, movesAmount } from "./roles/quantities.ts";
import { byHarm } from "./roles/rank.ts";
import { isRecord, promisesOnce } from "./roles/roles.ts";
import { mainDifference, shownAmountIn } from "./roles/shown-difference.ts";
import { assessmentsOf, choicesAt, routeLineOf } from "./route-tallies.ts";

export function questionedRepeat(group: RouteGroup): StateDifference | undefined {
  const { facts, rules } = group;
  if (!isUnanswered(group)) return undefined;
  if (
    facts.wasSafe &&
    [...assessmentsOf(group)].some(([{ end }, assessment]) => end.isSecondPlay && isWrong(assessment))
  )
    return undefined;
  const again = byHarm(group, writesOfRepeat(group)).filter(
    (one) => !isListedIn(rules.ignore, one) && !isRecord(group, one) && !doubtAboutCall(group, one),
  );
  const isCallOrBalance = (one: StateDifference) =>
    one.change.kind === "call" || (one.side === "other" && movesAmount(group, one));
  const isSentTwiceInUse = (one: StateDifference) =>
    facts.isScheduled || facts.unusedKey || (facts.hasFormToken && isExtraRow(one));
  const worst =
    again.find(isCallOrBalance) ??
    again.find((one) => movesAmount(group, one) || isSentTwiceInUse(one)) ??
    again.find(removesRow) ??
    again.find((one) => mayCountUnits(group, one)) ??
    again.find((one) => isExtraRow(one) && one.change.place === facts.uniqueRow?.place);
  return worst && mainDifference(worst, again);
}

/** Whether the repeated request deletes an additional row, or the row that the first request inserted. */
function removesRow({ side, change: { kind, expires } }: StateDifference): boolean {
  return !expires && (kind === "delete" ? side === "extra" : kind === "insert" && side === "missing");
}

export function routeQuestions(group: RouteGroup): readonly Question[] {
  const [{ facts }, again] = [group, questionedRepeat(group)];
  if (again === undefined) return [];
  const choices = [
    { when: "if a retry must not do that", line: routeLineOf(group, "once") },
    { when: "if each request is a new one", line: routeLineOf(group, "allowed") },
  ];
  const code = facts.source ? ` (${sourceText(facts.source)})` : "";
  const hasAmount = again.side === "extra" && movesAmount(group, again);
  const quantity = hasAmount ? shownAmountIn(group, again) : undefined;
  const amount = quantity === undefined ? "" : `, with the ${quantity} ${again.change.cells[quantity]}`;
  const repeat = facts.hasFormToken ? "a double click on" : "a repeat of";
  const key = facts.unusedKey ? ` with the same ${facts.unusedKey}` : "";
  const sign = facts.uniqueRow ? `, and ${facts.uniqueRow.because}` : "";
  const message = `${repeat} ${facts.route}${key} runs again: ${differenceInWords(again)}${amount}${sign}${code}`;
  const column = again.side === "other" && siteOfDifference(again);
  return [{ name: facts.route, ...(column && { column }), harms: ["twice"], message, choices }];
}

/**
 * Asks whether a repeated outgoing call is a real effect.
 * Each question is named after the call, so that those of several routes merge.
 */
export function callQuestions(group: RouteGroup): readonly Question[] {
  return (isUnanswered(group) ? writesOfRepeat(group) : []).flatMap((one): Question | [] => {
    const doubt = doubtAboutCall(group, one);
    if (doubt === undefined || isListedIn(group.rules.ignore, one)) return [];
    const message = `after a repeat of ${group.facts.route}, ${differenceInWords(one)}: ${doubt}`;
    return { name: one.change.place, harms: ["twice"], message, choices: choicesAt(group, one) };
  });
}

function isUnanswered(group: RouteGroup): boolean {
  return group.facts.repeat?.effect === "runs-again" && !promisesOnce(group) && !group.facts.answer;
}
