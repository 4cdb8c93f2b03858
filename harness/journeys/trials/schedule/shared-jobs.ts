/** If several routes start the same background job, decides which of them tests that job. */

import { digestOf } from "../../../service/processor/keyed-request.ts";
import { until } from "../../../service/until.ts";
import { type ObservedStep, sequenceTrial } from "../../plans/route-plans.ts";
import { POLL_MS_MAX } from "../../play/background/polls.ts";
import { isSamePoint } from "../../play/gate/point-names.ts";
import type { RouteRun } from "../../play/route-run.ts";
import { type ChangedRow, changedRows, holds } from "../../play/state/checkpoint.ts";
import { cellsOf } from "../../play/state/row-cells.ts";
import { sendBeforeJob } from "../../play/steps/delayed-job.ts";
import { type JobRun, shapeOf } from "./job-shape.ts";

/** A summary of each route's background job, for comparing jobs. Undefined if the route must test its job itself. */
const shapes = new WeakMap<RouteRun, string | undefined>();

/** Whether two routes start the same job, with data of the same shape. */
export function haveSameJob(one: RouteRun, other: RouteRun): boolean {
  return shapes.get(one) !== undefined && shapes.get(one) === shapes.get(other);
}

export async function learnJob(run: RouteRun): Promise<void> {
  if (shapes.has(run)) return;
  const job = await watchJob(run);
  shapes.set(run, job && shapeOf(job));
}

/**
 * Observes one run of a route's background job. It pauses the job at the start to read the job's input rows, because
 * the job may delete them. Returns undefined if the route has no job, or if the pause changes what the job does.
 */
async function watchJob({ name, setting }: RouteRun): Promise<JobRun | undefined> {
  const { target, service, baselines, plays, learnt } = setting;
  const steps = (await baselines.of([name])).points.filter(({ at }) => at.isLate);
  if (steps.length === 0) return undefined;
  const calls = service.running.dependencies?.log.calls ?? [];
  const play = await plays.begin(sequenceTrial("clean", [name]));
  let [queued, callCount] = [play.base, calls.length];
  const beforeJob = async (): Promise<void> => {
    // Reading the database fails if the job has locked a whole table. In that case, assume that the job has no input.
    queued = await target.state.checkpoint().catch(() => play.base);
    callCount = calls.length - Number([...target.gate.open.held].some((one) => "key" in one));
  };
  await sendBeforeJob(play, [name], { at: steps[0]?.at, beforeJob });
  // Wait until the job has sent each of its known statements and calls. We have delayed the database poll that starts
  // the job, so the usual wait for background work may end too early.
  const hasRun = ({ at }: ObservedStep): boolean => target.gate.observed.some((one) => isSamePoint(one.at, at));
  await target.waits.drain(learnt.quietMs);
  await until(() => steps.every(hasRun), POLL_MS_MAX);
  await target.waits.settle(learnt.quietMs);
  const own = calls.slice(callCount).filter(({ noun }) => noun !== null);
  if (play.open.length > 0 || own.length !== steps.filter(({ at }) => at.kind === "call").length) return undefined;
  const written = changedRows(play.base, queued).filter(({ table }) => !table.dependency);
  const valuesIn = (rows: readonly ChangedRow[]) => rows.flatMap(({ after = {} }) => Object.values(cellsOf(after)));
  // If the target file does not declare a call's idempotency key, the mock keeps only a hash of that key. Recover the
  // key by finding a value that the request wrote, and that has the same hash.
  const plain = (digest: string): string => valuesIn(written).find((one) => one && digestOf(one) === digest) ?? digest;
  return {
    steps,
    written,
    sent: valuesIn(changedRows(queued, await target.state.checkpoint()).filter(({ table }) => table.dependency)),
    keys: own.map(({ key, undeclaredKey }) => (undeclaredKey ? plain(undeclaredKey) : key)),
    isOld: (value) => holds(play.base, value),
  };
}
