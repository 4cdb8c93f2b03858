/** Turns the loader's arguments into a list of files. A file that is named always runs, and only at its own position. */
import { existsSync, readdirSync, realpathSync, statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { Failure } from "../../../core/fail.ts";
import { DRIZZLE_JOURNAL, sqlTextAt } from "../../start/migration-files.ts";
import { folderPlan } from "./folder-plan.ts";
import { journalPlan } from "./journal-plan.ts";
import type { Loading } from "./load-script.ts";

/** Ends a cycle of links. */
const DEPTH_MAX = 6;
const CODE_MIGRATION = /^V?\d[^/]*(?<![._]test)\.(go|java|kt|[cm]?[jt]s|py|rb)$/;

/** `skipped` has the paths of `start.skipMigrations`. The other paths are relative to `directory`. */
export function listedFiles(
  directory: string,
  names: readonly string[],
  skipped: readonly string[],
  { dialect, remark }: Pick<Loading, "dialect" | "remark">,
): readonly string[] {
  const missing = names.find((name) => !existsSync(resolve(directory, name)));
  if (missing !== undefined) throw new Failure("usage", `found no file or folder ${missing}`);
  const real = (path: string): string => realpathSync(resolve(directory, path));
  const [named, unwanted] = [names.map(real), skipped.map(real)];
  return names.flatMap((name) => {
    if (!statSync(real(name)).isDirectory()) return name;
    const isWanted = (path: string): boolean => {
      const own = real(join(name, path));
      const isSkipped = unwanted.some((one) => `${own}/`.startsWith(`${one}/`));
      if (isSkipped) remark("leaves out the files of start.skipMigrations", join(name, path));
      return !isSkipped && !named.includes(own);
    };
    const paths = filesBelow(real(name), name === ".", DEPTH_MAX);
    const code = paths.find((path) => CODE_MIGRATION.test(path) && isWanted(path));
    if (code !== undefined)
      throw new Failure(
        "usage",
        `${join(name, code)} is a migration in code. Run your migration tool in start.migrate, or add that file to start.skipMigrations`,
      );
    for (const path of paths.filter((one) => /^\d.*\.(sh|sql\.\w+)$/.test(basename(one))))
      remark("leaves out files that are not plain SQL", join(name, path));
    const sql = paths.filter((path) => /\.sql$/i.test(path));
    const textOf = (path: string): string => sqlTextAt(join(real(name), path));
    const hasJournal = existsSync(join(real(name), DRIZZLE_JOURNAL));
    const { applied, leftOut } = hasJournal ? journalPlan(name, sql, textOf) : folderPlan(sql, textOf, dialect);
    for (const [path, what] of leftOut) if (isWanted(path)) remark(`leaves out ${what}`, join(name, path));
    const isUp = (path: string): boolean => path.endsWith(".up.sql");
    for (const path of applied.some(isUp) ? applied.filter((one) => !isUp(one) && isWanted(one)) : [])
      remark("runs files without .up in their name, which golang-migrate would skip", join(name, path));
    if (applied.length === 0)
      throw new Failure("usage", `found no migration in ${name}, expected files such as 001_orders.sql`);
    return applied.filter(isWanted).map((path) => join(name, path));
  });
}

/** In the project's own folder, only a subfolder with a number holds migrations. */
function filesBelow(folder: string, isProject: boolean, depth: number): readonly string[] {
  return readdirSync(folder).flatMap((name) => {
    const found = statSync(join(folder, name), { throwIfNoEntry: false });
    if (found === undefined || name.startsWith(".") || name === "node_modules") return [];
    if (!found.isDirectory()) return name;
    if (depth === 0 || (isProject && !/^\d/.test(name))) return [];
    return filesBelow(join(folder, name), false, depth - 1).map((path) => join(name, path));
  });
}
