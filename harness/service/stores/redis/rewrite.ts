/** Changes the value of a string, or fields of a hash, on the run's own server. The key keeps its TTL. */
import type { StoredRow } from "../changes/change-log.ts";
import { RedisConnection } from "./connection.ts";

/**
 * Replaces a value only if it equals the logged text. So a binary value, whose logged text differs, stays unchanged.
 */
const REPLACE = `
  local key, field, old, new = KEYS[1], ARGV[1], ARGV[2], ARGV[3]
  local kind = redis.call('type', key).ok
  if kind == 'string' and redis.call('get', key) == old then redis.call('set', key, new, 'keepttl') end
  if kind == 'hash' and redis.call('hget', key, field) == old then redis.call('hset', key, field, new) end`;

export async function rewriteKey(
  url: string,
  database: number,
  { values }: StoredRow,
  cells: Readonly<Record<string, string>>,
): Promise<void> {
  using connection = await RedisConnection.open(url);
  await connection.ask("SELECT", String(database));
  for (const [column, text] of Object.entries(cells)) {
    const field = column === "_expires_at" ? "expires_at" : column;
    await connection.ask("EVAL", REPLACE, "1", values["key"] ?? "", field, values[column] ?? "", text);
  }
}
