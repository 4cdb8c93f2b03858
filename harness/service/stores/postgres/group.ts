/**
 * A group is what a client sends before it waits for responses: one simple query, or the messages up to a Sync or a
 * Flush. It is the unit that the proxy holds.
 */

import { together } from "../../store-proxy/batch.ts";
import type { Statement } from "../../store-proxy/statement.ts";
import { boundValues } from "./bound-values.ts";
import { BodyReader, type Message, message } from "./messages.ts";
import { postgresStatements, type SqlStatement } from "./statements.ts";

export interface Group {
  readonly messages: readonly Message[];
  /**
   * The type of the last message: Q (simple query), S (Sync), H (Flush, which leaves the session busy), or F (function
   * call).
   */
  readonly end: "Q" | "S" | "H" | "F";
  /**
   * The number of statements that the group executes. If 0, it only prepares something and affects no other request.
   */
  readonly executes: number;
  /** All statements of the group, combined into one. */
  readonly statement: Statement;
  readonly statements: readonly SqlStatement[];
  /**
   * The group's inline and bound values. They show which request sent it, and distinguish a repeated poll from
   * progress.
   */
  readonly parameters: string;
}

/**
 * Placeholder SQL for a function call by OID, or for a statement from SQL `PREPARE`. It is treated as if it could do
 * anything.
 */
const UNKNOWN = "execute unknown";
const ENDS = ["Q", "S", "H", "F"];
/** The message types CopyData, CopyDone, and CopyFail. They belong to the query that started the COPY. */
const COPY_DATA = ["d", "c", "f"];

/** Collects client messages into groups, and tracks the SQL text of each prepared statement and portal. */
export class GroupReader {
  #messages: Message[] = [];
  readonly #textOf = new Map<string, string>();
  readonly #statementOf = new Map<string, string>();

  /** The group that this message completes, or null. */
  add(one: Message): Group | null {
    this.#messages.push(one);
    if (!ENDS.includes(one.type)) return null;
    const messages = this.#messages;
    this.#messages = [];
    return this.#groupOf(messages, one.type as Group["end"]);
  }

  /** Is a group started but not complete? */
  get isOpen(): boolean {
    return this.#messages.length > 0;
  }

  /** Removes and returns the pending messages if all of them are COPY data. */
  takeCopyData(): readonly Message[] {
    if (!this.#messages.every(({ type }) => COPY_DATA.includes(type))) return [];
    const data = this.#messages;
    this.#messages = [];
    return data;
  }

  #groupOf(messages: readonly Message[], end: Group["end"]): Group {
    const texts: string[] = [];
    const values: string[] = [];
    for (const one of messages) {
      const body = new BodyReader(one);
      if (one.type === "Q") texts.push(body.text());
      else if (one.type === "P") this.#textOf.set(body.text(), body.text());
      else if (one.type === "B") {
        this.#statementOf.set(body.text(), body.text());
        values.push(boundValues(body.rest()).join(" "));
      } else if (one.type === "E") texts.push(this.#textOf.get(this.#statementOf.get(body.text()) ?? "") ?? UNKNOWN);
      else if (one.type === "F") texts.push(UNKNOWN);
    }
    const statements = texts.flatMap(postgresStatements);
    return {
      messages,
      end,
      executes: end === "Q" || end === "F" ? 1 : texts.length,
      statement: together(statements.map(({ statement }) => statement)),
      statements,
      parameters: [...texts, ...values].join(" "),
    };
  }
}

export function bytesOf({ messages }: Group): Buffer {
  return Buffer.concat(messages.map(({ bytes }) => bytes));
}

/** The same group with a Flush in place of its Sync: the statement is executed, and its commit waits for the Sync. */
export function withoutCommit({ messages }: Group): Buffer {
  return Buffer.concat([...messages.slice(0, -1).map(({ bytes }) => bytes), message("H")]);
}

export const SYNC = message("S");
