/** Updates our model of a key to the value that was read from Redis, and records only the differences as changes. */
import { grouped } from "../../../core/grouped.ts";
import type { Values } from "../changes/change-log.ts";
import { type Entry, Keyspace, OWN } from "./keyspace.ts";
import type { Words } from "./replication.ts";
import { apply } from "./writes.ts";

/**
 * `commands` would write the value into an empty server. `writes` is the number of the service's commands that produced
 * the value.
 */
export function replaceValue(
  keys: Keyspace,
  key: string,
  commands: readonly Words[],
  atMs: number,
  writes: number,
): void {
  const empty = new Keyspace(keys.values, Infinity);
  for (const words of commands) apply(empty, words, atMs);
  const found = empty.find(key);
  if (typeOf(found) !== typeOf(keys.find(key))) keys.delete(key);
  if (found === undefined) return;
  const entry = keys.open(key, found.type);
  keys.expire(entry, found.expiresAt === null ? null : Date.parse(found.expiresAt));
  // Match list items by value, because they have no ids.
  const items = grouped(entry.order, (member) => entry.rows.get(member)?.["value"]);
  const members = [...found.rows].map(([name, values]) => {
    const member = found.type === "list" ? (items.get(values["value"])?.shift() ?? keys.newMember()) : name;
    const cleared = Object.keys(entry.rows.get(member) ?? {}).map((column) => [column, null]);
    keys.write(entry, member, {
      ...Object.fromEntries(cleared),
      ...values,
      ...(found.type === "string" && countOf(entry, values, writes)),
    });
    return member;
  });
  if (found.type === "list") entry.order.splice(0, Infinity, ...members);
  const kept = new Set(members);
  const gone = [...entry.rows.keys()].filter((member) => !kept.has(member));
  // Record no deletes for a stream. The log ignores trimming, so these entries may have been removed long ago.
  if (found.type === "stream") keys.forget(entry, gone);
  else keys.remove(entry, gone);
}

/**
 * Counts the changes of a string value. A bitmap or a document may hold a sum or a list, and without the count a second
 * write would look like a harmless overwrite.
 */
function countOf({ rows }: Entry, { value }: Values, writes: number): Values {
  const before = rows.get(OWN);
  return { changes: String(Number(before?.["changes"] ?? 0) + (before?.["value"] === value ? 0 : writes)) };
}

function typeOf(entry: Entry | undefined): string | undefined {
  return entry?.type === "number" ? "string" : entry?.type;
}
