/**
 * Finds the tables that a background job uses, from the SQL and the ORM calls in its source code. The search includes
 * the constants that the job uses and the functions that it calls.
 */
import { type Piece, piecesIn } from "../syntax/piece.ts";
import { bindingsOf, functionsCalled } from "./bindings.ts";
import type { Evidence } from "./evidence.ts";
import { stringsIn, tablesInCallsOf, tablesInSql } from "./tables.ts";

const QUERY = /\b(from|into|update|join)\s/i;
const STATEMENT = /\b(select\s[\s\S]*\bfrom|delete\s+from|insert\s+into)\s|^\s*update\s/i;
/** Matches SQL whose table name is computed at run time, by a placeholder or by string concatenation. */
const COMPUTED_TABLE = /\b(from|into|(?<!(for|do|key)\s+)update|join)\s+["`]?([\w."]*[{%?]|(\w+[._])?$)/gi;

/** Lists the tables that a job uses. Returns undefined if a statement's table cannot be read from the source. */
export function tablesOfJob(job: Piece, evidence: Evidence): readonly string[] | undefined {
  const [pieces, tables] = [new Set(piecesIn(job)), new Set<string>()];
  for (const piece of pieces) {
    const constants = constantsOf(piece, evidence);
    const called = piece.passes.flatMap(({ callee }) => functionsCalled(callee, piece, evidence));
    for (const one of [...constants, ...called].flatMap(piecesIn)) pieces.add(one);
    const queries = piece.strings.filter((text) => QUERY.test(text));
    if (queries.length === 0) continue;
    const names = constants.filter((one) =>
      piecesIn(one).every(({ uses }) => uses.flat().every((name) => one.names.includes(name))),
    );
    const computed = tablesInSql(names.flatMap(stringsIn).join(" "), evidence.tables);
    const own = [...tablesInSql(queries.join(" "), evidence.tables), ...computed];
    const holes = queries.flatMap((text) => text.match(COMPUTED_TABLE) ?? []);
    if (
      STATEMENT.test(piece.strings.join(" ")) &&
      (own.length === 0 || holes.length > names.filter((one) => namesTable(one, computed)).length)
    )
      return undefined;
    for (const one of own) tables.add(one);
  }
  // If no SQL in the job names a table, return an empty list, which the caller treats as unknown. A list guessed from
  // ORM calls alone could miss tables.
  return tables.size === 0 ? [] : [...tables, ...[...pieces].flatMap((one) => tablesInCallsOf(one, evidence.tables))];
}

function namesTable(constant: Piece, tables: readonly string[]): boolean {
  return tablesInSql(stringsIn(constant).join(" "), tables).length > 0;
}

/** Lists the definitions of the constants that a piece of code uses, once for each use. */
function constantsOf(user: Piece, evidence: Evidence): readonly Piece[] {
  return user.uses
    .flatMap((chain) => bindingsOf(chain, user, evidence))
    .filter(({ piece }) => piece.kind === "definition" && !piece.defines && piece !== user)
    .map(
      ({ piece, rest }) => piecesIn(piece).find((one) => one.kind === "member" && one.names[0] === rest[0]) ?? piece,
    );
}
