/**
 * A run can ask the user questions, such as whether a table is only a log. The user answers with settings in the target
 * file. This file decides which saved trials `--resume` must run again after such an answer. Any other change of the
 * target file makes all saved trials invalid.
 */

import { PHASES } from "../../journeys/trials/columns/list.ts";
import { routeAt } from "../../model/run/outbound.ts";
import type { RouteTrial } from "../../model/run/route-group.ts";
import type { Milestone } from "../../model/run/saved-progress.ts";
import type { StateChange } from "../../model/run/state-changes.ts";
import { baseNameOf, isListed } from "../../model/run/writes.ts";
import { plainRoute } from "../../model/target/journeys.ts";
import type { SettingChange } from "./run-inputs.ts";
import type { SavedRecord, SavedRoute } from "./saved-routes.ts";

// biome-ignore format: lists
const ANSWERS = {
  ofRoute: ["routes", "saved", "accepted", "deliveryFields", "differentRequest", "secondUse", "equalEffects", "afterUndo", "whileQueued", "otherSender", "lostWebhook", "staleRead"],
  ofKeys: ["retentionMs", "afterDecline", "afterFailedJob", "repeatedHeader", "volatile"],
  ofMock: ["key", "keyConfirmed", "ignoresKeys", "atMostOnce", "required", "optional", "undoes"],
  ofTables: ["count", "ignore", "sometimes"],
};

/** The titles of the phases (kinds of trials) that test a route together with other routes, as races do. */
const WITH_OTHERS = new Set<unknown>(PHASES.flatMap(({ title, needsAllRoutes }) => (needsAllRoutes ? title : [])));

/** Tells whether a changed setting affects the route whose results are saved in `record`. */
type Reach = (record: SavedRecord) => boolean;

export function isAnswer(change: SettingChange): boolean {
  return reachOf(change) !== undefined;
}

/**
 * Removes the saved results of each route that the changed settings affect, so that the route is tested again. Other
 * routes lose their saved trials that involve an affected route, such as a race against it. Returns the names of the
 * routes that must be tested again in full.
 */
export function applyAnswers(routes: Map<string, SavedRoute>, changes: readonly SettingChange[]): readonly string[] {
  if (changes.length === 0) return [];
  // Also rerun each route with an obstacle, which is a problem that kept it from passing. Any changed setting may have
  // solved that problem.
  const reaches = [
    ...changes.flatMap((one) => reachOf(one) ?? []),
    (one: SavedRecord) => one.group.obstacles.length > 0,
  ];
  const answered = [...routes.values()].filter((route) => reaches.some((reach) => recordsOf(route).some(reach)));
  // Also collect the routes that the changed settings name, even if they have no saved trials. A saved trial of another
  // route may have raced against such a route.
  const named = changes.flatMap(({ path: [, , setting = "", route = ""] }) =>
    ANSWERS.ofRoute.includes(setting) ? route : [],
  );
  const partners = new Set([...named, ...answered.map(({ route }) => route)].map(plainRoute));
  const isAnswered = (route: string | undefined): boolean => route !== undefined && partners.has(plainRoute(route));
  const objects = answered.flatMap(objectsOf);
  const hasOtherStates = changes.some(({ path }) => path[0] === "updatesSnapshots" || path[2] === "states");
  const removed = [...routes].filter(([, route]) => {
    if (isAnswered(route.route) || isAnswered(route.lessons.jobOwner?.route)) return true;
    const sharesObject = hasOtherStates || objectsOf(route).some((one) => objects.includes(one));
    return !reopenShared(recordsOf(route), isAnswered, sharesObject);
  });
  for (const [name] of removed) routes.delete(name);
  return [...new Set(removed.map(([, { route }]) => route))];
}

function reachOf({ path, was, now }: SettingChange): Reach | undefined {
  const [section, owner = "", setting = "", name = ""] = path;
  if (["updatesSnapshots", "untested", "untestedCode"].includes(section ?? "") || setting === "unreached")
    return () => false;
  // If the user has removed a table from a list such as `ignore`, the saved trials may lack the writes to that table.
  // Return undefined in that case, which makes `--resume` run all trials again.
  if (section === "tables") return ANSWERS.ofTables.includes(owner) && now ? writing(setting) : undefined;
  if (section === "dependencies" && ANSWERS.ofMock.includes(setting))
    return withChange(({ kind, place }) => kind === "call" && routeAt(place).dependency === owner);
  // If the user no longer marks a route as `untested`, other routes may now need a race against it. The saved trials do
  // not show which routes those are. So return undefined, which makes `--resume` run all trials again.
  if (section !== "journeys" || was === "untested") return undefined;
  if (setting === "logs") return writing(name);
  if (setting === "states" || setting === "notReplayed") return () => false;
  if (ANSWERS.ofKeys.includes(setting)) return ({ group }) => group.name in group.facts.onceBy;
  if (!ANSWERS.ofRoute.includes(setting)) return undefined;
  return ({ group: { facts } }) => [facts.route, facts.alias ?? ""].map(plainRoute).includes(plainRoute(name));
}

/** Matches the routes that write to `name`, which is a table, a column, or a pattern. */
function writing(name: string): Reach {
  const names = [name, name.replace(/\.[^.]+$/, "")];
  return withChange(({ place }) => [place, baseNameOf(place)].some((table) => isListed(names, { table })));
}

function withChange(isMeant: (change: StateChange) => boolean): Reach {
  return ({ group, milestones }) =>
    [group, ...milestones].some(({ trials }) => trials.some(({ end }) => end.changes.some(isMeant)));
}

/**
 * Removes a route's saved trials that involve a second route whose settings have changed, such as a race between the
 * two routes. Returns false if the first route must be tested again in full. That happens if a removed trial had
 * failed, because the last run may have skipped other trials after that failure.
 */
function reopenShared(
  records: readonly SavedRecord[],
  isAnswered: (route?: string) => boolean,
  sharesObject: boolean,
): boolean {
  const shared = records.flatMap(({ group: { facts }, milestones }) => {
    const sendsIt = ({ sent, end }: RouteTrial): boolean =>
      [...sent, end.healedBy ?? ""].some((member) => isAnswered(facts.requests?.[member]?.route ?? member));
    const hasMet = sharesObject || Object.values(facts.requests ?? {}).some(({ route }) => isAnswered(route));
    return milestones.filter(
      ({ phase, part, trials, pairs }) =>
        trials.some(sendsIt) ||
        pairs.some(({ route }) => isAnswered(route)) ||
        (hasMet && !part && WITH_OTHERS.has(phase)),
    );
  });
  const stale = new Set(shared.flatMap(({ phase, part }) => [phase ?? [], part ?? []].flat()));
  const isStale = (one: Milestone): boolean => shared.includes(one) || stale.has(one.part ?? one.phase ?? "");
  const all = records.flatMap(({ milestones }) => milestones);
  for (const record of records) {
    const { facts } = record.group;
    const onceBy = Object.entries(facts.onceBy).filter(([member]) => !isAnswered(facts.requests?.[member]?.route));
    record.group = { ...record.group, facts: { ...facts, onceBy: Object.fromEntries(onceBy) } };
    record.milestones = record.milestones.filter((one) => !isStale(one));
  }
  // Some trials check a limit (`bound`) on the number of effects, and that limit may depend on the changed settings. If
  // such a trial failed, test the whole route again. We cannot tell whether the failure is still valid, because a
  // failure is saved without the kind of trial that found it.
  const hasOpenFailure =
    sharesObject && all.some(({ isFailure, trials }) => isFailure && trials.some(({ end }) => end.bound));
  return !hasOpenFailure && !all.some((one) => isStale(one) && one.trials.some(({ end }) => end.isSecondPlay));
}

function recordsOf({ records }: SavedRoute): readonly SavedRecord[] {
  return [...records.values()];
}

function objectsOf(route: SavedRoute): readonly string[] {
  return recordsOf(route).flatMap(({ group }) => group.facts.objects?.map(({ object }) => object) ?? []);
}
