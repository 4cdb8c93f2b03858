/**
 * The defects of one statement. The server really executes it, so the service gets true rows and ids. Whether the defect
 * changed something is read from the rows of the open transaction.
 */
import { bytesOf, type Group, SYNC } from "../../stores/postgres/group.ts";
import { type Message, message } from "../../stores/postgres/messages.ts";
import type { SqlStatement } from "../../stores/postgres/statements.ts";
import type { Fate } from "./live-plant.ts";
import { hasFoundRow, hasRows, resultOf } from "./live-transaction.ts";

export interface Server {
  /** The service has begun a transaction. */
  readonly isInBlock: boolean;
  /** Resolves to the responses, of which the last is ReadyForQuery. */
  ask(bytes: Buffer): Promise<readonly Message[]>;
}

export interface Altered {
  /** What the service gets. */
  readonly responses: readonly Message[];
  readonly fate: Fate;
}

const UNDO = ["rollback to savepoint planted", "release planted"];
/** A row that is visible and not yet committed is a write of this transaction. */
const IS_OWN = "pg_xact_status(planted.xmin::text::xid8) = 'in progress'";
/** The type, the length, the number of columns, and the length of the first column. */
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

/** `keeps` is asked if the second execution has changed something. */
export async function repeated(server: Server, group: Group, keeps: () => boolean): Promise<Altered> {
  if (!server.isInBlock) await execute(server, "begin");
  const responses = await server.ask(bytesOf(group));
  if (hasFailed(responses)) return failed(server, responses);
  await execute(server, "savepoint planted");
  const before = await rowsWhere(server, group, IS_OWN);
  // The statement is prepared already.
  const second = await server.ask(bytesOf({ ...group, messages: group.messages.filter(({ type }) => type !== "P") }));
  const after = hasFailed(second) ? before : await rowsWhere(server, group, IS_OWN);
  const isKept = (before.join() !== after.join() || hasDeleted(second)) && keeps();
  await execute(server, ...(isKept ? ["release planted"] : UNDO));
  const refusals = server.isInBlock ? [] : (await execute(server, "commit")).filter(({ type }) => type === "E");
  if (refusals.length === 0) return { responses: ready(server, responses), fate: isKept ? "repeated" : "kept" };
  return { responses: ready(server, [...responses.filter(({ type }) => type !== "C"), ...refusals]), fate: "kept" };
}

/** `isDue` is asked if the statement has found a row. */
export async function hidden(server: Server, group: Group, sent: SqlStatement, isDue: () => boolean): Promise<Altered> {
  const isInsert = sent.type === "InsertStmt";
  // A refused insert must not end the transaction.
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

/** The service gets the error, and the state in which it would be without the defect. */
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

/** The sorted hashes of these rows, in the tables that the group writes. */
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

/** A simple query would destroy the unnamed statement that the service may have prepared. */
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
