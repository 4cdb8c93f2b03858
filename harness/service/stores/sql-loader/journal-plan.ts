/** Orders migration files as Drizzle does: it runs the files that its journal lists, in that order. */
import { join } from "node:path";
import { Failure } from "../../../core/fail.ts";
import { parseJson, valueAt } from "../../../core/json.ts";
import { DRIZZLE_JOURNAL, type TextOf } from "../../start/migration-files.ts";
import type { FolderPlan } from "./folder-plan.ts";

/** `paths` are the SQL files, relative to `folder`. */
export function journalPlan(folder: string, paths: readonly string[], textOf: TextOf): FolderPlan {
  const journal = join(folder, DRIZZLE_JOURNAL);
  const entries = valueAt(parseJson(textOf(DRIZZLE_JOURNAL)), "/entries");
  if (!Array.isArray(entries))
    throw new Failure("usage", `${journal}: expected Drizzle's JSON with a list "entries". Look for a merge conflict`);
  const applied = entries.map((entry) => `${valueAt(entry, "/tag")}.sql`);
  const missing = applied.find((path) => !paths.includes(path));
  if (missing !== undefined)
    throw new Failure("usage", `${journal} lists ${missing}, which is missing. Restore the file, or remove its entry`);
  const unlisted = paths.filter((path) => !applied.includes(path));
  return { applied, leftOut: unlisted.map((path) => [path, "files that Drizzle's journal lacks"]) };
}
