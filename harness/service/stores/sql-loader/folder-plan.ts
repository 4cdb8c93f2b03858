/** Chooses and orders the files of a folder of migrations, as the tool that their names belong to would. */
import { basename, dirname } from "node:path";
import {
  byVersion,
  FLYWAY_NAME,
  hasUpMark,
  type TextOf,
  versionOf,
  whyNotForward,
} from "../../start/migration-files.ts";
import { inOrderOfNeed } from "../../start/table-order.ts";
import type { Dialect } from "./script.ts";

export interface FolderPlan {
  readonly applied: readonly string[];
  readonly leftOut: readonly (readonly [path: string, what: string])[];
}

const DIALECT = /(?<![a-z])(mysql|mariadb|postgres(?:ql)?|pg|sqlite3?|mssql|h2|oracle)(?![a-z])/i;
const OWN_DIALECT = { postgres: /^(postgres|pg)/i, mysql: /^(mysql|mariadb)/i };

/** `paths` are the SQL files in the folder and below it, relative to the folder. */
export function folderPlan(paths: readonly string[], textOf: TextOf, dialect: Dialect): FolderPlan {
  const leftOut: [string, string][] = [];
  let left = paths.toSorted(byVersion);
  const leaveOut = (whatOf: (path: string) => string | false | undefined): void => {
    left = left.filter((path) => {
      const what = whatOf(path);
      if (what) leftOut.push([path, what]);
      return !what;
    });
  };
  const named = (pattern: RegExp) => left.filter((path) => pattern.test(basename(path)));

  leaveOut((path) => hasTwinFor(dialect, path, paths) && "files for another kind of database");
  leaveOut((path) => whyNotForward(path, textOf, paths));
  if (named(FLYWAY_NAME).length > 0) {
    const byName = (one: string, other: string) => byVersion(basename(one), basename(other));
    const baseline = named(/^B\d/).sort(byFlywayVersion).at(-1);
    const isReplaced = (path: string) => baseline && path !== baseline && byFlywayVersion(path, baseline) <= 0;
    leaveOut((path) => FLYWAY_NAME.test(basename(path)) && isReplaced(path) && "files that a baseline replaces");
    const callbacks = (event: string) => named(new RegExp(`^${event}(__|\\.)`)).sort(byName);
    const migrations = [
      ...named(FLYWAY_NAME).sort(byFlywayVersion),
      ...named(/^R__/).sort((one, other) => (descriptionOf(one) < descriptionOf(other) ? -1 : 1)),
    ];
    const [beforeEach, afterEach] = [callbacks("beforeEachMigrate"), callbacks("afterEachMigrate")];
    const applied = [
      ...callbacks("beforeMigrate"),
      ...migrations.flatMap((path) => [...beforeEach, path, ...afterEach]),
      ...callbacks("afterMigrate(Applied)?"),
    ];
    leaveOut((path) => !applied.includes(path) && "files without the name of a Flyway migration");
    return { applied, leftOut };
  }
  const ofPrisma = left.filter((path) => /^[^/]+\/migration\.sql$/.test(path));
  if (ofPrisma.length > 0) {
    leaveOut((path) => !ofPrisma.includes(path) && "files without the name of a Prisma migration");
    // Prisma compares the names as text, so 10_b comes before 2_a.
    return { applied: left.sort((one, other) => (dirname(one) < dirname(other) ? -1 : 1)), leftOut };
  }
  leaveOut((path) => /(^|\/)(?!v?\d)[^/]*\//i.test(path) && "files in a subfolder without a number");
  const ofTool = left.filter((path) => versionOf(path) !== undefined && hasUpMark(path, textOf));
  if (ofTool.some((path) => dirname(path) === "."))
    leaveOut((path) => dirname(path) !== "." && "files in a subfolder, which the migration tool does not read");
  if (ofTool.length > 0) leaveOut((path) => versionOf(path) === undefined && "files without a version");
  return { applied: inOrderOfNeed(left, textOf), leftOut };
}

/** A word alone is not enough: `003_import_from_mysql.sql` may be for PostgreSQL. */
function hasTwinFor(dialect: Dialect, path: string, paths: readonly string[]): boolean {
  const isOwn = (one: string) => OWN_DIALECT[dialect].test(DIALECT.exec(one)?.[0] ?? "");
  if (!DIALECT.test(path) || isOwn(path)) return false;
  return paths.some((other) => isOwn(other) && other.replace(DIALECT, "") === path.replace(DIALECT, ""));
}

/** Flyway reads `V1_1` as 1.1, and `V2.0` as 2. */
function byFlywayVersion(one: string, other: string): number {
  const numberOf = (path: string) => (versionOf(path) ?? "").replace(/(\.0+)+$/, "");
  return byVersion(numberOf(one), numberOf(other));
}

function descriptionOf(path: string): string {
  return basename(path, ".sql").replaceAll("_", " ");
}
