/**
 * Finds the copies of a response in Redis that a retry is answered from, such as a list of the latest responses. They
 * are records of keys. A queued event may hold the response too, but no retry reads it. An object that is stored
 * under its own id stays an effect.
 */

import { bodyFields, fieldText } from "../../../../model/client/request-fields.ts";
import { isInRedis } from "../../../../model/run/writes.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import { type ChangedRow, changedRows, withCells } from "../../../play/state/checkpoint.ts";
import { copiesResponse } from "../../../record/stored-evidence.ts";
import type { JourneyRoute } from "../../journey-route.ts";

export async function findReplayedCopies(route: JourneyRoute): Promise<void> {
  const { request, run } = route;
  if (request.key === undefined) return;
  for (const row of changedRows(request.before, request.after)) {
    const name = row.after?.["key"] ?? "";
    const isCopy = isInRedis({ table: row.place }) && !row.before && copiesResponse(row, name, request);
    if (!isCopy || !(await isReplayed(route, row))) continue;
    const { evidence } = run.facts;
    const added = (places: readonly string[] = []) => [...new Set([...places, row.place])];
    run.facts.evidence = { ...evidence, keyRecords: added(evidence.keyRecords), replayed: added(evidence.replayed) };
  }
}

/** Changes one value in the copy, and tells whether a retry gets that value. */
async function isReplayed({ name, request, plays, checkpoints }: JourneyRoute, row: ChangedRow): Promise<boolean> {
  const fields = bodyFields(request.response.body.text, "");
  const words = [...fields.keys()].flatMap((pointer) => fieldText(fields, pointer)?.match(/\w*\d\w*/g) ?? []);
  const [word] = words.toSorted((one, other) => other.length - one.length);
  if (word === undefined) return false;
  const changed = word.replace(/\d/, (digit) => (digit === "1" ? "2" : "1"));
  const edit = (text: string | null) => text?.replaceAll(new RegExp(`\\b${word}\\b`, "g"), changed) ?? null;
  const cells = Object.fromEntries(Object.entries(row.after ?? {}).map(([column, text]) => [column, edit(text)]));
  const story = `after ${name}, with another value in ${row.place}`;
  checkpoints.set(story, withCells(request.after, row, cells));
  const play = await plays.send(sequenceTrial("clean", [name], { story }), (one) => one.send([name], 0));
  await plays.lookBeforeJobs(play);
  checkpoints.delete(story);
  const [outcome] = play.outcomes;
  const isAnswered = outcome?.kind === "responded" && outcome.body.text === edit(request.response.body.text);
  return isAnswered && play.end.changes.length === 0;
}
