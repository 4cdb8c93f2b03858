/** Reads the text of a statement as the store proxy records it: in lower case, with single spaces, without values. */

/** Matches the clause with which a query locks the rows that it reads. */
export const ROW_LOCK = /\bfor (no key |key )?(update|share)\b|\block in share mode\b/;
/** Matches the traced result of a write that a unique constraint of PostgreSQL or MySQL has refused. */
export const UNIQUE_VIOLATION = /^error (23505|1062)\b/;

/** Whether the statement reads or changes data, or calls a procedure, in SQL. False for a Redis command. */
export function isDataStatement(text: string): boolean {
  return /^\(?(select|with|insert|update|delete|merge|replace|call)\b/.test(text);
}

export function startsTransaction(text: string): boolean {
  return /^(begin|start)\b/.test(text);
}

export function changesRows(text: string): boolean {
  return /^(insert|update|delete|merge)\b/.test(text);
}

/** Whether it is an insert that updates no existing row. */
export function onlyInserts(text: string): boolean {
  return /^insert\b(?!.*\bupdate\b)/.test(text);
}

/** Whether any part of it deletes rows, even inside `with`. */
export function deletesRows(text: string): boolean {
  return /\b(delete|truncate)\b/.test(text);
}

/** Whether its verb removes rows or Redis keys, as the release of a lock does. */
export function removesData(text: string): boolean {
  return /^(delete|del|getdel|hdel|unlink)\b/.test(text);
}

/** The pattern excludes `clock_timestamp()` and `pg_advisory_unlock()`, which take no lock. */
export function takesLock(text: string): boolean {
  return /(?<![a-z]|release_)lock\w*\(| for (no key )?update\b/.test(text);
}

/** Everything after the first `where`. Empty if there is none. */
export function whereClauseOf(text: string): string {
  return /\bwhere\b(.*)/s.exec(text)?.[1] ?? "";
}

/** The columns that a clause compares with a parameter, or sets to one. */
export function columnsEqualIn(clause: string): readonly string[] {
  return clause.match(/\w+(?= ?= ?[$?])/g) ?? [];
}

/** The assignments of an `update`. Empty for any other statement. */
export function setClauseOf(text: string): string {
  return /^update .*? set (.*?)(?: where |$)/.exec(text)?.[1] ?? "";
}

/** What an insert updates if its row exists. Undefined if the statement is no upsert. */
export function upsertClauseOf(text: string): string | undefined {
  return /\b(?:do|duplicate key) update\b(.*?)(?: returning |$)/s.exec(text)?.[1];
}
