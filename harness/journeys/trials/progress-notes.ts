/** The interface through which trials report their progress. They do not know who listens. */

import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import type { ListedPhase } from "./columns/listed-phase.ts";
import type { JourneyRoute, Part } from "./journey-route.ts";

/** Builds the record of a route with only the given `trials`. Each trial includes its trace and reproduction script. */
export type Describe = (route: JourneyRoute, trials: readonly RouteTrial[]) => RouteGroup;

export interface ProgressNotes {
  addEnvironment(environment: object, describe: Describe): void;
  /** Registers a route, and gives it the results of earlier runs. Call this after its baselines. */
  addRoute(route: JourneyRoute): void;
  of(route: JourneyRoute): RouteProgress;
  /** Returns the parts of the current phase that no earlier run has finished. */
  openParts(route: JourneyRoute, parts: readonly Part[]): readonly Part[];
  /** Call this after each time slice of a phase, once the environment has checked for delayed writes. */
  afterTurn(environment: object): void;
  /** Call this when all phases of a route must run again. */
  reopen(name: string): void;
}

/** The progress of one route, in one environment. */
interface RouteProgress {
  beginTurn(phase: ListedPhase): void;
  endTurn(isPhaseDone: boolean): void;
  /** Call this when the trials so far belong together, although they finish no phase or part. */
  mark(): void;
  /** Call this when the recorded request has stopped working, so that the latest trials prove nothing. */
  discard(): void;
}
