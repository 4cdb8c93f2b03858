/**
 * Simulates a route for tests that check which trials are planned. Its requests go to the in-memory service in
 * `shop.ts`, one after another. The planned trials are collected in a list, and no fault or race is injected.
 */

import { isDeepStrictEqual } from "node:util";
import { fieldsOf } from "../../../http/actions/request/exact-request.ts";
import { candidateIdOf, type PlannedTrial } from "../../../journeys/plans/planned-trial.ts";
import type { Start } from "../../../journeys/play/baselines/baselines.ts";
import { CandidateLog } from "../../../journeys/play/candidate-log.ts";
import { RouteRequests } from "../../../journeys/play/route-requests.ts";
import { type Checkpoint, changedRows } from "../../../journeys/play/state/checkpoint.ts";
import type { JourneyRequest } from "../../../journeys/record/journey-requests.ts";
import type { Extent, JourneyRoute, Phase } from "../../../journeys/trials/journey-route.ts";
import { NO_EVIDENCE } from "../../../model/run/role-evidence.ts";
import type { CellGap } from "../../../model/run/scorecard.ts";
import { differencesBetween, type StateChange } from "../../../model/run/state-changes.ts";
import { membersIn } from "../../../model/run/trial-steps.ts";
import { ID_PADDING, recordingOn, type Shop, type Sketch, serve } from "./shop.ts";

export const KEY = "key-of-the-route";
export const PAY = { path: "/pay", key: KEY };

/** The options of a simulated route. `request`, `facts`, and the other objects override those parts of the route. */
export interface Setting extends Shop {
  /** The requests of the test. The route under test is the first request that has `KEY`, or else the first request. */
  readonly test?: readonly Sketch[];
  readonly request?: Partial<JourneyRequest>;
  readonly contract?: object;
  readonly facts?: object;
  readonly plays?: object;
  readonly baselines?: object;
  readonly learnt?: object;
  readonly journey?: object;
  readonly review?: object;
  readonly hasFailedRepeat?: boolean;
  /** The failed repeat has skipped a part of the work, or has failed only on another replica. */
  readonly isRepeatPartlyRight?: boolean;
  readonly isQuick?: boolean;
}

export type Case = readonly [sentence: string, setting: Setting, lines: readonly unknown[]];
type Changes = readonly StateChange[];
type Trial = { readonly end: { readonly changes: Changes } };

const workIn = (changes: Changes): Changes => changes.filter(({ place }) => place !== "keys");
const isEqual = (one: Changes, other: Changes): boolean => isDeepStrictEqual(workIn(one), workIn(other));

function partsOn(setting: Setting, main: JourneyRequest) {
  const requests = new RouteRequests(main);
  const checkpoints = new Map<string | undefined, Checkpoint>([[undefined, main.before]]);
  const gate = { observed: [] as object[] };
  let now = main.before;
  const begin = ({ story }: Start) => {
    [now, gate.observed] = [checkpoints.get(story) as Checkpoint, []];
    const [outcomes, open] = [[] as object[], [] as string[]];
    const end = { changes: [] as StateChange[], responses: [] as object[] };
    const sendOne = (member: string) => {
      const { response, after, changes, steps } = serve(setting, requests.named(member).request, now);
      const { status, body } = response;
      now = after;
      outcomes.push(response);
      gate.observed.push({ at: { kind: "read" }, tables: ["keys"] }, ...steps);
      if (status >= 400) open.push(member);
      end.changes.push(...changes);
      end.responses.push({ member, status, reading: status < 400 ? "success" : "refusal", ids: JSON.parse(body.text) });
      return end.responses.at(-1);
    };
    return {
      end,
      outcomes,
      open,
      send: async (sent: readonly string[]) => sent.map(sendOne),
      forget() {},
      record: () => ({ end }),
    };
  };
  const send = async (start: Start, work: (play: ReturnType<typeof begin>) => unknown) => {
    const play = begin(start);
    await work(play);
    return play;
  };
  const of = async (sent: readonly string[], start: Start = {}) => {
    const play = await send(start, (one) => one.send(sent));
    return { play, trial: play.record(), points: gate.observed };
  };
  const changes = (one: Checkpoint, other: Checkpoint) =>
    changedRows(one, other).map(({ place, after }) => ({ kind: "insert", place, cells: after }));
  const idle = {
    waits: { drain() {} },
    aliases: { learn() {} },
    polls: { reads: () => false },
    stores: { changeLogs: () => [] },
  };
  const file = { journeys: { shop: setting.journey } };
  return {
    name: main.name,
    requests,
    checkpoints,
    target: {
      ...idle,
      gate,
      noise: { varying: {}, isEqual },
      state: { changes, checkpoint: () => now, present: () => now },
    },
    service: { target: { file }, secrets: [], running: { urls: ["one", "other"] } },
    learnt: { replicas: 2, results: { learnFromRepeat() {} }, ...setting.learnt },
    baselines: { of, trials: [{ end: main }], ...setting.baselines },
    comparison: { isEqual, differences: (one: Changes, other: Changes) => differencesBetween(one, other, {}) },
    plays: {
      send,
      restoring: {},
      keepAs: (story: string) => checkpoints.set(story, now).get(story),
      lookBeforeJobs() {},
      ...setting.plays,
    },
  };
}

/** Describes how a request differs from the recorded request, such as `amount=6`. Returns `A` if they are equal. */
function wordsOf(sent: JourneyRequest, recorded: JourneyRequest): string {
  const partsOf = ({ request }: JourneyRequest): Record<string, string | undefined> => ({
    user: request.headers["authorization"]?.replace("Bearer ", ""),
    key: request.headers["idempotency-key"],
    path: request.path,
    ...Object.fromEntries([...fieldsOf(request)].map(([pointer, value]) => [pointer.slice(1), value])),
  });
  const parts = Object.entries(partsOf(sent)).filter(([name, value]) => partsOf(recorded)[name] !== value);
  return parts.map(([name, value = "none"]) => `${name}=${value.replaceAll(ID_PADDING, "")}`).join(" ") || "A";
}

export function shopRoute(setting: Setting) {
  const all = recordingOn(setting, setting.test ?? [PAY]);
  const request = Object.assign((all.find(({ key }) => key === KEY) ?? all[0]) as JourneyRequest, setting.request);
  const [parts, gaps, tried] = [partsOn(setting, request), [] as CellGap[], [] as PlannedTrial[]];
  const candidates = new CandidateLog(gaps, String);
  const candidateOf = (plan: PlannedTrial) => ({ situation: "retry", id: candidateIdOf(plan) }) as const;
  const play = (plan: PlannedTrial) => parts.baselines.of(plan.steps.flatMap(membersIn), plan);
  const differs = (_: unknown, { end }: Trial): boolean => !isEqual(end.changes, request.changes);
  const review = { level: "right", sites: [], ...setting.review };
  const run = {
    setting: parts,
    gaps,
    candidates,
    candidateOf,
    name: request.name,
    records: ["keys"],
    facts: {
      journey: "shop",
      route: request.route,
      repeat: { effect: "changes-nothing", status: 200 },
      evidence: NO_EVIDENCE,
      ...setting.facts,
    },
    probeCalls: async () => undefined,
    record: () => ({ facts: { ...setting.facts }, rules: { ignore: [] } }),
    judge: { hasOtherEffect: differs, runsAgain: differs, sideTablesOf: () => [] },
    player: { play, reviewInFull: () => review },
    hasFailed: (family: string) => family === "repeat" && setting.hasFailedRepeat,
    ignoresRepeats: setting.hasFailedRepeat && !setting.isRepeatPartlyRight,
    try: async (plan: PlannedTrial) => {
      if (plan.settledBy) return candidates.settle(candidateOf(plan), plan.settledBy);
      tried.push(plan);
      return { ...(await play(plan)), review };
    },
  };
  const contract = setting.contract && { scope: {}, ...setting.contract };
  return { route: { ...parts, request, all, run, contract } as unknown as JourneyRoute, tried };
}

/**
 * Runs a phase, and lists the trials that it plans, followed by the reasons for the trials that it leaves out. For
 * example, the trial `variation A, amount=6 → 1|2` sends the recorded request `A`, and then a copy with another amount.
 * `1|2` means that the final state must equal that after one, or after two, undisturbed requests.
 */
export async function candidatesOf(phase: Phase, setting: Setting): Promise<readonly string[]> {
  const { route, tried } = shopRoute(setting);
  await phase(route, { isQuick: setting.isQuick ?? false } as Extent, [route]);
  const trials = tried.map(({ kind, steps, story, expects = [] }) => {
    const sent = steps
      .flatMap(membersIn)
      .map((one) => wordsOf(route.requests.named(one) as JourneyRequest, route.request));
    const start = story ? ` (${story.replace(/the setup of .*/, "a setup")})` : "";
    return `${kind} ${sent.join(", ")}${start} → ${expects.map(({ length }) => length).join("|")}`;
  });
  return [...trials, ...gapsOf(route)];
}

export function gapsOf({ run }: JourneyRoute): readonly string[] {
  return run.gaps
    .filter(({ kind }) => kind !== "listed")
    .map(
      ({ situation, kind, rule, reason }) =>
        `${situation} ${rule ?? `${kind === "limit" ? "open" : kind}: ${reason.split(". ")[0]}`}`,
    );
}
