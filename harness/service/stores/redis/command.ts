/** Describes a Redis command with the same `Statement` type as SQL: the keys that it reads and writes. */
import type { StatementFault } from "../../../model/run/statement-fault.ts";
import { NOTHING, type Statement } from "../../store-proxy/statement.ts";

/** These commands set up a connection, and affect no other request. */
const SETTINGS = new Set(
  "auth client command config echo hello info ping quit readonly readwrite reset select time".split(" "),
);
/** Commands that read the key in their first argument. */
const READS = new Set(
  (
    "exists get getbit getrange hexists hget hgetall hkeys hlen hmget hvals lindex llen lpos lrange mget pttl scard sismember " +
    "smembers smismember strlen substr ttl type watch xlen xrange zcard zcount zrange zrangebyscore zrank zscore expiretime pexpiretime"
  ).split(" "),
);
/**
 * Commands that write the key in their first argument. A command in none of these lists, such as a script, may use any
 * key.
 */
const WRITES = new Set(
  (
    "append decr decrby expire expireat getdel getex getset hdel hincrby hincrbyfloat hmset hset hsetnx incr incrby " +
    "incrbyfloat linsert lpop lpush lpushx lrem lset ltrim persist pexpire pexpireat pfadd psetex rpop rpush rpushx sadd " +
    "set setbit setex setnx setrange spop srem xack xadd xdel xtrim zadd zincrby zpopmax zpopmin zrem zremrangebyrank " +
    "zremrangebyscore del touch unlink mset msetnx rename renamenx copy smove lmove rpoplpush"
  ).split(" "),
);
/** Commands whose arguments are all keys. */
const MANY_KEYS = new Set("del exists mget touch unlink watch".split(" "));
const TWO_KEYS = new Set("rename renamenx copy smove lmove rpoplpush".split(" "));
const SCRIPTS = new Set("eval evalsha eval_ro evalsha_ro fcall fcall_ro".split(" "));
const ANY_KEY = new Set("dbsize flushall flushdb keys scan script function publish".split(" "));
const WAITING = new Set("blpop brpop blmove brpoplpush blmpop bzpopmin bzpopmax bzmpop".split(" "));
/** Matches the write commands that Redis still accepts when it is out of memory. */
const FREES_MEMORY = /^(del|unlink|getdel|touch|persist|p?expire(at)?|[hx]del|[lrsz]pop\w*|[lsz]rem\w*|[lx]trim|xack)$/;
const SUBSCRIPTIONS = /^([ps]?(un)?subscribe|monitor)$/;

export function readCommand(words: readonly string[]): Statement {
  const [first = "", ...rest] = words;
  const name = first.toLowerCase();
  const text = [name, ...rest.map(withoutValues)].join(" ").slice(0, 200).trim();
  const nothing: Statement = { ...NOTHING, text, namesKeys: true };
  if (SETTINGS.has(name) || isSubscription(words)) return nothing;
  const keys = keysOf(name, rest);
  if (READS.has(name)) return { ...nothing, kind: "read", reads: keys };
  const waits = WAITING.has(name) || (name.startsWith("xread") && rest.some((word) => /^block$/i.test(word)));
  const write = { ...nothing, kind: "write", writes: keys, locks: true, touchesAll: !WRITES.has(name) } as const;
  return waits ? { ...write, waitsInStore: true } : write;
}

/**
 * Returns the faults that can be injected into a command. A worker's blocking wait for a job gets none, because it is
 * not a request's write.
 */
export function faultsOf({ kind, text, waitsInStore }: Statement): readonly StatementFault[] {
  if (kind !== "write" || waitsInStore) return [];
  const [name = ""] = text.split(/[ ;]/, 1);
  const needsMemory = name === "multi" || SCRIPTS.has(name) || (WRITES.has(name) && !FREES_MEMORY.test(name));
  return needsMemory ? ["write-refused", "reply-lost"] : ["reply-lost"];
}

/**
 * Whether this is a pub/sub subscription command or `MONITOR`. Redis answers those with messages instead of one reply.
 */
export function isSubscription([name = ""]: readonly string[]): boolean {
  return SUBSCRIPTIONS.test(name.toLowerCase());
}

function keysOf(name: string, rest: readonly string[]): readonly string[] {
  if (SCRIPTS.has(name)) return rest.slice(2, 2 + Number(rest[1] ?? 0));
  if (MANY_KEYS.has(name)) return rest;
  if (name === "mset" || name === "msetnx") return rest.filter((_, index) => index % 2 === 0);
  if (ANY_KEY.has(name)) return [];
  return rest.slice(0, TWO_KEYS.has(name) ? 2 : 1);
}

/**
 * Replaces the ids and values in a command argument with `?`, so that commands from different interleavings can be
 * compared.
 */
function withoutValues(word: string): string {
  // Mask long or binary arguments completely, such as pickled or packed values.
  if (word.length > 60 || /[\p{Cc}\ufffd]/u.test(word)) return "?";
  return word.replace(/[0-9a-f]{8}-[0-9a-f-]{27}|[0-9a-f]{16,}|ip[0-9a-f]{8}-[0-9a-f]{16}|\d+/gi, "?");
}

/** Combines the commands between MULTI and EXEC into one statement, because Redis runs them atomically. */
export function transaction(commands: readonly Statement[]): Statement {
  return {
    text: `multi; ${commands.map(({ text }) => text).join("; ")}; exec`,
    kind: "write",
    reads: commands.flatMap(({ reads }) => reads),
    writes: commands.flatMap(({ writes }) => writes),
    touchesAll: commands.some(({ touchesAll }) => touchesAll),
    locks: true,
    namesKeys: true,
  };
}
