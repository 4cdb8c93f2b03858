/** Recognises SQL that affects later requests, because it changes the schema or the state of a pooled connection. */
import { type Piece, piecesIn } from "../syntax/piece.ts";
import type { Search } from "./search.ts";
import { followTables } from "./table-users.ts";
import { tablesInSql } from "./tables.ts";

const ON_CONNECTION =
  /^\s*(set\s+(session\s|global\s|role\s|(?!local\s)[\w.@]+\s*(=|to\s)\s*\S+\s*$)|pragma\s+\w+\s*=)/i;
const ON_SCHEMA =
  /^\s*(create|alter|drop)\s+(unique\s+|or\s+replace\s+)?(table|index|trigger|function|view|sequence)\s/i;

export function followLastingSql(edited: Piece, search: Search): void {
  for (const piece of piecesIn(edited)) {
    if (ON_CONNECTION.test(piece.strings[0] ?? "")) search.addAll(piece, "changes a setting of a shared connection");
    for (const sql of piece.strings.filter((text) => ON_SCHEMA.test(text))) {
      const tables = tablesInSql(sql, search.evidence.tables);
      if (tables.length === 0) search.addAll(piece, "changes the schema");
      followTables(tables, search);
    }
  }
}
