/** One writing request of a journey, as the trials with its other requests see it. */
import type { Extent } from "../checkpoints/own-trials.ts";
import type { FixedRequest } from "../checkpoints/play.ts";
import type { RestoredRun } from "../checkpoints/restored-run.ts";
import type { JourneyRequest } from "./journey-requests.ts";

export interface JourneyRoute {
  readonly request: JourneyRequest;
  readonly run: RestoredRun;
  /** All requests of its recording, in order. */
  readonly all: readonly JourneyRequest[];
}

/** `routes`: all that are tested. */
export type Phase = (route: JourneyRoute, extent: Extent, routes: readonly JourneyRoute[]) => Promise<void>;

export function laterThan({ request, all }: JourneyRoute): readonly JourneyRequest[] {
  return all.slice(all.indexOf(request) + 1);
}

/** Makes it a member of the route's group, and returns its name. */
export function join({ run }: JourneyRoute, request: FixedRequest): string {
  if (!run.plays.requests.has(request.name)) run.plays.requests.set(request.name, request);
  return request.name;
}
