/**
 * Treats each message from `pg_logical_emit_message` as an inserted row. Services use such messages as an outbox
 * without a table.
 */
import { MESSAGE_TABLE, type RowChange, type TableShape } from "../changes/change-log.ts";

const MESSAGE = /^message: transactional: [01] prefix: (.*?), sz: \d+ content:(.*)$/s;

export class LogicalMessages {
  readonly #tables = new Map<string, TableShape>();

  /** Returns one table for each message prefix seen so far. */
  tables(): readonly TableShape[] {
    return [...this.#tables.values()];
  }

  /** Returns null if this line of `test_decoding` is not a message. */
  changeIn(line: string): RowChange | null {
    const [, prefix, content = ""] = MESSAGE.exec(line) ?? [];
    if (prefix === undefined) return null;
    const table = this.#tables.get(prefix) ?? {
      name: `${MESSAGE_TABLE}${prefix}`,
      columns: { prefix: "other", content: "other" },
      primaryKey: [],
      references: {},
    };
    this.#tables.set(prefix, table);
    return { table, kind: "insert", before: null, after: { prefix, content } };
  }
}

/** Whether the line is a non-transactional message, which survives a rollback. */
export function isLoneMessage(line: string): boolean {
  return line.startsWith("message: transactional: 0");
}
