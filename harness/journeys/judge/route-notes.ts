/** Collects the informational notes about a route, which the report shows beside its failures and questions. */

import { firstOfEach } from "../../core/grouped.ts";
import type { WatchedTables } from "../../model/run/footprint.ts";
import { plainPlaces } from "../../model/run/plain-places.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import { differenceInWords, siteOfDifference } from "../../model/run/state-changes.ts";
import { gapsIn } from "../../model/run/watch-gaps.ts";
import { isWrong } from "./assessment.ts";
import { assessmentsOf } from "./counted-trials.ts";
import { isExtraRow, isListedIn } from "./differences.ts";
import { cleanOf, writesOfRepeat, writesOfRequest } from "./right-ends.ts";
import { isInbox, roleOf } from "./roles/roles.ts";
import { strandedStatusIn } from "./roles/stranded-status.ts";
import { samplingNotes } from "./sampled-trials.ts";

export function routeFootprints(group: RouteGroup): WatchedTables["footprints"] {
  const all = writesOfRequest(group);
  return all.map((one) => ({
    operation: group.name,
    name: siteOfDifference(one),
    role: isListedIn(group.rules.ignore, one) ? "ignored" : roleOf(group, one) ? "log" : "effect",
    seen: "a baseline writes it",
  }));
}

/** Lists the tables in which a retry inserts a row, such as logs, although the retry is classified as changing nothing. */
export function recordsOfRepeat(group: RouteGroup): readonly string[] {
  const { facts, rules } = group;
  if (facts.repeat?.effect !== "changes-nothing") return [];
  const added = writesOfRepeat(group)
    .filter((one) => isExtraRow(one) && !isListedIn(rules.ignore, one))
    .map(({ change }) => change.place);
  return [...new Set(added)].filter((place) => !facts.ofEachRequest?.includes(place));
}

/** Describes the differences that the policy tolerates, each with its reason. */
export function routeNotes(group: RouteGroup): Record<"notes" | "serverErrors", string[]> {
  const all = [...assessmentsOf(group)].flatMap(([{ words }, assessment]) => {
    if (isWrong(assessment)) return [];
    const { differences, response } = assessment;
    return [
      ...differences.map(({ difference, because, rule }) => ({
        topic: `${difference.change.place} ${because}`,
        // The note on a request log does not name the route, so the report can merge those of all routes.
        text:
          rule === "request-log"
            ? `even a refused request writes ${siteOfDifference(difference)}, so a difference there fails nothing (rule ${rule})`
            : `after ${words}, ${differenceInWords(difference)}: ${because} (rule ${rule})`,
      })),
      ...(response ? [{ topic: response.kind, text: `after ${words}, ${response.actual}` }] : []),
    ];
  });
  const distinct = firstOfEach(all, ({ topic }) => topic);
  const remarks = (group.facts.remarks ?? []).map((text) => `${group.facts.route}: ${text}`);
  return {
    notes: [
      ...unsaved(group),
      ...distinct.map(({ text }) => text),
      ...halfDone(group),
      ...strandedByKill(group),
      ...remarks,
    ].map(plainPlaces),
    serverErrors: distinct.flatMap(({ topic, text }) => (topic === "server-error" ? plainPlaces(text) : [])),
  };
}

function unsaved({ facts: { isUnsaved, route } }: RouteGroup): readonly string[] {
  return isUnsaved ? [`${route} is new or has changed. To save what its repeat does, run with --update-routes`] : [];
}

/**
 * Describes each unfinished status, such as `running`, that a row keeps after a passed trial has killed the service.
 * Skips routes with an idempotency key, because their clients retry the interrupted request.
 */
function strandedByKill(group: RouteGroup): readonly string[] {
  const all = [...assessmentsOf(group)].flatMap(([{ fault, end, words }, assessment]) => {
    if (fault?.id !== "kill" || isWrong(assessment) || group.name in group.facts.onceBy) return [];
    const tolerated = assessment.differences.map(({ difference }) => difference.change);
    return [...tolerated, ...(end.beforeRetry ?? [])].flatMap((change) => {
      const status = !isListedIn(group.rules.ignore, { change, side: "extra" }) && strandedStatusIn(group, change);
      const when = tolerated.includes(change) ? "" : " and before a retry";
      return status ? { ...status, text: `after ${words}${when}, ${status.what} is ${status.found}` } : [];
    });
  });
  return firstOfEach(all, ({ what }) => what).map(({ text }) => text);
}

/**
 * Warns if a fault leaves work half done until a retry, which not every client sends.
 * A client with an idempotency key does retry, so only deleted rows count there.
 */
function halfDone(group: RouteGroup): readonly string[] {
  const kinds = group.name in group.facts.onceBy ? ["delete"] : ["delete", "update"];
  const rowsIn = (changes: RouteGroup["trials"][number]["end"]["changes"] = []): number =>
    changes.filter(({ kind, place }) => kinds.includes(kind) && (kind === "delete" || !isInbox(group, place))).length;
  const { changes, beforeJobs = changes } = cleanOf(group, [group.name])?.end ?? {};
  const expected = rowsIn(beforeJobs);
  const trial = group.trials.find(
    ({ end, fault }) => fault && rowsIn(end.beforeRetry) > 0 && rowsIn(end.beforeRetry) < expected,
  );
  if (trial === undefined) return [];
  return [
    `after ${trial.words}, the client gets an error, but ${rowsIn(trial.end.beforeRetry)} of ${expected} rows are deleted or changed. The work stays half done until a retry`,
  ];
}

/** The tables that the routes watched, and what one request to each route writes. */
export function watchedBy(groups: readonly RouteGroup[]): WatchedTables {
  return {
    tables: [...new Set(groups.flatMap(({ tables }) => tables))],
    footprints: firstOfEach(groups.flatMap(routeFootprints), ({ operation, name }) => `${operation} ${name}`),
    omitted: [...new Set(groups.flatMap((group) => [...group.omitted, ...samplingNotes(group)]))],
    gaps: gapsIn([]),
    warnings: [],
    blindSpots: [],
  };
}
