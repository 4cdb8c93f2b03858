/**
 * Decides which faults an SQL database can cause for a statement. Injecting any other fault would test code that never
 * runs in production.
 */
import type { StatementFault } from "../../model/run/statement-fault.ts";
import { ROW_LOCK, startsTransaction } from "../../model/text/sql.ts";
import type { Statement } from "./statement.ts";

/** The isolation levels at which PostgreSQL can report a serialization failure. */
export type SnapshotLevel = "repeatable read" | "serializable";

const WAITS_FOR_ROWS = new RegExp(String.raw`(${ROW_LOCK.source})(?!.*\b(skip locked|nowait)\b)`);
const WAITS_FOR_ADVISORY_LOCK = /\bpg_advisory_(xact_)?lock(_shared)?\(/;
/** Matches the built-in SQL functions that write to no table. */
const WRITES_NO_TABLE = /^pg_|_lock$|_locks$|^(set_config|nextval|setval)$/;

export function sqlFaults(statement: Statement, level?: SnapshotLevel): readonly StatementFault[] {
  const { kind, text } = statement;
  // Inject no fault into a batch that starts with `begin`. A real error would follow the `begin`, which the proxy
  // cannot send separately.
  if (startsTransaction(text)) return [];
  if (kind === "commit")
    return level === "serializable" ? ["write-refused", "serialization-failure"] : ["write-refused"];
  const writes = mayWrite(statement);
  const waitsForRows = writes || WAITS_FOR_ROWS.test(text);
  // At `repeatable read`, a serialization failure needs a row that another transaction has changed. A plain insert
  // touches no such row.
  const meetsRows = waitsForRows && (!text.startsWith("insert") || text.includes("on conflict"));
  const usesTables = writes || statement.reads.length > 0;
  const faults = {
    "write-refused": writes,
    deadlock: waitsForRows || WAITS_FOR_ADVISORY_LOCK.test(text),
    "serialization-failure": level === "serializable" ? usesTables : level !== undefined && meetsRows,
  };
  return (["write-refused", "deadlock", "serialization-failure"] as const).filter((fault) => faults[fault]);
}

function mayWrite({ writes, text, calls = [] }: Statement): boolean {
  return writes.length > 0 || text.startsWith("call ") || calls.some((name) => !WRITES_NO_TABLE.test(name));
}
