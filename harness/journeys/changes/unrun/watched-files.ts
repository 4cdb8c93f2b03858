/**
 * Decides which changed files to search for new writes that never ran. It also lists the changed files that we cannot
 * check, so that the report can name them.
 */
import { isMigration } from "../files/migrations.ts";
import { outputsOf } from "../files/service-code.ts";
import { isBlind, isInstalledCopy, isOfOtherProject, isOtherTest } from "../files/unloaded-files.ts";
import type { Evidence } from "../reach/evidence.ts";
import { isReadByTool } from "../run-files.ts";
import { isCode, isOtherCode } from "../syntax/languages.ts";

export interface WatchedFiles {
  /** The changed files that the service loads, or may import later. */
  readonly files: ReadonlySet<string>;
  /** The changed files that import the service's code but are not part of the service, such as a nightly script. */
  readonly scripts: ReadonlySet<string>;
  /** The changed files that the service may run, but whose new writes are not checked. */
  readonly unwatched: readonly string[];
  /** The changed tests, seeds, and migrations. A call that moves from such a file into the service is new. */
  readonly supportFiles: ReadonlySet<string>;
}

/** The names by which migration tools find the code of a migration. */
const MIGRATION_ENTRY = /^(up|upgrade|Migration)$/;

export function watchedFilesAmong(changed: readonly string[], evidence: Evidence): WatchedFiles {
  const { code, runs, imports, serviceFiles, startScripts, testFiles, run } = evidence;
  const isSupport = (file: string): boolean =>
    serviceFiles.has(file)
      ? isRunAsMigration(file, evidence)
      : isOtherTest(file, evidence) || isMigration(file) || isReadByTool(file) || run.testFiles.includes(file);
  const supportFiles = new Set(changed.filter(isSupport));
  const isHidden = (file: string): boolean => {
    if (runs.loadedFiles.has(file)) return isCode(file) && (supportFiles.has(file) || !code.isUnderstood(file));
    if (supportFiles.has(file)) return false;
    const mayRunUnseen = isBlind(evidence) || outputsOf(file, evidence).length > 0 || isInstalledCopy(file, evidence);
    return isCode(file) ? mayRunUnseen : isOtherCode(file) && !isOfOtherProject(file, evidence);
  };
  const present = changed.filter((file) => code.changes.textOf(file) !== undefined);
  const unwatched = new Set(present.filter(isHidden));
  const own = present.filter((file) => isCode(file) && !supportFiles.has(file) && !unwatched.has(file));
  const isScript = (file: string): boolean =>
    ![serviceFiles, startScripts, testFiles].some((all) => all.has(file)) &&
    !isOfOtherProject(file, evidence) &&
    imports.importsOf(file).some((one) => runs.loadedFiles.has(one));
  return {
    files: new Set(own.filter((file) => serviceFiles.has(file))),
    scripts: new Set(own.filter(isScript)),
    unwatched: [...unwatched],
    supportFiles,
  };
}

/** Whether the service loads the file as a migration. A test never runs its `down` step. */
function isRunAsMigration(file: string, { code, runs }: Evidence): boolean {
  const hasEntry = (): boolean =>
    code.nodesOf(file).some(({ names, defines }) => defines !== undefined && MIGRATION_ENTRY.test(names[0] ?? ""));
  return isCode(file) && runs.requestsOfFile(file).length === 0 && hasEntry();
}
