/** Divides a batch or a pipeline into parts that the proxy can send one by one without changing what they mean. */
import { isStep, stepGroups, together } from "../../store-proxy/batch.ts";
import { isEnd, type Statement } from "../../store-proxy/statement.ts";
import type { Group } from "./group.ts";
import { message } from "./messages.ts";
import { DATA_STATEMENTS, type SqlStatement } from "./statements.ts";

export interface BatchPart {
  readonly statement: Statement;
  /** The protocol bytes of this part: a simple query, or pipeline messages without the final Sync. */
  readonly bytes: Buffer;
  readonly executes: number;
}

export interface Batch {
  readonly parts: readonly BatchPart[];
  /** Whether PostgreSQL would run the batch in one implicit transaction, which commits at the end. */
  readonly isImplicit: boolean;
}

/**
 * The statement types that allow a batch to be split. They behave the same in an explicit transaction as in the batch's
 * implicit one.
 */
const PLAIN = [...DATA_STATEMENTS, "VariableSetStmt", "VariableShowStmt", "LockStmt", "NotifyStmt", "ExecuteStmt"];

/** Returns null if the group must stay whole. `isIdle` means that no transaction is open. */
export function batchOf(group: Group, isIdle: boolean): Batch | null {
  const { statements, end } = group;
  if (statements.length < 2 || !statements.some(({ statement }) => isStep(statement))) return null;
  if (!statements.every(({ type }) => type === "TransactionStmt" || PLAIN.includes(type))) return null;
  const isImplicit = isIdle && statements.every(({ type }) => type !== "TransactionStmt");
  if (!isImplicit && !staysInBlocks(statements, isIdle)) return null;
  const parts = end === "Q" ? queryParts(statements) : pipelineParts(group);
  return parts.length > 1 || (parts.length === 1 && isImplicit && end !== "H") ? { parts, isImplicit } : null;
}

/**
 * Whether all statements are inside the client's transaction blocks. Outside, they would join an implicit transaction,
 * which a split would end.
 */
function staysInBlocks(statements: readonly SqlStatement[], isIdle: boolean): boolean {
  let isInBlock = !isIdle;
  return statements.every(({ statement }) => {
    const isAllowed = isInBlock || statement.kind === "begin";
    isInBlock = !isEnd(statement);
    return isAllowed;
  });
}

function queryParts(statements: readonly SqlStatement[]): readonly BatchPart[] {
  return stepGroups(statements).map((some) => ({
    statement: together(some.map(({ statement }) => statement)),
    // Put a line break before each semicolon, because a statement may end with a `--` comment.
    bytes: message("Q", some.map(({ sql }) => sql).join("\n;")),
    executes: some.length,
  }));
}

function pipelineParts({ messages, statements }: Group): readonly BatchPart[] {
  const ends = messages.flatMap(({ type }, index) => (type === "E" ? [index + 1] : []));
  if (ends.length !== statements.length) return [];
  const executes = statements.map(({ statement }, index) => ({
    statement,
    messages: messages.slice(ends[index - 1] ?? 0, index === ends.length - 1 ? -1 : ends[index]),
  }));
  return stepGroups(executes).map((some) => ({
    statement: together(some.map(({ statement }) => statement)),
    bytes: Buffer.concat(some.flatMap((one) => one.messages.map(({ bytes }) => bytes))),
    executes: some.length,
  }));
}
