/** Finds the tables in the SQL and the ORM calls of a job, with the constants and the functions that it uses. */
import { type Piece, piecesIn } from "../syntax/piece.ts";
import { bindingsOf, functionsCalled } from "./bindings.ts";
import type { Evidence } from "./evidence.ts";
import { stringsIn, tablesInCallsOf, tablesInSql } from "./tables.ts";

const QUERY = /\b(from|into|update|join)\s/i;
const STATEMENT = /\b(select\s[\s\S]*\bfrom|delete\s+from|insert\s+into)\s|^\s*update\s/i;
/** A placeholder or the end of the text stands for a table, or for a part of its name. */
const COMPUTED_TABLE = /\b(from|into|(?<!(for|do|key)\s+)update|join)\s+["`]?([\w."]*[{%?]|(\w+[._])?$)/gi;

/** Undefined if a statement may use a table that its text does not show. */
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
  // Without SQL, names alone are too weak a sign that these are all tables.
  return tables.size === 0 ? [] : [...tables, ...[...pieces].flatMap((one) => tablesInCallsOf(one, evidence.tables))];
}

function namesTable(constant: Piece, tables: readonly string[]): boolean {
  return tablesInSql(stringsIn(constant).join(" "), tables).length > 0;
}

/** One entry for each use. */
function constantsOf(user: Piece, evidence: Evidence): readonly Piece[] {
  return user.uses
    .flatMap((chain) => bindingsOf(chain, user, evidence))
    .filter(({ piece }) => piece.kind === "definition" && !piece.defines && piece !== user)
    .map(
      ({ piece, rest }) => piecesIn(piece).find((one) => one.kind === "member" && one.names[0] === rest[0]) ?? piece,
    );
}
