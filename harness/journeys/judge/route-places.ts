/** Lists the writes and calls of each route at which the self-check can plant a fake defect. */

import { allExcused, type Place } from "../../model/judging/place.ts";
import { extended } from "../../model/run/extended.ts";
import type { RunHistory } from "../../model/run/history.ts";
import { type RouteGroup, type RouteTrial, replacingRoute, routeGroupsIn } from "../../model/run/route-group.ts";
import { type StateDifference, siteOfDifference } from "../../model/run/state-changes.ts";
import { choicesAt } from "./counted-trials.ts";
import { isListedIn } from "./differences.ts";
import { isJobRow } from "./queue-rows.ts";
import { isOfEachTry } from "./right-ends.ts";
import { isOtherNumber } from "./roles/quantities.ts";
import { isCounted, promisesOnce, type Role, roleOf } from "./roles/roles.ts";
import { notedDefects, planted, reactionTo, victimsIn, writesBySite } from "./route-defects.ts";

const REASON_BY_ROLE: Readonly<Record<Role["kind"], string>> = {
  keys: "it is a record of keys, which may differ while a repeat is safe",
  cache: "it is a cache, so a difference is a note",
  "request-log": "even a refused request writes it, so a difference is a note",
  log: "it counts as a log, so a difference is a note",
};

export function routePlaces(recorded: RunHistory): readonly Place[] {
  return recorded.scenarios.flatMap((history, scenario) =>
    routeGroupsIn([history]).flatMap((group) => {
      const victims = victimsIn(group);
      // Skip a run that ended early. It cannot pass, so it needs no self-check.
      if (victims.length === 0 || recorded.scenarios[scenario]?.scenario.isCutShort) return [];
      return writesBySite(group).map(
        (write): Place => ({
          operation: group.name,
          name: siteOfDifference(write),
          excuses: excusesOf(group, write, victims[0]),
          choices: choicesAt(group, write),
          victims: victims.map(({ reference }) => ({
            scenario,
            reference,
            isRetried: true,
            isDisturbed: false,
          })),
          foresee(defect, [chosen]) {
            const victim = victims.find(({ reference }) => reference === chosen?.reference);
            return victim && reactionTo(group, victim, write, defect);
          },
          plant(defect, chosen) {
            const own = victims.filter((one) => chosen.some(({ reference }) => reference === one.reference));
            const trials = group.trials.map((trial) => {
              const victim = own.find(({ reference }) => reference === trial.reference);
              return (victim && planted(group, victim, write, defect)) ?? trial;
            });
            if (trials.every((trial, at) => trial === group.trials[at])) return null;
            const scenarios = recorded.scenarios.map((one, at) =>
              at === scenario ? extended(one, replacingRoute(one, group, { ...group, trials })) : one,
            );
            return { ...recorded, scenarios };
          },
        }),
      );
    }),
  );
}

function excusesOf(group: RouteGroup, write: StateDifference, victim?: RouteTrial): Place["excuses"] {
  if (isListedIn(group.rules.ignore, write)) return allExcused("allowed by the file");
  const role = roleOf(group, write);
  if (role && !isCounted(group, write)) return allExcused(REASON_BY_ROLE[role.kind]);
  if (isJobRow(group, write.change) && !isCounted(group, write))
    return allExcused("it is a queue, so the work of its jobs is judged");
  if (isOfEachTry(group, write.change.place) && !promisesOnce(group) && !isCounted(group, write))
    return allExcused("a repeat that does no other work writes it too");
  if (group.facts.varying[siteOfDifference(write)]) return allExcused("each baseline writes another value");
  const isAdded = write.change.kind === "insert" || write.change.kind === "call" || isOtherNumber(group, write);
  const noted = victim && notedDefects(group, victim, write);
  return {
    ...noted,
    ...(!isAdded && { second: "a second write leaves the same state" }),
    ...(isListedIn(group.rules.sometimes ?? [], write) && { missing: "allowed by the file" }),
  };
}
