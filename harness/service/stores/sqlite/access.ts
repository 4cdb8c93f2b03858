/**
 * Lets the target file's queries read a SQLite file. SQLite is not in the list of stores, because it has no server or
 * wire protocol.
 */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { stepsOf } from "../../../core/json.ts";
import { filledIn } from "../../../core/placeholder.ts";
import { copyBaseOf } from "../../../core/user-paths.ts";
import type { SqlAccess } from "../store.ts";
import { sqlText } from "../written-row.ts";

/** The file's path follows this prefix, without percent-encoding. */
export const SQLITE_PREFIX = "sqlite://";

/** The base directory for paths in a target file, and the values of their placeholders. */
export interface FileContext {
  readonly directory: string;
  readonly names: Readonly<Record<string, string>>;
}

const quoted = (name: string): string => `'"' || replace(${name}, '"', '""') || '"'`;

const syntax: SqlAccess["syntax"] = {
  columns: `
    select ${quoted("t.name")} as owner, ${quoted("c.name")} as name, lower(c.type) as type
    from sqlite_schema t, pragma_table_info(t.name) c
    where t.type = 'table' and t.rootpage > 0 and t.name not like 'sqlite%' order by 1, c.cid`,
  asText: (column) => `cast(${column} as text)`,
  inJson: (column, pointer) => {
    const steps = stepsOf(pointer).map((step) => (/^\d+$/.test(step) ? `[${step}]` : `.${JSON.stringify(step)}`));
    return `json_extract(${column}, ${sqlText(`$${steps.join("")}`)})`;
  },
};

export function pathOf(url: string, { directory, names }: FileContext): string {
  const path = resolve(directory, filledIn(url.slice(SQLITE_PREFIX.length), names));
  // An absolute path may point to the original file, while the service writes to a copy of it.
  const copied = `${copyBaseOf(directory)}${path}`;
  return url.startsWith(`${SQLITE_PREFIX}/`) && existsSync(copied) ? copied : path;
}

export function sqliteAccess(context: FileContext = { directory: ".", names: {} }): SqlAccess {
  return {
    syntax,
    async query(url, ...args) {
      return (await import("./query.ts")).readSqlite(pathOf(url, context), ...args);
    },
  };
}
