/**
 * Proposes one `records` query for all operations of a target file. Also proposes an `effects` query if a run cannot
 * watch their tables.
 */
import { effectsQuery, type Ledger, totalsQuery } from "../../operations/detect/ground-truth/ledger.ts";
import type { WatchedDatabase } from "../../operations/detect/ground-truth/watched-database.ts";
import type { Line, Proposal } from "./proposal.ts";
import { effectsOf } from "./reference.ts";
import type { TriedOperation } from "./tried-operation.ts";

type GroundTruthReading = Pick<Proposal, "effects" | "records" | "totals">;

interface Booked {
  readonly operation: TriedOperation;
  readonly ledger: Ledger;
}

/** Returns commented-out example queries for the user to complete. */
export function withoutGroundTruth(seen: string, on = "postgres://user@127.0.0.1:5432/shop"): GroundTruthReading {
  return {
    effects: { value: { sql: "select id, reference as operation from orders", on }, seen, isOff: true },
    records: {
      value: { sql: "select key, state from your_key_table", on },
      seen: "a run compares them with the effects",
      isOff: true,
    },
  };
}

/**
 * `kept` lists the operations that stay in the file: a run needs the effects of all its operations, or of none. `on` is
 * the database's name in the file.
 */
export async function groundTruthOf(
  operations: readonly TriedOperation[],
  database: WatchedDatabase,
  on: string,
): Promise<GroundTruthReading & { readonly kept: readonly TriedOperation[] }> {
  const blank = withoutGroundTruth(whyNoEffects(database), on);
  const likeliest = operations.flatMap(({ ledgers }) => ledgers.slice(0, 1));
  // Proposes no `effects` query if a run can watch the tables. Unlike that watch, a query also counts rows that record
  // failed attempts.
  if (database.hasLog && likeliest.every(({ table }) => database.isLogged(table))) {
    const found = likeliest.length === operations.length ? recordsOf(likeliest, on) : {};
    return { records: { ...blank.records, ...found }, kept: operations };
  }
  let booked: readonly Booked[] = [];
  for (const operation of operations) booked = await withOperation(booked, operation, database);
  if (booked.length === 0) return { ...blank, kept: operations };
  const ledgers = booked.map(({ ledger }) => ledger);
  const sql = effectsQuery(ledgers, database.dialect);
  // Comments out the query instead of dropping an operation that the user named or that has a finding. Dropping it
  // would lose a check.
  const needed = operations.find((one) => !booked.some(({ operation }) => operation === one) && mustStay(one));
  if (needed !== undefined) {
    const seen = `it does not show the effects of ${needed.line}. Add them, or give that operation a file of its own`;
    return { ...blank, effects: { value: { sql, on }, seen, isOff: true }, ...totalsOf(ledgers, on), kept: operations };
  }
  const seen = `one row for each effect, ${database.way}`;
  return {
    effects: { value: { sql, on }, seen },
    records: { ...blank.records, ...recordsOf(ledgers, on) },
    ...totalsOf(ledgers, on),
    kept: booked.map(({ operation }) => operation),
  };
}

function totalsOf(ledgers: readonly Ledger[], on: string): Pick<GroundTruthReading, "totals"> {
  const ledger = ledgers.find(({ total }) => total !== undefined);
  if (ledger?.total === undefined) return {};
  const seen = `a second effect raises ${ledger.total}, and adds no row`;
  return { totals: { value: { sql: totalsQuery(ledger, ledger.total), on }, seen } };
}

function mustStay({ isNamed, findings, observations }: TriedOperation): boolean {
  return (
    isNamed ||
    findings.length > 0 ||
    observations.some(({ promise, actual }) => actual !== undefined && promise !== "fingerprint")
  );
}

/** Adds the operation with a table that counts no effect twice. Two operations may write to the same journal table. */
async function withOperation(
  booked: readonly Booked[],
  operation: TriedOperation,
  database: WatchedDatabase,
): Promise<readonly Booked[]> {
  for (const ledger of operation.ledgers) {
    const moved = booked.map((one) => ({
      ...one,
      ledger: one.operation.ledgers.find(({ table }) => table === ledger.table) ?? one.ledger,
    }));
    for (const before of [booked, moved]) {
      const all = [...before, { operation, ledger }];
      if (await countsEachOnce(all, database)) return all;
    }
  }
  return booked;
}

async function countsEachOnce(all: readonly Booked[], database: WatchedDatabase): Promise<boolean> {
  const ledgers = all.map(({ ledger }) => ledger);
  if (new Set(ledgers.flatMap(({ counter }) => counter ?? [])).size > 1) return false;
  for (const { operation, ledger } of all) {
    const mark = operation.mark ?? operation.sent.reference;
    const alone = await effectsOf(mark, [ledger], database);
    if (alone === 0 || alone !== (await effectsOf(mark, ledgers, database))) return false;
  }
  return true;
}

function whyNoEffects({ unread }: WatchedDatabase): string {
  return [
    "no table keeps a text of the request once for each effect. Put ${operation} into a field that the service stores",
    ...[...unread].map(([table, why]) => `${table} could not be searched (${why})`),
  ].join(". ");
}

function recordsOf(ledgers: readonly Ledger[], on: string): Partial<Line> {
  const all = ledgers.map(({ records }) => records);
  const weakest = all.find(({ isAtomic }) => !isAtomic);
  const queries = all.flatMap(({ query }) => query ?? []);
  const { seen = "" } = weakest ?? all[0] ?? {};
  if (queries.length < all.length) return { seen };
  const sql = [...new Set(queries.map((query) => query.sql))].join(" union all ");
  return {
    value: { sql, on, completed: [...new Set(queries.flatMap(({ completed }) => completed))] },
    seen,
    isOff: weakest !== undefined,
  };
}
