/** Parses SQL that did not go through a store proxy, and normalises its text as the proxy would. */
import { readStatement, type Statement } from "../store-proxy/statement.ts";
import { mysqlStatements } from "./mysql/statements.ts";
import { sqliteStatements } from "./sqlite/statements.ts";

export function sqlStatements(store: "postgres" | "mysql" | "sqlite", sql: string): readonly Statement[] {
  if (store === "sqlite") return sqliteStatements(sql);
  return store === "mysql" ? mysqlStatements(sql) : [readStatement(sql)];
}
