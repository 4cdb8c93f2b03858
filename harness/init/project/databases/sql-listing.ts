/** Builds a shell command that lists numbered migration files in order, including files that are added later. */

import { spawnSync } from "node:child_process";
import { basename, dirname } from "node:path";
import { TOOL_LIMIT } from "../../../environment/machine/program.ts";
import { hasOwnFolder, UNDO_NAME, versionOf } from "../../../environment/start/migration-files.ts";

/**
 * Returns undefined if no command lists the current `migrations` in the right order. Their paths must not need shell
 * quoting.
 */
export function listingOf(migrations: readonly string[], directory: string): string | undefined {
  const [first] = migrations;
  if (first === undefined || (migrations.length === 1 && versionOf(first) === undefined)) return undefined;
  const pattern = hasOwnFolder(first) ? `${dirname(dirname(first))}/*/${basename(first)}` : `${dirname(first)}/*.sql`;
  // Treat a name such as `002_down_payments.sql` as a down migration only if the first migration has `up` in the same
  // position.
  const undo = /\d[._-]up[_-]/.test(first) ? `${UNDO_NAME}|[0-9][._-]down[_-]` : UNDO_NAME;
  const forward = `ls ${pattern.replace(/^\.\//, "")} | grep -Eiv '${undo}'`;
  const others = linesOf(forward, directory).filter((path) => /^[\w/.-]+$/.test(path) && !migrations.includes(path));
  const chosen = others.length === 0 ? forward : `${forward} | grep -Fxv -e ${others.join(" -e ")}`;
  // Flyway applies V1__a before V1_1__b. To get that order, replace `__` with a tilde, which `sort -V` sorts before all
  // other characters.
  const order = /^V[\d._]+__/.test(basename(first)) ? "sed 's/__/~/' | sort -V | sed 's/~/__/'" : "sort -V";
  const listing = `${chosen} | ${order}`;
  const listed = linesOf(listing, directory).filter((path) => migrations.includes(path));
  return listed.join() === migrations.join() ? listing : undefined;
}

function linesOf(command: string, cwd: string): readonly string[] {
  return (spawnSync("sh", ["-c", command], { cwd, encoding: "utf8", ...TOOL_LIMIT }).stdout ?? "").split("\n");
}
