/** Compares the database statements of two sample requests, to find those that every request of the operation sends. */

import type { WrittenTables } from "../../model/run/controls.ts";
import type { LearnedPlace, StatementFault } from "../../model/run/statement-fault.ts";
import type { SeenStatement } from "../store-proxy/moments.ts";
import { shortName } from "../store-proxy/statement-watch.ts";

/** A statement that the store proxy saw while a sample request was in flight. */
export interface Sighting extends SeenStatement {
  /**
   * Whether the statement belongs to the request:
   * - `named`: it contains the request's key, marker, or a long id.
   * - `inferred`: its transaction contains such a value, or it contains a short id.
   * - `other`: it belongs to another operation.
   */
  readonly whose: "named" | "inferred" | "other" | "unknown";
  /** Identifies the database connection that sent the statement. */
  readonly session?: object;
  readonly facts?: StatementFacts;
}

/** What the store proxy knows of a statement beyond its text. */
interface StatementFacts {
  readonly database: string;
  readonly login?: string | undefined;
  readonly faults: readonly StatementFault[];
  /** True if the statement runs in a transaction that an earlier statement opened. */
  readonly isInTransaction: boolean;
}

export interface Sightings {
  readonly first: readonly Sighting[];
  readonly second: readonly Sighting[];
  /** The statements seen while no request was in flight. */
  readonly idle: readonly Sighting[];
}

export interface Habits {
  /** Null if no write was seen. */
  readonly tables: WrittenTables | null;
  /** Describes a write of the sample request that cannot be recognised in other requests, or null. */
  readonly unrecognised: string | null;
  /** True if the service read any table during the sample requests. */
  readonly readsTables: boolean;
  /** The statements at which a fault can be injected. */
  readonly places?: readonly LearnedPlace[];
}

export function isOwn({ whose }: Sighting): boolean {
  return whose === "named" || whose === "inferred";
}

/** The request's own statements, plus earlier statements without an owner on its last connection. */
export function withUnnamedStart(seen: readonly Sighting[]): readonly Sighting[] {
  const last = seen.findLastIndex(isOwn);
  const { session } = seen[last] ?? {};
  return seen.filter(
    (one, index) => isOwn(one) || (one.whose === "unknown" && index < last && one.session === session),
  );
}

/**
 * The request's statements that both samples sent. A fault must not wait for an incidental statement, such as a job's.
 */
export function recurringOf({ first, second }: Sightings): readonly Sighting[] {
  const earlier = first.filter(isOwn);
  // Skip the comparison if the first request wrote nothing, because it may have been refused.
  return second.filter((one) => isOwn(one) && (!earlier.some(isWrite) || isAmong(earlier, one)));
}

/** Writes without an owner that occurred during both requests, but not while the service was idle. */
export function anonymousWritesOf({ first, second, idle }: Sightings): readonly Sighting[] {
  return second.filter((one) => one.whose === "unknown" && isWrite(one) && isAmong(first, one) && !isAmong(idle, one));
}

/**
 * Summarises what an operation's requests read and write. `ofTimers` lists the tables that the replicas wrote before
 * any request.
 */
export function habitsOf(sightings: Sightings, ofTimers: readonly string[]): Habits {
  const { first, second, idle } = sightings;
  const anonymous = anonymousWritesOf(sightings);
  const writes = [...[...first, ...second].filter((one) => isOwn(one) && isWrite(one)), ...anonymous];
  const ofJobs = [...first, ...second, ...idle].filter((one) => !isAmong(writes, one));
  const recurring = recurringOf(sightings);
  const unrecognised = writes.find((one) => second.includes(one) && !recurring.includes(one));
  const tables = {
    all: writes.some(mayWriteAnywhere) ? null : tablesOf(writes),
    unnamed: tablesOf(writes.filter(({ whose }) => whose !== "named")),
    ofJobs: [...ofTimers, ...tablesOf(ofJobs)],
  };
  return {
    tables: writes.length === 0 ? null : tables,
    unrecognised: unrecognised ? shortName(unrecognised.name) : null,
    readsTables: [...first, ...second].some(({ statement }) => statement.reads.length > 0),
  };
}

function isWrite(one: Sighting): boolean {
  return one.statement.writes.length > 0 || mayWriteAnywhere(one);
}

/**
 * Whether a statement may write unknown tables. PostgreSQL's built-in functions, such as `pg_advisory_lock`, write
 * none.
 */
function mayWriteAnywhere({ statement: { touchesAll, writes, text } }: Sighting): boolean {
  return touchesAll && writes.length === 0 && !/\b(pg_\w+|set_config)\(/.test(text);
}

function isAmong(all: readonly Sighting[], { name }: Sighting): boolean {
  return all.some((one) => one.name === name);
}

function tablesOf(all: readonly Sighting[]): readonly string[] {
  return [...new Set(all.flatMap(({ statement }) => statement.writes.map((table) => table.toLowerCase())))];
}
