/** Fakes a service and the code that plays one trial on it, to test the real `RouteRun` and the real scheduler. */

import type { Random } from "../../../core/random.ts";
import { LATE_WRITE_MS, StrayWrites } from "../../../journeys/play/background/stray-writes.ts";
import { ControlLost } from "../../../journeys/play/baselines/control.ts";
import { Noise } from "../../../journeys/play/baselines/noise.ts";
import type { Findings } from "../../../journeys/play/findings.ts";
import type { Facts } from "../../../journeys/play/recorded-group.ts";
import { RouteRun } from "../../../journeys/play/route-run.ts";
import type { RouteSetting } from "../../../journeys/play/route-setting.ts";
import type { JourneyRoute } from "../../../journeys/trials/journey-route.ts";
import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import type { VirtualTime } from "./virtual-time.ts";
import type { World, WorldTrial } from "./world.ts";

const CLEAN_MS = 300;
const PLAY_MS_MAX = 3_000;

export interface Stage {
  readonly world: World;
  readonly trials: ReadonlyMap<string, WorldTrial>;
  readonly time: VirtualTime;
  readonly random: Random;
  /**
   * One entry for each execution of a trial, in the order in which they begin. An entry without a `trial` means that
   * the environment waited for delayed writes of the service.
   */
  readonly log: { readonly environment: number; readonly trial?: WorldTrial; readonly isSecondPlay?: boolean }[];
}

export type Environment = ReturnType<typeof environmentOf>;

export function environmentOf(index: number) {
  return {
    index,
    kills: 0,
    state: { blockedReads: [] },
    trialPlans: new Set<object>(),
    signIns: { mayHelp: () => false, mayHelpRetry: () => false },
    strays: new StrayWrites(),
    noise: new Noise([]),
    waits: { settle: () => undefined },
  };
}

/** Casts a partial object to its full type. If the code uses a missing member, the simulation fails. */
export function standIn<Whole>(members: { readonly [Key in keyof Whole]?: unknown }): Whole {
  return members as Whole;
}

interface Recorded {
  readonly name: string;
  readonly isMinor: boolean;
  readonly findings: Findings;
  /**
   * Whether the service still accepts the recorded request. If not, as after its token has expired, the service refuses
   * the request of each trial. Nothing is then written, so the trial seems to pass.
   */
  works(): boolean;
}

export function routeIn(stage: Stage, target: Environment, recorded: Recorded): JourneyRoute {
  const { name, isMinor, findings, works } = recorded;
  const request = {
    name,
    route: name,
    onceBy: "key",
    changes: [],
    request: { method: "POST", path: "/", headers: {}, body: "" },
  };
  const setting = standIn<RouteSetting>({
    name,
    target,
    service: { state: target, secrets: [], routeJudge: { bookingsIn: () => [] } },
    requests: { main: request, named: () => request },
    baselines: {
      trials: [
        {
          end: {
            changes: [
              { place: "orders", kind: "insert" },
              { place: "mail", kind: "call" },
            ],
          },
        },
      ],
      of: async () => ({ points: [], tookMs: PLAY_MS_MAX }),
    },
    plays: { restoring: {}, restartCount: 0, send: () => ({ look: () => undefined }) },
    learnt: { replicas: stage.world.restartEndsSessions ? 1 : 2, keptTimes: [] },
    breaches: { plans: () => [] },
    controlRuns: {
      passes: () => stage.time.sleep(CLEAN_MS).then(works),
      latest: { end: { responses: [{ status: 401 }] } },
    },
  });
  const run = new RouteRun(setting, standIn<Facts>({ route: name, repeat: { effect: "same-response" } }), findings);
  const player = playerOf(stage, target, run, works);
  const confirm = async (plan: TrialPlan) => {
    await run.control();
    return player.play(plan, true);
  };
  Object.defineProperty(run, "writesOnlyRecords", { value: isMinor });
  return standIn<JourneyRoute>({
    ...setting,
    run: Object.assign(run, { player, confirm, record: () => ({}) }),
    request,
    all: [request],
  });
}

function playerOf(stage: Stage, target: Environment, run: RouteRun, works: () => boolean) {
  const { trials, time, random, log } = stage;
  const tried = new Set<WorldTrial>();
  return {
    route: run,
    async play({ words }: TrialPlan, isSecondPlay: boolean) {
      const trial = trials.get(words) as WorldTrial;
      const isMissed = trial.outcome === "unreached" || (trial.outcome === "unlucky" && !tried.has(trial));
      tried.add(trial);
      log.push({ environment: target.index, trial, isSecondPlay });
      await time.sleep(CLEAN_MS + random.below(PLAY_MS_MAX));
      if (trial.phase.restarts) target.kills += 1;
      const played = resultOf(trial, isSecondPlay, works(), works() && random.below(2) === 0);
      target.trialPlans.add(played);
      Object.assign(run.setting.plays, { latest: played.play });
      return isMissed ? null : played;
    },
    async control() {
      if (!(await run.setting.controlRuns.passes())) throw new ControlLost("the request gets 401");
    },
    awaitTimers() {
      log.push({ environment: target.index });
      return time.sleep(LATE_WRITE_MS);
    },
    named: (plan: TrialPlan) => ({ plan, identity: { family: plan.words, name: plan.words } }),
    situationOf: ({ words }: TrialPlan) => trials.get(words)?.phase.situation,
    review: ({ review }: { review: unknown }) => review,
    reviewInFull: ({ review }: { review: unknown }) => review,
    wrongWritesOf: () => [],
  };
}

function resultOf({ id, route, outcome }: WorldTrial, isSecondPlay: boolean, isAccepted: boolean, hasEffect: boolean) {
  const wrong = isAccepted && ["wrong", "minor"].includes(outcome) ? [id] : [];
  const review = {
    level: wrong.length > 0 ? "failure" : "right",
    wrong,
    sites: wrong.map((one) => `${outcome === "minor" ? "less" : "more"} ${one}`),
    places: ["mail"],
    nearest: hasEffect ? [route] : [],
  };
  const end = { isSecondPlay, responses: [{ status: isAccepted ? 200 : 401 }] };
  const record = () => ({ words: id, end });
  return {
    review,
    play: {
      review,
      end,
      record,
      open: [],
      sitesOnTheWay: new Set(),
      callsAfterAgeing: [],
      base: {},
      trial: {},
      hasTakenEffect: () => hasEffect,
    },
  };
}
