/** After the last trial of a journey, replays its failures and its questions with the line hook. */

import { grouped } from "../../../core/grouped.ts";
import type { Source } from "../../../core/source-line.ts";
import { until } from "../../../environment/until.ts";
import { routeAt } from "../../../model/run/outbound.ts";
import type { ConfirmedTrial } from "../../../model/run/recipe.ts";
import type { RestoredGroup } from "../../../model/run/related.ts";
import type { Trace } from "../../../model/run/trace.ts";
import type { ObjectStep, TrialPlan } from "../../../model/run/trial-plan.ts";
import { baseNameOf } from "../../../model/run/writes.ts";
import { sequenceTrial } from "../../../plan/trials/route-trials.ts";
import { type NewlySent, withLineHook } from "../../trace/hooked-replays.ts";
import type { Sent } from "../../trace/sent-lines.ts";
import { isCovered, isSentAs, sharedSource, withLines } from "../../trace/with-lines.ts";
import type { CleanPlays } from "../checkpoints/clean-plays.ts";
import { takeSteps } from "../checkpoints/play-steps.ts";
import { POLL_MS_MAX } from "../checkpoints/restorable-target.ts";
import type { JourneyRun } from "./journey-run.ts";

/** After this time, a route gets only one replay for each kind of trial. */
const FURTHER_MS = { quick: 1_000, full: 10_000 };
/** After this time, none does. */
const FIRST_MS = { quick: 2_500, full: 20_000 };
const LOOK_EVERY_MS = 15;

interface Replay {
  readonly plays: CleanPlays;
  readonly plan: TrialPlan;
  /** Left out for a question. */
  readonly trial?: ConfirmedTrial;
  isDone(sent: readonly Sent[]): boolean;
  keep(sent: readonly Sent[]): void;
}

/** Resolves to the same groups, with the lines that were found. */
export async function withJourneyLines(
  groups: readonly RestoredGroup[],
  { routes }: JourneyRun,
  isQuick: boolean,
): Promise<readonly RestoredGroup[]> {
  const [traces, sources] = [new Map<ConfirmedTrial, Trace>(), new Map<RestoredGroup, Source>()];
  const byRoute = groups.map((group) => {
    const plays = routes.get(group.name)?.run.plays;
    return plays ? inTurns([ofFailures(group, plays, traces), ofQuestion(group, plays, sources)]) : [];
  });
  const replays = inTurns(byRoute);
  const { tools, target } = replays[0]?.plays ?? {};
  if (tools === undefined || target === undefined) return groups;
  tools.stage.trialWatch?.tell("finding the lines of code");
  const playAll = async (newlySent: NewlySent): Promise<void> => {
    const from = performance.now();
    for (const one of replays) {
      const first = replays.find(({ plays, plan }) => plays === one.plays && plan.kind === one.plan.kind);
      const limitMs = (one === first ? FIRST_MS : FURTHER_MS)[isQuick ? "quick" : "full"];
      if (performance.now() - from < limitMs) await replay(one, newlySent);
    }
  };
  await withLineHook(tools.stage, playAll, () => target.restore(target.first, { restarts: true }));
  return groups.map((group) => {
    const source = sources.get(group);
    const trials = group.trials.map((one) => (traces.has(one) ? { ...one, trace: traces.get(one) } : one));
    return { ...group, trials, restored: { ...group.restored, ...(source?.length && { source }) } };
  });
}

function ofFailures(group: RestoredGroup, plays: CleanPlays, traces: Map<ConfirmedTrial, Trace>): readonly Replay[] {
  const { state, routeJudge } = plays.tools.stage;
  const all = group.trials.flatMap((trial: ConfirmedTrial): Replay | [] => {
    const [{ trace }, plan] = [trial, state.trialPlans.get(trial.reference)];
    // A trial on an earlier recording has no checkpoint any more.
    if (!trace || !plan || !plays.checkpoints.has(trial.story) || routeJudge?.review(group, trial).level !== "failure")
      return [];
    return {
      plays,
      plan: { ...plan, steps: plan.steps.map(withoutKill) },
      trial,
      isDone: (sent) => isCovered(trace, sent),
      keep: (sent) => traces.set(trial, withLines(trace, sent, plan.kind === "at-once")),
    };
  });
  return inTurns([...grouped(all, ({ plan }) => plan.kind).values()]);
}

function ofQuestion(group: RestoredGroup, plays: CleanPlays, sources: Map<RestoredGroup, Source>): readonly Replay[] {
  const { place, kind } = plays.tools.stage.routeJudge?.questionedChange(group) ?? {};
  if (place === undefined) return [];
  const isThere = (one: Sent): boolean =>
    kind === "call" ? isSentAs(one, routeAt(place).route) : one.writes.includes(baseNameOf(place));
  const keep = (sent: readonly Sent[]) => sources.set(group, sharedSource(sent.filter(isThere)));
  return [
    { plays, plan: sequenceTrial("clean", [group.name, group.name]), isDone: (sent) => sent.some(isThere), keep },
  ];
}

/** The first of each list, then the second of each, and so on. */
function inTurns(lists: readonly (readonly Replay[])[]): readonly Replay[] {
  const all = lists.flatMap((list) => list.map((one, turn) => ({ one, turn })));
  return all.sort((one, other) => one.turn - other.turn).map(({ one }) => one);
}

/** An error stops the request at the same point, and needs no restart. */
function withoutKill(step: ObjectStep): ObjectStep {
  if (step.do !== "fail" || step.fault.id !== "kill") return step;
  return { ...step, fault: { ...step.fault, id: step.fault.isAfter ? "reply-lost" : "write-refused" } };
}

async function replay({ plays, plan, trial, isDone, keep }: Replay, newlySent: NewlySent): Promise<void> {
  const { target, quietMs } = plays;
  const play = await plays.begin(plan);
  await newlySent();
  const sent: Sent[] = [];
  const hasAll = async (): Promise<boolean> => {
    sent.push(...(await newlySent()));
    return isDone(sent);
  };
  const untilJobsEnd = () =>
    until(async () => (await hasAll()) || target.isSettled(quietMs, POLL_MS_MAX), POLL_MS_MAX, LOOK_EVERY_MS);
  if (!(await takeSteps(play, 0))) return;
  await target.settle(quietMs);
  for (const member of trial?.sent.slice(play.outcomes.length) ?? []) await play.send([member], play.outcomes.length);
  // A restart may have ended the login, and a refusal comes from other lines.
  const statuses = trial?.end.responses.map(({ status }) => status) ?? [plays.main.response.status];
  if (!play.end.responses.some(({ status }) => statuses.includes(status))) return;
  await untilJobsEnd();
  if (trial?.end.agedMs !== undefined && !(await hasAll())) {
    await target.age(play.base, trial.end.agedMs);
    for (const member of play.open) await play.send([member], 0);
    await untilJobsEnd();
  }
  keep(sent);
}
