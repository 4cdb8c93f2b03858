/**
 * Applies the common commands of the replication stream to the keys. For all other commands, `commit-builder.ts` reads
 * the new values, so a new command needs no entry here. Reading alone would miss a short lock, or a job that a waiting
 * worker takes at once.
 */
import { columnOf, type Entry, isNumber, type Keyspace, OWN } from "./keyspace.ts";
import type { Words } from "./replication.ts";

/** Applies one Redis command to our model of the keys. `atMs` is the time at which the command arrived. */
type Write = (keys: Keyspace, key: string, words: Words, atMs: number) => void;

const nothing: Write = () => undefined;

const WRITES: Readonly<Record<string, Write>> = {
  "ping replconf script function publish spublish xgroup xack xclaim xsetid xtrim": nothing,
  "set setnx getset": set,
  setex: (keys, key, [seconds = "", value = ""], atMs) => set(keys, key, [value, "ex", seconds], atMs),
  psetex: (keys, key, [ms = "", value = ""], atMs) => set(keys, key, [value, "px", ms], atMs),
  "mset msetnx": (keys, key, words, atMs) => {
    for (const [name, value] of pairsOf([key, ...words])) set(keys, name, [value], atMs);
  },
  incr: (keys, key) => add(keys, key, 1n),
  decr: (keys, key) => add(keys, key, -1n),
  incrby: (keys, key, [step = "0"]) => add(keys, key, BigInt(step)),
  decrby: (keys, key, [step = "0"]) => add(keys, key, -BigInt(step)),
  append(keys, key, [text = ""]) {
    const entry = keys.open(key, "string");
    keys.write(entry, OWN, { value: `${textOf(entry, OWN) ?? ""}${text}` });
  },
  "del unlink getdel": (keys, key, others) => {
    for (const one of [key, ...others]) keys.delete(one);
  },
  "flushdb flushall": (keys) => {
    for (const key of keys.keys()) keys.delete(key);
  },
  "rename renamenx": rename,
  persist: (keys, key) => expire(keys, key, null),
  expire: (keys, key, [time], atMs) => expire(keys, key, expiryOf("ex", time, atMs)),
  pexpire: (keys, key, [time], atMs) => expire(keys, key, expiryOf("px", time, atMs)),
  expireat: (keys, key, [time], atMs) => expire(keys, key, expiryOf("exat", time, atMs)),
  pexpireat: (keys, key, [time], atMs) => expire(keys, key, expiryOf("pxat", time, atMs)),
  "hset hmset hsetnx": (keys, key, words) => setFields(keys, key, pairsOf(words)),
  hincrby(keys, key, [field = "", step = "0"]) {
    const entry = keys.open(key, "hash");
    const old = keys.patterns.isData(field) ? textOf(entry, field) : entry.rows.get(OWN)?.[columnOf(field)];
    setFields(keys, key, [[field, sumOf(old, BigInt(step))]]);
  },
  hdel: ofEntry((keys, entry, fields) => {
    const named = fields.filter((field) => !keys.patterns.isData(field)).map((field) => [columnOf(field), null]);
    if (named.length > 0) keys.write(entry, OWN, Object.fromEntries(named));
    keys.remove(entry, fields);
  }),
  "lpush lpushx": (keys, key, values) => push(keys, key, "left", values),
  "rpush rpushx": (keys, key, values) => push(keys, key, "right", values),
  linsert: (keys, key, [, , value = ""]) => push(keys, key, "right", [value]),
  lpop: ofEntry((keys, entry, [count = "1"]) => keys.remove(entry, entry.order.splice(0, Number(count)))),
  rpop: ofEntry((keys, entry, [count = "1"]) => keys.remove(entry, entry.order.splice(-Number(count)))),
  rpoplpush: (keys, key, [to = ""]) => move(keys, key, [to, "right", "left"]),
  lmove: move,
  lset: ofEntry((keys, entry, [index, value = ""]) => {
    const member = entry.order.at(Number(index));
    if (member !== undefined) keys.write(entry, member, { value });
  }),
  lrem: ofEntry((keys, entry, [count, value]) => {
    const equal = entry.order.filter((member) => textOf(entry, member) === value);
    keys.remove(entry, Number(count) > 0 ? equal.slice(0, Number(count)) : equal.slice(Number(count)));
  }),
  ltrim: ofEntry((keys, entry, range) => {
    const kept = new Set(between(entry.order, range));
    const cut = entry.order.filter((member) => !kept.has(member));
    keys.forget(entry, cut);
  }),
  sadd(keys, key, members) {
    for (const value of members) keys.write(keys.open(key, "set"), spaced(value), { value });
  },
  "srem zrem xdel": ofEntry((keys, entry, members) => keys.remove(entry, members.map(spaced))),
  smove(keys, key, [to = "", value = ""]) {
    const entry = keys.find(key);
    if (entry !== undefined) keys.remove(entry, [spaced(value)]);
    keys.write(keys.open(to, "set"), spaced(value), { value });
  },
  zadd,
  zincrby: (keys, key, words, atMs) => zadd(keys, key, ["incr", ...words], atMs),
  zpopmin: ofEntry((keys, entry, [count = "1"]) => keys.remove(entry, ranked(entry).slice(0, Number(count)))),
  zpopmax: ofEntry((keys, entry, [count = "1"]) => keys.remove(entry, ranked(entry).slice(-Number(count)))),
  zremrangebyrank: ofEntry((keys, entry, range) => keys.forget(entry, between(ranked(entry), range))),
  zremrangebyscore: ofEntry((keys, entry, bounds) => {
    const [least = 0, most = 0] = bounds.map((bound) => Number(bound.replace("(", "").replace(/inf$/i, "Infinity")));
    const old = [...entry.rows.keys()].filter((one) => scoreOf(entry, one) >= least && scoreOf(entry, one) <= most);
    keys.forget(entry, old);
  }),
  xadd(keys, key, words) {
    // Find the entry's id after the options. Skip the argument of MINID, which also looks like an id.
    const at = words.findIndex(
      (word, index) => /^\d+-\d+$/.test(word) && !/^(minid|[=~])$/i.test(words[index - 1] ?? ""),
    );
    const fields = pairsOf(words.slice(at + 1)).map(([field, value]) => [
      keys.patterns.isData(field) ? "value" : columnOf(field),
      value,
    ]);
    keys.write(keys.open(key, "stream"), spaced(words[at] ?? ""), Object.fromEntries(fields));
  },
};

const BY_NAME = new Map(
  Object.entries(WRITES).flatMap(([names, write]) => names.split(" ").map((name) => [name, write] as const)),
);

export function canApply([name = ""]: Words): boolean {
  return BY_NAME.has(name.toLowerCase());
}

export function apply(keys: Keyspace, [name = "", key = "", ...words]: Words, atMs: number): void {
  BY_NAME.get(name.toLowerCase())?.(keys, key, words, atMs);
}

/** Whether the command writes more than one key. Valid only for commands that `canApply` accepts. */
export function hasFurtherKeys([name = "", ...words]: Words): boolean {
  return words.length > 1 && /^(mset|del|unlink|rename|rpoplpush|[ls]move)/i.test(name);
}

/** Wraps a command that has no effect on an unknown key. */
function ofEntry(write: (keys: Keyspace, entry: Entry, words: Words) => void): Write {
  return (keys, key, words) => {
    const entry = keys.find(key);
    if (entry !== undefined) write(keys, entry, words);
  };
}

function set(keys: Keyspace, key: string, [value = "", ...rest]: Words, atMs: number): void {
  const options = rest.map((word) => word.toLowerCase());
  const entry = keys.open(key, isNumber(value) ? "number" : "string");
  const at = options.findIndex((option) => /^[ep]x(at)?$/.test(option));
  if (!options.includes("keepttl")) keys.expire(entry, at < 0 ? null : expiryOf(options[at], options[at + 1], atMs));
  keys.write(entry, OWN, { value });
}

function expiryOf(unit = "", time = "", atMs = 0): number {
  return Number(time) * (unit.startsWith("e") ? 1000 : 1) + (unit.endsWith("at") ? 0 : atMs);
}

function expire(keys: Keyspace, key: string, atMs: number | null): void {
  const entry = keys.find(key);
  if (entry === undefined) return;
  keys.expire(entry, atMs);
  if (entry.rows.has(OWN)) keys.write(entry, OWN, {});
}

function add(keys: Keyspace, key: string, step: bigint): void {
  const entry = keys.open(key, "number");
  keys.write(entry, OWN, { value: sumOf(textOf(entry, OWN), step) });
}

function sumOf(old: string | null | undefined, step: bigint): string {
  return String(BigInt(old && /^-?\d+$/.test(old) ? old : 0) + step);
}

function rename(keys: Keyspace, key: string, [to = ""]: Words): void {
  const entry = keys.find(key);
  if (entry === undefined) return;
  const [rows, order] = [[...entry.rows], [...entry.order]];
  keys.delete(key);
  keys.delete(to);
  const renamed = keys.open(to, entry.type);
  keys.expire(renamed, entry.expiresAt === null ? null : Date.parse(entry.expiresAt));
  for (const member of order) renamed.order.push(member);
  for (const [member, values] of rows) keys.write(renamed, member, values);
}

function setFields(keys: Keyspace, key: string, fields: readonly (readonly [string, string])[]): void {
  const names = fields.map(([field]) => field);
  const entry = keys.open(key, "hash", names);
  const named = fields.flatMap(([field, value]) => (keys.patterns.isData(field) ? [] : [[columnOf(field), value]]));
  if (named.length > 0) keys.write(entry, OWN, Object.fromEntries(named));
  for (const [field, value] of fields) if (keys.patterns.isData(field)) keys.write(entry, field, { value });
}

function push(keys: Keyspace, key: string, side: string, values: Words): void {
  const entry = keys.open(key, "list");
  for (const value of values) {
    const member = keys.newMember();
    if (side.toLowerCase() === "left") entry.order.unshift(member);
    else entry.order.push(member);
    keys.write(entry, member, { value });
  }
}

function move(keys: Keyspace, key: string, [to = "", from = "", side = ""]: Words): void {
  const entry = keys.find(key);
  const member = from.toLowerCase() === "left" ? entry?.order.shift() : entry?.order.pop();
  if (entry === undefined || member === undefined) return;
  const value = textOf(entry, member) ?? "";
  keys.remove(entry, [member]);
  push(keys, to, side, [value]);
}

function zadd(keys: Keyspace, key: string, words: Words, _atMs: number): void {
  const first = words.findIndex((word) => !/^(nx|xx|gt|lt|ch|incr)$/i.test(word));
  const options = words.slice(0, first).map((word) => word.toLowerCase());
  const entry = keys.open(key, "zset");
  for (const [given, value] of pairsOf(words.slice(first))) {
    const member = spaced(value);
    if (options.includes(entry.rows.has(member) ? "nx" : "xx")) continue;
    const score = options.includes("incr") ? String(scoreOf(entry, member) + Number(given)) : given;
    keys.write(entry, member, { value, score });
  }
}

function scoreOf(entry: Entry, member: string): number {
  return Number(entry.rows.get(member)?.["score"] ?? 0);
}

function ranked(entry: Entry): readonly string[] {
  return [...entry.rows.keys()].sort(
    (one, other) => scoreOf(entry, one) - scoreOf(entry, other) || (one < other ? -1 : 1),
  );
}

/** Both ends are inclusive. A negative index counts from the end. */
function between(members: readonly string[], [start, stop]: Words): readonly string[] {
  return members.slice(Number(start), Number(stop) + 1 || undefined);
}

function textOf(entry: Entry, member: string): string | null {
  return entry.rows.get(member)?.["value"] ?? null;
}

/** Adds a space, so that an empty member differs from `OWN`. */
function spaced(member: string): string {
  return ` ${member}`;
}

function pairsOf(words: Words): (readonly [string, string])[] {
  return words.flatMap((word, index) => (index % 2 === 0 ? [[word, words[index + 1] ?? ""] as const] : []));
}
