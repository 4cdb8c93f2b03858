/**
 * Offers the built-in SQL loader to the commands of a target file, as the shell function `idemproof_sql`. So it runs in
 * the sandbox, can be chained with other commands, and the cache of migrations sees which files it reads.
 */
import { join } from "node:path";
import { grouped } from "../../core/grouped.ts";
import { shellWord } from "../../core/shell-word.ts";
import { pathsMatching } from "./file-pattern.ts";

export const SQL_LOADER = "idemproof_sql";

const PROGRAM = join(import.meta.dirname, "../stores/sql-loader/load-process.js");
const REMARK = new RegExp(`^(${SQL_LOADER} .+?): (.+)$`, "gm");
/** A dump can have hundreds of grants. The log of the step names them all. */
const PLACES_MAX = 8;

/** `skipped` is `start.skipMigrations`. The service's options for Node.js and TLS do not apply to the loader. */
export function withSqlLoader(command: string, directory: string, skipped: readonly string[] = []): string {
  if (!command.includes(SQL_LOADER)) return command;
  const paths = skipped.flatMap((pattern) => pathsMatching(directory, pattern));
  const variables = ["NODE_OPTIONS=", `PGSSLMODE=${process.env["PGSSLMODE"] ?? ""}`];
  const words = ["/usr/bin/env", ...variables, process.execPath, PROGRAM, JSON.stringify(paths)];
  return `${SQL_LOADER}() { ${words.map(shellWord).join(" ")} "$@"; }; ${command}`;
}

/** The line of the log for a file or a statement that the loader does not run as it is written. */
export function remarkLine(what: string, place: string): string {
  return `${SQL_LOADER} ${what}: ${place}`;
}

/** Joins the remarks in a log, with one line for each reason. */
export function remarksIn(log: string, name: string): readonly string[] {
  return [...grouped(log.matchAll(REMARK), ([, what]) => what)].map(([what, lines]) => {
    const places = [...new Set(lines.map(([, , place]) => place))];
    const more = places.length > PLACES_MAX ? `, and ${places.length - PLACES_MAX} more in ${name}` : "";
    return `${what}: ${places.slice(0, PLACES_MAX).join(", ")}${more}`;
  });
}
