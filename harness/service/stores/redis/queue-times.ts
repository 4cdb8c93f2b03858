/**
 * Backdates the timers of Redis job queues, to simulate elapsed time. They need separate code, because queue keys are
 * not represented as rows.
 */
import type { Command, SavedKey } from "./saved-key.ts";

/**
 * The possible time units of a sorted set score: seconds, milliseconds, or Bull's milliseconds with a 12-bit counter
 * appended.
 */
const UNITS_PER_MS = [0.001, 1, 4096];
/** A score further from now than this is not the time of a lease or a retry. */
const NEAR_MS = 25 * 3_600_000;
/** The longest time that a job is assumed to wait. */
const FAR_MS = 400 * 24 * 3_600_000;
/** The limit for each consumer group of a stream, because a script blocks the server. */
const PENDING_MAX = 10_000;

/** The time before which Celery does not run a message, such as a retry. */
const ETA = /(?<="eta": ?")\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d/;

/** Returns when the first job of a sorted set is due, or 0 if the scores are not recognised as times. */
export function firstDueMs({ content: { type, items } }: SavedKey): number {
  const scores = type === "zset" ? items.filter((_, at) => at % 2 === 1).map(Number) : [0];
  const msOf = (score: number) =>
    UNITS_PER_MS.map((unit) => score / unit).find((ms) => Math.abs(ms - Date.now()) < FAR_MS);
  return scores.reduce((first, score) => Math.min(first, msOf(score) ?? 0), Infinity);
}

/** The commands that move the timestamps in a sorted set, or in the messages that workers hold, back by `ms`. */
export function ageingOf({ name, part, content: { type, items } }: SavedKey, ms: number): readonly Command[] {
  if (ms === 0 || part !== null) return [];
  if (type === "hash") return agedMessages(name, items.map(String), ms);
  if (type !== "zset") return [];
  return items.flatMap((score, at) => {
    const unit = UNITS_PER_MS.find((one) => Math.abs(Number(score) / one - Date.now()) < NEAR_MS);
    return at % 2 === 0 || unit === undefined ? [] : [["zincrby", name, String(-ms * unit), String(items[at - 1])]];
  });
}

function agedMessages(name: string, items: readonly string[], ms: number): readonly Command[] {
  const earlier = (time: string): string =>
    new Date(Date.parse(`${time}Z`) - ms).toJSON()?.slice(0, time.length) ?? time;
  return items.flatMap((message, at) =>
    at % 2 === 1 && ETA.test(message) ? [["hset", name, String(items[at - 1]), message.replace(ETA, earlier)]] : [],
  );
}

/**
 * A Lua script that adds `ARGV[3]` ms to the idle time of each pending entry of stream `ARGV[2]` in database `ARGV[1]`.
 * XAUTOCLAIM and XCLAIM use the idle time to reassign entries.
 */
export const AGE_PENDING = `
  redis.call('select', ARGV[1])
  if redis.call('type', ARGV[2]).ok ~= 'stream' then return end
  for _, group in ipairs(redis.call('xinfo', 'groups', ARGV[2])) do
    for _, entry in ipairs(redis.call('xpending', ARGV[2], group[2], '-', '+', ${PENDING_MAX})) do
      local id, consumer, idle, deliveries = unpack(entry)
      redis.call('xclaim', ARGV[2], group[2], consumer, 0, id, 'idle', idle + ARGV[3], 'retrycount', deliveries, 'justid')
    end
  end`;
