/** No proxy can see SQLite, so its trace steps are built from the line hook's notes. */

import type { TracedStatement } from "../../model/run/trace.ts";
import { senderOf } from "../hooks/line-notes.ts";
import { saltedHashOf } from "./call-payload.ts";
import type { Heard } from "./heard.ts";
import type { NotedSent } from "./noted-texts.ts";

/** The safe parts of SQLite's error messages. The rest may quote a value. */
const PLAIN_ERROR =
  /(UNIQUE|NOT NULL) constraint failed: [\w., ]+|\b(CHECK |FOREIGN KEY )?constraint failed|database (table )?is locked/;

interface Connection {
  readonly number: number;
  /** Undefined while no transaction is open. */
  transaction?: number | undefined;
}

/** `others` are the play's steps in other stores. Connection and transaction numbers continue after theirs. */
export function sqliteSteps(sent: readonly NotedSent[], others: readonly Heard[]): readonly Heard[] {
  const lastOf = (field: "connection" | "transaction"): number =>
    others.reduce((last, { step }) => Math.max(last, step.type === "call" ? 0 : step[field]), 0);
  const [connections, connectionsBefore] = [new Map<string, Connection>(), lastOf("connection")];
  let transactions = lastOf("transaction");
  return sent.flatMap(({ note, isTold, text, kind, reads, writes, source }, index): Heard | [] => {
    if (note.kind !== "sqlite" || !isTold) return [];
    const id = `${note.pid} ${note.connection}`;
    const connection = connections.get(id) ?? { number: connectionsBefore + connections.size + 1 };
    connections.set(id, connection);
    // A script's note has only the final result, so use the result only for a single statement.
    const isAlone = sent[index - 1]?.note !== note && sent[index + 1]?.note !== note;
    const hasFailed = note.error !== undefined;
    const wasOpen = connection.transaction !== undefined;
    const seemsOpen = kind === "begin" ? wasOpen || !hasFailed : wasOpen && kind !== "commit" && kind !== "rollback";
    const staysOpen = (isAlone ? note.staysOpen : undefined) ?? seemsOpen;
    const transaction = connection.transaction ?? ++transactions;
    connection.transaction = staysOpen ? transaction : undefined;
    const values = `${note.text} ${note.values}`;
    const usesData = kind === "read" || kind === "write";
    const step: TracedStatement = {
      type: "statement",
      at: note.at,
      endedAt: note.endedAt,
      ...senderOf(note.sender),
      names: [],
      connection: connection.number,
      transaction,
      text,
      kind,
      reads,
      writes,
      result: resultOf(kind, usesData && isAlone ? note.rows : undefined, note.error),
      ...(hasFailed && { hasFailed }),
      ...(staysOpen && { staysOpen }),
      ...(usesData && { digest: saltedHashOf(values) }),
      ...(usesData && source.length > 0 && { source }),
    };
    return { step, values };
  });
}

/** Formats a result as the MySQL proxy does. */
function resultOf(kind: TracedStatement["kind"], rows: number | undefined, error: string | undefined): string {
  if (error !== undefined) return `error: ${PLAIN_ERROR.exec(error)?.[0] ?? "SQLite refused it"}`;
  if (rows === undefined) return "OK";
  return kind === "write" ? `${rows} rows affected` : `${rows} rows`;
}
