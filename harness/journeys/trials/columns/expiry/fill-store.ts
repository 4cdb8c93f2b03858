/**
 * Fills a store with other keys. The requests may use up a balance, or find their order paid. Then the values that
 * they change are put back, so that more of them succeed.
 */

import type { ReadResponse } from "../../../../model/run/route-facts.ts";
import { baseNameOf } from "../../../../model/run/writes.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import { POLL_MS_MAX } from "../../../play/background/polls.ts";
import { Play } from "../../../play/play.ts";
import { type Checkpoint, changedRows, tablesIn, withCells } from "../../../play/state/checkpoint.ts";
import { CLIENTS, sendOtherKeys } from "../../experiments/requests/other-keys.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { tablesOfKey } from "./aged-key.ts";

/** Sends requests from the state `first`, until `count` have succeeded, or until no more do. */
export async function fillStore(route: JourneyRoute, first: Checkpoint, count: number) {
  const { name, request, target, learnt } = route;
  let [asked, served, isUsedUp] = [0, 0, false];
  const next = async (responses: readonly ReadResponse[]): Promise<number> => {
    const successes = responses.filter(({ reading }) => reading === "success").length;
    [asked, served] = [asked + responses.length, served + successes];
    if (served >= count) return 0;
    // A refusal may be stored under its key too.
    if (isUsedUp && successes === 0) return asked < count ? CLIENTS.atOnce : 0;
    isUsedUp ||= successes < responses.length;
    if (isUsedUp) await putBack(route, () => request.before);
    return isUsedUp ? Math.max(1, successes) : CLIENTS.atOnce;
  };
  const play = new Play(route, sequenceTrial("clean", [name]), first);
  const sent = await sendOtherKeys(route, play, { count: 2 * count, next });
  await target.waits.drain(learnt.quietMs);
  await target.waits.settle(learnt.quietMs, POLL_MS_MAX);
  // An empty balance would hide a second payment, so it is topped up. A paid order must stay paid.
  const { numbers } = route.run.facts.evidence;
  if (isUsedUp) await putBack(route, (site) => (numbers[site]?.isAmount ? request.before : first));
  return sent;
}

/** Gives each cell that the request updates, outside the store of keys, its value from an earlier checkpoint. */
async function putBack(route: JourneyRoute, sourceOf: (site: string) => Checkpoint): Promise<void> {
  const { request, target, learnt } = route;
  const updated = changedRows(request.before, request.settled).filter(
    ({ place, table, before, after }) =>
      before && after && !table.dependency && !tablesOfKey(route).includes(baseNameOf(place)),
  );
  if (updated.length === 0) return;
  await target.waits.drain(learnt.quietMs);
  await target.state.edit((now) =>
    updated.reduce((state, row) => {
      const { place, id, before = {}, after = {} } = row;
      const columns = Object.keys(after).filter((column) => before[column] !== after[column]);
      const rowFor = (column: string) =>
        tablesIn(sourceOf(`${place}.${column}`))
          .get(place)
          ?.rows.get(id) ?? before;
      return withCells(state, row, Object.fromEntries(columns.map((one) => [one, rowFor(one)[one] ?? null])));
    }, now),
  );
}
