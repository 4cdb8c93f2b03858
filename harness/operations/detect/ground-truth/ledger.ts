/**
 * Finds the tables ("ledgers") that may store an operation's effects, by looking at the rows that contain one request's
 * unique marker.
 */

import { hash } from "node:crypto";
import { leavesIn, operationName, ranked } from "../../../http/samples/sample.ts";
import type { SqlSyntax } from "../../../service/stores/sql-syntax.ts";
import { bare, type Cell, holds, type WrittenRow } from "../../../service/stores/written-row.ts";
import type { Exchange } from "../client.ts";

export interface Ledger {
  readonly table: string;
  /** The SQL expression that selects the marker. */
  readonly reference: string;
}

type Sent = Pick<Exchange, "key" | "reference" | "path">;

/** Matches tables that cannot count effects, because their rows are deleted later or are written for every attempt. */
const PASSING = /idempot|dedup|(^|-)(outbox|inbox|audits?|logs?|jobs?|queues?|cache|keys)(-|$)/;
const OF_A_RECORD = /fingerprint|response|answer|request_?hash/i;

function isPassing(table: string): boolean {
  return PASSING.test(operationName(table.replaceAll(/["`]/g, "")));
}

/** Returns the tables with one row for the operation, the most likely first. `body` is the request as JSON. */
export function ledgersIn(
  rows: readonly WrittenRow[],
  sent: Sent,
  body: string,
  dialect: SqlSyntax,
): readonly Ledger[] {
  const values = leavesIn(body).map(({ value }) => String(value));
  const inserted = rows.filter((row) => referenceIn(row, sent, dialect) !== null);
  const isNamedByPath = ({ table }: WrittenRow): boolean => operationName(bare(table)) === operationName(sent.path);
  const rankOf = (row: WrittenRow): number => {
    const shared = row.cells.filter((cell) => [...values, sent.reference].some((value) => isEqual(cell, value))).length;
    // Ranks a key table lower. It may store the whole request, and would hide a duplicate effect.
    const mayBeRecord = holds(row, traces(sent.key)) || row.cells.some(({ column }) => OF_A_RECORD.test(column));
    return 100 * Number(mayBeRecord) - 200 * Number(isNamedByPath(row)) - shared;
  };
  const isAlone = (row: WrittenRow): boolean => inserted.every((one) => one.table !== row.table || one === row);
  const lasting = inserted.filter((row) => isAlone(row) && (isNamedByPath(row) || !isPassing(row.table)));
  return ranked(lasting, rankOf).map((row) => ({ table: row.table, reference: referenceIn(row, sent, dialect) ?? "" }));
}

/** The forms in which a service may store a key: unchanged, or as a common hash. */
function traces(key: string): readonly string[] {
  const hashes = ["sha256", "sha1", "md5"].map((name) => hash(name, key, "hex"));
  return [key, ...hashes, hash("sha256", key, "base64url"), hash("sha256", key, "base64")];
}

function referenceIn(row: WrittenRow, { reference, key }: Sent, dialect: SqlSyntax): string | null {
  const whole = row.cells.find(({ text }) => text === reference);
  if (whole !== undefined) return whole.column;
  // Ignore JSON in a row that also has the key. It is the stored request or response, which exists only once even after
  // a duplicate effect.
  if (holds(row, traces(key))) return null;
  for (const { column, text } of row.cells.filter(({ type }) => type.startsWith("json"))) {
    const leaf = leavesIn(text ?? "").find(({ value }) => value === reference);
    if (leaf !== undefined) return dialect.inJson(column, leaf.pointer);
  }
  return null;
}

function isEqual({ text }: Cell, value: string): boolean {
  return text !== null && text !== "" && (text.toLowerCase() === value.toLowerCase() || Number(text) === Number(value));
}
