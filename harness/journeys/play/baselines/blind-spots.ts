/**
 * Finds writes and calls of a route that bypass Idemproof's database proxies and mocks. It looks only at baseline runs,
 * and not at the recording, because the user's test may itself write directly to the database.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { onceFor } from "../../../core/once-for.ts";
import { sendOnce } from "../../../http/burst/send-once.ts";
import { baseNameOf, isInRedis } from "../../../model/run/writes.ts";
import { isSecretHeader } from "../../../model/text/secret-names.ts";
import type { UnmockedCall } from "../../../service/hooks/unmocked-calls.ts";
import type { RunningTarget } from "../../../service/running-target.ts";
import { UNKNOWN_CATALOGUE } from "../../../service/store-proxy/catalogue.ts";
import type { UnseenWrite } from "../learnt.ts";
import type { PlaySetting } from "../play.ts";
import type { RestorableTarget } from "../service/restorable-target.ts";
import { type Checkpoint, changedRows, tablesIn } from "../state/checkpoint.ts";

export interface Reading {
  /** When this snapshot of the stores began, as a `performance.now()` value. */
  readonly at: number;
  readonly checkpoint: Checkpoint;
}

/** The calls of a play that reached neither a mock nor a replica, and for how long they were watched. */
interface Unmocked {
  readonly calls: readonly UnmockedCall[];
  readonly ms: number;
}

const NO_ROUTE = "/no/such/route";
const NO_ROUTE_TIMEOUT_MS = 2_000;

/** Each database's catalogue of views and triggers. The result is empty if the database user may not read it. */
const cataloguesOf = onceFor(({ locks }: RestorableTarget) => locks.catalogues().catch(() => new Map<string, never>()));

/** Lists the tables that changed during a play, although the proxies saw no statement that could have changed them. */
export async function unseenWritesIn(
  { target, service }: PlaySetting,
  readings: readonly Reading[],
): Promise<readonly UnseenWrite[]> {
  const { seenWrites } = target.gate;
  const [proxy] = service.running.storeProxies;
  const suspects = readings.flatMap(({ at: since, checkpoint: from }, index) => {
    const to = readings[index + 1]?.checkpoint ?? from;
    // Skip Redis keys that have an expiry, and PostgreSQL's large objects. Both change without a statement naming them.
    const rows = changedRows(from, to).filter(
      ({ place, before }) => !(isInRedis({ table: place }) && before?.["expires"]) && place !== "pg_largeobject",
    );
    return [...new Set(rows.map(({ place }) => place))].flatMap((place) => {
      const server = target.stores.servers.get(to.states.findIndex(({ tables }) => tables.has(place)));
      const change = server && { ...server, place, since, to, table: baseNameOf(place) };
      return change && proxy?.serves(change.store) && !seenWrites.names(change) ? change : [];
    });
  });
  if (suspects.length === 0) return [];
  // Wait for open statements, because a commit may be visible before its result has reached the proxy.
  await target.waits.settle(0);
  const catalogues = await cataloguesOf(target);
  return suspects.flatMap((change) => {
    const { store, place, to, isFurther } = change;
    const catalogue = (!isFurther && catalogues.get(store)) || UNKNOWN_CATALOGUE;
    return seenWrites.mayReach(change, catalogue, [...tablesIn(to).keys()].map(baseNameOf)) ? [] : { store, place };
  });
}

/**
 * Returns the writes that bypassed the proxies in two runs of a request. If the first two runs disagree, a third one
 * decides. A single run can mislead: a scheduled task of the database may write during it by chance, or a fast worker
 * may write before we first read the tables.
 */
export async function confirmedWrites(
  first: readonly UnseenWrite[],
  second: readonly UnseenWrite[],
  thirdPlay: () => Promise<readonly UnseenWrite[]>,
): Promise<readonly UnseenWrite[]> {
  const isIn = (writes: readonly UnseenWrite[], { place }: UnseenWrite) => writes.some((one) => one.place === place);
  const inBoth = first.filter((one) => isIn(second, one));
  const inOne = [...first, ...second].filter((one) => !isIn(inBoth, one));
  if (inOne.length === 0) return inBoth;
  return [...inBoth, ...(await thirdPlay()).filter((one) => isIn(inOne, one))];
}

/**
 * Lists the calls of the route's own work to servers that are no mocks. A request to an unknown path shows the other
 * calls: those of a proxy in front of the service's workers, of telemetry, and of timers.
 */
export async function callsWithoutMock(
  { service, target, requests }: PlaySetting,
  plays: readonly Unmocked[],
): Promise<readonly UnmockedCall[]> {
  const [{ request }, [url]] = [requests.main, service.running.urls];
  if (plays.some(({ calls }) => calls.length === 0) || url === undefined) return [];
  const path = request.path.replace(/\/?(\?.*)?$/, NO_ROUTE);
  const headers = Object.fromEntries(Object.entries(request.headers).filter(([name]) => isSecretHeader(name)));
  const options = { timeoutMs: NO_ROUTE_TIMEOUT_MS, signal: service.signal };
  using others = await service.running.unmockedCalls?.watch();
  const own = () => ownCalls(plays, others?.list() ?? [], request.method);
  await target.gate.asking(() => sendOnce(url, { method: "GET", path, headers, body: "" }, options));
  // Wait as long as all plays together, so that a timer which fired in each of them fires again.
  const ms = plays.reduce((sum, one) => sum + one.ms, 0);
  if (own().length > 0) await sleep(ms, undefined, { signal: service.signal });
  return own();
}

/** Takes the `others` from the calls of each play. The result is empty unless each play keeps some. */
export function ownCalls(
  plays: readonly Pick<Unmocked, "calls">[],
  others: readonly UnmockedCall[],
  method: string,
): readonly UnmockedCall[] {
  const plain = (route: string): string => route.replace(NO_ROUTE, "").replace(/\/$/, "");
  // A proxy forwards the route's own request with the route's method.
  const forwarded = others.flatMap(({ route }) => (route.includes(NO_ROUTE) ? route.replace(/^GET/, method) : []));
  const usual = [...forwarded, ...others.map(({ route }) => route).filter((one) => !forwarded.includes(one))];
  const rests = plays.map(({ calls }) => {
    const rest = [...calls];
    for (const route of usual) {
      const at = rest.findIndex((one) => plain(one.route) === plain(route));
      if (at >= 0) rest.splice(at, 1);
    }
    return rest;
  });
  return rests.some((rest) => rest.length === 0) ? [] : rests.flat();
}

export function unseenInWords({ store, place }: UnseenWrite): string {
  return (
    `${place} changed, but Idemproof saw no statement that writes it, and so cannot hold or fail that write. ` +
    `Let each process connect only to the address in \${${store}}, and start each worker in \`start.beside\`. ` +
    "If it holds no effect, add it to `tables.ignore`"
  );
}

/**
 * Whether the second replica connects through the database proxy of the first. This happens when an installer has saved
 * the address of the first proxy in a configuration that both replicas read.
 */
export function sharesOneProxy({ storeProxies: [first, second] }: RunningTarget): boolean {
  return Boolean(first?.logins.size) && second?.logins.size === 0;
}
