/**
 * Retries a request after many requests with other keys. A store that keeps only its newest keys has forgotten it by
 * then, however young it is.
 */

import { onceFor } from "../../../../core/once-for.ts";
import type { Row } from "../../../../model/run/store-state.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import type { RestorableTarget } from "../../../play/service/restorable-target.ts";
import { type Checkpoint, changedRows, holds, tablesIn } from "../../../play/state/checkpoint.ts";
import { storedFormsOf } from "../../../record/stored-evidence.ts";
import { CLIENTS } from "../../experiments/requests/other-keys.ts";
import { hasOwnKey, type JourneyRoute, type Phase } from "../../journey-route.ts";
import { aged, CLEANUP_MS_MAX, justCompleted } from "./aged-key.ts";
import { fillStore } from "./fill-store.ts";
import { tablesOfKey } from "./key-tables.ts";
import { whyNoOldKey } from "./retention-trials.ts";

const FULL_STORE = { situation: "expiry", id: "a repeat after many other keys" } as const;
const NOT_FILLED = "the service refused requests with other keys, so no trial filled its store of keys";
const SHORT_LIFE = "a key expires by its age before a trial can fill the store of keys";

/** For each store of keys: the routes that could not fill it, or `kept` once a key has survived there. */
const storesOf = onceFor((_: RestorableTarget) => new Map<string, readonly JourneyRoute[] | "kept">());

export const tryFullStore: Phase = async (route, { isQuick }) => {
  const { run, name, target, checkpoints } = route;
  if (!hasOwnKey(route) || whyNoOldKey(route) !== undefined || run.hasFailed("retention")) return;
  const [stores, store] = [storesOf(target), tablesOfKey(route).join()];
  const waiting = stores.get(store) ?? [];
  // The requests cost time, so one route stands for all that share its store.
  if (waiting === "kept") return;
  const extent = isQuick ? "quick" : "whole";
  const after = await afterOtherKeys(route, CLIENTS[extent], CLEANUP_MS_MAX[extent]);
  const { first, checkpoint, otherKeys, isFilled } = after;
  if (hasLostRow(route, first, checkpoint)) {
    const mayExpire = (run.facts.keyLife?.forgotten?.keptMs ?? Infinity) < CLEANUP_MS_MAX.whole;
    if (mayExpire) return run.candidates.leaveOpen(FULL_STORE, SHORT_LIFE);
    const story = `after ${name} and other keys`;
    checkpoints.set(story, checkpoint);
    const words = `${name} again, after ${otherKeys} requests with other keys`;
    await run.try(sequenceTrial("repeat", [name], { story, start: { after: name, otherKeys }, expects: [[]], words }));
    if (run.hasFailed("retention")) return;
  }
  stores.set(store, isFilled ? "kept" : [...waiting, route]);
  if (isFilled) for (const one of waiting) one.run.candidates.withdraw(FULL_STORE);
  else run.candidates.leaveOpen(FULL_STORE, NOT_FILLED);
};

/**
 * Runs the request, then `count` others, and then the service's cleanup. Another request fills the store only if it
 * succeeds, or if its key is stored with its refusal.
 */
export async function afterOtherKeys(route: JourneyRoute, count: number, waitMs: number) {
  const first = await justCompleted(route);
  const sent = await fillStore(route, first, count);
  const filled = await route.target.state.checkpoint();
  const stored = sent.filter(
    ({ request, response }) =>
      response?.reading === "success" || storedFormsOf(request.key ?? "").some((form) => holds(filled, form)),
  );
  const checkpoint = await aged(route, filled, 0, waitMs);
  return { first, checkpoint, otherKeys: sent.length, isFilled: stored.length >= count };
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
