/** Refuses a start whose commands name some migrations of a folder and omit newer ones. It would test an old schema. */
import { basename, dirname, extname, relative, resolve } from "node:path";
import { Failure } from "../../core/fail.ts";
import { grouped } from "../../core/grouped.ts";
import { orElse } from "../../core/or-else.ts";
import { migrationOf } from "../../model/target/target-start.ts";
import { pathsMatching } from "./file-pattern.ts";
import {
  byVersion,
  changesSchema,
  FLYWAY_NAME,
  folderOfSeries,
  hasOwnFolder,
  isInSeries,
  sqlTextAt,
  versionOf,
  whyNotForward,
} from "./migration-files.ts";
import { SQL_LOADER } from "./sql-command.ts";
import type { TargetStart } from "./target-command.ts";
import { withoutFilteredLists } from "./upgrade-migration-lists.ts";

const FILE_ENDING = /\.(sql|[cm]?[jt]s|py|sh)$|\/[^/]*\*$/;
const DIALECT = /[._-](mysql|mariadb|postgres(?:ql)?|pg|sqlite3?|mssql)[._-]/i;
const LOADER_ARGUMENTS = new RegExp(`(?<=${SQL_LOADER} +\\S+ )[^;&|\\n]+`, "g");

export function checkMigrations(start: TargetStart, directory: string): void {
  const omitted = [...new Set(omittedMigrations(start, directory))];
  const [first] = omitted;
  if (first === undefined) return;
  const skipped = JSON.stringify([...(start.skipMigrations ?? []), ...omitted]);
  const folder = folderOfSeries(first, omitted);
  const kind = JSON.stringify(start).includes("${mysql") ? "mysql" : "postgres";
  const other = first.endsWith(".sql")
    ? `\`${SQL_LOADER} '\${${kind}}' ${folder}\``
    : `a pattern such as ${seriesOf(first)}`;
  throw new Failure(
    "usage",
    `start.migrate: the target file applies some migrations and omits ${omitted.join(", ")}, so the run would test an old schema. Add each to the command, or use ${other}. If you intend that, set \`start.skipMigrations: ${skipped}\``,
  );
}

function omittedMigrations(start: TargetStart, directory: string): readonly string[] {
  const find = (pattern: string, base = directory) =>
    pathsMatching(base, pattern).map((path) => relative(directory, path));
  const textOf = (path: string): string => orElse(() => sqlTextAt(resolve(directory, path)), "");
  const commands = [migrationOf(start)?.command, start.prepare, start.seed, start.command].join("\n");
  const folders = [...commands.matchAll(/\bcd +["']?([^\s"';&)]+)/g)].map(([, one = ""]) => resolve(directory, one));
  const findAnywhere = (word: string) => [directory, ...folders].flatMap((base) => find(word, base));
  const { listed, rest } = withoutFilteredLists(commands, findAnywhere);
  const named = [...listed, ...fileWordsIn(rest).flatMap(findAnywhere)];
  // The loader itself accounts for each file of a folder.
  const loaded = (commands.match(LOADER_ARGUMENTS) ?? [])
    .flatMap((line) => line.match(/[^\s"']+/g) ?? [])
    .flatMap(findAnywhere);
  const covered = new Set([...named, ...(start.skipMigrations ?? []).flatMap((one) => find(one))]);
  // Consider only files that create tables. A command may list extension or seed files, and leave the schema to a
  // migration tool.
  const creating = named.filter(
    (path) => (path.endsWith(".sql") || versionOf(path) !== undefined) && /create[\s_]*table/i.test(textOf(path)),
  );
  return [...grouped(creating.sort(byVersion), seriesOf)].flatMap(([pattern, [oldest]]) => {
    const beside = FLYWAY_NAME.test(basename(oldest)) ? find(`${dirname(dirname(oldest))}/*/V*.sql`) : [];
    const folder = folderOfSeries(oldest, beside);
    if (loaded.includes(folder === "." ? "" : folder)) return [];
    const series = [...find(pattern), ...beside.filter((path) => path.startsWith(`${folder}/`))].filter(
      (path) => isInSeries(path) && isFor(oldest, path),
    );
    const isSeed = (path: string): boolean => /seed|fixture|sample/i.test(path) && !changesSchema(textOf(path));
    return series
      .filter((path) => !covered.has(path) && mayFollow(oldest, path))
      .filter((path) => !whyNotForward(path, textOf, series) && !isSeed(path))
      .sort(byVersion);
  });
}

function fileWordsIn(commands: string): readonly string[] {
  const quoted = [...commands.matchAll(/(["'])(.*?)\1/g)].map(([, , text = ""]) => text);
  const words = [...commands.split(/[\s"'`<>|;&()=]+/), ...quoted].map((word) => word.replace(/^-f/, ""));
  return words.filter((word) => FILE_ENDING.test(word));
}

function seriesOf(path: string): string {
  return hasOwnFolder(path) ? `${dirname(dirname(path))}/*/${basename(path)}` : `${dirname(path)}/*${extname(path)}`;
}

/**
 * Whether `path` may be newer than the oldest applied migration. The oldest is used, because a merged branch can add a
 * migration between two others.
 */
function mayFollow(oldest: string, path: string): boolean {
  return versionOf(oldest) === undefined || (versionOf(path) !== undefined && byVersion(oldest, path) < 0);
}

/** Whether two migrations are for the same SQL dialect. One folder may hold migrations for several databases. */
function isFor(named: string, path: string): boolean {
  const [ours, theirs] = [named, path].map((one) => DIALECT.exec(basename(one))?.[1]);
  return ours === undefined || theirs === undefined || ours === theirs;
}
