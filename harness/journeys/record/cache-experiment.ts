/**
 * Finds caches by experiment.
 * A table or Redis key is a cache if emptying it does not change a request's result, and a request refills it.
 */

import { grouped } from "../../core/grouped.ts";
import { differencesBetween, isNumeric, type StateChange } from "../../model/run/state-changes.ts";
import type { TableState } from "../../model/run/store-state.ts";
import { withoutIds } from "../../model/target/operation.ts";
import { sequenceTrial } from "../plans/route-plans.ts";
import { POLL_MS_MAX } from "../play/background/polls.ts";
import { RouteSetting } from "../play/route-setting.ts";
import { type Checkpoint, tablesIn } from "../play/state/checkpoint.ts";
import type { ProbeSetting } from "./identity/probe.ts";
import type { JourneyRequest } from "./journey-requests.ts";

const PLACES_MAX = 12;
/** How many later requests are also replayed with the suspected cache emptied. */
const LATER_MAX = 3;
/** A cache is often filled after the response. */
const LATE_MS = 40;
const LONG_AGO = "2001-01-01T00:00:00.000Z";

type Result = "filled" | "unchanged" | "changed";

/**
 * Returns the caches among the expiring Redis keys and the tables into which a GET inserts.
 * `others` are known not to be caches.
 */
export async function cachesIn(
  probed: ProbeSetting,
  all: readonly JourneyRequest[],
  others: readonly string[],
): Promise<readonly string[]> {
  const usable = all.filter(({ answer, outcome }) => answer !== "untested" && outcome?.kind === "responded");
  const fillings = usable.flatMap((one) =>
    one.changes.flatMap(({ kind, place, expires }) => {
      const mayFillCache = kind === "insert" && (expires || one.request.method === "GET");
      return mayFillCache && !others.includes(place) ? { place, one } : [];
    }),
  );
  const caches: string[] = [];
  for (const [place, [{ one: filler }]] of [...grouped(fillings, ({ place }) => place)].slice(0, PLACES_MAX)) {
    const later = usable.slice(usable.indexOf(filler) + 1).slice(0, LATER_MAX);
    const results: Result[] = [];
    for (const one of [filler, ...later]) {
      const setting = new RouteSetting(probed, one, one === filler ? one.settled : one.before);
      if (results.includes("changed")) break;
      const result = await playWithout(setting, place, 0);
      // A background job may have run in only one of the two replays, so try again and wait for polling.
      const mayBeEarly = result === "changed" && probed.target.polls.size > 0;
      results.push(mayBeEarly ? await playWithout(setting, place, POLL_MS_MAX) : result);
    }
    if (results.includes("filled") && !results.includes("changed")) caches.push(place);
  }
  return caches;
}

async function playWithout(setting: RouteSetting, place: string, pollMs: number): Promise<Result> {
  const { name, target, requests, checkpoints, plays } = setting;
  checkpoints.set(place, without(plays.checkpointOf(undefined), place));
  const playFrom = async (story: { story?: string }) => {
    const play = await plays.begin(sequenceTrial("clean", [name], story));
    const [response] = await play.send([name], 0);
    await target.waits.settle(LATE_MS, pollMs);
    const [end, [outcome]] = [await target.state.checkpoint(), play.outcomes];
    const body = outcome?.kind === "responded" ? withoutIds(outcome.body.text) : "";
    return { base: play.base, end, status: response?.status, body, changes: target.state.changes(play.base, end) };
  };
  const [usual, emptied] = [await playFrom({}), await playFrom({ story: place })];
  const isSteady = usual.body === withoutIds(requests.main.response.body.text);
  const hasSameResponse = usual.status === emptied.status && (!isSteady || usual.body === emptied.body);
  const hasSameEffects = differencesBetween(emptied.changes, usual.changes, target.noise.varying).every(
    (one) => one.change.place === place || (one.side === "other" && one.actual?.startsWith("[")),
  );
  // An emptied counter restarts with another number, whereas a cache is refilled with its old value.
  const hasOtherNumber = target.state
    .changes(usual.end, emptied.end)
    .some((one) => one.place === place && Object.values(one.was ?? {}).some(isNumeric));
  const isRemoved = !tablesIn(emptied.base).get(place)?.rows.size;
  const endsAlike = hasSameResponse && hasSameEffects && !hasOtherNumber;
  if (!isRemoved || !endsAlike) return "changed";
  const fills = (changes: readonly StateChange[]) =>
    changes.some((one) => one.place === place && one.kind === "insert");
  return fills(emptied.changes) && !fills(usual.changes) ? "filled" : "unchanged";
}

function without({ atMs, states }: Checkpoint, place: string): Checkpoint {
  const emptied = (table: TableState): TableState => {
    // Remove a Redis key by setting its expiry in the past.
    const expired = [...table.rows].flatMap(([id, row]) =>
      row["expires"] && row["key"] ? [[id, { ...row, expires: LONG_AGO }] as const] : [],
    );
    return { ...table, rows: new Map(expired) };
  };
  const edited = states.map((state) => {
    const table = state.tables.get(place);
    return table ? { ...state, tables: new Map(state.tables).set(place, emptied(table)) } : state;
  });
  return { atMs, states: edited };
}
