/** Finds the store of each write. A transaction can hold only the writes of one database. */
import type { PlainWrite } from "../../../../model/run/plain-write.ts";
import type { Tally } from "../../../../model/run/tally.ts";
import { isFile, isPattern } from "../../../../model/run/writes.ts";
import type { Incident } from "../incident.ts";
import { tableOf, writesOf } from "../statements.ts";
import { talliesOf } from "../tallies.ts";

const REDIS = "Redis";
const FILE = "a file";
const DATABASE = "the database";

/** Names the store that holds `site`, which is a table, a column, or a pattern of Redis keys or files. */
export function storeOf(incident: Incident, site: string): string {
  if (isPattern(site)) return isFile(site) ? FILE : REDIS;
  const names = site.split(/[./]/);
  const write = writesOf(incident).find((one) => names.includes(tableOf(one)?.split(".").at(-1) ?? ""));
  return write === undefined ? DATABASE : storeOfWrite(incident, write);
}

/**
 * Whether one transaction can write all these tables or columns (`sites`). Ignores those without an observed write,
 * whose database is unknown.
 */
export function areInOneDatabase(incident: Incident, sites: readonly string[]): boolean {
  const known = sites.map((site) => storeOf(incident, site)).filter((store) => store !== DATABASE);
  return !sites.some(isPattern) && new Set(known).size <= 1;
}

/** The tables and columns that the operation wrote too often or not at all. */
export function wrongSitesOf({ history, last }: Incident): readonly string[] {
  return sitesOf(talliesOf(history, last).filter(({ isProof, least, most }) => isProof && (least > 1 || most === 0)));
}

/** The first wrong table or column that cannot share a transaction with the main write. */
export function siteOutside(incident: Incident): string | undefined {
  const tallies = talliesOf(incident.history, incident.last);
  const effect = writesOf(incident).find(({ isEffect }) => isEffect);
  const main = [...sitesOf(tallies.filter(({ isMain }) => isMain)), ...(effect ? [tableOf(effect) ?? ""] : [])];
  const beside = main.filter((site) => !isPattern(site));
  return wrongSitesOf(incident).find((site) => !areInOneDatabase(incident, [site, ...beside]));
}

/** Returns advice on making a write to `site` idempotent without a shared transaction. */
export function ownGuardOf(incident: Incident, site: string): string {
  const store = storeOf(incident, site);
  if (store === REDIS) return "Let the script that writes to Redis also check and set a mark of the operation.";
  if (store === FILE)
    return "Derive the name of the file or the offset in it from the operation, so that a repeat overwrites the first write.";
  return `Give the write to ${store} a unique id that is derived from the operation.`;
}

/**
 * Advice on what must change before one transaction can hold the key and the effect. Undefined if no change is known to
 * be needed.
 */
export function keyMoveOf(incident: Incident): { readonly text: string; readonly first?: string } | undefined {
  const writes = writesOf(incident);
  const effect = writes.find(({ isEffect }) => isEffect);
  const [keys, ...others] = writes.filter(({ hasKey }) => hasKey).map((one) => storeOfWrite(incident, one));
  if (effect === undefined || keys === undefined) return undefined;
  const store = storeOfWrite(incident, effect);
  if ([keys, ...others].includes(store))
    return store === REDIS ? { text: "In Redis, one script takes the place of the transaction." } : undefined;
  return {
    first: `move the key to ${store}`,
    text: `The key is in ${keys} and the effect in ${store}, and no transaction spans both. So first keep the key in ${store}.`,
  };
}

function sitesOf(tallies: readonly Tally[]): readonly string[] {
  return tallies.flatMap(({ source, site }) => (source === "table" ? site : []));
}

/** `write.database` is absent if the request uses only one store, which is then inferred. */
function storeOfWrite({ history, last }: Incident, write: PlainWrite): string {
  if (write.database !== undefined) return write.database.startsWith("redis") ? REDIS : write.database;
  const sites = sitesOf(talliesOf(history, last));
  const isOnlyRedis = sites.length > 0 && sites.every((site) => isPattern(site) && !isFile(site));
  return isOnlyRedis && tableOf(write) === null ? REDIS : DATABASE;
}
