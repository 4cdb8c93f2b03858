/**
 * Applies a defect to one statement. The server really executes the statement, so the service gets real rows and ids.
 * The rows of the open transaction show whether the defect changed anything.
 */
import { bytesOf, type Group, SYNC } from "../../service/stores/postgres/group.ts";
import { type Message, message } from "../../service/stores/postgres/messages.ts";
import type { SqlStatement } from "../../service/stores/postgres/statements.ts";
import type { Fate } from "./live-plant.ts";
import { hasFoundRow, hasRows, resultOf } from "./live-transaction.ts";

export interface Server {
  /** Whether the service is inside an explicit transaction block. */
  readonly isInBlock: boolean;
  /** Sends protocol messages to PostgreSQL. Resolves to its responses, up to and including ReadyForQuery. */
  ask(bytes: Buffer): Promise<readonly Message[]>;
}

export interface Altered {
  /** The messages to send to the service. */
  readonly responses: readonly Message[];
  readonly fate: Fate;
}

const UNDO = ["rollback to savepoint planted", "release planted"];
/** Matches the rows that this transaction wrote. Only those rows are visible while still uncommitted. */
const IS_OWN = "pg_xact_status(planted.xmin::text::xid8) = 'in progress'";
/** Where the first value of a DataRow begins: after the type, the length, the column count, and the value's length. */
const VALUE_OFFSET = 11;

export async function rolledBack(server: Server, commit: Group): Promise<Altered> {
  await execute(server, "rollback and chain");
  return { responses: await server.ask(bytesOf(commit)), fate: "undone" };
}

export async function dropped(server: Server, group: Group): Promise<Altered> {
  const responses = await undoable(server, group);
  if (hasFailed(responses)) return failed(server, responses);
  const written = await rowsWhere(server, group, IS_OWN);
  await undo(server);
  const left = await rowsWhere(server, group, `md5(planted::text) = any('{${written.join(",")}}')`);
  const hasChanged = written.some((row) => !left.includes(row)) || hasDeleted(responses);
  return { responses: ready(server, responses), fate: hasChanged ? "undone" : "kept" };
}

/** Executes a statement twice. If the second execution changes something, `keeps` decides whether to keep that. */
export async function repeated(server: Server, group: Group, keeps: () => boolean): Promise<Altered> {
  if (!server.isInBlock) await execute(server, "begin");
  const responses = await server.ask(bytesOf(group));
  if (hasFailed(responses)) return failed(server, responses);
  await execute(server, "savepoint planted");
  const before = await rowsWhere(server, group, IS_OWN);
  // Omit the Parse message, because the statement is already prepared.
  const second = await server.ask(bytesOf({ ...group, messages: group.messages.filter(({ type }) => type !== "P") }));
  const after = hasFailed(second) ? before : await rowsWhere(server, group, IS_OWN);
  const isKept = (before.join() !== after.join() || hasDeleted(second)) && keeps();
  await execute(server, ...(isKept ? ["release planted"] : UNDO));
  const refusals = server.isInBlock ? [] : (await execute(server, "commit")).filter(({ type }) => type === "E");
  if (refusals.length === 0) return { responses: ready(server, responses), fate: isKept ? "repeated" : "kept" };
  return { responses: ready(server, [...responses.filter(({ type }) => type !== "C"), ...refusals]), fate: "kept" };
}

/** Hides an existing row from the service. If the statement finds a row, `isDue` decides whether to hide it. */
export async function hidden(server: Server, group: Group, sent: SqlStatement, isDue: () => boolean): Promise<Altered> {
  const isInsert = sent.type === "InsertStmt";
  // Use a savepoint, so that a rejected insert does not abort the transaction.
  const needsSavepoint = isInsert && server.isInBlock;
  const responses = await (needsSavepoint ? undoable(server, group) : server.ask(bytesOf(group)));
  const isHidden = hasFoundRow(sent, resultOf(responses)) && isDue();
  if (needsSavepoint && isHidden) await undo(server);
  else if (needsSavepoint && !hasFailed(responses)) await execute(server, "release planted");
  if (!isHidden) return { responses, fate: "kept" };
  const others = responses.filter(({ type }) => !"DCE".includes(type));
  const result = { type: "C", bytes: message("C", isInsert ? "INSERT 0 1" : "SELECT 0") };
  return { responses: ready(server, [...others, result]), fate: "hidden" };
}

async function undoable(server: Server, group: Group): Promise<readonly Message[]> {
  await execute(server, server.isInBlock ? "savepoint planted" : "begin");
  return server.ask(bytesOf(group));
}

async function undo(server: Server): Promise<void> {
  await execute(server, ...(server.isInBlock ? UNDO : ["rollback"]));
}

/** Passes the error to the service, and leaves the session in the state that it would have without the defect. */
async function failed(server: Server, responses: readonly Message[]): Promise<Altered> {
  if (server.isInBlock) return { responses, fate: "kept" };
  await execute(server, "rollback");
  return { responses: ready(server, responses), fate: "kept" };
}

function ready({ isInBlock }: Server, responses: readonly Message[]): readonly Message[] {
  const last = { type: "Z", bytes: message("Z", Buffer.from(isInBlock ? "T" : "I")) };
  return [...responses.filter(({ type }) => type !== "Z"), last];
}

function hasFailed(responses: readonly Message[]): boolean {
  return responses.some(({ type }) => type === "E");
}

function hasDeleted(responses: readonly Message[]): boolean {
  const result = resultOf(responses);
  return result.startsWith("DELETE") && hasRows(result);
}

/** Returns the sorted hashes of the rows that match `condition`, in the tables that the group writes. */
async function rowsWhere(server: Server, { statement }: Group, condition: string): Promise<readonly string[]> {
  const names = statement.writes.map((name) => `'${name.replaceAll("'", "''")}'`).join(", ");
  const tables = await column(
    server,
    `select oid::regclass from pg_class where relkind in ('r', 'p') and lower(relname) in (${names})`,
  );
  const queries = tables.map((table) => `select md5(planted::text) from ${table} planted where ${condition}`);
  return queries.length === 0 ? [] : (await column(server, queries.join(" union all "))).toSorted();
}

async function column(server: Server, sql: string): Promise<readonly string[]> {
  const responses = await execute(server, sql);
  return responses.flatMap(({ type, bytes }) => (type === "D" ? bytes.toString("utf8", VALUE_OFFSET) : []));
}

/** Uses a named prepared statement, because a simple query would destroy the service's unnamed prepared statement. */
function execute(server: Server, ...statements: readonly string[]): Promise<readonly Message[]> {
  const close = [message("C", "Pplanted"), message("C", "Splanted")];
  const messages = statements.flatMap((sql) => [
    ...close,
    message("P", Buffer.from(`planted\0${sql}\0\0\0`)),
    message("B", Buffer.from("planted\0planted\0\0\0\0\0\0\0")),
    message("E", Buffer.from("planted\0\0\0\0\0")),
  ]);
  return server.ask(Buffer.concat([...messages, ...close, SYNC]));
}
