/**
 * Plays a request while the change logs of SQLite and Redis are open. No trial is compared with such a play, so the
 * triggers of a log cannot change a result.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../../../core/fail.ts";
import { onceFor } from "../../../../core/once-for.ts";
import { settleAll } from "../../../../core/settle-all.ts";
import { deferred } from "../../../../service/deferred.ts";
import type { PassingLog } from "../../../../service/stores/changes/change-log.ts";
import { until } from "../../../../service/until.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import { POLL_MS_MAX } from "../../../play/background/polls.ts";
import type { Baseline } from "../../../play/baselines/baselines.ts";
import type { Play } from "../../../play/play.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { type LoggedPlay, type LoggedWrite, RELEASE_MS } from "./traceless-jobs.ts";

/** The workers go on this long after the response was due, because the request may wait for its job. */
const HELD_MS_MAX = 500;
const LOOK_EVERY_MS = 15;

/** A change log could not be opened, read, or closed. */
export class LogFailed extends Error {}

const firstPlays = onceFor((_: JourneyRoute["run"]): { play?: readonly LoggedPlay[] } => ({}));

/** Plays the request once for all who need its logged writes. The list is empty if no store has a log. */
export async function firstLoggedPlay(route: JourneyRoute, once: Baseline): Promise<readonly LoggedPlay[]> {
  if (route.target.stores.changeLogs().length === 0 || route.request.job) return [];
  const known = firstPlays(route.run);
  known.play ??= await playLogged(route, once, 1);
  return known.play;
}

/** Sends the request `times` times, each after the work of the one before. */
export async function playLogged(route: JourneyRoute, once: Baseline, times: number): Promise<readonly LoggedPlay[]> {
  const { plays, target, learnt, comparison, name } = route;
  const close = async (log: PassingLog) => log[Symbol.asyncDispose]();
  const rounds: LoggedPlay[] = [];
  await plays.send(sequenceTrial("clean", Array(times).fill(name)), async (play) => {
    const logs: PassingLog[] = [];
    await using _ = { [Symbol.asyncDispose]: async () => void (await settleAll(logs.map(close)).catch(failLog)) };
    for (const open of target.stores.changeLogs()) logs.push(await open().catch(failLog));
    for (rounds.length = 0; rounds.length < times; ) {
      const held = await sendBeforeWorkers(route, play);
      await target.waits.drain(learnt.quietMs);
      await target.waits.settle(learnt.quietMs, target.polls.jobPeriodMs);
      const isOver = async () => comparison.isEqual(await play.look(), once.trial.end.changes);
      // Only the rows show when a worker of SQLite is done. A repeat's job counts as soon as it is added.
      if (rounds.length === 0) await until(isOver, POLL_MS_MAX, LOOK_EVERY_MS);
      const writes = await writesIn(logs).catch(failLog);
      rounds.push({ ...held, writes, steps: [...target.gate.observed], changes: play.end.changes });
    }
  });
  return rounds;
}

/** Holds the polls and the replies to blocking reads, so that the work of a job comes after the response. */
async function sendBeforeWorkers({ target: { gate }, controlRuns, name }: JourneyRoute, play: Play) {
  const { promise, resolve } = deferred();
  const held = { respondedMs: Infinity, hasWoken: false };
  const release = (): void => {
    held.respondedMs = Math.min(held.respondedMs, Date.now());
    gate.pollsWaitFor = gate.onWake = undefined;
    gate.touch();
    resolve();
  };
  const timer = setTimeout(release, HELD_MS_MAX + 3 * controlRuns.baselineMsOf(name));
  gate.pollsWaitFor = promise;
  gate.onWake = () => {
    held.hasWoken = true;
    return promise;
  };
  try {
    await play.send([name], 0);
    held.respondedMs = Math.min(held.respondedMs, Date.now());
    // One more millisecond covers the rounding of timers.
    await sleep(RELEASE_MS + 1);
  } finally {
    clearTimeout(timer);
    release();
  }
  return held;
}

async function writesIn(logs: readonly PassingLog[]): Promise<readonly LoggedWrite[]> {
  const writes: LoggedWrite[] = [];
  for (const log of logs)
    for await (const commits of log.read())
      for (const { changes, atMs } of commits) for (const change of changes) writes.push({ ...change, atMs });
  return writes;
}

function failLog(cause: unknown): never {
  throw new LogFailed(messageOf(cause), { cause });
}
