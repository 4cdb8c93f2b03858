/**
 * Simulates a route for tests that check which trials are planned. It sends a list of requests to an in-memory service,
 * and the last request is the route under test. The planned trials are collected in a list, and do not run.
 */

import { isDeepStrictEqual } from "node:util";
import { bodyTextOf } from "../../../http/actions/request/exact-request.ts";
import { candidateIdOf, type PlannedTrial } from "../../../journeys/plans/planned-trial.ts";
import type { Start } from "../../../journeys/play/baselines/baselines.ts";
import { CandidateLog } from "../../../journeys/play/candidate-log.ts";
import type { FixedRequest } from "../../../journeys/play/route-requests.ts";
import { RouteRequests } from "../../../journeys/play/route-requests.ts";
import { type Checkpoint, changedRows } from "../../../journeys/play/state/checkpoint.ts";
import type { JourneyRequest } from "../../../journeys/record/journey-requests.ts";
import type { Extent, JourneyRoute, Phase } from "../../../journeys/trials/journey-route.ts";
import type { CellGap } from "../../../model/run/scorecard.ts";
import { type RequestSketch, sketchedRequests } from "../../testing/recording-sketch.ts";
import { changesBetween, type Endpoint, type Seed, Store, stepsOf } from "./service.ts";

export type Call = RequestSketch & Endpoint & { readonly recorded?: Partial<JourneyRequest> };

export interface World {
  readonly seed?: Seed;
  readonly calls: readonly Call[];
  readonly runsAgain?: boolean;
  readonly restarts?: boolean;
  readonly failedFamily?: string;
  /** Decides what the simulated database does when Idemproof edits its rows directly. Default: `written`. */
  edit?(wanted: Checkpoint): "written" | "refused" | "skipped";
  brokenRules?(store: Store): readonly string[];
}

export const KEY = "key-of-the-test";
export const QUICK = { isQuick: true } as Extent;

/**
 * Builds a simulated route for the last request in `world.calls`. The simulation treats the table `logs` as a log, and
 * the table `jobs` as a queue that a worker polls.
 */
export function routeIn(world: World) {
  const store = new Store(world.seed ?? {});
  const sketches = sketchedRequests(world.calls);
  const callOf = ({ route }: FixedRequest) => world.calls[sketches.findIndex((one) => one.route === route)] as Call;
  const serve = (one: FixedRequest) => {
    const id = Number(/\d+/.exec(one.request.path));
    const reply = callOf(one).handle(store, { id, ...JSON.parse(bodyTextOf(one.request)) });
    const status = typeof reply === "number" ? reply : 200;
    const reading = status === 200 ? "success" : status < 500 ? "refusal" : "error";
    return { kind: "responded", status, reading, headers: {}, body: { text: JSON.stringify(reply) } };
  };
  const all = sketches.map((one) => {
    const [before, response, after, steps] = [store.now, serve(one), store.now, stepsOf(callOf(one).sql)];
    const states = { before, responded: after, settled: after, after, changes: changesBetween(before, after) };
    return {
      ...one,
      ...states,
      response,
      steps,
      reads: steps.flatMap(({ tables }) => tables),
      ...callOf(one).recorded,
    };
  }) as unknown as JourneyRequest[];
  const request = all.at(-1) as JourneyRequest;
  const requests = new RouteRequests(request);
  for (const one of all) requests.set(one.name, one);
  const checkpoints = new Map<string | undefined, Checkpoint>([[undefined, request.before]]);
  const [tried, gaps, breaches] = [[] as PlannedTrial[], [] as CellGap[], [] as string[]];
  const target = targetOn(store, world);
  const begin = ({ story }: Start) => {
    const base = checkpoints.get(story) as Checkpoint;
    store.now = base;
    const play = {
      base,
      target,
      setting: { target, learnt: {} },
      outcomes: [] as ReturnType<typeof serve>[],
      open: [] as string[],
      end: { changes: changesBetween(base, base) },
      hasMetRateLimit: false,
      rules: world.brokenRules && { broken: [] as { rule: string }[] },
      forget: () => {},
      look: () => {
        if (play.rules) play.rules.broken = world.brokenRules?.(store).map((rule) => ({ rule })) ?? [];
        play.end.changes = changesBetween(base, store.now);
        return play.end.changes;
      },
      send: async (names: readonly string[]) =>
        names.map((name) => {
          const response = serve(requests.named(name));
          play.outcomes.push(response);
          play.hasMetRateLimit ||= response.status === 429;
          if (response.status !== 200) play.open.push(name);
          return response;
        }),
    };
    return play;
  };
  let lastStory = "";
  const of = async (sent: readonly string[], start: Start = {}) => {
    const play = begin(start);
    const end = { responses: await play.send(sent), changes: play.look() };
    const points = sent.flatMap((name) => stepsOf(callOf(requests.named(name)).sql));
    lastStory = start.story ?? "";
    return { play: { ...play, rows: changedRows(play.base, store.now) }, points, trial: { sent, end } };
  };
  const setting = {
    name: request.name,
    target,
    requests,
    checkpoints,
    learnt: {},
    baselines: { of },
    plays: {
      begin,
      restoring: { restarts: world.restarts },
      send: (start: Start, act: (play: object) => unknown) => act(begin(start)),
      keepAs: (story: string) => checkpoints.set(story, store.now).get(story),
    },
    comparison: { differences: (one: object, other: object) => (isDeepStrictEqual(one, other) ? [] : [{}]) },
  };
  const run = {
    name: request.name,
    setting,
    facts: { route: request.route, repeat: { effect: world.runsAgain ? "runs-again" : "none" } },
    records: ["logs"],
    record: () => ({ rules: { ignore: [] } }),
    judge: {
      runsAgain: (_: unknown, { end }: Awaited<ReturnType<typeof of>>["trial"]) =>
        !isDeepStrictEqual(end.changes, request.changes),
    },
    candidates: new CandidateLog(gaps, String),
    candidateOf: (plan: PlannedTrial) => ({ situation: "races", id: candidateIdOf(plan) }),
    try: (plan: PlannedTrial) => {
      tried.push(plan);
      return null;
    },
    tryBaselineBreaches: () => breaches.push(lastStory),
    hasFailed: (family: string) => family === world.failedFamily,
    ignoresRepeats: world.failedFamily === "repeat",
    findings: { hasFailedWith: () => false },
  };
  /** Lists the trials that did not run, each with its reason: it was left untested (`open`), or it is impossible. */
  const unplayed = () =>
    gaps
      .filter(({ kind, rule }) => kind !== "listed" && kind !== "implied" && rule !== "never-checked")
      .map(({ rule = "open", candidate }) => `${rule}: ${candidate}`);
  return { route: { ...setting, request, all, run } as unknown as JourneyRoute, tried, gaps, unplayed, breaches };
}

function targetOn(store: Store, world: World) {
  return {
    noise: { varying: {}, isEqual: isDeepStrictEqual },
    polls: { reads: (table: string) => table === "jobs" },
    gate: { observed: [] },
    aliases: { learn: () => {} },
    waits: { settle: () => {}, drain: () => {} },
    state: {
      changes: changesBetween,
      checkpoint: () => store.now,
      present: () => store.now,
      edit: (change: (now: Checkpoint) => Checkpoint) => {
        const wanted = change(store.now);
        const result = world.edit?.(wanted) ?? "written";
        if (result === "written") store.now = wanted;
        return result !== "refused";
      },
    },
  };
}

/**
 * Runs a phase (one kind of trial). Returns a line for each database state in which the phase plans a race, and then a
 * line for each trial that it leaves out.
 */
export async function racesOf(phase: Phase, world: World, extent = QUICK): Promise<readonly string[]> {
  const { route, tried, unplayed } = routeIn(world);
  await phase(route, extent, [route]);
  const states = tried.map(({ story, start }) => {
    const raised = start && "raised" in start && start.raised;
    return raised ? `${story}, at ${raised.times} times the ${raised.field}` : `${story}`;
  });
  return [...new Set(states), ...unplayed()];
}
