/**
 * Retries a request after Redis has evicted the keys that it wrote. If a table also has the record of its key, Redis is
 * only a cache, and that record must stop the retry. If Redis alone has it, the service is correct with `noeviction`.
 * A run cannot see that setting of production, so it evicts nothing there.
 */

import { isDeepStrictEqual } from "node:util";
import { isInRedis } from "../../../../model/run/writes.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import { POLL_MS_MAX } from "../../../play/background/polls.ts";
import { Play } from "../../../play/play.ts";
import { type ChangedRow, type Checkpoint, changedRows, withoutRedisKeys } from "../../../play/state/checkpoint.ts";
import { keyColumnsOf } from "../../../record/stored-evidence.ts";
import { sendOtherKeys } from "../../experiments/requests/other-keys.ts";
import { hasOwnKey, type JourneyRoute, type Phase } from "../../journey-route.ts";
import { AFTER_FAILURE } from "../common-gaps.ts";

const EVICTION = { situation: "crash", id: "an eviction from Redis" } as const;
const ONLY_IN_REDIS = "no key was evicted from Redis, which alone has its record. Production needs `noeviction`";

export const tryEviction: Phase = async (route) => {
  const { run, name, plays, checkpoints, service } = route;
  const isAdmitted = service.target.file.limits?.some(({ when }) => when === "after-eviction");
  if (isAdmitted || evictableRowsOf(route).length === 0) return;
  if (!hasDurableRecord(route)) {
    if (run.facts.evidence.keyRecords.some((table) => isInRedis({ table }))) run.omitted.add(ONLY_IN_REDIS);
    return;
  }
  if (run.hasFailed("repeat") || run.hasFailed("late-repeat")) return run.candidates.leaveOpen(EVICTION, AFTER_FAILURE);
  const story = `after ${name} and an eviction`;
  checkpoints.set(story, await afterEviction(route));
  // A correct retry may fill the cache again. Only a retry that writes more, or names another object, needs the judge.
  const retry = await plays.send(sequenceTrial("clean", [name], { story }), (play) => play.send([name], 0));
  await plays.lookBeforeJobs(retry);
  const hasOwnIds = isDeepStrictEqual(retry.end.responses[0]?.ids, retry.recordedResponseOf(name).ids);
  const hasSuccess = retry.open.length === 0 && hasOwnIds;
  if (hasSuccess && retry.end.changes.every(({ place, expires }) => expires || run.records.includes(place))) return;
  const words = `${name} again, after Redis has evicted its keys`;
  await run.try(
    sequenceTrial("repeat", [name], { story, start: { after: name, hasEvicted: true }, expects: [[]], words }),
  );
};

/** The Redis keys that a request with an idempotency key has created. Redis usually evicts only those that expire. */
function evictableRowsOf({ request }: JourneyRoute): readonly ChangedRow[] {
  if (request.onceBy === undefined || !request.changes.some(({ expires }) => expires)) return [];
  return changedRows(request.before, request.after).filter(
    ({ place, before, after }) => isInRedis({ table: place }) && !before && after?.["expires"],
  );
}

/** An equal request with another key comes first, because a service may then rebuild the response from the wrong rows. */
export async function afterEviction(route: JourneyRoute): Promise<Checkpoint> {
  const { name, request, target, plays, learnt } = route;
  const play = new Play(
    route,
    sequenceTrial("clean", [name]),
    await target.state.restore(request.after, plays.restoring),
  );
  if (hasOwnKey(route)) await sendOtherKeys(route, play, { count: 1, next: () => 0 });
  await target.waits.drain(learnt.quietMs);
  await target.waits.settle(learnt.quietMs, POLL_MS_MAX);
  return target.state.restore(withoutRedisKeys(await target.state.checkpoint(), evictableRowsOf(route)));
}

/** A log may hold the key too, so only a record under a unique constraint counts. */
function hasDurableRecord({ request, run }: JourneyRoute): boolean {
  return changedRows(request.before, request.after).some((row) => {
    const { place, table } = row;
    if (isInRedis({ table: place }) || !run.facts.evidence.keyRecords.includes(place)) return false;
    return keyColumnsOf(row, request).some((column) => table.key.includes(column) || table.unique?.includes(column));
  });
}
