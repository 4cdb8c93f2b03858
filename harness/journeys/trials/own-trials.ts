/**
 * The trials that need only one recorded request: retries, concurrent duplicates, races with its background jobs,
 * and faults.
 */

import { isDeepStrictEqual } from "node:util";
import { grouped } from "../../core/grouped.ts";
import type { StateDifference } from "../../model/run/state-changes.ts";
import { isNumeric } from "../../model/run/state-changes.ts";
import type { TrialPlan } from "../../model/run/trial-plan.ts";
import { baseNameOf, isPattern } from "../../model/run/writes.ts";
import type { RepeatEffect } from "../../model/target/journeys.ts";
import { sameBody } from "../../model/target/operation.ts";
import {
  burstTrials,
  earlySuccessTrials,
  errorTrials,
  type Handler,
  heldTrials,
  jobRaces,
  killTrials,
  lostCommitTrials,
  lostResponseTrial,
  sequenceTrial,
} from "../plans/route-plans.ts";
import { ANY_TABLE } from "../play/background/polls.ts";
import { type CleanPlay, callCountOf, type Start } from "../play/clean/clean-plays.ts";
import { isInJob } from "../play/findings.ts";
import type { RouteRun } from "../play/route-run.ts";
import { POLL_MS_MAX } from "../play/service/restorable-target.ts";
import { isObserved, LEFT_BY_QUICK, UNOBSERVED } from "./common-gaps.ts";
import type { Extent } from "./journey-route.ts";
import { tryThirdCopy } from "./third-copy.ts";

/** The rounds of concurrent duplicates under `--quick`, for a route that needs a service restart before each round. */
const BURSTS_WITH_RESTARTS = 2;
const REPEATS_AFTER_SURPLUS = 6;

/** Sends the request twice, and records whether the second one is replayed, is refused, changes nothing, or executes again. */
export async function learnRepeat(run: RouteRun): Promise<void> {
  const { plays, name } = run;
  await plays.of([]);
  const [once, twice] = [await plays.of([name]), await plays.of([name, name])];
  plays.results.learnFromRepeat(twice.play.outcomes, run.judge.sideTablesOf(run.record()));
  const effect = effectOf(run, await withLateStates(run, once, twice));
  run.facts.repeat = { effect, status: twice.trial.end.responses[1]?.status ?? 0 };
  const again = plays.differences(twice.trial.end.changes, once.trial.end.changes);
  const isReplayed = callCountOf(twice) > callCountOf(once) && !again.some(({ change }) => change.kind === "call");
  const hasAmount = again.some(({ change }) => Object.values(change.cells).some(isNumeric));
  // Booking an amount twice is always wrong if the provider deduplicated the call, so such a route must be idempotent.
  const booksReplayAgain = effect === "runs-again" && isReplayed && hasAmount;
  if (booksReplayAgain && !plays.main.onceBy && !run.facts.answer)
    plays.requests.set(name, { ...plays.main, onceBy: "provider" });
}

/** A job may set its last state after a pause. A baseline that ended before that looks like another result of the repeat. */
async function withLateStates({ plays, name }: RouteRun, once: CleanPlay, twice: CleanPlay): Promise<CleanPlay> {
  const differences = plays.differences(twice.trial.end.changes, once.trial.end.changes);
  const isWord = (one: StateDifference): boolean => one.side === "other" && !/\d/.test(`${one.actual}${one.expected}`);
  const mayLag = differences.length > 0 && differences.every(isWord) && once.points.some(({ at }) => at.isLate);
  return mayLag ? plays.of([name, name], {}, { isPatient: true, waitsMs: POLL_MS_MAX }) : twice;
}

export async function tryRepeat(run: RouteRun): Promise<void> {
  const { name, plays, facts } = run;
  if (facts.repeat?.effect === "runs-again" && !plays.requestOf(name).onceBy && !facts.wasSafe) return;
  // If a retry has already executed twice in the baseline, one passing trial is not enough: the defect may be intermittent.
  for (let left = facts.repeat?.effect === "runs-again" ? REPEATS_AFTER_SURPLUS : 1; left > 0; left -= 1) {
    const played = await run.try(sequenceTrial("repeat", [name, name], { expects: [[name]] }));
    if (played?.review.level !== "right") return;
  }
}

export async function tryDuplicates(run: RouteRun, extent: Extent): Promise<void> {
  const handler = await handlerOf(run, run.name);
  // Test the job against itself first. Otherwise a race between two workers would be blamed on the duplicate request.
  const ofJob = run.plays.target.polls.size > 0 ? withoutTriedJobs(jobRaces(handler, extent.isQuick), extent) : [];
  await tryAll(run, ofJob);
  await tryHolds(run, withoutTriedJobs(heldTrials(handler, handler, extent.isQuick), extent), handler, extent);
}

export async function tryBursts(run: RouteRun, { isQuick }: Pick<Extent, "isQuick">): Promise<void> {
  if (run.hasFailed("duplicate-race")) return;
  const bursts = burstTrials(await handlerOf(run, run.name));
  const { isCostly, restoring } = run.plays;
  await tryAll(run, isQuick && (isCostly || restoring.restarts) ? bursts.slice(0, BURSTS_WITH_RESTARTS) : bursts);
}

export async function tryErrors(run: RouteRun, extent: Extent): Promise<void> {
  const handler = await handlerOf(run, run.name);
  await tryUnobservedWrites(run, handler, extent);
  await noteUntriedWrites(run, handler);
  const mayBeEarly = run.facts.repeat?.effect !== "runs-again" && !run.facts.isScheduled;
  const plans = [
    ...errorTrials(handler, extent.isQuick),
    ...(mayBeEarly ? earlySuccessTrials(handler, extent.isQuick) : []),
    // Lost commit replies come last, so that a defect which a plain error also shows keeps its name in known-failures files.
    ...(extent.isQuick && run.plays.main.onceBy ? lostCommitTrials(handler) : []),
  ];
  await extent.share(
    withoutTriedJobs(plans, extent).map((plan) => ({
      id: JSON.stringify(plan),
      play: () => run.try(plan),
      help: (helper) => helper.run.tryUnlessWrong(plan),
    })),
  );
}

export async function tryLostResponse(run: RouteRun): Promise<void> {
  if (run.plays.tools.stage.running.clientLinks.length > 0) await run.try(lostResponseTrial(run.name));
  else run.noteGap("errors", "partial", "no response was lost on its way, because this run has no Toxiproxy");
}

export async function tryKills(run: RouteRun, extent: Extent): Promise<void> {
  const handler = await handlerOf(run, run.name);
  const isOnce = run.plays.requestOf(run.name).onceBy !== undefined;
  const records = run.records.map(baseNameOf);
  const hasRows = (await run.plays.of([run.name])).trial.end.changes.some(({ kind }) => kind !== "call");
  const facts = { isOnce, stops: run.findings.stops, records, hasRows };
  const own = { ...handler, points: handler.points.filter(({ at }) => extent.triesJob || !at.isLate) };
  const plans = killTrials(own, extent.isQuick, facts);
  // An error trial stands for the kill at the same step, but it earns no tick for that kill if it went wrong.
  const stops = new Set([...facts.stops].filter((one) => !run.findings.wrongStops.has(one)));
  if (plans.length > 0 && !isDeepStrictEqual(plans, killTrials(own, extent.isQuick, { ...facts, stops })))
    run.noteGap("crash", "limit", "--quick leaves out the crash at a step where an error went wrong. Run without it");
  if (plans.length === 0) run.noteGap("crash", "limit", isObserved(handler) ? LEFT_BY_QUICK : UNOBSERVED);
  await tryAll(run, plans);
}

export async function handlerOf({ plays }: RouteRun, member: string, start: Start = {}): Promise<Handler> {
  return { member, points: (await plays.of([member], start)).points };
}

export async function tryAll(run: RouteRun, plans: readonly TrialPlan[]): Promise<void> {
  for (const plan of plans) await run.try(plan);
}

/**
 * Runs trials that pause a request at a breakpoint.
 * Once the other request blocks on a lock, `--quick` skips the breakpoints up to the commit, where it would block too.
 */
export async function tryHolds(run: RouteRun, plans: readonly TrialPlan[], { points }: Handler, { isQuick }: Extent) {
  let lockedUntil = -1;
  for (const plan of plans) {
    const [step] = plan.steps;
    const index = step?.do === "overtake" && !step.isAfter ? points.findIndex(({ at }) => at === step.at) : Infinity;
    if (index <= lockedUntil) continue;
    const played = await run.try(plan);
    if (played) await tryThirdCopy(run, played, points, isQuick);
    if (isQuick && played?.play.wasBlocked)
      lockedUntil = points.findIndex(({ at }, later) => later >= index && at.kind === "commit");
  }
}

/** Injects errors into SQLite writes. No proxy observes them, so each write is identified by its table and verb. */
async function tryUnobservedWrites(run: RouteRun, { member, points }: Handler, { isQuick }: Extent): Promise<void> {
  const { changes } = (await run.plays.of([member])).trial.end;
  const has = (place: string, kind: string): boolean => changes.some((one) => one.place === place && one.kind === kind);
  const writes = changes.flatMap(({ place, kind }) => {
    if (kind === "call" || isPattern(place)) return [];
    // In a table without a primary key, an update looks like a delete plus an insert.
    const verbs = kind === "delete" && has(place, "insert") ? ([kind, "update"] as const) : [kind];
    return verbs.map((verb) => ({ place, verb }));
  });
  if (writes.length === 0 || points.some(({ at }) => at.kind === "commit")) return;
  if (run.plays.tools.stage.running.controls.sqlite === undefined) {
    if (!points.some(({ at }) => at.kind === "write"))
      run.noteGap("errors", "limit", "no write was held or failed, because Idemproof cannot listen to the database");
    return;
  }
  const distinct = new Map(writes.map((one) => [`${one.verb} ${one.place}`, one]));
  const unobserved = [...distinct.values()].map(
    (one) => ({ at: { kind: "write", ...one }, tables: [], isDurable: false }) as const,
  );
  for (const [place, same] of grouped(unobserved, ({ at }) => at.place)) {
    const plans = errorTrials({ member, points: same }, isQuick);
    const isGuess = has(place, "delete") && has(place, "insert");
    const played = [];
    for (const plan of plans) played.push(await run.try(plan, { isGuess }));
    if (isGuess && plans[0] && !played.some(Boolean)) run.noteMissed(plans[0]);
  }
}

/** Reports the writes at which no error could be injected, such as those of triggers, background jobs, or files. */
async function noteUntriedWrites(run: RouteRun, { member, points }: Handler): Promise<void> {
  const { changes } = (await run.plays.of([member])).trial.end;
  const failed = run.trials.flatMap(({ fault }) => fault?.place ?? []);
  const named = [
    ...run.records,
    ...failed,
    ...points.flatMap(({ at, tables }) => (at.kind === "read" ? [] : [at.place, ...tables])),
  ];
  const isNamed = (place: string): boolean => [place, baseNameOf(place), ANY_TABLE].some((one) => named.includes(one));
  const untried = new Set(changes.flatMap(({ place }) => (isNamed(place) ? [] : place)));
  if (untried.size > 0)
    run.noteGap("errors", "partial", `no error could be injected at the write to ${[...untried].join(", ")}`);
}

function effectOf(run: RouteRun, { play, trial }: CleanPlay): RepeatEffect {
  if (trial.end.responses[1]?.reading !== "success") return "refused";
  const [first, second] = play.outcomes;
  const isSame = first?.kind === "responded" && second?.kind === "responded" && sameBody(first.body, second.body);
  // A login writes only sessions and logs, which the judge ignores.
  // So twice as many writes also count as a second execution.
  const limiters = run.facts.evidence?.rateLimiters ?? [];
  const [once = 0, twice = 0] = [run.plays.trials[0], trial].map(
    (one) => one?.end.changes.filter(({ place }) => !limiters.includes(place)).length,
  );
  const isDoubled = !run.plays.main.onceBy && twice >= 2 * once;
  if (isDoubled || run.judge.runsAgain(run.record(), trial)) return "runs-again";
  return isSame && run.plays.main.key !== undefined ? "same-response" : "changes-nothing";
}

/** Returns a signature of the request's background job, which is equal for requests that start the same job. */
export async function jobOf(run: RouteRun): Promise<string> {
  const { points } = await handlerOf(run, run.name);
  return JSON.stringify(points.flatMap(({ at }) => (at.isLate ? at.statement?.name : [])));
}

function withoutTriedJobs(plans: readonly TrialPlan[], { triesJob }: Extent): readonly TrialPlan[] {
  return plans.filter((plan) => triesJob || !isInJob(plan));
}
