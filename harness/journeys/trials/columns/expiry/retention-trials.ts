/**
 * Measures how long a service remembers an idempotency key,
 * and retries the request shortly before the required retention ends.
 */

import { spanText } from "../../../../core/span-text.ts";
import { impossible } from "../../../../model/run/candidates.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import { POLL_MS_MAX } from "../../../play/background/polls.ts";
import { AGES_MS } from "../../../play/ending/ending.ts";
import { Play } from "../../../play/play.ts";
import type { Checkpoint } from "../../../play/state/checkpoint.ts";
import { noteCheck, noteLife, noteQuestion, promisesOf, settingsOf } from "../../experiments/life/key-life.ts";
import { type Bounds, LONGEST_MS, narrowed } from "../../experiments/life/usual-times.ts";
import type { JourneyRoute, Phase } from "../../journey-route.ts";
import { noteUnplayed, type Unplayed } from "../../keys/unplayed.ts";
import { whyNoKey } from "../payload/without-key.ts";
import { agedWithFunds, CLEANUP_MS_MAX, cleanupsOf, hasCleanupInSource, justCompleted, sweepsOf } from "./aged-key.ts";
import { SLOW_CLEANUP, unplayedCleanup } from "./cleanup.ts";
import { failsBesideCleanup } from "./cleanup-trials.ts";
import { hasCountedCleanup } from "./counted-cleanup.ts";
import { sharedEndOf } from "./shared-end.ts";

/** Margins around the expiry of a key. Stores count whole seconds, and a busy machine needs a few more to send the retry. */
const MARGIN_MS = { measured: 1_000, promised: 4_000 };
/**
 * The share of the promised retention after which the retry is sent.
 * The rest is slack, because a very old key keeps ageing in real time during a long run.
 */
const PROMISED_SHARE = 0.98;
/**
 * If one probe takes longer than this, because it waits for a slow cleanup job,
 * only rough bounds of the retention are measured.
 */
const SLOW_PLAY_MS = 6_000;

const OLD_KEY = "a repeat with an old key";
const LATE_KEY = "a repeat with a key that came late";
const OWN_EXPIRY = "give each key its own expiry, so that a late one lasts as long as you promise";
const UNKNOWN_KEY = "no experiment showed by which value the service knows a repeat";
const NO_KEY = impossible("no-key-to-expire", "the request has no key");

export const tryRetention: Phase = async (route, { isQuick }, routes) => {
  const { run, baselines } = route;
  const obstacle = whyNoOldKey(route);
  if (obstacle !== undefined) return leaveOut(route, obstacle);
  if (await failsBesideCleanup(route)) return;
  const waitMs = CLEANUP_MS_MAX[isQuick ? "quick" : "whole"];
  const likely = routes.map((one) => one.run.facts.keyLife?.forgotten).find(Boolean);
  const bounds = run.facts.keyLife?.forgotten ?? (await measured(route, waitMs, likely));
  const isUnswept = (await sweepsOf(route)).some(({ deletes, isOverdue }) => deletes && isOverdue);
  if (bounds === undefined && isUnswept) return leaveOut(route, SLOW_CLEANUP);
  noteCheck(route, "expired-retention", {
    got: bounds
      ? `≤ ${spanText(bounds.withinMs)}`
      : cleanupsOf(route).length > 0
        ? `> ${spanText(LONGEST_MS)}`
        : "no cleanup seen",
  });
  const { points } = await baselines.of([run.name]);
  const unplayed = unplayedCleanup({
    isPolled: cleanupsOf(route).length > 0 || (await sweepsOf(route)).some(({ deletes }) => deletes),
    unwokenJob: route.unwokenJobs?.[0],
    isInSource: cleanupsOf(route).length === 0 && hasCleanupInSource(route),
    isByCount: await hasCountedCleanup(route),
    forgetsKeys: bounds !== undefined,
    requestDeletes: points.some(({ at }) => at.statement?.name.startsWith("delete")),
  });
  if (unplayed) noteUnplayed(route, "expiry", "a repeat after the cleanup of keys", unplayed);
  const promised = settingsOf(route).retentionMs ?? promisesOf(route)?.retentionMs;
  const retentionMs = typeof promised === "number" ? promised : undefined;
  const problem = bounds && (await judgeBounds(route, bounds, retentionMs, waitMs));
  if (problem && retentionMs === undefined) return noteQuestion(route, "expiry", problem);
  await repeatWithin(route, retentionMs ?? AGES_MS.claim, waitMs);
  if (problem && !run.hasFailed("retention"))
    run.candidates.leaveOpen({ situation: "expiry", id: LATE_KEY }, `${problem}: ${OWN_EXPIRY}`, { blocksPass: true });
};

/** Records the measured retention. Returns why it may be too short, unless a trial can check that. */
async function judgeBounds(route: JourneyRoute, bounds: Bounds, promisedMs: number | undefined, waitMs: number) {
  const isShort = promisedMs === undefined && bounds.withinMs <= AGES_MS.claim;
  const isForgotten = (ms: number, from?: Checkpoint) => runsAgainAfter(route, ms, waitMs, from);
  const together = isShort || promisedMs === 0 ? undefined : await sharedEndOf(route, bounds, isForgotten);
  const isAsked = isShort || (promisedMs === undefined && together !== undefined);
  const { keptMs, withinMs } = bounds;
  noteLife(route, { forgotten: { keptMs, withinMs, isAsked, ...(together && { together }) } });
  return isShort ? `keys last only ${spanText(withinMs)}` : together && `keys expire together ${together}`;
}

export function whyNoOldKey(route: JourneyRoute): Unplayed | undefined {
  const { request, run, plays } = route;
  if (request.key === undefined || !request.onceBy) {
    // The service may recognise a repeat by some value that we have not identified as a key.
    const mayHaveKey = request.onceBy === "event" || typeof whyNoKey(route) === "string";
    return mayHaveKey && run.facts.repeat?.effect !== "runs-again" ? UNKNOWN_KEY : NO_KEY;
  }
  if (run.hasFailed("repeat") || run.hasFailed("late-repeat")) return "even a repeat with a young key fails";
  return plays.losesMemory ? "keys in the memory of a process cannot be made older" : undefined;
}

function leaveOut(route: JourneyRoute, reason: Unplayed): void {
  noteUnplayed(route, "expiry", OLD_KEY, reason);
  if (typeof reason === "string") noteCheck(route, "expired-retention", { notChecked: reason });
}

/** Finds bounds for the age at which the service forgets an idempotency key. Undefined if it remembers even the oldest key. */
async function measured(route: JourneyRoute, waitMs: number, likely: Bounds | undefined): Promise<Bounds | undefined> {
  let slowestMs = 0;
  const isForgotten = async (ms: number): Promise<boolean> => {
    const from = performance.now();
    const ranAgain = await runsAgainAfter(route, ms < AGES_MS.lease ? ms : ms + MARGIN_MS.measured, waitMs);
    slowestMs = Math.max(slowestMs, performance.now() - from);
    return ranAgain;
  };
  const withinMs = likely && (await isForgotten(likely.withinMs)) ? likely.withinMs : LONGEST_MS;
  if (withinMs === LONGEST_MS && !(await isForgotten(LONGEST_MS))) return undefined;
  if (slowestMs < SLOW_PLAY_MS) return narrowed({ keptMs: 0, withinMs }, isForgotten, likely);
  const isSoon = withinMs <= AGES_MS.claim || (await isForgotten(AGES_MS.claim));
  return isSoon ? { keptMs: 0, withinMs: Math.min(withinMs, AGES_MS.claim) } : { keptMs: AGES_MS.claim, withinMs };
}

/** Whether a retry duplicates an effect of the first request when the idempotency key is `ms` old. */
async function runsAgainAfter(route: JourneyRoute, ms: number, waitMs: number, from?: Checkpoint): Promise<boolean> {
  const { run, request, name, target, plays, baselines, learnt } = route;
  const young = from ?? (ms < LONGEST_MS ? await justCompleted(route) : request.after);
  const base = await agedWithFunds(route, young, ms, waitMs);
  const play = new Play(route, sequenceTrial("repeat", [name], { expects: [[]] }), base);
  target.gate.reset();
  await play.send([name], 0);
  // Detect a replay by the request's own statements, because skipping time may also trigger background jobs that write.
  const { observed } = target.gate;
  const isReplay = observed.length > 0 && observed.every(({ at, isDurable }) => !isDurable && at.kind !== "write");
  if (isReplay || play.open.length > 0) return false;
  await plays.lookBeforeJobs(play);
  if ((await baselines.of([name])).points.some(({ at }) => at.isLate))
    await target.waits.settle(learnt.quietMs, POLL_MS_MAX);
  const changes = await play.look();
  const { level, places } = run.judge.review(run.record(), play.record());
  const usual = baselines.trials[0]?.end.changes ?? [];
  const again = changes.filter(({ place, kind }) => usual.some((one) => one.place === place && one.kind === kind));
  return level === "failure" && again.some(({ place }) => places.includes(place));
}

/**
 * Creates a checkpoint in which the key is close to the end of its retention.
 * Real time ages the key too, so a slow attempt is repeated with a younger key.
 */
async function lateKey(route: JourneyRoute, retentionMs: number, waitMs: number) {
  const { request, run } = route;
  if (run.facts.keyLife?.forgotten === undefined)
    return { agedMs: retentionMs, checkpoint: await agedWithFunds(route, request.after, retentionMs, 0) };
  const leftMs = Math.floor(PROMISED_SHARE * retentionMs) - MARGIN_MS.promised;
  for (let agedMs = leftMs; agedMs > 0; ) {
    const from = Date.now();
    const checkpoint = await agedWithFunds(route, await justCompleted(route), agedMs, waitMs);
    const tookMs = Date.now() - from;
    if (agedMs + tookMs < retentionMs - MARGIN_MS.promised / 2) return { agedMs, checkpoint };
    agedMs -= tookMs;
  }
  return { agedMs: 0, checkpoint: request.after };
}

async function repeatWithin(route: JourneyRoute, retentionMs: number, waitMs: number): Promise<void> {
  const { name } = route.request;
  const { agedMs, checkpoint } = await lateKey(route, retentionMs, waitMs);
  const initialState = `long after ${name}`;
  route.checkpoints.set(initialState, checkpoint);
  const words = `${name} again, within a retention of ${spanText(retentionMs)}`;
  await route.run.try(
    sequenceTrial("repeat", [name], { story: initialState, start: { after: name, agedMs }, expects: [[]], words }),
  );
}
