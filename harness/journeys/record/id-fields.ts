/** Finds the response fields that hold the primary key of a row that the request created, whatever their names. */
import { bodyFields } from "../../model/client/request-fields.ts";
import { type Checkpoint, changedRows } from "../play/state/checkpoint.ts";

/** A shorter value could equal a primary key by chance. */
const ID_CHARACTERS_MIN = 12;

export function idFieldsOf(body: string, before: Checkpoint, after: Checkpoint): readonly string[] {
  const made = changedRows(before, after).filter((row) => row.before === undefined && row.table.key.length === 1);
  const ids = new Set(made.map((row) => row.after?.[row.table.key.join()]));
  return [...bodyFields(body, "")].flatMap(([field, text]) => {
    const value = text.replaceAll('"', "");
    return value.length >= ID_CHARACTERS_MIN && ids.has(value) ? field : [];
  });
}
