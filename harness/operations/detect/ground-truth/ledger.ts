/**
 * Finds the tables ("ledgers") that may store an operation's effects, by looking at the rows that contain one request's
 * unique marker.
 */

import { hash } from "node:crypto";
import { leavesIn, nameAt, operationName, ranked } from "../../../http/samples/sample.ts";
import type { SqlSyntax } from "../../../service/stores/sql-syntax.ts";
import { bare, type Cell, holds, sqlText, type WrittenRow } from "../../../service/stores/written-row.ts";
import type { Exchange } from "../client.ts";

export interface Ledger {
  readonly table: string;
  /** The SQL expression that selects the marker. */
  readonly reference: string;
  /** Selects one of an operation's several rows, as in double-entry bookkeeping. Null if there is only one row. */
  readonly condition: string | null;
  /** Columns that a run can compare with the response. */
  readonly columns: readonly string[];
  /** The numeric columns that have the same name as a request field. */
  readonly numbers?: readonly string[];
  /** The one of `numbers` that a duplicate increases instead of inserting a row. */
  readonly total?: string;
  /** Set to a `setup` step if the marker is a short id from that step. Other steps may return the same ids. */
  readonly counter?: string;
}

type Sent = Pick<Exchange, "key" | "reference" | "path" | "answer">;

/** Matches tables that cannot count effects, because their rows are deleted later or are written for every attempt. */
const PASSING = /idempot|dedup|(^|-)(outbox|inbox|audits?|logs?|jobs?|queues?|cache|keys)(-|$)/;
const NUMBER = /int$|integer|numeric|decimal|double|real/;
export const OF_A_RECORD = /fingerprint|response|answer|request_?hash/i;

export function isPassing(table: string): boolean {
  return PASSING.test(operationName(table.replaceAll(/["`]/g, "")));
}

/** Returns the candidate tables, the most likely first. `body` is the request as JSON. */
export function ledgersIn(
  rows: readonly WrittenRow[],
  sent: Sent,
  body: string,
  dialect: SqlSyntax,
): readonly Ledger[] {
  const values = leavesIn(body).map(({ value }) => String(value));
  const fields = leavesIn(body).map(({ pointer }) => nameAt(pointer));
  const inserted = rows.filter((row) => row.isNew && referenceIn(row, sent, dialect) !== null);
  const isNamedByPath = ({ table }: WrittenRow): boolean => operationName(bare(table)) === operationName(sent.path);
  const rankOf = (row: WrittenRow): number => {
    const shared = row.cells.filter((cell) => [...values, sent.reference].some((value) => isEqual(cell, value))).length;
    // Ranks a key table lower. It may store the whole request, and would hide a duplicate effect.
    const mayBeRecord = holds(row, traces(sent.key)) || row.cells.some(({ column }) => OF_A_RECORD.test(column));
    const isOneOfSeveral = inserted.some((one) => one.table === row.table && one !== row);
    return 100 * Number(mayBeRecord) + 50 * Number(isOneOfSeveral) - 200 * Number(isNamedByPath(row)) - shared;
  };
  const lasting = inserted.filter((row) => isNamedByPath(row) || !isPassing(row.table));
  return ranked(lasting, rankOf).flatMap((row): readonly Ledger[] => {
    const { table } = row;
    const ledger = {
      table,
      reference: referenceIn(row, sent, dialect) ?? "",
    };
    const others = inserted.filter((one) => one.table === table && one !== row);
    const numbers = row.cells
      .filter((cell) => NUMBER.test(cell.type) && fields.includes(bare(cell.column)))
      .map(({ column }) => column);
    if (others.length === 0)
      return [{ ...ledger, condition: null, columns: responseColumns(row, sent, fields), numbers }];
    return conditionsFor(row, others, values).map((condition) => ({ ...ledger, condition, columns: [] }));
  });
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

/**
 * The columns to compare with the response: only the id and the request's fields. Others, such as a state, may change
 * after the response.
 */
function responseColumns(
  { cells }: WrittenRow,
  { answer, reference }: Sent,
  fields: readonly string[],
): readonly string[] {
  const shown = leavesIn(answer.body.text);
  return cells
    .filter(
      ({ column, text }) =>
        ["id", ...fields].includes(bare(column)) &&
        text !== reference &&
        !/^(operation|state|status)$/.test(bare(column)),
    )
    .filter((cell) =>
      shown.some(({ pointer, value }) => pointer === `/${bare(cell.column)}` && isEqual(cell, String(value))),
    )
    .map(({ column }) => column);
}

/**
 * SQL conditions that select this row among the others and do not depend on the request: a sign, or a word such as
 * `debit`.
 */
function conditionsFor(row: WrittenRow, others: readonly WrittenRow[], values: readonly string[]): readonly string[] {
  const conditions = row.cells.flatMap(({ column, type, text }, index) => {
    const theirs = others.map(({ cells }) => cells[index]?.text ?? null);
    if (text === null || theirs.includes(text)) return [];
    const isNumber = NUMBER.test(type);
    if (isNumber && Number(text) > 0 && theirs.every((one) => Number(one) <= 0)) return [`${column} > 0`];
    return /^([a-z_ :-]{1,30}|[01])$/i.test(text) && !values.includes(text) ? [`${column} = ${sqlText(text)}`] : [];
  });
  // Prefers known words, because any other word may be the name of the caller's account.
  return ranked(conditions, (one) => Number(!/> 0$|debit|credit|side|direction|kind|type/i.test(one)));
}

function isEqual({ text }: Cell, value: string): boolean {
  return text !== null && text !== "" && (text.toLowerCase() === value.toLowerCase() || Number(text) === Number(value));
}

/** Builds one query for all ledgers. A table that several operations write to is read once. */
export function effectsQuery(ledgers: readonly Ledger[], dialect: SqlSyntax): string {
  const distinct = [...new Map(ledgers.map((one) => [`${one.table} ${one.reference} ${one.condition}`, one])).values()];
  const shared = (ledgers[0]?.columns ?? []).filter((column) =>
    ledgers.every(({ columns }) => columns.includes(column)),
  );
  // Casts to text for the union, because columns with the same name can have different types.
  const columns = shared.map((column) => (distinct.length === 1 ? column : `${dialect.asText(column)} as ${column}`));
  const selectOf = ({ table, reference, condition }: Ledger): string =>
    `select ${[`${reference} as operation`, ...columns].join(", ")} from ${table}${condition === null ? "" : ` where ${condition}`}`;
  return distinct.map(selectOf).join(" union all ");
}
