/**
 * Decides which changed files to search for new writes that never ran. It also lists the changed files that we cannot
 * check, so that the report can name them.
 */
import { isMigration } from "../files/migrations.ts";
import { isInstalledCopy, isOfOtherProject } from "../files/other-projects.ts";
import type { Evidence } from "../reach/evidence.ts";
import { isReadByTool, looksLikeTest, type RunFiles } from "../run-files.ts";
import { isCode, isPython } from "../syntax/languages.ts";
import type { Piece } from "../syntax/piece.ts";

export interface WatchedFiles {
  /** The changed files that belong to the service, including files that it has not loaded during the test. */
  readonly files: ReadonlySet<string>;
  /** The changed files that the service may run, but whose new writes are not checked. */
  readonly unwatched: readonly string[];
  /**
   * The changed tests, seed scripts, and migrations. If a call moves from such a file into the service's code, it
   * counts as a new call.
   */
  readonly supportFiles: ReadonlySet<string>;
}

/** Source files in languages that we cannot instrument, so we cannot see which of their calls run. */
const OTHER_CODE = /\.(go|java|kt|scala|cs|fs|rb|php|rs|exs?|swift|clj)$/;
/** Matches a file name that indicates a test, a tool's configuration, or a numbered migration, in any folder. */
const SUPPORT_NAME = /([._-](test|spec|config)|Tests?|(^|\/)(test_\w+|conftest|tests|V?\d[\w.-]*))\.\w+$/;
/** The names by which migration tools find the code of a migration. */
const MIGRATION_ENTRY = /^(up|upgrade|Migration)$/;

export function watchedFilesAmong(changed: readonly string[], evidence: Evidence, run: RunFiles): WatchedFiles {
  const { code, runs, references, startScripts } = evidence;
  const ofTest = code.withImports(run.testFiles, looksLikeTest);
  // We do not instrument the test, or the scripts that run before the service starts.
  const hasNoHook = (file: string): boolean => startScripts.has(file) || ofTest.has(file);
  const usersInService = (file: string): readonly Piece[] =>
    references.usersOfFile(file).filter((one) => !startScripts.has(one.file));
  const isUsed = (file: string): boolean => runs.loadedFiles.has(file) || usersInService(file).some(importsSupport);
  const own = changed.filter(
    (file) => code.changes.textOf(file) !== undefined && !isOfOtherProject(file, run.startText, evidence),
  );
  // A file in a folder such as `spec/` or `seeds/` looks like a test or a seed script. If the service uses the file,
  // treat it as the service's own code.
  const used = code.withImports(
    own.filter((file) => looksLikeSupport(file) && isCode(file) && isUsed(file)),
    looksLikeSupport,
  );
  const supportFiles = new Set(
    changed.filter((file) => looksLikeSupport(file) && (!used.has(file) || isRunAsMigration(file, evidence))),
  );
  const isHidden = (file: string): boolean =>
    OTHER_CODE.test(file) || (isCode(file) && isHiddenFromHooks(file, evidence, hasNoHook(file)));
  const mayRunUnseen = (file: string): boolean =>
    runs.loadedFiles.has(file) ||
    (!SUPPORT_NAME.test(file) && (isHidden(file) || (isCode(file) && usersInService(file).length > 0)));
  const unwatched = own.filter((file) => (supportFiles.has(file) ? mayRunUnseen(file) : isHidden(file)));
  // Even if the service has not loaded a file, count it as service code in two cases: the service can import the file,
  // or the file imports the service's code, as a nightly script does.
  const importsService = (file: string) => [...code.withImports([file])].some((one) => runs.loadedFiles.has(one));
  const isOfService = (file: string): boolean =>
    runs.loadedFiles.has(file) ||
    used.has(file) ||
    (!hasNoHook(file) && (references.usersOfFile(file).length > 0 || importsService(file)));
  const files = own.filter((file) => isCode(file) && !supportFiles.has(file) && !unwatched.includes(file));
  return { files: new Set(files.filter(isOfService)), unwatched, supportFiles };
}

function looksLikeSupport(file: string): boolean {
  return isMigration(file) || isReadByTool(file) || looksLikeTest(file);
}

/**
 * Whether an import may really load a test file or a seed script. Its path must be relative, or must itself look like
 * such a file. For example, `import "stripe"` loads a package, and not the file `tests/stripe.js`.
 */
function importsSupport({ modules, file }: Piece): boolean {
  const paths = modules.map((one) => (isPython(file) ? one.replaceAll(/(?<=\w)\./g, "/") : one));
  return paths.some((path) => path.startsWith(".") || [path, `${path}.js`, `${path}/`].some(looksLikeSupport));
}

/**
 * Whether a file is a migration: it defines an entry point such as `up`, and no request ran its functions. We skip such
 * a file even if the service loads it, because a test never runs its `down` step.
 */
function isRunAsMigration(file: string, { code, runs }: Evidence): boolean {
  const pieces = code.piecesOf(file);
  return (
    pieces.some(({ names, defines }) => defines !== undefined && MIGRATION_ENTRY.test(names[0] ?? "")) &&
    pieces.every((one) => one.kind !== "function" || runs.requestsOf(one).length === 0)
  );
}

/** Whether the service may run the file although our instrumentation cannot see which of its calls run. */
function isHiddenFromHooks(file: string, evidence: Evidence, hasNoHook: boolean): boolean {
  const { runs, coverage, code } = evidence;
  if (runs.loadedFiles.has(file)) return !code.isUnderstood(file);
  const isBlind = coverage?.silentProcesses.length !== 0 || runs.outputOf(file) !== undefined;
  return !hasNoHook && (isBlind || isInstalledCopy(file, evidence));
}
