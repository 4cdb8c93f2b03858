/** Builds a migration command from the project's SQL files, if the project's code does not run them. */

import { basename, dirname, join } from "node:path";
import { ranked } from "../../../detect/sample.ts";
import { ProjectFiles, type SourceFile } from "../../../detect/source/project-files.ts";
import {
  byVersion,
  hasOwnFolder,
  isForward,
  isInSeries,
  onlyRemoves,
} from "../../../environment/start/migration-files.ts";
import { mountedSql } from "../processes.ts";
import type { SqlKind } from "../stacks/stack.ts";
import { listingOf } from "./sql-listing.ts";
import { CREATED_TABLE, inOrderOfNeed } from "./sql-order.ts";

export const SQL_CLIENTS = {
  postgres: "psql '${postgres}' -q -v ON_ERROR_STOP=1",
  mysql: "mysql -h ${mysql.host} -P ${mysql.port} -u ${mysql.user} --password=${mysql.password} ${mysql.database}",
};
const RUNS_THEM =
  /create table|["'`/][\w*.-]+\.sql\b|go:embed|AutoMigrate|migrate\.New|goose\.Up|create_all|synchronize: *true/i;
/** Matches code that belongs to the service, and so is not a standalone script. */
const SERVES = /\.(listen|post)\(|\bexports?\b|\b(FastAPI|Starlette|Flask|serve_forever|Celery|Worker)\(/;
/** Matches the path of a worker. A worker may also create tables, but it never exits. */
const WORKER_PATH =
  /(^|\/)(?![^/]*(init|setup|create|schema|migrat))([^/]*[_.-])?(worker|consumer|relay|scheduler)s?(\/(index|main))?\.\w+$/;
const LOOPS = /\bsetInterval\(|\bwhile ?\(?true\b|\bfor ?\(;;\)/i;
const ENDS = /\b(break|return|clearInterval)\b/;
/** Marks the start of a down migration. goose and dbmate keep up and down migrations in one file. */
const DOWN = "goose Down|migrate:down|migrate Down";
/** Matches `\connect` and `use`, which would switch later statements away from the run's database. */
const OTHER_DATABASE = "^ *([\\\\]c(onnect)? |use )";
/** Statements to skip, because the run has its own database and user. They may span several lines. */
const WHOLE_DATABASE = "^ *((create|drop) database|(grant|revoke) |alter .* owner to )";

export function sqlMigration(files: ProjectFiles, kind: SqlKind | null): string | undefined {
  return files.find(RUNS_THEM) ? undefined : sqlFilesCommand(files, kind);
}

/** The command that loads the SQL files, even if the project's code seems to run them. */
export function sqlFilesCommand(files: ProjectFiles, kind: SqlKind | null): string | undefined {
  if (kind !== "postgres" && kind !== "mysql") return undefined;
  const hasOwn = files.paths.some((path) => path.endsWith(".sql") && /create table/i.test(files.text(path)));
  const paths = (hasOwn ? files.paths : schemaAbove(files, kind)).filter((path) => /^[\w/.-]+\.sql$/.test(path));
  const isApplied = (path: string): boolean =>
    isInSeries(path)
      ? isForward(path, files.text(path), paths)
      : !/down\.sql$|roll[_-]?back|drop|reset|(^|\/)quer/i.test(path) && !onlyRemoves(path, files.text(path));
  const all = paths.filter(isApplied).sort(byVersion);
  const creating = all.filter((path) => /create table/i.test(files.text(path)));
  // Prefers migrations, because a project may also have a dump of their result.
  const [first] = ranked(creating, (path) => Number(!/migrat/.test(path)));
  if (first === undefined) return undefined;
  const isSeed = (path: string): boolean => /seed/i.test(path) && !creating.includes(path) && !/migrat/.test(path);
  const hasFolders = hasOwnFolder(first);
  const placeOf = (path: string): string => (hasFolders ? dirname(dirname(path)) + basename(path) : dirname(path));
  const named = all.filter((path) => placeOf(path) === placeOf(first) && !isSeed(path));
  const schema = hasFolders ? named : inOrderOfNeed(named, files);
  const steps = [...schema, ...all.filter(isSeed)];
  const has = (pattern: RegExp): boolean => steps.some((path) => pattern.test(files.text(path)));
  const listing = listingOf(schema, files.directory);
  const rules = [
    has(new RegExp(`${DOWN}|goose Up|migrate[: ][uU]p`)) ? `/${DOWN}/ { up = 0 } ` : "",
    has(new RegExp(WHOLE_DATABASE, "im")) ? `tolower($0) ~ /${WHOLE_DATABASE}/, /;/ { next } ` : "",
    has(new RegExp(OTHER_DATABASE, "im")) ? `tolower($0) ~ /${OTHER_DATABASE}/ { next } ` : "",
  ].join("");
  const reader = `awk 'FNR == 1 { up = 1; print ";" } ${rules}up'`;
  if (listing !== undefined) {
    const seeds = all.filter(isSeed).map((path) => `echo ${path}; `);
    const names = seeds.length === 0 ? listing : `{ ${listing}; ${seeds.join("")}}`;
    return `${names} | tr '\\n' '\\0' | xargs -0 ${reader} | ${SQL_CLIENTS[kind]}`;
  }
  return steps.length === 1 && rules === ""
    ? `${SQL_CLIENTS[kind]} < ${first}`
    : `${reader} ${steps.join(" ")} | ${SQL_CLIENTS[kind]}`;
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
  const leaves = new RegExp(`${OTHER_DATABASE}|${WHOLE_DATABASE}|\\b(create|drop) table`, "im").test(files.text(path));
  return isLoaded || leaves ? undefined : `${SQL_CLIENTS[kind]} < ${path}`;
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
