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
import { otherFieldsOf } from "../../experiments/requests/other-fields.ts";
import { sendOtherKeys } from "../../experiments/requests/other-keys.ts";
import { hasOwnKey, type JourneyRoute, join, type Phase } from "../../journey-route.ts";
import { AFTER_FAILURE } from "../common-gaps.ts";

const EVICTION = { situation: "crash", id: "an eviction from Redis" } as const;
const ONLY_IN_REDIS = "no key was evicted from Redis, which alone has its record. Production needs `noeviction`";

export const tryEviction: Phase = async (route) => {
  const { run, name, checkpoints, service } = route;
  const isAdmitted = service.target.file.limits?.some(({ when }) => when === "after-eviction");
  if (isAdmitted || evictableRowsOf(route).length === 0) return;
  if (!hasDurableRecord(route)) {
    if (run.facts.evidence.keyRecords.some((table) => isInRedis({ table }))) run.omitted.add(ONLY_IN_REDIS);
    return;
  }
  if (run.hasFailed("repeat") || run.hasFailed("late-repeat")) return run.candidates.leaveOpen(EVICTION, AFTER_FAILURE);
  const story = `after ${name} and an eviction`;
  checkpoints.set(story, await afterEviction(route));
  const start = { after: name, hasEvicted: true } as const;
  const [setting, when] = [{ story, start, expects: [[]] }, "after Redis has evicted its keys"];
  if (!(await isReplayed(route, story))) {
    await run.try(sequenceTrial("repeat", [name], { ...setting, words: `${name} again, ${when}` }));
    return;
  }
  const other = await otherPayloadOf(route);
  if (other && (await sentAlone(route, other, story)).end.responses[0]?.reading === "success")
    await run.try(sequenceTrial("variation", [other], { ...setting, words: `${other}, ${when}` }));
};

/** A correct retry may fill the cache again. Only a retry that writes more, or names another object, needs the judge. */
async function isReplayed(route: JourneyRoute, story: string): Promise<boolean> {
  const { name, plays, run } = route;
  const retry = await sentAlone(route, name, story);
  await plays.lookBeforeJobs(retry);
  const hasOwnIds = isDeepStrictEqual(retry.end.responses[0]?.ids, retry.recordedResponseOf(name).ids);
  const hasSuccess = retry.open.length === 0 && hasOwnIds;
  return hasSuccess && retry.end.changes.every(({ place, expires }) => expires || run.records.includes(place));
}

function sentAlone({ plays }: JourneyRoute, member: string, story: string): Promise<Play> {
  return plays.send(sequenceTrial("clean", [member], { story }), (play) => play.send([member], 0));
}

/** The fingerprint may be only in Redis. It is lost for all fields, so one of them shows that. */
async function otherPayloadOf(route: JourneyRoute): Promise<string | undefined> {
  const { request, contract, run } = route;
  if (request.onceBy !== "header" || contract?.fingerprint === "none" || run.hasFailed("other-payload")) return;
  const [other] = (await otherFieldsOf(route)).requests;
  return other && join(route, other);
}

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
