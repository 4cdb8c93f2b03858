/**
 * Makes a further environment ready for the routes of the first one, with as few plays as are safe:
 *
 * 1. It clones the recording, and takes over the baselines of each route whose control run agrees.
 * 2. If that control run differs, it plays its own baselines for the route.
 * 3. If the clone does not work, as with sessions in memory, it records the test itself.
 */

import { redacted } from "../../../model/target/secrets.ts";
import { type Stretch, stretchesOf, type Writer } from "../../record/find-writers.ts";
import type { JourneyRequest } from "../../record/journey-requests.ts";
import type { JourneyRoute } from "../journey-route.ts";
import { Clone, type Copy } from "./clone.ts";

/** Resolves to this environment's counterpart of a route of the first one, if the route behaves here as it does there. */
export type Take = (theirs: JourneyRoute) => Promise<JourneyRoute | undefined>;

type Requests = readonly JourneyRequest[];

interface Follower extends Copy {
  record(): Promise<Requests>;
  /** Plays the first baselines of the wanted requests. */
  playRoutes(
    all: Requests,
    isWanted: (one: JourneyRequest) => boolean,
    part: Stretch,
  ): Promise<readonly JourneyRoute[]>;
  /** Adds a route whose baselines are done. */
  addRoute(writer: Writer, all: Requests): Promise<JourneyRoute>;
}

/** `recorded` is the first recording of `first`. */
export async function follow(own: Follower, first: Copy, recorded: Requests): Promise<Take> {
  const { target } = own;
  const [start, clone] = [await target.state.checkpoint(), new Clone(own, first)];
  const problem = await clone.open(recorded);
  if (problem !== undefined) {
    const { trialWatch, secrets } = first.service;
    trialWatch?.tell(`a further environment records the test itself, because ${redacted(problem, secrets)}`);
    await target.state.restore(start, { restarts: clone.isUsed });
  }
  // Each list of requests has its own search of states, which only one environment may use.
  const all = problem === undefined ? [...recorded] : await own.record();
  // Share the list of noisy tables only after recording.
  // Otherwise this environment's startup writes could get a table ignored everywhere.
  target.noise = first.target.noise;
  const stretches = stretchesOf(target, all);
  const withOwnBaselines = async ({ request, run }: JourneyRoute): Promise<JourneyRoute | undefined> => {
    const isWanted = ({ name, shape }: JourneyRequest): boolean => name === request.name && shape === request.shape;
    const [route] = await own.playRoutes(all, isWanted, stretches.find((one) => one.some(isWanted)) ?? []);
    const { notTested, repeat } = route?.run.facts ?? {};
    return !notTested && repeat?.effect === run.facts.repeat?.effect ? route : undefined;
  };
  return async (theirs) => {
    const { request, run } = theirs;
    if (run.facts.notTested) return undefined;
    const setting = all.includes(request) ? await clone.adopt(request, theirs) : undefined;
    const route = setting ? await own.addRoute({ request, setting }, all) : await withOwnBaselines(theirs);
    if (route === undefined || run.facts.notTested) return undefined;
    // Copy the route's facts from the first environment, because the judge will evaluate these trials against them.
    Object.assign(route.run.facts, run.facts);
    // The first environment may still discard the trials of its pairs.
    delete route.run.facts.pairs;
    return route;
  };
}
