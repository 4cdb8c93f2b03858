/**
 * Finds the values in Redis that a retry is answered from, such as a list of the latest responses. They are records of
 * keys. A retry may also search a queue or a ledger, or read an object under its own id. Those stay effects.
 */

import { saySame } from "../../../../model/run/response-values.ts";
import { isInRedis } from "../../../../model/run/writes.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import { type ChangedRow, type Checkpoint, changedRows, withoutRedisKeys } from "../../../play/state/checkpoint.ts";
import { copiesResponse } from "../../../record/stored-evidence.ts";
import type { JourneyRoute } from "../../journey-route.ts";

export async function findReplayedCopies(route: JourneyRoute): Promise<void> {
  const { request, run } = route;
  if (request.key === undefined) return;
  for (const row of changedRows(request.before, request.after)) {
    const isNew = isInRedis({ table: row.place }) && !row.before && !row.table.isOwnQueue;
    if (!isNew || !isDisposable(route, row) || !(await isReplayed(route, row))) continue;
    const { evidence } = run.facts;
    const added = (places: readonly string[] = []) => [...new Set([...places, row.place])];
    run.facts.evidence = { ...evidence, keyRecords: added(evidence.keyRecords), replayed: added(evidence.replayed) };
  }
}

/** Whether the service itself discards such rows. It would not do so with payouts or bookings. */
function isDisposable({ request }: JourneyRoute, row: ChangedRow): boolean {
  const name = row.after?.["key"] ?? "";
  if (row.after?.["expires"] && copiesResponse(row, name, request)) return true;
  return request.steps.some(({ trims }) => trims?.includes(name));
}

/** Whether a retry gets its response from this row, when no other store has seen the request, and is safe without it. */
async function isReplayed(route: JourneyRoute, row: ChangedRow): Promise<boolean> {
  const { before, after } = route.request;
  const states = after.states.map((state, at) => (state.tables.has(row.place) ? state : (before.states[at] ?? state)));
  const onlyRedis = { ...after, states };
  const replaysFrom = (base: Checkpoint) => replays(route, row, base);
  if (!(await replaysFrom(onlyRedis)) || (await replaysFrom(withoutRedisKeys(onlyRedis, [row])))) return false;
  return replaysFrom(withoutRedisKeys(after, [row]));
}

/** Whether the request gets its recorded response, and writes at most this row again. */
async function replays({ name, request, plays, checkpoints }: JourneyRoute, row: ChangedRow, base: Checkpoint) {
  const story = `after ${name}, with a part of its rows`;
  checkpoints.set(story, base);
  const play = await plays.send(sequenceTrial("clean", [name], { story }), (one) => one.send([name], 0));
  await plays.lookBeforeJobs(play);
  checkpoints.delete(story);
  const [outcome] = play.outcomes;
  const isAnswered = outcome?.kind === "responded" && saySame(outcome.body, request.response.body);
  return isAnswered && play.end.changes.every(({ place }) => place === row.place);
}
