/**
 * Measures the cost of an idempotency key without a baseline. Splits a first request's statements into key handling and
 * the rest:
 *
 * - `begin`: rest, because the order needs its transaction anyway
 * - `insert into idempotency_keys`: key
 * - `insert into orders`: rest
 * - `update idempotency_keys`: key
 * - `commit`: rest
 */
import { median } from "../../../core/median.ts";
import { randomOf } from "../../../core/random.ts";
import { mentions } from "../../../service/store-proxy/held-session.ts";
import type { Costs } from "../../../service/stores/request-costs.ts";
import type { BenchClass } from "../report/bench-class.ts";
import { type KeyPrice, SAMPLES_MIN, type StoreWork } from "../report/bench-report.ts";
import { compare } from "../statistics.ts";
import { formsOf, type KeyPlace, type KeySample, keyPlacesOf, placeNamesOf, type RoleOf } from "./key-places.ts";
import { type TimedStatement, type Transaction, touchesData } from "./statement-log.ts";
import type { Trace } from "./tracer.ts";

/** How many requests are traced. The first one opens connections and fills caches, and is left out. */
export const TRACED = { least: SAMPLES_MIN.p50 + 1, most: 21 };

/** `places` says where the last request stored its key. */
export type Priced = { readonly price: KeyPrice; readonly places: readonly KeyPlace[] } | { readonly reason: string };

type Serves = (one: TimedStatement) => boolean;
type Work = Omit<StoreWork, "micros"> & { readonly micros: number };

export function priceOf(all: readonly KeySample[], roleOf: RoleOf): Priced {
  if (all.length < TRACED.least)
    return { reason: `only ${all.length} new keys and their replays got the expected responses` };
  const split = all.slice(1).map((sample) => {
    const places = keyPlacesOf(sample, roleOf);
    const serves = servesKey(sample.key, places);
    return { places, key: workOf(sample.first, serves, true), rest: workOf(sample.first, serves, false) };
  });
  const [key, rest] = [summaryOf(split.map((one) => one.key)), summaryOf(split.map((one) => one.rest))];
  const places = split.findLast((one) => one.places.length > 0)?.places ?? [];
  if (key.statements === 0 && places.length === 0)
    return { reason: "no statement serves the key. The service may keep it in its memory, in SQLite, or in a file" };
  const namesOf = (isShared: boolean): string[] => placeNamesOf(places.filter((one) => one.isShared === isShared));
  return { price: { requests: split.length, places: namesOf(false), sharedPlaces: namesOf(true), key, rest }, places };
}

/** The cost of one request of each class. `bare` has the traces of requests without a key. */
export function tracedCostsOf(samples: readonly KeySample[], bare: readonly Trace[]): ReadonlyMap<BenchClass, Costs> {
  const traces: readonly (readonly [BenchClass, readonly Trace[]])[] = [
    ["baseline", bare],
    ["first-use", samples.map(({ first }) => first)],
    ["replay", samples.map(({ replay }) => replay)],
  ];
  return new Map(traces.flatMap(([name, all]) => (all.length > 0 ? [[name, costsOf(all)] as const] : [])));
}

/** The cost of one of these requests, in the same units as a database's own counters. */
function costsOf(traces: readonly Trace[]): Costs {
  const works = (ofRedis: boolean) =>
    traces.map((trace) => workOf(trace, ({ statement }) => Boolean(statement.namesKeys), ofRedis));
  const [sql, redis] = [summaryOf(works(false)), summaryOf(works(true))];
  return {
    statements: sql.statements,
    "round-trips": sql.roundTrips + redis.roundTrips,
    commits: sql.commits,
    ...(redis.statements > 0 && { "redis-commands": redis.statements }),
  };
}

/**
 * A read or lock that contains the key counts as key handling in any table. A write counts only in a table of key
 * records.
 */
function servesKey(key: string, places: readonly KeyPlace[]): Serves {
  const forms = formsOf(key);
  const areOwn = (names: readonly string[]): boolean =>
    names.length > 0 && names.every((name) => places.some((one) => one.name === name && !one.isShared));
  return ({ statement: { reads, writes }, identity }) =>
    writes.length > 0 ? areOwn(writes) : areOwn(reads) || mentions(identity, forms);
}

/** Sums the statements that handle the key if `isOfKey` is true, and otherwise all other statements. */
function workOf({ transactions, respondedAt }: Trace, serves: Serves, isOfKey: boolean): Work {
  const statements = transactions.flatMap((transaction) =>
    transaction.filter((one, at) => isInKeyPart(one, transaction, at, serves) === isOfKey),
  );
  const commits = transactions.filter((transaction) => {
    const writes = transaction.filter(({ statement, isEmpty }) => statement.writes.length > 0 && !isEmpty);
    // Does not count Redis commands (`namesKeys`) as commits.
    const isCommitted = transaction.at(-1)?.statement.kind !== "rollback" && !transaction[0].statement.namesKeys;
    return writes.length > 0 && isCommitted && writes.every(serves) === isOfKey;
  });
  return {
    statements: statements.reduce((sum, one) => sum + statementsIn(one), 0),
    roundTrips: statements.filter(({ isRoundTrip }) => isRoundTrip).length,
    commits: commits.length,
    micros: Math.round(waitedMs(statements, respondedAt) * 1000),
  };
}

/** A `begin`, `commit`, or savepoint counts as key handling if all statements that it encloses do. */
function isInKeyPart(one: TimedStatement, transaction: Transaction, at: number, serves: Serves): boolean {
  if (touchesData(one) || one.statement.namesKeys) return serves(one);
  const enclosed = enclosedBy(transaction, at).filter(touchesData);
  return enclosed.length > 0 && enclosed.every(serves);
}

function enclosedBy(transaction: Transaction, at: number): readonly TimedStatement[] {
  const { text = "" } = transaction[at]?.statement ?? {};
  // An empty text only prepares a statement, so it belongs to the next one.
  if (text === "") return transaction.slice(at + 1, at + 2);
  const direction = depthChangeOf(text);
  if (direction === 0) return transaction;
  const inner = direction > 0 ? transaction.slice(at + 1) : transaction.slice(0, at).reverse();
  let depth = direction;
  const end = inner.findIndex(({ statement }) => {
    depth += depthChangeOf(statement.text);
    return depth === 0;
  });
  return end < 0 ? inner : inner.slice(0, end);
}

function depthChangeOf(text: string): number {
  if (text.startsWith("savepoint")) return 1;
  return text.startsWith("release") ? -1 : 0;
}

/** Counts the statements in one message. A client may send several at once, or only prepare one. */
function statementsIn({ statement: { text, namesKeys } }: TimedStatement): number {
  if (namesKeys) return 1;
  return text === "" ? 0 : text.split("; ").length;
}

/**
 * The time spent waiting for statements. Overlaps count once, and statements that end after the response do not count.
 */
function waitedMs(statements: readonly TimedStatement[], respondedAt: number): number {
  let [sum, coveredUntil] = [0, -Infinity];
  for (const { from, until } of statements.toSorted((one, other) => one.from - other.from)) {
    if (until > respondedAt) continue;
    sum += Math.max(0, until - Math.max(from, coveredUntil));
    coveredUntil = Math.max(coveredUntil, until);
  }
  return sum;
}

function summaryOf(works: readonly Work[]): StoreWork {
  const sample = { values: works.map(({ micros }) => micros), blocks: [...works.keys()] };
  const [time] = compare(sample, null, [0.5], { blocks: works.length, random: randomOf(0) });
  if (time === undefined) throw new Error("each quantile has a result");
  return {
    statements: median(works.map(({ statements }) => statements)),
    roundTrips: median(works.map(({ roundTrips }) => roundTrips)),
    commits: median(works.map(({ commits }) => commits)),
    micros: time.absolute,
  };
}
