/**
 * Asks Redis which keys a command writes, and reads their current values. So it works for commands that Idemproof does
 * not know.
 */
import type { RedisConnection } from "./connection.ts";
import { type KeyValues, readValues } from "./key-values.ts";
import type { Words } from "./replication.ts";

type FlaggedKey = readonly [key: Buffer, flags: readonly string[]];

/** Returns null if the keys cannot be read, for example because a fault has stopped Redis. */
export async function readWritten(
  connection: RedisConnection,
  database: number,
  command: Words,
): Promise<KeyValues | null> {
  try {
    const keys = await keysOf(connection, command);
    // For these commands, Redis reports the keys but not the destination database.
    if (/^move$/i.test(command[0] ?? "") || (/^copy$/i.test(command[0] ?? "") && command.length > 4)) return null;
    // Give up on a key name that is not valid UTF-8, because decoding has corrupted it.
    if (keys.length === 0 || keys.some((key) => key.includes("\uFFFD"))) return null;
    return await readValues(connection, database, keys);
  } catch {
    return null;
  }
}

async function keysOf(connection: RedisConnection, command: Words): Promise<Words> {
  const flagged = await connection.ask<FlaggedKey[]>("COMMAND", "GETKEYSANDFLAGS", ...command).catch(() => null);
  // Redis 6 has no flags, so use all keys. A key that the command only reads shows no change.
  if (flagged === null) return (await connection.ask<Buffer[]>("COMMAND", "GETKEYS", ...command)).map(String);
  return flagged.flatMap(([key, flags]) => (flags.includes("RO") ? [] : String(key)));
}
