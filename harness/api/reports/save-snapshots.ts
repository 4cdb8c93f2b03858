/**
 * Writes the observed behaviour of each route into its journey's snapshot file. Used by `init` and `--update-routes`.
 */

import { resolve } from "node:path";
import { counted } from "../../core/counted.ts";
import { grouped } from "../../core/grouped.ts";
import { type NewContent, replaceFiles } from "../../core/replace-files.ts";
import { routeQuestions } from "../../journeys/judge/repeat-question.ts";
import { rolesIn } from "../../journeys/judge/route-roles.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import { repeatsIn } from "../../model/run/observed-snapshot.ts";
import { type RouteGroup, routeGroupsIn } from "../../model/run/route-group.ts";
import { newRoutesIn, type RouteList } from "../../model/run/route-list.ts";
import { type JourneyFile, plainRoute, snapshotNameOf } from "../../model/target/journeys.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import type { Target } from "../../model/target/target.ts";
import { parseSnapshot, snapshotTextAt } from "../../target-file/route-snapshot.ts";
import { withStates } from "../../target-file/saved-states.ts";
import { withUnreached } from "../../target-file/saved-unreached.ts";
import { withUnreplayed } from "../../target-file/unreplayed-routes.ts";
import { NEEDS_ANSWER, type SeenRoute, updatedSnapshot } from "../../target-file/updated-snapshot.ts";
import { lineToWrite } from "../../target-file/upgrade/snapshot-lines.ts";
import { shownPath } from "./shown-path.ts";

export function routeGroupsOf({ history }: Judgement): readonly RouteGroup[] {
  const all = routeGroupsIn(history.scenarios);
  // Keeps the last group of each name, because an inconclusive scenario may have run twice.
  return [...new Map(all.map((one) => [one.name, one])).values()];
}

/**
 * Resolves to lines for the user. `extent` says whether `groups` has `some` or `all` routes of the journeys. With
 * `only`, the lines of other routes are also removed.
 */
export async function saveSnapshots(
  { file, directory, acceptsUnreplayed }: Target,
  groups: readonly RouteGroup[],
  extent: "some" | "all" | "only",
  routeList?: RouteList,
): Promise<readonly string[]> {
  const lines: string[] = [];
  const drafts = new Map<string, string>();
  for (const [name, journey] of Object.entries<JourneyFile>(file.journeys ?? {})) {
    const path = resolve(directory, snapshotNameOf(name, journey));
    const own = groups.filter(({ facts }) => facts.journey === name);
    const seen = [...grouped(own, (one) => lineToWrite(one, own, journey))].map(([line, ways]) =>
      seenRouteOf(line, ways),
    );
    const isFirst = Object.keys(journey.saved ?? {}).length === 0;
    // The list of log tables is written only once, so it needs the baselines of all routes.
    if (isFirst && own.some(({ facts }) => facts.isUnfinished && !facts.repeat)) {
      lines.push(`${shownPath(path)} was not filled, because the run ended early: run with --update-routes`);
      continue;
    }
    const old = drafts.get(path) ?? snapshotTextAt(path);
    // Adds `logs` to an existing snapshot only after a run of all routes. A subset would miss some log tables.
    const isWhole = own.length > 0 && (extent !== "some" || isFirst);
    const logs = isWhole && journey.logs === undefined ? logsIn(own) : undefined;
    const isComplete = extent === "only" && own.length > 0;
    const gaps = own.flatMap(({ facts }) => facts.notReplayed ?? []);
    const objects = own.flatMap(({ facts }) => facts.objects ?? []);
    const ofRoutes = updatedSnapshot(old, seen, isComplete, logs);
    const hasAllObjects =
      isComplete && own.every(({ facts }) => facts.objects || facts.dueAfter || facts.answer === "untested");
    const updated = withStates(ofRoutes, parseSnapshot(ofRoutes).states ?? {}, objects, hasAllObjects);
    const withGaps = acceptsUnreplayed ? withUnreplayed(updated, gaps, isComplete) : updated;
    const list = routeList?.journey === name ? routeList : undefined;
    const text = list ? withUnreached(withGaps, list) : withGaps;
    if (text !== old) drafts.set(path, text);
    const { length } = seen.filter(({ effects }) => effects.length > 0);
    const unsafe = new Set(own.flatMap(({ facts }) => (facts.wasSafe ? facts.route : [])));
    const asked = new Set(own.flatMap(({ facts }) => (facts.savedRepeat ? facts.route : [])));
    lines.push(
      text === old
        ? `${shownPath(path)} is unchanged`
        : `wrote ${shownPath(path)} with what a repeat does on ${counted(length, "route")}: review and commit it`,
      ...(gaps.length > 0 ? [unreplayedLine(counted(gaps.length, "route"), acceptsUnreplayed)] : []),
      ...(list ? unreachedLines(list, journey) : []),
      ...(logs?.length
        ? [`it lists ${logs.join(", ")} as logs, by their names: remove each that holds an effect`]
        : []),
      ...new Set(
        objects.flatMap(({ object, hasLostGuard }) =>
          hasLostGuard ? `a step of ${object} does more or less than before, so its lines stay` : [],
        ),
      ),
      ...[...asked].map((route) => `a question about the repeat of ${route} is open, so its line stays`),
      ...[...unsafe].map(
        (route) =>
          `${route} was safe and now runs again, so its line stays. If you intend that, write \`allowed\` there`,
      ),
    );
  }
  writeSnapshots(drafts);
  return lines;
}

function unreachedLines(list: RouteList, { unreached: saved }: JourneyFile): readonly string[] {
  const fresh = newRoutesIn(list).map(({ route }) => route);
  const { length } = list.unreached.filter(({ isNew, isMarked }) => !isNew && !isMarked);
  return [
    ...(length > 0 && saved?.from !== list.from
      ? [`it lists ${counted(length, "writing route")} that no test sends under \`unreached\``]
      : []),
    ...(fresh.length > 0 ? [`no test sends ${fresh.join(", ")}. An update accepts no such new route`] : []),
  ];
}

function unreplayedLine(routes: string, isAccepted = false): string {
  return isAccepted
    ? `it lists ${routes} under \`not replayed\`, each with its reason`
    : `${routes} of the suite did not replay. A run exits with 3 until you repair that, or accept it with --update-routes`;
}

export function logsIn(groups: readonly RouteGroup[]): readonly string[] {
  return [...new Set(groups.flatMap(rolesIn).flatMap(({ kind, name }) => (kind === "log" ? name : [])))].sort();
}

function seenRouteOf(line: string, ways: readonly [RouteGroup, ...RouteGroup[]]): SeenRoute {
  const { route } = ways[0].facts;
  return {
    route: withoutEnvironment(plainRoute(route) === line ? route : line),
    effects: ways.some(({ facts }) => facts.savedRepeat) ? [] : repeatsIn(ways),
    remark: ways.flatMap(routeQuestions).length > 0 ? NEEDS_ANSWER : undefined,
  };
}

/** `drafts` has the new text of each snapshot, by its path. */
function writeSnapshots(drafts: ReadonlyMap<string, string>): void {
  const advice = "name another file in `snapshot` of the journey";
  replaceFiles([...drafts].map(([path, content]): NewContent => ({ path, content, advice })));
}
