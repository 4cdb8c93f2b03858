/**
 * Finds where a service stores a key, from a first use and its replay: the first use writes the key there, and the
 * replay reads it. If the service stores only an unknown hash, the place is the first newly written one that the replay
 * accesses.
 */

import { leavesIn } from "../../../http/samples/sample.ts";
import { isRecordTable, senseOfTable } from "../../../model/run/usual-names.ts";
import { namesOfKey } from "../../../model/target/key-forms.ts";
import { mentions } from "../../../service/store-proxy/held-session.ts";
import type { TimedStatement } from "./statement-log.ts";
import type { Trace } from "./tracer.ts";

/** A shorter text could match other values by chance. */
const CHARACTERS_MIN = 4;
const ADDS_RECORD = /\b(insert|merge|replace)\b|^(set|hset|hmset|eval|fcall|multi)/;

/** The traces of a request with a new key, and of its retry. */
export interface KeySample {
  readonly first: Trace;
  readonly replay: Trace;
  readonly key: string;
  /** The values in the request body, except the key. */
  readonly payload: readonly string[];
}

/** Says whether a table holds key records or effects, according to the target file or a recording. */
export type RoleOf = (table: string) => "record" | "effect" | undefined;

/** A table or a Redis key in which the service stores an idempotency key. */
export interface KeyPlace {
  readonly name: string;
  /** The name of a database of this run, or the URL of another one. */
  readonly database: string;
  readonly isTable: boolean;
  /** True if the row is also the effect, such as an order with a column for the key. */
  readonly isShared: boolean;
}

export function keyPlacesOf(sample: KeySample, roleOf: RoleOf): readonly KeyPlace[] {
  const forms = formsOf(sample.key);
  const writes = sample.first.transactions
    .flat()
    .flatMap((one) => one.statement.writes.map((name) => ({ name, by: one })))
    .filter(({ name, by }) => by.statement.namesKeys || senseOfTable(name) !== "log");
  const looked = sample.replay.transactions
    .flat()
    .flatMap(({ statement }) => [...statement.reads, ...statement.writes]);
  const isRecord = (name: string): boolean => roleOf(name) === "record" || senseOfTable(name) === "keys";
  const withKey = writes.filter(({ name, by }) => {
    if (by.statement.namesKeys) return mentions(name, forms);
    const signs = [mentions(by.identity, forms), looked.includes(name), isRecord(name)];
    return signs.filter(Boolean).length >= 2;
  });
  const added = writes.filter(({ by }) => ADDS_RECORD.test(by.statement.text));
  const firstLooked = looked.flatMap((place) => added.find(({ name }) => name === place) ?? []).slice(0, 1);
  const isShared = (name: string, by: TimedStatement): boolean => {
    if (by.statement.namesKeys || isRecord(name)) return false;
    if (roleOf(name) === "effect" || writes.every((one) => one.name === name)) return true;
    return !isRecordTable(name) && mentions(by.identity, longEnough(sample.payload));
  };
  const places = new Map<string, KeyPlace>();
  for (const { name, by } of withKey.length > 0 ? withKey : firstLooked)
    if (!places.has(name))
      places.set(name, { name, database: by.database, isTable: !by.statement.namesKeys, isShared: isShared(name, by) });
  return [...places.values()];
}

/** The names of the tables, and of the stores without tables. */
export function placeNamesOf(places: readonly KeyPlace[]): string[] {
  return [...new Set(places.map((one) => (one.isTable ? one.name : one.database)))];
}

/** The key, and its usual hashes, in lower case. */
export function formsOf(key: string): readonly string[] {
  return longEnough(namesOfKey(key));
}

/** Builds `KeySample.payload`. */
export function payloadOf(body: string, key: string): readonly string[] {
  return leavesIn(body).flatMap(({ value }) => (String(value).includes(key) ? [] : String(value)));
}

function longEnough(texts: readonly string[]): readonly string[] {
  return texts.filter(({ length }) => length >= CHARACTERS_MIN).map((text) => text.toLowerCase());
}
