/**
 * Retries a request after many requests with other keys. A store that keeps only its newest keys has forgotten it by
 * then, however young it is.
 */

import { onceFor } from "../../../../core/once-for.ts";
import type { Row } from "../../../../model/run/store-state.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import { POLL_MS_MAX } from "../../../play/background/polls.ts";
import { Play } from "../../../play/play.ts";
import type { RestorableTarget } from "../../../play/service/restorable-target.ts";
import { type Checkpoint, changedRows, tablesIn } from "../../../play/state/checkpoint.ts";
import { storedFormsOf } from "../../../record/stored-evidence.ts";
import { CLIENTS, sendOtherKeys } from "../../experiments/requests/other-keys.ts";
import { hasOwnKey, type JourneyRoute, type Phase } from "../../journey-route.ts";
import { aged, CLEANUP_MS_MAX, justCompleted, tablesOfKey } from "./aged-key.ts";
import { whyNoOldKey } from "./retention-trials.ts";

/** Each store of keys is filled only once, because the requests cost time. */
const filledIn = onceFor((_: RestorableTarget) => new Set<string>());

export const tryFullStore: Phase = async (route, { isQuick }) => {
  const { run, name, target, checkpoints } = route;
  if (!hasOwnKey(route) || whyNoOldKey(route) !== undefined || run.hasFailed("retention")) return;
  // Such a key could expire by its age while the other requests run.
  if ((run.facts.keyLife?.forgotten?.keptMs ?? Infinity) < CLEANUP_MS_MAX.whole) return;
  const store = tablesOfKey(route).join();
  if (filledIn(target).has(store)) return;
  const extent = isQuick ? "quick" : "whole";
  const { first, checkpoint, otherKeys } = await afterOtherKeys(route, CLIENTS[extent], CLEANUP_MS_MAX[extent]);
  if (otherKeys === CLIENTS[extent]) filledIn(target).add(store);
  if (!hasLostRow(route, first, checkpoint)) return;
  const story = `after ${name} and other keys`;
  checkpoints.set(story, checkpoint);
  const words = `${name} again, after ${otherKeys} requests with other keys`;
  await run.try(sequenceTrial("repeat", [name], { story, start: { after: name, otherKeys }, expects: [[]], words }));
};

/** Runs the request, then up to `count` others, and then the service's cleanup. It stops early if none succeeds. */
export async function afterOtherKeys(route: JourneyRoute, count: number, waitMs: number) {
  const { name, target, learnt } = route;
  const first = await justCompleted(route);
  const sent = await sendOtherKeys(route, new Play(route, sequenceTrial("clean", [name]), first), {
    count,
    isEnough: (responses) => responses.every(({ reading }) => reading !== "success"),
  });
  await target.waits.drain(learnt.quietMs);
  await target.waits.settle(learnt.quietMs, POLL_MS_MAX);
  return { first, checkpoint: await aged(route, await target.state.checkpoint(), 0, waitMs), otherKeys: sent.length };
}

/** Whether a new row of the first request is gone at the end, or a row that it wrote no longer has its key. */
function hasLostRow({ request }: JourneyRoute, first: Checkpoint, end: Checkpoint): boolean {
  const [forms, tables] = [storedFormsOf(request.key ?? ""), tablesIn(end)];
  const hasKey = (row: Row = {}): boolean =>
    forms.some((form) => Object.values(row).some((one) => one?.includes(form)));
  return changedRows(request.before, first).some(({ place, id, before, after }) => {
    const now = tables.get(place)?.rows.get(id);
    return (!before && !now) || (hasKey(after) && !hasKey(now));
  });
}
