/**
 * Explores the states of the objects that a route acts on, such as an order that is new, paid, or shipped.
 * Routes that act on the same kind of object share one search.
 */

import type { ObjectStates } from "../../../../model/run/object-states.ts";
import { hasEffect } from "../../../../model/run/object-states.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { settingsOf } from "../life/key-life.ts";
import type { Transition } from "./explorer.ts";
import { type Explorer, explorerOf } from "./explorer.ts";
import type { ObjectKind } from "./object-kinds.ts";
import { actionsOf, objectKindsOf, ownKindOf } from "./object-kinds.ts";
import type { SavedCheck } from "./saved-guards.ts";
import { checkSaved } from "./saved-guards.ts";
import type { Search, StateNode } from "./search.ts";
import { BOUNDS, searchOf } from "./search.ts";
import type { Marks } from "./state-graph.ts";
import { graphOf } from "./state-graph.ts";

/**
 * Typical figures for estimating how many requests a search of states sends. One action, such as "pay", needs
 * about 8 requests to measure its limits, adds about 2 states, and is sent about 1.5 times in each state.
 */
const USUAL = { stepsToMeasure: 8, statesPerAction: 2, stepsPerState: 1.5 };

export interface Explored {
  readonly explorer: Explorer;
  readonly search: Search;
  readonly check: SavedCheck;
  /** The requests that the search has sent to this route. Those closest to the object's first state come first. */
  readonly own: readonly Transition[];
}

export async function explore(route: JourneyRoute, routes: readonly JourneyRoute[]): Promise<readonly Explored[]> {
  const { request, run, plays } = route;
  if (plays.losesMemory) return [];
  const all: Explored[] = [];
  for (const kind of objectKindsOf(route))
    if (actionsOf(kind, route).length > 0 && isRestorable(kind, routes)) all.push(await exploreKind(route, kind));
  const books = all.some(({ own }) => own.some(({ outcome }) => outcome === "books"));
  const isSaved = (ownKindOf(route)?.name ?? "") in (settingsOf(route).states ?? {});
  const alone = (books && !isSaved) || request.isScheduled ? undefined : ownKindOf(route);
  // Two recorded requests to one route may share a name in the snapshot file. Explore only the first one's states.
  const isFirst =
    routes.find((one) => one.request.route === request.route && ownKindOf(one)?.name === alone?.name)?.run.name ===
    run.name;
  if (alone && isFirst) all.push(await exploreKind(route, alone));
  delete run.facts.unfinishedObjects;
  return all.filter(
    ({ explorer }) => explorer.saved.length > 0 || explorer.transitions.some(({ outcome }) => hasEffect(outcome)),
  );
}

/** Estimates how many requests the search of states sends for this route. It tries the route in every state. */
export function stepsToSearch(route: JourneyRoute): number {
  if (route.plays.losesMemory) return 0;
  const shared = objectKindsOf(route).filter((kind) => actionsOf(kind, route).length > 0);
  return (shared.length > 0 ? shared : [ownKindOf(route) ?? []].flat()).reduce((sum, kind) => {
    const states = Math.min(BOUNDS.states, USUAL.statesPerAction * kind.actions.length);
    return sum + actionsOf(kind, route).length * (USUAL.stepsToMeasure + USUAL.stepsPerState * states);
  }, 0);
}

/** Whether checkpoints can restore this kind of object. They cannot if the service keeps its state in memory. */
export function isRestorable(kind: ObjectKind, routes: readonly JourneyRoute[]): boolean {
  return routes.every((one) => actionsOf(kind, one).length === 0 || !(one.plays.losesMemory || one.isRefused));
}

export function noteStates({ run, plays }: JourneyRoute, all: readonly Explored[], marks: Marks = new Map()): void {
  const marksOf = ({ transitions }: Explorer): Marks =>
    new Map([...marks].filter(([one]) => transitions.includes(one)));
  const graphs = all.map(({ explorer, search, check }) => graphOf(explorer, search, check, marksOf(explorer)));
  // Report an object only if the service refuses or ignores a request in one of its states, such as paying a paid
  // order. Otherwise the snapshot file would have nothing to protect.
  const hasGuard = ({ states, unchecked }: ObjectStates): boolean =>
    unchecked !== undefined ||
    states.some(({ steps }) => steps.some(({ outcome, mark }) => mark || !hasEffect(outcome)));
  if (!plays.losesMemory) run.facts.objects = graphs.filter((one) => one.hasLostGuard || hasGuard(one));
}

function noteUnfinished({ run: { facts } }: JourneyRoute, explorer: Explorer, states: readonly StateNode[]): void {
  const graph = graphOf(
    explorer,
    { states, bound: "the end of the run" },
    { lost: [], unbooked: [], unchecked: [] },
    new Map(),
  );
  const others = (facts.unfinishedObjects ?? []).filter(({ object }) => object !== graph.object);
  facts.unfinishedObjects = [...others, graph];
}

async function exploreKind(route: JourneyRoute, kind: ObjectKind): Promise<Explored> {
  const explorer = explorerOf(route, kind);
  const [search, check] = [
    await searchOf(explorer, (states) => noteUnfinished(route, explorer, states)),
    await checkSaved(explorer),
  ];
  const actions = actionsOf(kind, route);
  const own = explorer.transitions
    .filter(({ step }) => actions.includes(step.action))
    .sort((one, other) => one.to.path.length - other.to.path.length);
  return { explorer, search, check, own };
}
