/**
 * Asks the user whether a repeated request is meant to take effect again, such as a second payment.
 * No experiment can tell.
 */

import { sourceText } from "../../core/source-line.ts";
import type { Question } from "../../model/run/footprint.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import { differenceInWords, type StateDifference, siteOfDifference } from "../../model/run/state-changes.ts";
import { isWrong } from "./assessment.ts";
import { assessmentsOf, choicesAt, routeLineOf } from "./counted-trials.ts";
import { isListedIn } from "./differences.ts";
import { writesOfRepeat } from "./right-ends.ts";
import { doubtAboutCall } from "./roles/calls.ts";
import { movesAmount } from "./roles/quantities.ts";
import { shownAmountIn } from "./roles/shown-difference.ts";
import { isUnanswered, unansweredRepeat } from "./unanswered-repeat.ts";

export function questionedRepeat(group: RouteGroup): StateDifference | undefined {
  const hasFailed = () => [...assessmentsOf(group)].some(([{ end }, one]) => end.isSecondPlay && isWrong(one));
  return group.facts.wasSafe && hasFailed() ? undefined : unansweredRepeat(group);
}

export function routeQuestions(group: RouteGroup): readonly Question[] {
  const [{ facts }, again] = [group, questionedRepeat(group)];
  if (again === undefined || isAccepted(group)) return [];
  const choices = [
    { when: "if a retry must not do that, to fail the run", line: routeLineOf(group, "once") },
    { when: "if each request is a new one", line: routeLineOf(group, "allowed") },
  ];
  const code = facts.source ? ` (${sourceText(facts.source)})` : "";
  const repeat = facts.hasFormToken ? "a double click on" : "a repeat of";
  const key = facts.unusedKey ? ` with the same ${facts.unusedKey}` : "";
  const message = `${repeat} ${facts.route}${key} runs again: ${repeatedEffect(group, again)}${code}. Is that a bug?`;
  const column = again.side === "other" && siteOfDifference(again);
  return [{ name: facts.route, ...(column && { column }), harms: ["twice"], message, choices }];
}

export function repeatedEffect(group: RouteGroup, again: StateDifference): string {
  const { uniqueRow } = group.facts;
  const hasAmount = again.side === "extra" && movesAmount(group, again);
  const quantity = hasAmount ? shownAmountIn(group, again) : undefined;
  const amount = quantity === undefined ? "" : `, with the ${quantity} ${again.change.cells[quantity]}`;
  return `${differenceInWords(again)}${amount}${uniqueRow ? `, and ${uniqueRow.because}` : ""}`;
}

/**
 * Whether the user has accepted, in the snapshot file, that this route executes a repeated request again. It is false
 * if the snapshot also says that a repeat used to be safe, because the new behaviour is then a regression.
 */
function isAccepted({ facts }: RouteGroup): boolean {
  return facts.isAccepted === true && facts.wasSafe === undefined;
}

/**
 * Asks whether a repeated outgoing call is a real effect.
 * Each question is named after the call, so that those of several routes merge.
 */
export function callQuestions(group: RouteGroup): readonly Question[] {
  return (isUnanswered(group) && !isAccepted(group) ? writesOfRepeat(group) : []).flatMap((one): Question | [] => {
    const doubt = doubtAboutCall(group, one);
    if (doubt === undefined || isListedIn(group.rules.ignore, one)) return [];
    const message = `after a repeat of ${group.facts.route}, ${differenceInWords(one)}: ${doubt}. Does that call matter?`;
    return { name: one.change.place, harms: ["twice"], message, choices: choicesAt(group, one) };
  });
}
