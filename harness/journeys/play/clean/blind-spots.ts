/** Finds what the store proxies cannot show about a route. Only clean plays count, because a test may write directly. */

import type { RunningTarget } from "../../../environment/running-target.ts";
import { baseNameOf, isInRedis } from "../../../model/run/writes.ts";
import { UNKNOWN_CATALOGUE } from "../../../store-proxy/catalogue.ts";
import type { PlaySetting } from "../play.ts";
import { type Checkpoint, changedRows, tablesIn } from "../state/checkpoint.ts";

export interface Reading {
  /** When the reading began, by `performance.now()`. */
  readonly at: number;
  readonly checkpoint: Checkpoint;
}

export interface UnseenWrite {
  readonly store: string;
  readonly place: string;
}

/** Lists the places that have changed between the readings of a play, without a statement that could explain it. */
export async function unseenWritesIn(
  { target, tools }: PlaySetting,
  readings: readonly Reading[],
): Promise<readonly UnseenWrite[]> {
  const { seenWrites } = target.gate;
  const [proxy] = tools.stage.running.storeProxies;
  const suspects = readings.flatMap(({ at: since, checkpoint: from }, index) => {
    const to = readings[index + 1]?.checkpoint ?? from;
    // Keys of Redis expire by themselves, and no statement names the large objects of PostgreSQL.
    const rows = changedRows(from, to).filter(
      ({ place, before }) => !(isInRedis({ table: place }) && before?.["expires"]) && place !== "pg_largeobject",
    );
    return [...new Set(rows.map(({ place }) => place))].flatMap((place) => {
      const server = target.servers.get(to.states.findIndex(({ tables }) => tables.has(place)));
      const change = server && { ...server, place, since, to, table: baseNameOf(place) };
      return change && proxy?.serves(change.store) && !seenWrites.names(change) ? change : [];
    });
  });
  if (suspects.length === 0) return [];
  // A reading may show a commit before its result has reached the proxy.
  await target.settle(0);
  const catalogues = await target.catalogues();
  return suspects.flatMap((change) => {
    const { store, place, to, isFurther } = change;
    const catalogue = (!isFurther && catalogues.get(store)) || UNKNOWN_CATALOGUE;
    return seenWrites.mayReach(change, catalogue, [...tablesIn(to).keys()].map(baseNameOf)) ? [] : { store, place };
  });
}

export function unseenInWords({ store, place }: UnseenWrite): string {
  return (
    `${place} changed, but Idemproof saw no statement that writes it, and so cannot hold or fail that write. ` +
    `Let each process connect only to the address in \${${store}}, and start each worker in \`start.beside\`. ` +
    "If it holds no effect, add it to `tables.ignore`"
  );
}

/** Whether the second replica, which has served a request, uses the proxy of the first. An installer may store that address. */
export function sharesOneProxy({ storeProxies: [first, second] }: RunningTarget): boolean {
  return Boolean(first?.logins.size) && second?.logins.size === 0;
}
