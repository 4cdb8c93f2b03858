/**
 * `run --since`: selects the routes that the changes since a commit can concern. In doubt, a route counts as changed.
 *
 * 1. git-changes.ts lists the changed files, and files/inert-files.ts drops documents and comments.
 * 2. The run records the whole test. Hooks in the service report which functions each request runs.
 * 3. This file gives each changed file to the rule for its kind, in files/.
 * 4. For code, syntax/ finds the smallest pieces that differ, and reach/ follows each to the requests that depend on
 *    it.
 */

import { onceFor } from "../core/once-for.ts";
import type { Coverage, CoveredRecording, Selection, SelectRoutes, Since } from "../model/target/selection.ts";
import { concernOfAnswers, newlyListedIn } from "./files/answers.ts";
import { isInert } from "./files/inert-files.ts";
import { concernOfMigration, isMigration, looksLikeMigration, onlyListsMigrations } from "./files/migrations.ts";
import { isOfOtherProject } from "./files/other-projects.ts";
import { concernsOfCode } from "./files/service-code.ts";
import { concernsOfTest } from "./files/tests.ts";
import type { Changes } from "./git-changes.ts";
import { ProjectCode } from "./project-code.ts";
import { type Concern, type Evidence, inDoubt } from "./reach/evidence.ts";
import { FunctionRuns } from "./reach/function-runs.ts";
import { Importers } from "./reach/importers.ts";
import { References } from "./reach/references.ts";
import { isReadByTool, looksLikeTest, type RunFiles, type RunSetup, runFilesOf } from "./run-files.ts";
import { isCode } from "./syntax/languages.ts";
import { newCallsIn } from "./unrun/new-calls.ts";

type Compared = Pick<Selection, "ref" | "base">;

const NO_COVERAGE: Coverage = {
  functions: [],
  loadedFiles: new Set(),
  packages: new Set(),
  unmappedFiles: new Set(),
  silentProcesses: ["service"],
};

/**
 * Prepares the route selection for `--since`. If no changed file can affect a route, the result's `selectRoutes` and
 * `newCalls` are undefined.
 */
export function routeSelector(since: Compared, changes: Changes, setup: RunSetup): Since {
  const code = new ProjectCode(changes);
  const run = runFilesOf(setup, code);
  const files = changes.changed.filter((file) => !isInert(file, code, run));
  if (files.length === 0) return { ...since, selectRoutes: undefined, newCalls: undefined, newlyListed: [] };
  const evidenceFor = onceFor((recording: CoveredRecording) => evidenceOf(recording, code, run));
  const selectRoutes: SelectRoutes = (recording) => {
    const evidence = evidenceFor(recording);
    const isUnloaded = (file: string): boolean => !evidence.runs.loadedFiles.has(file);
    const tests = code.withImports(
      run.testFiles.filter(isUnloaded),
      (file) => isUnloaded(file) && (evidence.runs.loadedFiles.size > 0 || looksLikeTest(file)),
    );
    return selectionOf(
      since,
      files.flatMap((file) => concernsOf(file, evidence, run, tests)),
      recording,
    );
  };
  const newlyListed = run.answers.filter((file) => files.includes(file)).flatMap((one) => newlyListedIn(one, changes));
  return { ...since, selectRoutes, newCalls: newCallsIn(files, code, run, evidenceFor), newlyListed };
}

function evidenceOf(recording: CoveredRecording, code: ProjectCode, run: RunFiles): Evidence {
  const { coverage = NO_COVERAGE, requests } = recording;
  const runs = new FunctionRuns(code, coverage, requests);
  const isUnloaded = (file: string): boolean => !runs.loadedFiles.has(file);
  const startScripts = code.withImports(run.startFiles.filter((files) => files.every(isUnloaded)).flat(), isUnloaded);
  const isTest = (file: string): boolean =>
    isUnloaded(file) && !startScripts.has(file) && (looksLikeTest(file) || run.testFiles.includes(file));
  const searched = code.files.filter((file) => !isTest(file));
  const references = new References(
    code,
    new Importers(code, searched, (file) => !isUnloaded(file) || startScripts.has(file)),
  );
  return { ...recording, coverage, code, runs, references, startScripts };
}

function concernsOf(file: string, evidence: Evidence, run: RunFiles, tests: ReadonlySet<string>): readonly Concern[] {
  const { code, runs, startScripts } = evidence;
  if (run.answers.includes(file)) return [concernOfAnswers(file, code.changes, evidence)];
  if (onlyListsMigrations(file, code)) return [];
  if (isMigration(file)) return [concernOfMigration(file, evidence)];
  if (isCode(file) && (runs.loadedFiles.has(file) || startScripts.has(file))) return concernsOfCode(file, evidence);
  if (tests.has(file)) {
    // A file that the test imports may also be service code, which the service loads only after an error, for example.
    const isShared = isCode(file) && evidence.references.usersOfFile(file).some((one) => !tests.has(one.file));
    return [...concernsOfTest(file, tests, code, evidence), ...(isShared ? concernsOfCode(file, evidence) : [])];
  }
  if (looksLikeMigration(file, evidence)) return [concernOfMigration(file, evidence)];
  if (isOfOtherProject(file, run.startText, evidence)) return [{ change: file, requests: [] }];
  if (!isCode(file) || isReadByTool(file)) return [inDoubt(file, "coverage cannot show what uses it")];
  const isOtherTest = looksLikeTest(file) && evidence.references.usersOfFile(file).length === 0;
  return isOtherTest ? [] : concernsOfCode(file, evidence);
}

function selectionOf(
  since: Compared,
  concerns: readonly Concern[],
  { requests }: CoveredRecording,
): ReturnType<SelectRoutes> {
  const distinct = (texts: readonly string[]): string[] => [...new Set(texts)];
  const concernsRoute = ({ doubt, requests: own }: Concern, route: string): boolean =>
    doubt !== undefined || own.some((one) => one.route === route);
  const routes = new Set(
    requests.map(({ route }) => route).filter((route) => concerns.some((one) => concernsRoute(one, route))),
  );
  const writing = distinct(requests.filter(({ writes }) => writes.length > 0).map(({ route }) => route));
  const changed = writing
    .filter((route) => routes.has(route))
    .map((route) => {
      const own = concerns.filter((one) => concernsRoute(one, route));
      return { route, reasons: distinct([...own.filter(({ doubt }) => doubt), ...own].map(reasonOf)) };
    });
  const reached = concerns
    .filter((one) => writing.some((route) => concernsRoute(one, route)))
    .map(({ change }) => change);
  const unreached = distinct(concerns.map(({ change }) => change)).filter((change) => !reached.includes(change));
  return {
    routes,
    selection: { ...since, changed, unchanged: writing.filter((route) => !routes.has(route)), unreached },
  };
}

function reasonOf({ change, doubt }: Concern): string {
  return doubt === undefined
    ? change
    : `${change} selects all routes, because ${doubt.replace(`${change.replace(/ \(.*/, "")} `, "it ")}`;
}
