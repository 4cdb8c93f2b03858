/**
 * Reports two things as untested: the states of an object that the search did not reach, and the states in the snapshot
 * file that this run could not check again.
 */

import { grouped } from "../../../../core/grouped.ts";
import type { SituationId } from "../../../../model/run/scorecard.ts";
import type { SavedState } from "../../../../model/target/saved-state.ts";
import { withoutEnvironment } from "../../../../model/target/secrets.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { settingsOf } from "../life/key-life.ts";
import { ALIKE_REQUESTS } from "../rivals/alike.ts";
import { type Recording, recordingOf } from "../rivals/recording.ts";
import { type Explored, isRestorable } from "./explore.ts";
import {
  actionsOf,
  type ObjectAction,
  type ObjectKind,
  objectKindsOf,
  ownKindOf,
  sampledRequests,
} from "./object-kinds.ts";
import type { Cause } from "./saved-guards.ts";
import { howToReplace, savedStatesOf } from "./saved-lines.ts";

/** For a tick, the search must try each request in each state up to this many steps deep. Most searches go deeper. */
const DEPTH_OF_TICK = 2;

const IN_MEMORY = "the service keeps its state in memory, or refuses a recorded request";
const LINES = { misfit: "outdated states", stricter: "former states", unknown: "saved states" };

/**
 * The first route that was checked in each recording. The snapshot file may list an object that no request uses any
 * more. Only this route reports such an object, so that it is not reported once for every route.
 */
const firstRoutes = new WeakMap<Recording, JourneyRoute>();

/** Whether the snapshot file may list states for this route. This is cheap, because it sends no request. */
export function hasSavedStates(route: JourneyRoute): boolean {
  const { request, run } = route;
  const used = [...request.changes.map(({ place }) => place), ...request.steps.flatMap(({ tables }) => tables)];
  return Object.keys(settingsOf(route).states ?? {}).some(
    (name) => name.startsWith(withoutEnvironment(request.route)) || (used.includes(name) && !run.writesOnlyRecords),
  );
}

function kindsOf(route: JourneyRoute): readonly ObjectKind[] {
  const shared = objectKindsOf(route).filter(
    ({ cut }) => actionsOf({ actions: [...cut.kept, ...cut.rest] }, route).length > 0,
  );
  return [...shared, ...[ownKindOf(route)].filter((one) => one !== undefined)];
}

export function noteUnreached(route: JourneyRoute, all: readonly Explored[], situation: SituationId): void {
  for (const { cut } of kindsOf(route)) route.run.candidates.leaveRest(cut, situation);
  if (situation === "retry" && all.length > 0) settleAlikeRequests(route);
  for (const { explorer, search } of all.filter((one) => !isDeepEnough(route, one)))
    route.run.candidates.leaveOpen(
      { situation, id: `the further states of ${explorer.kind.name}` },
      `the search of ${explorer.kind.name} stopped at ${search.bound}. Split its requests among several journeys`,
    );
}

/**
 * Whether the search is deep enough for a tick. If a bound cut it short, it must have reached `DEPTH_OF_TICK`, and a
 * state after each of the route's own requests.
 */
function isDeepEnough(route: JourneyRoute, { explorer, search: { bound, depth = 0, states } }: Explored): boolean {
  const isPassed = (action: ObjectAction): boolean =>
    states.some(({ state }) => state.path.some(({ step }) => step.action === action));
  return bound === undefined || (depth >= DEPTH_OF_TICK && actionsOf(explorer.kind, route).every(isPassed));
}

function settleAlikeRequests(route: JourneyRoute): void {
  const { request, run, all, recorded = all } = route;
  const countIn = (some: typeof all): number => some.filter(({ shape }) => shape === request.shape).length;
  if (countIn(sampledRequests(route)) < countIn(recorded))
    run.candidates.settle({ situation: "retry", id: "the states after its further requests" }, ALIKE_REQUESTS);
}

export function noteUnplayedLines(
  route: JourneyRoute,
  all: readonly Explored[],
  routes: readonly JourneyRoute[],
): void {
  const isWhole = !route.isNamed;
  if (!firstRoutes.has(recordingOf(route))) firstRoutes.set(recordingOf(route), route);
  for (const { explorer, check } of all) {
    const own = actionsOf(explorer.kind, route);
    const lines = check.unchecked.filter(({ actions }) =>
      actions.length > 0 ? actions.some((one) => own.includes(one)) : isWhole,
    );
    for (const same of grouped(lines, ({ kind }) => kind).values())
      leaveLines(
        route,
        explorer.kind.name,
        same.map(({ line }) => line),
        same[0],
      );
  }
  for (const kind of kindsOf(route).filter((one) => !isRestorable(one, routes))) {
    const name = { situation: "retry", id: `the states of ${kind.name}` } as const;
    route.run.candidates.leaveOpen(name, `the states of its object were not explored, because ${IN_MEMORY}`);
    leaveLines(route, kind.name, savedStatesOf(route, kind), { kind: "unknown", cause: IN_MEMORY });
  }
  const kinds = [...objectKindsOf(route), ...routes.flatMap((one) => ownKindOf(one) ?? [])];
  const used = kinds.map((kind) => savedStatesOf(route, kind));
  for (const [name, lines] of Object.entries(settingsOf(route).states ?? {})) {
    const owner = recordingOf(route).all.find((one) => `${name} (`.startsWith(`${withoutEnvironment(one.route)} (`));
    const isOwn = owner
      ? owner.route === route.request.route
      : isWhole && firstRoutes.get(recordingOf(route)) === route;
    if (isOwn && !used.includes(lines))
      leaveLines(route, name, lines, { kind: "misfit", cause: "no request of the test acts on that object" });
  }
}

function leaveLines(route: JourneyRoute, object: string, lines: readonly SavedState[], { kind, cause }: Cause): void {
  const { candidates } = route.run;
  if (lines.length === 0 || route.service.target.updatesSnapshots) return;
  const name = { situation: "retry", id: `the ${LINES[kind]} of ${object}` } as const;
  const fact = `saved states of ${object} were not replayed, because ${cause}. A step that takes effect twice there would go unnoticed`;
  if (kind === "stricter") candidates.leaveOpen(name, `${fact}. If you intend that, run with --update-routes`);
  else
    candidates.leaveOpen(
      { ...name, ...(kind === "misfit" && { isOfSnapshot: true }) },
      `${fact}. To give up that guard, ${howToReplace(route, lines)}`,
      { blocksPass: true },
    );
}
