/**
 * Asks the user how long recovery may take, because a background job may finish stored work after the trial has stopped
 * waiting.
 */
import type { Question } from "../../model/run/footprint.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import { isWrong } from "./assessment.ts";
import { assessmentsOf } from "./counted-trials.ts";
import { duringTrial } from "./question-words.ts";

/**
 * Describes the first trial that left unfinished work, such as
 * `when POST /orders meets a kill, the work stays unfinished in jobs`.
 */
function unfinishedWorkOf(group: RouteGroup): string | undefined {
  const [trial] = [...assessmentsOf(group)].find(([{ end }, assessment]) => end.storedIn && isWrong(assessment)) ?? [];
  const isUntaken = trial?.end.hasRedelivered && trial.end.hasAbandonedJob;
  const hint = isUntaken ? ". Idemproof freed the job, but no worker took it, so it may have no attempt left" : "";
  return trial && `${duringTrial(trial)}, the work stays unfinished in ${trial.end.storedIn}${hint}`;
}

/** Returns at most one question about recovery time, because the setting applies to all routes. */
export function recoveryQuestions(groups: readonly RouteGroup[]): readonly Question[] {
  const [first] = groups.flatMap((group) => unfinishedWorkOf(group) ?? []);
  if (first === undefined) return [];
  const isOfQueue = groups.some(({ trials }) =>
    trials.some(({ end }) => end.storedIn && end.hasAbandonedJob && !end.hasRedelivered),
  );
  const choices = [
    ...(isOfQueue ? [{ when: "if the queue runs an abandoned job again", line: "work: { redelivers: true }" }] : []),
    { when: "if a sweep finishes it in time (60 s is an example)", line: "work: { comesBackMs: 60000 }" },
    { when: "if nothing does, to fail the run", line: "work: { comesBackMs: 0 }" },
  ];
  const message = `${first}. Does anything finish it later?`;
  return [{ name: "work after the response", harms: ["lost"], message, choices }];
}
