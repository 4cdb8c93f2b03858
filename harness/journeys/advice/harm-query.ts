/** Writes the SQL queries by which a script sees a harm that no response shows. Each has one number as its result. */
import { isNumeric, type StateDifference } from "../../model/run/state-changes.ts";
import type { FailedTrial } from "./failed-trial.ts";

/** Other names are of files, Redis keys, or paths in JSON, or could end the quotes in some client. */
const NAME = /^[\p{L}\p{N}_ -]+$/u;
/** The history shows other texts as hashes or masks. */
const WORD = /^[a-z][\w .-]*$/i;

/** Measures the worst difference that SQL can. A repair may rebuild the table of keys, so that is left out. */
export function queriesFor({ wrong, group }: Pick<FailedTrial, "wrong" | "group">): readonly string[] {
  const { keyRecords } = group.facts.evidence;
  const all = wrong.filter(({ change }) => !keyRecords.includes(change.place)).map(queriesOf);
  return all.find(({ length }) => length > 0) ?? [];
}

export function queriesOf(difference: StateDifference): readonly string[] {
  const { place, kind } = difference.change;
  const names = place.split(".");
  if (kind === "call" || !names.every((name) => NAME.test(name))) return [];
  const table = names.map((name) => `"${name}"`).join(".");
  if (difference.side !== "other") return [`select count(*) from ${table}`];
  if (!NAME.test(difference.column)) return [];
  const column = `"${difference.column}"`;
  const values = [difference.actual, difference.expected];
  if (values.includes(null)) return [`select count(${column}) from ${table}`];
  if (values.every(isNumeric)) return [`select coalesce(sum(${column}), 0) from ${table}`];
  return values.flatMap((value) =>
    WORD.test(value ?? "") ? `select count(*) from ${table} where ${column} = '${value}'` : [],
  );
}
