/** Builds a migration command from the project's SQL files, if the project's code does not run them. */

import { basename, dirname, join } from "node:path";
import { shellWord } from "../../../core/shell-word.ts";
import { ranked } from "../../../http/samples/sample.ts";
import { ProjectFiles, type SourceFile } from "../../../service/source/project-files.ts";
import {
  byVersion,
  CREATED_TABLE,
  folderOfSeries,
  isInSeries,
  versionOf,
  whyNotForward,
} from "../../../service/start/migration-files.ts";
import { SQL_LOADER } from "../../../service/start/sql-command.ts";
import { mountedSql } from "../processes.ts";
import type { SqlKind } from "../stacks/stack.ts";

export const SQL_CLIENTS = { postgres: `${SQL_LOADER} '\${postgres}'`, mysql: `${SQL_LOADER} '\${mysql}'` };
const RUNS_THEM =
  /create table|["'`/][\w*.-]+\.sql\b|go:embed|AutoMigrate|migrate\.New|goose\.Up|create_all|synchronize: *true/i;
/** Matches code that belongs to the service, and so is not a standalone script. */
const SERVES = /\.(listen|post)\(|\bexports?\b|\b(FastAPI|Starlette|Flask|serve_forever|Celery|Worker)\(/;
/** Matches the path of a worker. A worker may also create tables, but it never exits. */
const WORKER_PATH =
  /(^|\/)(?![^/]*(init|setup|create|schema|migrat))([^/]*[_.-])?(worker|consumer|relay|scheduler)s?(\/(index|main))?\.\w+$/;
const LOOPS = /\bsetInterval\(|\bwhile ?\(?true\b|\bfor ?\(;;\)/i;
const ENDS = /\b(break|return|clearInterval)\b/;

export function sqlMigration(files: ProjectFiles, kind: SqlKind | null): string | undefined {
  return files.find(RUNS_THEM) ? undefined : sqlFilesCommand(files, kind);
}

/** The command that loads the SQL files, even if the project's code seems to run them. */
export function sqlFilesCommand(files: ProjectFiles, kind: SqlKind | null): string | undefined {
  if (kind !== "postgres" && kind !== "mysql") return undefined;
  const hasOwn = files.paths.some((path) => path.endsWith(".sql") && /create table/i.test(files.text(path)));
  const paths = (hasOwn ? files.paths : schemaAbove(files, kind)).filter(
    (path) => path.endsWith(".sql") && !path.includes("${"),
  );
  const all = paths.filter((path) => !whyNotForward(path, (one) => files.text(one), paths)).sort(byVersion);
  const creating = all.filter((path) => /create table/i.test(files.text(path)));
  // Prefers migrations, because a project may also have a dump of their result.
  const [first] = ranked(creating, (path) => Number(!/migrat/.test(path)));
  if (first === undefined) return undefined;
  const folder = folderOfSeries(first, all);
  const isStep = (path: string): boolean =>
    /migrat/.test(path) || (dirname(path) === folder && versionOf(path) !== undefined && byVersion(first, path) < 0);
  const seeds = all.filter((path) => /seed/i.test(path) && !creating.includes(path) && !isStep(path));
  const schema = all.filter((path) => dirname(path) === folder && !seeds.includes(path));
  // A folder also covers the files that are added later. One above the project may hold the schemas of other services.
  const isWhole = isInSeries(first) || folder !== dirname(first) || (hasOwn && schema.length > 1);
  return [SQL_CLIENTS[kind], ...[...(isWhole ? [folder] : schema), ...seeds].map(shellWord)].join(" ");
}

/** Loads the SQL from a README that tells its reader to create the tables by hand. */
export function readmeSqlCommand(files: ProjectFiles, kind: SqlKind | null): string | undefined {
  const page = files.paths.find((path) => /^readme\.md$/i.test(path) && /^ *CREATE TABLE /m.test(files.text(path)));
  if (page === undefined || (kind !== "postgres" && kind !== "mysql") || files.find(RUNS_THEM)) return undefined;
  return `awk '/^ *CREATE (TABLE|TYPE|EXTENSION|(UNIQUE )?INDEX) /, /;/' ${page} | ${SQL_CLIENTS[kind]}`;
}

/**
 * The command that loads sample data into tables that the service or its own tool creates. Returns undefined if
 * `migration` already loads it.
 */
export function sqlSeed(files: ProjectFiles, kind: SqlKind | null, migration = ""): string | undefined {
  const path = files.paths.find((one) => /^(?!.*(migrat|resources\/))[\w/.-]*seed[\w/.-]*\.sql$/i.test(one));
  if (path === undefined || (kind !== "postgres" && kind !== "mysql")) return undefined;
  const isLoaded =
    migration.includes(SQL_CLIENTS[kind]) || files.sources.some(({ text }) => text.includes(basename(path)));
  return isLoaded || /\b(create|drop) table/i.test(files.text(path)) ? undefined : `${SQL_CLIENTS[kind]} ${path}`;
}

/**
 * Finds this service's schema in a repository that keeps several schemas in one place. Chooses the one whose tables the
 * code mentions.
 */
function schemaAbove(files: ProjectFiles, kind: "postgres" | "mysql"): readonly string[] {
  const root = files.above.at(-1) ?? ".";
  const paths = new ProjectFiles(join(files.directory, root)).paths
    .filter((path) => path.endsWith(".sql"))
    .map((path) => join(root, path));
  const words = new Set(files.sources.flatMap(({ text }) => text.toLowerCase().match(/\w+/g) ?? []));
  const tablesOf = (path: string): readonly string[] =>
    [...files.text(path).toLowerCase().matchAll(CREATED_TABLE)].map(([, name = ""]) => name);
  const fitOf = (path: string): number => tablesOf(path).reduce((sum, name) => sum + (words.has(name) ? 1 : -1), 0);
  const [best] = ranked(paths, (path) => -fitOf(path));
  if (best === undefined || fitOf(best) <= 0) {
    // Falls back to the SQL that a compose file mounts. Services that share a database each mention only a few of its
    // tables.
    const named = (mounted: readonly string[]) => mounted.flatMap(tablesOf).filter((name) => words.has(name)).length;
    const [shared = []] = ranked(mountedSql(files, kind), (mounted) => -named(mounted));
    return named(shared) > 0 ? shared : [];
  }
  const isOneOfSteps = /migrat|(^|\/)v?\d[^/]*$/i.test(best);
  return isOneOfSteps ? paths.filter((path) => dirname(path) === dirname(best)) : [best];
}

/** Finds a script that creates the tables, and that no other code imports. `ending` matches its file extension. */
export function schemaScript({ sources }: ProjectFiles, ending: RegExp): SourceFile | undefined {
  return sources.find(({ path, text }) => {
    const stem = basename(path).replace(ending, "");
    const isScript = ending.test(path) && /^[\w-]+$/.test(stem) && !/migrations?\/|versions\//.test(path);
    const isRun = !path.endsWith(".py") || /^(if __name__|with |\w[\w.]*\()/m.test(text);
    if (!isScript || !isRun || !/create table|create_all\(|schema\.sql/i.test(text) || SERVES.test(text)) return false;
    if (WORKER_PATH.test(path) || (LOOPS.test(text) && !ENDS.test(text))) return false;
    const loading = new RegExp(
      `\\b(import|from|require)\\b.*\\b${stem === "index" ? basename(dirname(path)) : stem}\\b`,
    );
    return stem !== "__init__" && !sources.some((one) => one.path !== path && loading.test(one.text));
  });
}
