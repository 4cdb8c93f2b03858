/**
 * `check --accept-repeats`: a run asks the user whether a repeated request may take effect twice. This command answers
 * yes for those routes, by marking them as `accepted` in the snapshot files.
 */

import { resolve } from "node:path";
import { counted } from "../../core/counted.ts";
import { Failure, messageOf } from "../../core/fail.ts";
import { grouped } from "../../core/grouped.ts";
import { isMap } from "../../core/json.ts";
import { routeQuestions } from "../../journeys/judge/repeat-question.ts";
import { ignoredMarkOf } from "../../journeys/judge/roles/ignored-mark.ts";
import { extended } from "../../model/run/extended.ts";
import type { RunHistory } from "../../model/run/history.ts";
import { isRouteGroup, type RouteGroup } from "../../model/run/route-group.ts";
import { plainRoute, snapshotNameOf, valueFor } from "../../model/target/journeys.ts";
import { keysIn } from "../../target-file/edit-setting.ts";
import { parseSnapshot, snapshotTextAt } from "../../target-file/route-snapshot.ts";
import { textIn } from "../../target-file/text/file-text.ts";
import { updatedSnapshot } from "../../target-file/updated-snapshot.ts";
import type { StoredRun } from "../stored-run.ts";
import { type FoundTarget, targetOfReport } from "../target/target-of-report.ts";
import { logsIn, routeGroupsOf, seenRouteOf, writeSnapshots } from "./save-snapshots.ts";
import { shownPath } from "./shown-path.ts";

type Ways = readonly [RouteGroup, ...RouteGroup[]];

interface Accepted {
  /** The results of the routes that the snapshot files now mark as `accepted`. */
  readonly groups: readonly RouteGroup[];
  /** The messages that tell the user what was accepted. */
  readonly lines: readonly string[];
}

/**
 * Marks a route as `accepted` if the run asked the user whether a repeat of its request may take effect twice. Skips a
 * route that the snapshot lists as safe to repeat, because a second effect there is a regression. If `which` is
 * `plain`, also skips likely defects, such as a second payment of an order that is already marked as paid.
 */
export async function acceptRepeats({ report, judgement }: StoredRun, which: "plain" | "all"): Promise<Accepted> {
  const journeys = grouped(judgement ? routeGroupsOf(judgement) : [], ({ facts }) => facts.journey);
  const results: Accepted[] = [];
  const drafts = new Map<string, string>();
  for (const groups of [...journeys.values()].filter(isAsked)) {
    const target = await targetOfReport(report);
    if (target === undefined)
      throw new Failure(
        "usage",
        `found no target file for ${report.target}, so no repeat was accepted. Run this command in the folder in which the run was started`,
      );
    results.push(acceptIn(drafts, await snapshotPathOf(target, groups[0]), groups, which));
  }
  writeSnapshots(drafts);
  return { groups: results.flatMap(({ groups }) => groups), lines: results.flatMap(({ lines }) => lines) };
}

/** Marks the accepted routes in a run's history, as if the run had already used the updated snapshot files. */
export function withAccepted(history: RunHistory, accepted: readonly RouteGroup[]): RunHistory {
  const marked = (group: RouteGroup): RouteGroup =>
    accepted.some(({ name }) => name === group.name)
      ? { ...group, facts: { ...group.facts, isAccepted: true } }
      : group;
  const scenarios = history.scenarios.map((one) =>
    one.related
      ? extended(one, { related: one.related.map((group) => (isRouteGroup(group) ? marked(group) : group)) })
      : one,
  );
  return { ...history, scenarios };
}

function isAsked(groups: readonly RouteGroup[]): boolean {
  return groups.flatMap(routeQuestions).length > 0;
}

/**
 * Finds the path of a journey's snapshot file. The path in the target file takes priority, because the run's history
 * has the path only if the snapshot file already existed during the run.
 */
export async function snapshotPathOf({ path, directory }: FoundTarget, { facts: { journey, snapshot } }: RouteGroup) {
  const keys = keysIn(await textIn(path));
  const settings = isMap(keys["journeys"]) && keys["journeys"][journey];
  const given = keys[`journeys.${journey}.snapshot`] ?? (isMap(settings) && settings["snapshot"]);
  return resolve(directory, snapshotNameOf(journey, { snapshot: typeof given === "string" ? given : snapshot?.name }));
}

function acceptIn(drafts: Map<string, string>, path: string, groups: Ways, which: "plain" | "all"): Accepted {
  const old = drafts.get(path) ?? readSnapshot(path);
  const routes = [...grouped(groups, ({ facts }) => plainRoute(facts.route))];
  const asked = routes.filter(([, ways]) => isAsked(ways));
  const isWanted = (ways: Ways): boolean =>
    isAsked(ways) &&
    !ways.some((one) => one.facts.wasSafe || one.facts.savedRepeat || (which === "plain" && ignoredMarkOf(one)));
  const seen = (old === undefined ? routes : asked).map(([line, ways]) => ({
    ...seenRouteOf(line, ways),
    ...(isWanted(ways) && { isAccepted: true, remark: undefined }),
  }));
  // When creating a snapshot file, list the log tables (such as an audit log) under `logs`. Without that list, later
  // runs would tolerate duplicate rows in every table that looks like a log.
  const text = updatedSnapshot(old, seen, false, old === undefined ? logsIn(groups) : undefined);
  if (text !== old) drafts.set(path, text);
  const { accepted = {}, answers } = parseSnapshot(text);
  const whyOpen = (line: string, ways: Ways): string => {
    if (valueFor(line, answers)) return "it has an answer by now, which needs a new run";
    if (which === "plain" && ways.some(ignoredMarkOf)) return "it is a likely defect. --accept-all-repeats includes it";
    return ways.every(({ facts }) => facts.repeat)
      ? "it was safe before"
      : "the run has not repeated all of its requests";
  };
  const done = asked.filter(([line]) => accepted[line]);
  return {
    groups: done.flatMap(([, ways]) => ways),
    lines: [
      `accepted the repeats of ${counted(done.length, "route")} in ${shownPath(path)}${text === old ? ", which is unchanged" : ": review and commit it"}`,
      ...asked.flatMap(([line, ways]) =>
        accepted[line] ? [] : `not accepted: ${ways[0].facts.route}, because ${whyOpen(line, ways)}`,
      ),
    ],
  };
}

export function readSnapshot(path: string): string | undefined {
  try {
    const text = snapshotTextAt(path);
    const [problem] = parseSnapshot(text ?? "").problems;
    if (problem !== undefined) throw new Error(`line ${problem}`);
    return text;
  } catch (error) {
    throw new Failure("usage", `${shownPath(path)}: ${messageOf(error)}`, { cause: error });
  }
}
