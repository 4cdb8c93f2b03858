/** Converts the rows of the `effects`, `records`, and `totals` sources into effects and key records. */
import { mapValues } from "../../core/map-values.ts";
import type { Effect, KeyRecord } from "../../model/run/event.ts";
import { redacted } from "../../model/target/secrets.ts";
import type { Reading, Row } from "../../service/stores/reading.ts";

export const PROBES = ["effects", "records", "totals"] as const;
export type ProbeName = (typeof PROBES)[number];

const COLUMNS_NEEDED: Readonly<Record<ProbeName, readonly string[]>> = {
  effects: ["operation"],
  records: ["key", "state"],
  totals: ["operation"],
};

export class SourceFailed extends Error {
  readonly source: ProbeName;

  constructor(source: ProbeName, problem: string, options?: ErrorOptions) {
    super(`${source}: ${problem}`, options);
    this.source = source;
  }
}

/** Throws when a column that Idemproof needs is missing. */
export function checkedRows(name: ProbeName, { columns, rows }: Reading): readonly Row[] {
  const needed = COLUMNS_NEEDED[name];
  const missing = needed.filter((column) => !columns.includes(column));
  if (missing.length > 0) {
    throw new SourceFailed(
      name,
      `found the columns ${columns.join(", ")}, expected ${missing.join(" and ")} among them`,
    );
  }
  // A pointer that finds no value in any row is wrong. If only some rows lack the value, they may belong to other
  // clients.
  const empty = needed.filter((column) => rows.length > 0 && rows.every((row) => row[column] === undefined));
  if (empty.length > 0) throw new SourceFailed(name, `found no ${empty.join(" and ")} in any row`);
  return rows;
}

export function effectOf({ operation, ...columns }: Row, secrets: readonly string[]): Effect {
  return {
    operation: textOf(operation),
    columns: mapValues(columns, (value) => redacted(textOf(value), secrets)),
  };
}

export function recordOf(row: Row): KeyRecord {
  const expires = row["expires"];
  // A key never expires if `expires` is null or PostgreSQL's timestamp `infinity`.
  const isEndless = expires === null || expires === Infinity;
  return { key: textOf(row["key"]), state: textOf(row["state"]), ...(isEndless && { isEndless }) };
}

export function textOf(value: unknown): string {
  if (value === null || value === undefined) return "";
  if (value instanceof Date) return Number.isNaN(value.getTime()) ? "" : value.toISOString();
  if (value instanceof Uint8Array) return `\\x${Buffer.from(value).toString("hex")}`;
  return typeof value === "object" ? JSON.stringify(value) : String(value);
}
