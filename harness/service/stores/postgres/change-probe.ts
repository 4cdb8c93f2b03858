/**
 * Checks whether an open transaction has changed or locked a row. Only then does PostgreSQL give it an id. A failed
 * attempt to claim a key has done neither. So its commit is not a step, and two such commits need not be tried in both
 * orders.
 */
import { rowsIn, type StepResult } from "../../store-proxy/held-session.ts";
import type { Statement } from "../../store-proxy/statement.ts";
import { type Message, message } from "./messages.ts";
import { PostgresResponse } from "./response.ts";

/** The probe is named, so that it does not replace the client's unnamed statement and portal. */
const NAME = "idemproof_probe\0";
const SQL = "select where pg_catalog.pg_current_xact_id_if_assigned() is null\0";

const bytes = (text: string): Buffer => Buffer.from(text, "latin1");

/** The messages to send inside an open transaction. The result is `SELECT 1` if nothing was changed. */
export const CHANGE_PROBE = Buffer.concat([
  message("P", bytes(`${NAME}${SQL}\0\0`)),
  message("B", bytes(`${NAME}${NAME}\0\0\0\0\0\0`)),
  message("E", bytes(`${NAME}\0\0\0\0`)),
  message("C", bytes(`P${NAME}`)),
  message("C", bytes(`S${NAME}`)),
  message("H"),
]);

/** The probe's response ends with the second CloseComplete. */
const CLOSES = 2;
/** The message types that are forwarded to the client: error, notice, notification, and changed setting. */
const FOR_CLIENT = ["E", "N", "A", "S"];

/**
 * Whether a probe is useful. It would miss advisory locks, sequences, and unknown functions, which need no transaction
 * id. It is unnecessary if the result reports changed rows.
 */
export function mayBeUnchanged({ touchesAll, text, writes }: Statement, { result }: StepResult): boolean {
  const usesSequence = /setval/.test(text) || (writes.length === 0 && /nextval/.test(text));
  return (
    !touchesAll && !usesSequence && !text.includes("advisory") && (result.startsWith("SELECT") || rowsIn(result) === 0)
  );
}

/**
 * Whether a write changed no rows, and so at most locked some. The row count covers only the outer statement, so no
 * subquery may write.
 */
export function hasOnlyLocked({ text }: Statement, { result }: StepResult): boolean {
  const changes = text.match(/(?<!\b(for|key|do) )\b(insert|update|delete|merge)\b/g) ?? [];
  return changes.length === 1 && /^(INSERT 0|UPDATE|DELETE) 0$/.test(result);
}

export class ProbeResponse extends PostgresResponse {
  #closes = 0;

  override add(one: Message): { readonly isOwn: boolean; readonly isLast: boolean } {
    super.add(one);
    if (one.type === "3") this.#closes += 1;
    return { isOwn: !FOR_CLIENT.includes(one.type), isLast: this.result.hasFailed || this.#closes === CLOSES };
  }
}
