/**
 * Analyses SQL with PostgreSQL's own parser. A statement of an unknown type is assumed to conflict with every other
 * statement.
 */

import { loadModule, type Node, parseSync, type RawStmt, type TransactionStmtKind } from "libpg-query";
import QuickLRU from "quick-lru";
import { orElse } from "../../../core/or-else.ts";
import { statementsIn } from "../../store-proxy/batch.ts";
import type { SqlNames } from "../../store-proxy/sql-names.ts";
import {
  KNOWN_CHARACTERS_MAX,
  NOTHING,
  overlongStatement,
  plainText,
  type Statement,
  type StatementKind,
  statementOf,
  unknownStatement,
} from "../../store-proxy/statement.ts";

// Load the parser on import. Only the store proxy imports this file, and only for a service that uses PostgreSQL.
await loadModule();

export interface SqlStatement {
  readonly sql: string;
  readonly statement: Statement;
  /** The type of its node in the parse tree, such as `InsertStmt`. Empty if the statement could not be parsed. */
  readonly type: string;
}

const CHANGES = ["InsertStmt", "UpdateStmt", "DeleteStmt", "MergeStmt"];
export const DATA_STATEMENTS = ["SelectStmt", ...CHANGES];
/** Statements that affect only their own session. */
const SETTINGS = new Set(
  "VariableSetStmt VariableShowStmt DiscardStmt DeallocateStmt PrepareStmt ListenStmt UnlistenStmt ClosePortalStmt".split(
    " ",
  ),
);
const TRANSACTION_KINDS: Partial<Record<TransactionStmtKind, StatementKind>> = {
  TRANS_STMT_BEGIN: "begin",
  TRANS_STMT_START: "begin",
  TRANS_STMT_COMMIT: "commit",
  TRANS_STMT_ROLLBACK: "rollback",
  TRANS_STMT_SAVEPOINT: "none",
  TRANS_STMT_RELEASE: "none",
  TRANS_STMT_ROLLBACK_TO: "none",
};
/**
 * Functions that lock something other than a table. Each resource is modelled as a pseudo-table, so that these calls do
 * not conflict with every read.
 */
const SHARED_RESOURCES: readonly (readonly [RegExp, string])[] = [
  [/^(pg_catalog\.)?pg_(try_)?advisory_/, "advisory locks"],
  [/^(pg_catalog\.)?(nextval|setval|currval|lastval)$/, "all sequences"],
];

/**
 * A cache of parsed statements, by their text without values. Some clients write values into the SQL, and parsing costs
 * more than removing them.
 */
const known = new QuickLRU<string, Omit<SqlStatement, "sql">>({ maxSize: 1_000 });

/** A long run of operator characters. PostgreSQL's scanner rereads it for each comment that begins inside it. */
const SLOW_TO_SCAN = /\/\*[-+*/%<>=~!@#^&|`?]{500}/;

/** Splits the SQL of one protocol message into statements. Always returns at least one. */
export function postgresStatements(sql: string): readonly SqlStatement[] {
  const overlong = overlongStatement(sql);
  if (overlong !== null) return [{ sql, type: "", statement: overlong }];
  const text = plainText(sql);
  if (!text.includes(";")) return [one(sql, text)];
  const nodes = parsed(sql);
  // Treat unparsable SQL as one unknown statement. The server rejects all of it too, unless the server is newer than
  // the parser.
  if (nodes === null) return [{ sql, type: "", statement: unknownStatement(statementsIn(text).join(";")) }];
  const bytes = Buffer.from(sql);
  const parts = nodes.map(({ stmt_location: from = 0, stmt_len: length }) =>
    bytes.toString("utf8", from, length ? from + length : undefined),
  );
  return (parts.length === 0 ? [""] : parts).map((part) => one(part, plainText(part)));
}

function one(sql: string, text: string): SqlStatement {
  let found = known.get(text);
  if (found === undefined) {
    found = read(sql, text);
    // Do not cache a syntax error, because the same text may be valid with other values.
    if (found.type !== "" && text.length <= KNOWN_CHARACTERS_MAX) known.set(text, found);
  }
  return { sql, ...found };
}

function read(sql: string, text: string): Omit<SqlStatement, "sql"> {
  const nodes = text === "" ? [] : parsed(sql);
  if (nodes?.length === 0) return { type: "empty", statement: NOTHING };
  const node = nodes?.length === 1 ? nodes[0]?.stmt : undefined;
  if (node === undefined) return { type: "", statement: unknownStatement(text) };
  const [type = ""] = Object.keys(node);
  const kind = SETTINGS.has(type) ? "none" : transactionKindOf(node);
  if (kind !== undefined) return { type, statement: { ...NOTHING, text, kind } };
  const found: Found = {
    reads: [],
    writes: [],
    updates: [],
    calls: [],
    subqueries: [],
    takesLocks: false,
    createsTable: false,
  };
  collect(node, found);
  const isUnderstood = DATA_STATEMENTS.includes(type) && !found.createsTable;
  return { type, statement: statementOf(text, found, { isUnderstood, takesLocks: found.takesLocks }) };
}

function transactionKindOf(node: Node): StatementKind | undefined {
  const kind = "TransactionStmt" in node ? node.TransactionStmt.kind : undefined;
  return kind && TRANSACTION_KINDS[kind];
}

function parsed(sql: string): readonly RawStmt[] | null {
  if (SLOW_TO_SCAN.test(sql)) return null;
  // The caller treats unparsed SQL as a statement that may do anything.
  return orElse(() => parseSync(sql).stmts ?? [], null);
}

type Found = Record<keyof SqlNames, string[]> & { takesLocks: boolean; createsTable: boolean };

/** Walks the whole parse tree, to find the tables and function calls in every clause. */
function collect(root: Node, found: Found): void {
  const values: object[] = [root];
  for (let value = values.pop(); value !== undefined; value = values.pop()) {
    const members = Object.entries(value).filter(([, inner]) => typeof inner === "object" && inner !== null);
    for (const [name, inner] of members) note(name, inner, found);
    for (const [, inner] of members.reverse()) values.push(inner);
  }
}

interface Named {
  readonly schemaname?: string;
  readonly relname?: string;
  readonly ctename?: string;
  readonly relation?: Named;
  readonly funcname?: readonly Node[];
}

function note(name: string, node: Named, found: Found): void {
  if (CHANGES.includes(name) && name !== "InsertStmt") found.updates.push(tableOf(node.relation ?? {}));
  if (name === "RangeVar") found.reads.push(tableOf(node));
  else if (CHANGES.includes(name)) found.writes.push(tableOf(node.relation ?? {}));
  else if (name === "CommonTableExpr") found.subqueries.push(node.ctename?.toLowerCase() ?? "");
  else if (name === "LockingClause") found.takesLocks = true;
  else if (name === "intoClause") found.createsTable = true;
  else if (name === "FuncCall") noteCall(node, found);
}

function noteCall({ funcname = [] }: Named, found: Found): void {
  const call = funcname.map((part) => ("String" in part ? part.String.sval?.toLowerCase() : "")).join(".");
  const thing = SHARED_RESOURCES.find(([functions]) => functions.test(call))?.[1];
  if (thing === undefined) found.calls.push(call);
  else found.reads.push(thing);
  found.takesLocks ||= thing !== undefined;
}

function tableOf({ schemaname, relname = "" }: Named): string {
  return (schemaname === undefined ? relname : `${schemaname}.${relname}`).toLowerCase();
}
