/** What a reader must know about a route beside its failures: questions, notes, and what was not tested. */

import { grouped } from "../../../core/grouped.ts";
import { sourceText } from "../../../core/source-line.ts";
import type { Question, WatchedTables } from "../../../model/run/footprint.ts";
import type { RestoredGroup } from "../../../model/run/related.ts";
import { differenceInWords, type StateDifference, siteOfDifference } from "../../../model/run/state-changes.ts";
import { isRecordTable } from "../../footprints/usual-names.ts";
import { reviewTrial } from "./assessment.ts";
import { isCountOfRequests, isOtherAmount, isTally } from "./cell-senses.ts";
import { cleanOf, writesOfRepeat, writesOfRequest } from "./right-ends.ts";
import { assessmentsOf, isWrong, routeLineOf } from "./route-tallies.ts";
import { isListedIn, isRecordBesideEffect } from "./weight.ts";

/** Why the route cannot pass. */
export function routeObstacles(group: RestoredGroup): readonly string[] {
  const { name, obstacles, restored } = group;
  const accept = `To accept that, add \`${routeLineOf(group, "untested")}\``;
  const isOpen = restored.notTested !== undefined && restored.answer !== "untested";
  const [slow] = [...assessmentsOf(group)].find(([{ end }, found]) => end.slowPoll && isWrong(found)) ?? [];
  const ofRecovery = `the recovery after ${slow?.words} was not tested, because ${slow?.end.slowPoll} runs too seldom. Shorten its interval, or give it as work.comesBackMs`;
  return [
    ...obstacles,
    ...(isOpen ? [`${name} was not tested: ${restored.notTested}. ${accept}`] : []),
    ...(slow ? [ofRecovery] : []),
  ];
}

export function routeFootprints(group: RestoredGroup): WatchedTables["footprints"] {
  const all = writesOfRequest(group);
  return all.map((one) => ({
    operation: group.name,
    name: siteOfDifference(one),
    role: isListedIn(group.rules.ignore, one) ? "ignored" : isRecordBesideEffect(group, one) ? "log" : "effect",
    seen: "a clean play writes it",
  }));
}

/** No experiment knows whether a second request is meant to move money again. */
export function questionedRepeat(group: RestoredGroup): StateDifference | undefined {
  const { name, restored, rules } = group;
  if (restored.repeat?.effect !== "runs-again" || name in restored.onceBy || restored.answer) return undefined;
  if (restored.wasSafe && [...assessmentsOf(group)].some(([{ end }, found]) => end.isSecondPlay && isWrong(found)))
    return undefined;
  return writesOfRepeat(group)
    .filter((one) => !isListedIn(rules.ignore, one) && !isRecordBesideEffect(group, one))
    .find(
      (one) =>
        one.change.kind === "call" ||
        (isOtherAmount(one) && !isCountOfRequests(one) && !isTally(one)) ||
        restored.isScheduled,
    );
}

/** The tables in which a repeat adds a row, although it counts as changing nothing. */
export function recordsOfRepeat(group: RestoredGroup): readonly string[] {
  const { restored, rules } = group;
  if (restored.repeat?.effect !== "changes-nothing") return [];
  const added = writesOfRepeat(group)
    .filter((one) => one.side === "extra" && one.change.kind === "insert" && !isListedIn(rules.ignore, one))
    .map(({ change }) => change.place);
  return [...new Set(added)].filter((place) => !restored.ofEachRequest?.includes(place));
}

export function routeQuestions(group: RestoredGroup): readonly Question[] {
  const [{ restored }, again] = [group, questionedRepeat(group)];
  if (again === undefined) return [];
  const choices = [
    { when: "if a retry must not do that", line: routeLineOf(group, "once") },
    { when: "if each request is a new one", line: routeLineOf(group, "allowed") },
  ];
  const code = restored.source ? ` (${sourceText(restored.source)})` : "";
  const message = `a repeat of ${restored.route} runs again: ${differenceInWords(again)}${code}`;
  const column = again.side === "other" && siteOfDifference(again);
  return [{ name: restored.route, ...(column && { column }), harms: ["twice"], message, choices }];
}

/** Differences that fail nothing, each with its reason. */
export function routeNotes(group: RestoredGroup): Record<"notes" | "serverErrors", string[]> {
  const all = [...assessmentsOf(group)].flatMap(([{ words }, found]) => {
    if (isWrong(found)) return [];
    const { differences, response } = found;
    return [
      ...differences.map(({ difference, because }) => ({
        topic: `${difference.change.place} ${because}`,
        // With the same words for each route, a report has it once.
        text: group.restored.ofEachRequest?.includes(siteOfDifference(difference))
          ? `even a refused request writes ${siteOfDifference(difference)}, so a difference there fails nothing`
          : `after ${words}, ${differenceInWords(difference)}: ${because}`,
      })),
      ...(response ? [{ topic: response.kind, text: `after ${words}, ${response.found}` }] : []),
    ];
  });
  const distinct = [...grouped(all, ({ topic }) => topic).values()].map(([first]) => first);
  return {
    notes: [...unsaved(group), ...distinct.map(({ text }) => text), ...halfDone(group), ...unconfirmed(group)],
    serverErrors: distinct.flatMap(({ topic, text }) => (topic === "server-error" ? text : [])),
  };
}

function unsaved({ restored: { isUnsaved, route } }: RestoredGroup): readonly string[] {
  return isUnsaved ? [`${route} is new or has changed. To save what its repeat does, run with --update-routes`] : [];
}

/** Not every client retries. One with a key does, so there only deleted rows count. */
function halfDone(group: RestoredGroup): readonly string[] {
  const kinds = group.name in group.restored.onceBy ? ["delete"] : ["delete", "update"];
  const rowsIn = (changes: RestoredGroup["trials"][number]["end"]["changes"] = []): number =>
    changes.filter(({ kind, place }) => kinds.includes(kind) && (kind === "delete" || !isRecordTable(place))).length;
  const { changes, beforeJobs = changes } = cleanOf(group, [group.name])?.end ?? {};
  const due = rowsIn(beforeJobs);
  const trial = group.trials.find(
    ({ end, fault }) => fault && rowsIn(end.beforeRetry) > 0 && rowsIn(end.beforeRetry) < due,
  );
  if (trial === undefined) return [];
  return [
    `after ${trial.words}, the client gets an error, but ${rowsIn(trial.end.beforeRetry)} of ${due} rows are deleted or changed. The work stays half done until a retry`,
  ];
}

function unconfirmed(group: RestoredGroup): readonly string[] {
  const wrong = [...assessmentsOf(group)].flatMap(([trial, found]) => (isWrong(found) ? trial : []));
  if (wrong.some(({ end }) => end.isSecondPlay)) return [];
  // What was only missing has come during the longer waits of the second play.
  const trial = wrong.find((one) => reviewTrial(group, one).hasSurplus);
  return trial ? [`${trial.words} looked wrong once, and was right when it was played again`] : [];
}
