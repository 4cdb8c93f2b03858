/**
 * Runs the real code of one phase (one kind of trial) on a simulated route with scripted results. Then lists which
 * trials the phase ran, and why it did not run the others.
 */

import type { PlannedTrial } from "../../../journeys/plans/planned-trial.ts";
import { CandidateLog } from "../../../journeys/play/candidate-log.ts";
import { Play, type PlaySetting } from "../../../journeys/play/play.ts";
import { RouteRequests } from "../../../journeys/play/route-requests.ts";
import { PHASES } from "../../../journeys/trials/columns/list.ts";
import type { Extent, JourneyRoute } from "../../../journeys/trials/journey-route.ts";
import type { RouteTrial } from "../../../model/run/route-group.ts";
import type { CellGap } from "../../../model/run/scorecard.ts";
import type { HandlerFault } from "../../../model/run/trial-plan.ts";
import { sketchedRequests } from "../../testing/recording-sketch.ts";
import { VirtualTime } from "../schedule/virtual-time.ts";
import { changesOf, responseOf, type Serve, scriptedService, stepsOf } from "./scripted-service.ts";

/**
 * The objects of the simulated route whose properties a test can override. For example, `{ learnt: { replicas: 2 } }`
 * sets `route.learnt.replicas`. `play` and `review` override the result that each simulated trial returns.
 */
type Part =
  | "request"
  | "run"
  | "facts"
  | "plays"
  | "baselines"
  | "comparison"
  | "learnt"
  | "target"
  | "state"
  | "waits"
  | "gate"
  | "running"
  | "settings"
  | "contract"
  | "mock"
  | "play"
  | "review";

export interface Sketch extends Partial<Record<Part, object>>, Partial<Extent> {
  readonly steps?: string;
  /** What the request changes without a disturbance, such as `insert orders`. By default, this equals `steps`. */
  readonly changes?: string;
  readonly serve?: Serve;
  /** The statements that the service sends in a trial in which a second request takes over an expired lease. */
  readonly takeover?: string;
  readonly failed?: string;
  readonly polls?: readonly string[];
  readonly source?: string;
}

export type Case = readonly [sentence: string, sketch: Sketch, lines: readonly string[]];

export const NO_KEY = { request: { key: undefined, onceBy: undefined } };
export const RUNS_AGAIN = { facts: { repeat: { effect: "runs-again" } } };

type FlatStep = Partial<HandlerFault> & { do: string; member?: string; members?: readonly string[]; fault?: object };

/** Formats a plan as one line, with each step and all of its options. */
function lineOf({ steps, expects, patienceMs, start }: PlannedTrial): string {
  const optionsOf = (all: object) =>
    Object.entries(all).flatMap(([key, value]) =>
      value ? (value === true ? key : `${key}=${value.place ?? value}`) : [],
    );
  const texts = steps.map((step) => {
    const all = { ...step, ...(step.do === "fail" && step.fault) } as FlatStep;
    const { do: verb, member, members = [], fault, id, form, at, ...rest } = all;
    const where = at ? `@${at.statement?.name ?? `${at.verb ?? at.kind} ${at.place}`}` : [];
    return [member && member !== "A" ? "other" : [], form ?? id ?? members.join(""), where, optionsOf(rest)]
      .flat()
      .join(" ");
  });
  return [texts.join(" > "), ...optionsOf({ ...start, patienceMs, expects: expects && `[${expects.join("|")}]` })].join(
    " ",
  );
}

export function standInRoute(sketch: Sketch, situation = "") {
  const { steps = "", changes = steps, serve = () => "201 select keys" } = sketch;
  const [played, gaps, trials] = [[] as string[], [] as CellGap[], [] as object[]];
  const [own, other] = sketchedRequests([
    { path: "/a", key: "k", token: "ann" },
    { path: "/b", token: "bob" },
  ]);
  const request = { ...own, name: "A", response: responseOf(202), ...sketch.request };
  const { target, service } = scriptedService(serve);
  const polls = new Set(sketch.polls);
  Object.assign(
    target,
    { polls: Object.assign(polls, { isQuick: polls.has }), scheduled: {}, stores: { changeLogs: () => [] } },
    sketch.target,
  );
  Object.assign(target.state, sketch.state);
  Object.assign(target.waits, sketch.waits);
  Object.assign(target.gate, { sweeps: { on: () => [] } }, sketch.gate);
  const dependencies = { mocks: [{ name: "", file: {}, facts: {}, ...sketch.mock }], log: { calls: [] } };
  const context = {
    state: { trialPlans: new Map() },
    signal: new AbortController().signal,
    secrets: [],
    now: () => 0,
    running: { urls: [""], controls: {}, clientLinks: [], dependencies, ...sketch.running },
    target: {
      file: { journeys: { smoke: sketch.settings } },
      contract: { inFlight: { answers: [] } },
      texts: () => [{ text: "" }, { text: sketch.source ?? "" }],
    },
  };
  const [points, end] = [
    stepsOf(steps),
    { changes: changesOf(changes), responses: Array(2).fill({ reading: "success" }) },
  ];
  const begin = async (plan: PlannedTrial): Promise<Play> =>
    new Play(setting as unknown as PlaySetting, plan, (await target.state.restore()) as never);
  const setting = {
    name: (sketch.run as { name?: string } | undefined)?.name ?? "A",
    target,
    service: { ...service, ...context },
    checkpoints: new Map(),
    requests: Object.assign(new RouteRequests(request as never), { named: (name: string) => ({ ...request, name }) }),
    learnt: {
      replicas: 1,
      quietMs: 0,
      keptTimes: new Set(),
      unmockedCalls: [],
      varyingFields: new Set(),
      results: { watched: [], traces: [], unstoredIn: () => [] },
      ...sketch.learnt,
    },
    baselines: {
      trials: [{ end }],
      of: async () => ({ points, trial: { end }, play: { base: await target.state.checkpoint() }, tookMs: 0 }),
      ...sketch.baselines,
    },
    comparison: sketch.comparison,
    controlRuns: { baselineMsOf: () => 0 },
    plays: {
      begin,
      restoring: {},
      lookBeforeJobs: (play: Play) => play.look(),
      send: async (plan: PlannedTrial, work: (play: Play) => Promise<unknown>) => {
        const play = await begin(plan);
        if (plan.steps[0]?.do === "overtake") target.gate.observed.push(...stepsOf(sketch.takeover ?? ""));
        else await work(play);
        return play;
      },
      ...sketch.plays,
    },
  };
  const review = { level: "right", places: [], ...sketch.review };
  const resultOf = (plan: PlannedTrial) => ({ play: { trial: { plan }, end, ...sketch.play }, review });
  const candidates = new CandidateLog(gaps, String);
  const candidateOf = (plan: PlannedTrial) => ({ situation, id: lineOf(plan) }) as never;
  const hasEffect = (_: unknown, trial: RouteTrial) => trial.end.changes.some(({ place }) => place === "orders");
  const run = {
    name: "A",
    setting,
    gaps,
    trials,
    candidates,
    candidateOf,
    records: [],
    omitted: new Set(),
    record: () => ({}),
    facts: { journey: "smoke", route: "A", ...sketch.facts },
    findings: { stops: new Set(), wrongStops: new Set(), fitted: (plan: unknown) => plan },
    player: { play: resultOf, reviewInFull: () => review },
    judge: {
      bookingsIn: (_: unknown, all: unknown) => all,
      hasOtherEffect: hasEffect,
      runsAgain: hasEffect,
      review: () => ({ level: "failure", places: ["orders"], hasSurplus: true, ...sketch.review }),
    },
    hasFailed: (family: string) => family === sketch.failed,
    ignoresRepeats: sketch.failed === "repeat",
    noteMissed: (plan: PlannedTrial) => candidates.leaveOpen(candidateOf(plan), "not reached"),
    try: async (plan: PlannedTrial, { isGuess = false } = {}) => {
      if (plan.settledBy) return candidates.settle(candidateOf(plan), plan.settledBy) ?? null;
      played.push(lineOf(plan) + (isGuess ? "?" : ""));
      const [step] = plan.steps;
      trials.push({ words: plan.words, fault: step?.do === "fail" ? step.fault.at : undefined });
      return resultOf(plan);
    },
    ...sketch.run,
  };
  const contract = sketch.contract && { stored: {}, levels: {}, scope: {}, ...sketch.contract };
  return {
    route: { ...setting, request, run, contract, all: [request, other] } as unknown as JourneyRoute,
    played,
    gaps,
  };
}

/**
 * Runs one phase (one kind of trial) on a simulated route. Returns a line for each trial that ran, and then a line with
 * the reason for each trial that did not. A `?` marks a trial whose breakpoint is a guess, and may never be reached.
 */
export async function playPhase(title: string, sketch: Sketch) {
  const phase = PHASES.find((one) => one.title === title);
  if (!phase) throw new Error(`no phase is called ${title}`);
  const { route, played, gaps } = standInRoute(sketch, phase.situation);
  const share: Extent["share"] = async (parts) => {
    for (const part of new Map(parts.map((one) => [one.id, one])).values()) await part.play();
  };
  const extent = { isQuick: true, triesJob: true, share, ...sketch };
  if (!(await new VirtualTime().run(() => phase.play(route, extent, [route]), 1e7))) throw new Error(`${title} hangs`);
  const rest = gaps
    .filter(({ situation }) => situation === phase.situation)
    .filter(({ kind, candidate }) => kind !== "listed" || !played.some((one) => one.replace("?", "") === candidate))
    .map(({ rule, kind, candidate }) => `${rule ?? kind}: ${candidate}`);
  return { lines: [...played, ...rest], run: route.run };
}
