/**
 * Tests the choice of race trials without a service. The real planner chooses where to pause a request, and two
 * simulated request handlers then race at those points.
 */

import { candidateIdOf, type PlannedTrial } from "../../journeys/plans/planned-trial.ts";
import type { ObservedStep } from "../../journeys/plans/route-plans.ts";
import { CandidateLog } from "../../journeys/play/candidate-log.ts";
import { tryRace } from "../../journeys/trials/columns/races/race.ts";
import type { Extent, JourneyRoute } from "../../journeys/trials/journey-route.ts";
import type { CellGap } from "../../model/run/scorecard.ts";
import { differencesBetween, type StateChange } from "../../model/run/state-changes.ts";
import {
  advance,
  finish,
  isWrong,
  otherOf,
  type Pair,
  paused,
  START,
  type Statement,
  type Who,
} from "./two-handlers.ts";

const whoIs = (member: string | undefined): Who => (member === "A" ? 0 : 1);

export async function simulateRace(
  pair: Pair,
  isQuick: boolean,
  race: (...args: Parameters<typeof tryRace>) => Promise<unknown> = tryRace,
) {
  const result = { isFound: false, played: [] as string[], gaps: [] as CellGap[] };
  const steps = [stepsOf(pair[0]), stepsOf(pair[1])] as const;
  const candidates = new CandidateLog(result.gaps, String);
  const candidateOf = (plan: PlannedTrial) => ({ situation: "races", id: candidateIdOf(plan) }) as const;
  const play = (plan: PlannedTrial) => {
    if (plan.settledBy) candidates.settle(candidateOf(plan), plan.settledBy);
    else result.played.push(plan.words);
    const [step] = plan.steps;
    if (plan.settledBy || step?.do !== "overtake") return null;
    const who = whoIs(step.members[0]);
    const state = paused(pair, who, steps[who].findIndex(({ at }) => at === step.at) + Number(step.isAfter === true));
    result.isFound ||= isWrong(pair, finish(pair, state, who));
    const [theirs, { at }] = [steps[otherOf(who)], state.handlers[otherOf(who)]];
    const rivalCommits = theirs.slice(0, at).flatMap(({ commits = [] }) => commits);
    return { play: { trial: { plan }, wasBlocked: at < theirs.length, rivalCommits } };
  };
  const setting = {
    baselines: {
      of: (sent: readonly string[]) => ({
        ...baselineOf(pair, sent),
        points: sent.flatMap((one) => steps[whoIs(one)]),
      }),
    },
    requests: { named: (name: string) => ({ route: name, response: name }) },
    comparison: {
      differences: (one: readonly StateChange[], other: readonly StateChange[]) => differencesBetween(one, other, {}),
    },
    target: { noise: { varying: {} } },
  };
  const run = {
    setting,
    candidates,
    candidateOf,
    try: play,
    facts: {},
    records: [],
    record: () => ({ rules: { ignore: [] } }),
    findings: { hasFailedWith: () => result.isFound },
  };
  await race({ ...setting, run, all: [] } as unknown as JourneyRoute, { anchor: "A", rival: "B", start: {} }, {
    isQuick,
  } as Extent);
  return result;
}

function baselineOf(pair: Pair, sent: readonly string[]) {
  const { rows } = sent.reduce((state, one) => advance(pair, state, whoIs(one)), START);
  const changes = Object.entries(rows).flatMap(([place, row]) =>
    row.map((entry) => ({ kind: "insert", place, cells: { entry } })),
  );
  return {
    play: { open: [], rows: changes.map(({ place }) => ({ place, id: "1", before: {} })) },
    trial: { sent, end: { changes, responses: sent.map(() => ({ reading: "success" })) } },
  };
}

function stepsOf(handler: readonly Statement[]): readonly ObservedStep[] {
  const written: string[] = [];
  return handler.map(({ verb, table, isHidden }, index) => {
    const [kind, isLocking] = [
      verb === "write" || verb === "commit" ? verb : "read",
      verb === "lock" || verb === "write",
    ] as const;
    const at = { kind, place: `${table}${index}`, statement: { name: `${verb} ${index}`, nth: 1 } };
    if (verb === "write") written.push(table);
    if (verb === "commit") return { at, tables: [], isDurable: true, commits: written.splice(0) };
    return {
      at,
      isDurable: false,
      isLocking,
      ...(isHidden ? { tables: ["view"], unnamed: ["*"] } : { tables: [table] }),
    };
  });
}
