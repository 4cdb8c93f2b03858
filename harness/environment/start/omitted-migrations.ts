/** Refuses a start whose commands name some migrations of a folder and omit newer ones. It would test an old schema. */
import { readFileSync } from "node:fs";
import { basename, dirname, extname, relative, resolve } from "node:path";
import { Failure } from "../../core/fail.ts";
import { grouped } from "../../core/grouped.ts";
import { orElse } from "../../core/or-else.ts";
import type { TargetFile } from "../../model/target/target.ts";
import { migrationOf } from "../../model/target/target-start.ts";
import { pathsMatching } from "./file-pattern.ts";
import { byVersion, changesSchema, hasOwnFolder, isForward, isInSeries, versionOf } from "./migration-files.ts";

type Start = NonNullable<TargetFile["start"]>;

const FILE_ENDING = /\.(sql|[cm]?[jt]s|py|sh)$|\/[^/]*\*$/;
const DIALECT = /[._-](mysql|mariadb|postgres(?:ql)?|pg|sqlite3?|mssql)[._-]/i;

export function checkMigrations(start: Start, directory: string): void {
  const omitted = omittedMigrations(start, directory);
  const [first] = omitted;
  if (first === undefined) return;
  const skipped = JSON.stringify([...(start.skipMigrations ?? []), ...omitted]);
  const pattern = versionOf(first) === undefined ? "" : `, or use a pattern such as ${seriesOf(first)}`;
  throw new Failure(
    "usage",
    `start.migrate: the target file applies some migrations and omits ${omitted.join(", ")}, so the run would test an old schema. Add each to the command${pattern}. If you intend that, set \`start.skipMigrations: ${skipped}\``,
  );
}

function omittedMigrations(start: Start, directory: string): readonly string[] {
  const find = (pattern: string, base = directory) =>
    pathsMatching(base, pattern).map((path) => relative(directory, path));
  const textOf = (path: string): string => orElse(() => readFileSync(resolve(directory, path), "utf8"), "");
  const commands = [migrationOf(start)?.command, start.prepare, start.seed, start.command].join("\n");
  const folders = [...commands.matchAll(/\bcd +["']?([^\s"';&)]+)/g)].map(([, one = ""]) => resolve(directory, one));
  const named = fileWordsIn(commands).flatMap((word) => [directory, ...folders].flatMap((base) => find(word, base)));
  const covered = new Set([...named, ...(start.skipMigrations ?? []).flatMap((one) => find(one))]);
  // Consider only files that create tables. A command may list extension or seed files, and leave the schema to a
  // migration tool.
  const creating = named.filter(
    (path) => (path.endsWith(".sql") || versionOf(path) !== undefined) && /create[\s_]*table/i.test(textOf(path)),
  );
  return [...grouped(creating.sort(byVersion), seriesOf)].flatMap(([pattern, [oldest]]) => {
    const series = find(pattern).filter((path) => isInSeries(path) && isFor(oldest, path));
    const isSeed = (path: string): boolean => /seed|fixture|sample/i.test(path) && !changesSchema(textOf(path));
    return series
      .filter((path) => !covered.has(path) && mayFollow(oldest, path))
      .filter((path) => isForward(path, textOf(path), series) && !isSeed(path))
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
