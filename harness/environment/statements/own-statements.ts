/** Compares the statements that passed during two requests, and finds those that every request of the operation sends. */

import type { WrittenTables } from "../../model/run/controls.ts";
import type { LearnedPlace, StatementFault } from "../../model/run/statement-fault.ts";
import type { SeenStatement } from "../../store-proxy/moments.ts";
import { shortName } from "../../store-proxy/statement-watch.ts";

/** A statement that passed while one request was in flight. */
export interface Sighting extends SeenStatement {
  /**
   * - `named`: it has a key, marker, or long id of the request.
   * - `inferred`: its transaction has one, or it has a short id.
   * - `other`: it belongs to another operation.
   */
  readonly whose: "named" | "inferred" | "other" | "unknown";
  /** Equal for the statements of one connection. */
  readonly session?: object;
  readonly facts?: StatementFacts;
}

/** What the store proxy knows of a statement beyond its text. */
interface StatementFacts {
  readonly database: string;
  readonly login?: string | undefined;
  readonly faults: readonly StatementFault[];
  /** An earlier statement has opened its transaction. */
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
  /** A write that cannot be recognised in other requests, in words. */
  readonly unrecognised: string | null;
  /** The service read a table meanwhile. */
  readonly readsTables: boolean;
  /** Where a fault can be injected. */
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

/** `ofTimers`: the tables that the replicas wrote before the first request. */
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

/** The functions of PostgreSQL, such as `pg_advisory_lock`, write no table. */
function mayWriteAnywhere({ statement: { touchesAll, writes, text } }: Sighting): boolean {
  return touchesAll && writes.length === 0 && !/\b(pg_\w+|set_config)\(/.test(text);
}

function isAmong(all: readonly Sighting[], { name }: Sighting): boolean {
  return all.some((one) => one.name === name);
}

function tablesOf(all: readonly Sighting[]): readonly string[] {
  return [...new Set(all.flatMap(({ statement }) => statement.writes.map((table) => table.toLowerCase())))];
}
