/**
 * Tests each table that only looks like a record of keys: it holds the response under a long hash, and not the key. A
 * receipt may look the same, and its rows are effects.
 */

import { isInRedis } from "../../../../model/run/writes.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import { type ChangedRow, changedRows, withoutRow } from "../../../play/state/checkpoint.ts";
import { hashOf } from "../../../record/stored-evidence.ts";
import type { JourneyRoute } from "../../journey-route.ts";

export async function checkHiddenRecords(route: JourneyRoute): Promise<void> {
  const { facts } = route.run;
  const { keyRecords, holdsKey } = facts.evidence;
  const hidden = keyRecords.filter((table) => !holdsKey.includes(table) && !isInRedis({ table }));
  if (hidden.length === 0) return;
  for (const row of changedRows(route.request.before, route.request.after)) {
    if (row.before || !hidden.includes(row.place) || (await isMissed(route, row))) continue;
    facts.evidence = { ...facts.evidence, keyRecords: facts.evidence.keyRecords.filter((one) => one !== row.place) };
  }
}

/** Whether a retry without this row fails, or writes it again under the same hash. */
async function isMissed(
  { name, request, plays, checkpoints, target }: JourneyRoute,
  row: ChangedRow,
): Promise<boolean> {
  const story = `after ${name}, without its row in ${row.place}`;
  checkpoints.set(story, withoutRow(request.after, row));
  const play = await plays.send(sequenceTrial("clean", [name], { story }), (one) => one.send([name], 0));
  await plays.lookBeforeJobs(play);
  checkpoints.delete(story);
  const written = changedRows(play.base, await target.state.checkpoint());
  return play.open.length > 0 || written.some((one) => one.place === row.place && hashOf(one) === hashOf(row));
}
