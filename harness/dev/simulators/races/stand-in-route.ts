/**
 * Simulates routes for tests that check which races are planned. Undisturbed requests go to the in-memory service in
 * `scripted-service.ts`. The planned trials are collected in a list, and do not run.
 */
import { candidateIdOf, type PlannedTrial } from "../../../journeys/plans/planned-trial.ts";
import type { Start } from "../../../journeys/play/baselines/baselines.ts";
import { CandidateLog } from "../../../journeys/play/candidate-log.ts";
import { RouteRequests } from "../../../journeys/play/route-requests.ts";
import { type Checkpoint, changedRows } from "../../../journeys/play/state/checkpoint.ts";
import type { JourneyRequest } from "../../../journeys/record/journey-requests.ts";
import type { Extent, JourneyRoute } from "../../../journeys/trials/journey-route.ts";
import type { CellGap } from "../../../model/run/scorecard.ts";
import { differencesBetween, type StateChange } from "../../../model/run/state-changes.ts";
import { changesBetween, type Script, ScriptedService } from "./scripted-service.ts";

export interface StandIn extends JourneyRoute {
  readonly played: PlannedTrial[];
  readonly routes: readonly StandIn[];
}

export const extentOf = (isQuick: boolean): Extent => ({
  isQuick,
  triesJob: true,
  share: async (parts) => {
    for (const part of parts) await part.play();
  },
});

/**
 * Creates a fake service that handles the requests in `scripts`, and a fake route for each request. Returns the route
 * for `scripts[at]`. To simulate a write that is only logging and has no business effect, write to the table `log`.
 */
export function standIn(scripts: readonly Script[], at = 0): StandIn {
  const [service, routes] = [new ScriptedService(scripts), [] as StandIn[]];
  for (const request of service.all) {
    const [played, gaps] = [[] as PlannedTrial[], [] as CellGap[]];
    const candidates = new CandidateLog(gaps, String);
    const candidateOf = (plan: PlannedTrial) => ({ situation: "races", id: candidateIdOf(plan) }) as const;
    const run = {
      name: request.name,
      gaps,
      candidates,
      candidateOf,
      trials: played,
      records: ["log"],
      setting: settingOf(service, request),
      facts: { mayRace: true, route: request.route, journey: "smoke" },
      record: () => ({ rules: { ignore: [] } }),
      findings: { hasFailedWith: () => false },
      judge: { runsAgain: () => false },
      player: { play: (plan: PlannedTrial) => run.try({ ...plan, words: `as a guess, ${plan.words}` }) },
      try: (plan: PlannedTrial): null => {
        if (plan.settledBy) candidates.settle(candidateOf(plan), plan.settledBy);
        else played.push(plan);
        return null;
      },
    };
    routes.push({ ...run.setting, request, run, all: service.all, played, routes } as unknown as StandIn);
  }
  return routes.at(at) as StandIn;
}

export function openOf({ run }: JourneyRoute) {
  return run.gaps.flatMap(({ kind, candidate }) =>
    kind === "limit" || kind === "undecided" ? `open: ${candidate}` : [],
  );
}

/**
 * Describes each planned trial in one line, such as `A waits for B`. It omits the trials of the kind `at-once`, which
 * send their requests simultaneously and pause none of them.
 */
export function racesOf({ played }: StandIn): readonly string[] {
  const lines = played.flatMap(({ kind, words, steps: [step] }) => {
    if (step?.do !== "overtake") return kind === "at-once" ? [] : words;
    const prefix = `${words.startsWith("as a guess") ? "as a guess, " : ""}${kind === "early" ? "early: " : ""}`;
    return `${prefix}${step.at.isLate ? "the job of " : ""}${step.members.join(" waits for ")}`;
  });
  return [...new Set(lines)];
}

function settingOf(service: ScriptedService, own: JourneyRequest) {
  const requests = new RouteRequests(own);
  const checkpoints = new Map<string | undefined, Checkpoint>([[undefined, own.before]]);
  const differences = (one: readonly StateChange[], other: readonly StateChange[]) =>
    differencesBetween(one, other, {});
  const target = {
    noise: { varying: {}, isEqual: (...both: Parameters<typeof differences>) => differences(...both).length === 0 },
    polls: { reads: () => false, jobPeriodMs: 0 },
    gate: { observed: [] },
    waits: { drain() {}, settle() {} },
    aliases: { learn() {}, noteHelp() {} },
    state: {
      checkpoint: () => service.now,
      present: () => service.now,
      changes: changesBetween,
      edit: (change: (now: Checkpoint) => Checkpoint) => Object.assign(service, { now: change(service.now) }),
    },
  };
  const begin = ({ story }: Start) => {
    service.now = checkpoints.get(story) as Checkpoint;
    const [open, outcomes, points, responses]: [string[], unknown[], unknown[], unknown[]] = [[], [], [], []];
    const send = async (members: readonly string[]) =>
      members.map((name) => {
        const { response, steps } = service.handle({ ...own, ...requests.named(name) });
        if (response.status >= 400) open.push(name);
        outcomes.push(response);
        points.push(...steps);
        responses.push({ status: response.status, reading: response.status < 400 ? "success" : "refusal" });
        return responses.at(-1);
      });
    const setting = { target, learnt: {} };
    return { base: service.now, open, outcomes, points, end: { responses }, send, target, setting, forget() {} };
  };
  return {
    requests,
    checkpoints,
    name: own.name,
    target,
    service: { secrets: [], target: { file: {} } },
    learnt: {},
    comparison: { differences, varying: {} },
    plays: {
      begin,
      restoring: {},
      async send(start: Start, work: (play: unknown) => Promise<unknown>) {
        const play = begin(start);
        await work(play);
        return play;
      },
    },
    baselines: {
      forget() {},
      async of(sent: readonly string[], start: Start = {}) {
        const play = begin(start);
        await play.send(sent);
        const end = { ...play.end, changes: changesBetween(play.base, service.now) };
        return {
          play: { ...play, rows: changedRows(play.base, service.now) },
          points: play.points,
          trial: { sent, end },
        };
      },
    },
  };
}
