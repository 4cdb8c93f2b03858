/**
 * Finds an event id in the body of an outgoing call. The receiver may deduplicate by that id, as by an idempotency key.
 */

import type { Fields } from "../../model/client/request-fields.ts";
import { fieldText } from "../../model/client/request-fields.ts";

const ID_OF_EVENT = /\/((event|message)[_/-]?(uu)?id|(idempot|dedup)[\w-]*)$/i;
const TYPE_OF_EVENT = /^\/(event|event_?(type|name)|type|topic)$/i;

/**
 * Returns the JSON pointer of the event id. A duplicate call with such an id leads to a question for the user, never to
 * a pass.
 */
export function eventIdFieldIn(fields: Fields): string | undefined {
  const names = [...fields.keys()].filter((name) => fieldText(fields, name));
  const hasType = names.some((name) => TYPE_OF_EVENT.test(name));
  return names.find((name) => ID_OF_EVENT.test(name)) ?? names.find((name) => hasType && name === "/id");
}
