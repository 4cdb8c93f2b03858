/** Finds the id of an event in the body of a call. Its receiver may drop a repeat by that id, as it would by a key. */

import type { Fields } from "../../model/client/request-fields.ts";
import { fieldText } from "../../model/client/request-fields.ts";

const ID_OF_EVENT = /\/((event|message)[_/-]?(uu)?id|(idempot|dedup)[\w-]*)$/i;
const TYPE_OF_EVENT = /^\/(event|event_?(type|name)|type|topic)$/i;

/** Returns the JSON pointer of the id. It only raises a question, and never lets a repeated call pass. */
export function eventIdFieldIn(fields: Fields): string | undefined {
  const names = [...fields.keys()].filter((name) => fieldText(fields, name));
  const hasType = names.some((name) => TYPE_OF_EVENT.test(name));
  return names.find((name) => ID_OF_EVENT.test(name)) ?? names.find((name) => hasType && name === "/id");
}
