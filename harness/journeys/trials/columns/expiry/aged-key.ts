/**
 * Simulates an old idempotency key: moves its stored timestamps back, and wakes or awaits the service's cleanup job.
 */

import { until } from "../../../../service/until.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import { POLL_MS_MAX } from "../../../play/background/polls.ts";
import type { Sweep } from "../../../play/background/sweeps.ts";
import { Play } from "../../../play/play.ts";
import type { Checkpoint } from "../../../play/state/checkpoint.ts";
import { requestOfJob } from "../../../record/jobs/job-run.ts";
import { type JourneyRoute, join } from "../../journey-route.ts";
import { deletesOldRows } from "./cleanup-in-code.ts";
import { placesOfKey, tablesOfKey } from "./key-tables.ts";
import { topUp, updatesAmount } from "./used-values.ts";

/** How long to wait for the next run of the service's cleanup job, with and without `--quick`. */
export const CLEANUP_MS_MAX = { quick: 16_000, whole: 65_000 };
/**
 * The idle time to wait after a cleanup statement, because the job may select its rows first and delete them a moment
 * later.
 */
const AFTER_SWEEP_MS = 50;

/**
 * Restores a checkpoint, makes the idempotency key `ms` older, waits up to `waitMs` for the cleanup job,
 * and returns the new state.
 */
export async function aged(route: JourneyRoute, from: Checkpoint, ms: number, waitMs: number): Promise<Checkpoint> {
  const { target, plays, service } = route;
  const places = placesOfKey(route);
  const play = new Play(route, sequenceTrial("clean", []), await target.state.restore(from, plays.restoring));
  // Move only the timestamps in tables that may hold the key, so that the user's session does not expire.
  // The request has finished, so a timestamp from which it derives a provider's key moves too.
  const mayMove = (_: number, site: string): boolean => places.some((place) => site.startsWith(`${place}.`));
  if (ms > 0) await target.state.age(target.origin.first, ms, false, mayMove);
  for (const { job } of cleanupsOf(route)) await play.send([join(route, requestOfJob(job))], 0);
  const sweeps = waitMs > 0 ? (await sweepsOf(route)).filter(({ isOverdue }) => !isOverdue) : [];
  const since = performance.now();
  const untilSent = async (sweep: Sweep): Promise<void> => {
    const hasCome = (): boolean => sweep.sentAt > since || service.signal.aborted;
    sweep.isOverdue = !(await until(hasCome, sweep.deletes ? waitMs : POLL_MS_MAX));
  };
  await Promise.all(sweeps.map(untilSent));
  if (sweeps.length > 0) {
    target.gate.touch();
    await target.waits.settle(AFTER_SWEEP_MS);
  }
  return target.state.checkpoint();
}

/**
 * Like `aged`, for a key whose request has succeeded. If the service has forgotten the key, a used balance may refuse
 * the retry, and so hide its second payment. That balance is topped up.
 */
export async function agedWithFunds(route: JourneyRoute, from: Checkpoint, ms: number, waitMs: number) {
  const { name, target, plays, run } = route;
  const old = await aged(route, from, ms, waitMs);
  if (!updatesAmount(route)) return old;
  const [retry] = await new Play(route, sequenceTrial("clean", [name]), old).send([name], 0);
  await target.waits.settle(route.learnt.quietMs);
  const restored = await target.state.restore(old, plays.restoring);
  if (retry?.reading === "success" || retry?.status === run.facts.repeat?.status) return restored;
  await topUp(route, restored);
  return target.state.checkpoint();
}

/**
 * Runs the request and its job, and returns a new checkpoint.
 * The recorded checkpoint is not suitable, because real time has passed since its timestamps were written.
 */
export async function justCompleted({ name, baselines, plays, target, learnt }: JourneyRoute): Promise<Checkpoint> {
  const hasJob = (await baselines.of([name])).points.some(({ at }) => at.isLate);
  await plays.send(sequenceTrial("clean", [name]), (play) => play.send([name], 0));
  await target.jobs.untilDone();
  await target.waits.settle(learnt.quietMs, hasJob ? POLL_MS_MAX : 0);
  return target.state.checkpoint();
}

/**
 * Makes the key `ms` older for `idemproof again`.
 * The service has only started, so this first waits to observe its cleanup job.
 */
export async function agedAnew(route: JourneyRoute, ms: number): Promise<Checkpoint> {
  if (cleanupsOf(route).length === 0)
    await until(async () => (await sweepsOf(route)).length > 0, CLEANUP_MS_MAX.quick, AFTER_SWEEP_MS);
  return agedWithFunds(route, await justCompleted(route), ms, CLEANUP_MS_MAX.whole);
}

/**
 * Lists the background statements that may delete or release the route's idempotency key.
 * It omits those of jobs that a trial can start on demand.
 */
export async function sweepsOf(route: JourneyRoute): Promise<readonly Sweep[]> {
  const { gate, polls } = route.target;
  const { points } = await route.baselines.of([route.name]);
  const isStep = (sweep: Sweep): boolean => points.some(({ at }) => at.statement?.name === sweep.name);
  const woken = cleanupsOf(route).flatMap(({ statements }) => statements);
  return gate.sweeps
    .on(tablesOfKey(route))
    .filter((one) => !woken.includes(one.name))
    .filter((one) => polls.has(one.name) || (one.deletes && !isStep(one)));
}

/** The timed jobs that may delete the route's key. */
export function cleanupsOf(route: JourneyRoute): NonNullable<JourneyRoute["jobs"]> {
  return (route.jobs ?? []).filter(({ deletesFrom }) =>
    deletesFrom.some((table) => tablesOfKey(route).includes(table)),
  );
}

/** Whether the service's source code deletes old idempotency keys. */
export function hasCleanupInSource(route: JourneyRoute): boolean {
  const texts = route.service.target.texts?.() ?? [];
  return tablesOfKey(route).some((table) => texts.some(({ text }) => deletesOldRows(text, table)));
}
