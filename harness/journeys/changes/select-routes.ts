/**
 * `run --since`: selects the routes that evidence ties to the changes since a commit. A change without such evidence
 * gives each route the first pass.
 *
 * 1. git-changes.ts lists the changed files, and files/inert-files.ts drops documents and comments.
 * 2. The run records the whole test. Hooks in the service report which functions each request runs.
 * 3. This file gives each changed file to the rule for its kind, in files/.
 * 4. For code, syntax/ finds the smallest syntax nodes that differ, and reach/edit-concerns.ts finds their requests.
 */
import { posix } from "node:path";
import { grouped } from "../../core/grouped.ts";
import { onceFor } from "../../core/once-for.ts";
import type { CoveredRecording, Selection, SelectRoutes, Since } from "../../model/target/selection.ts";
import { concernOfAnswers, newlyListedIn } from "./files/answers.ts";
import { isInert } from "./files/inert-files.ts";
import { concernOfMigration, isMigration, looksLikeMigration, onlyListsMigrations } from "./files/migrations.ts";
import { concernsOfCode, concernsOfUncovered } from "./files/service-code.ts";
import { concernsOfShared, concernsOfTest } from "./files/tests.ts";
import { importsTestRunner, isOtherTest, unseenUseOf } from "./files/unloaded-files.ts";
import type { Changes } from "./git-changes.ts";
import { ImportGraph } from "./import-graph.ts";
import { ProjectCode } from "./project-code.ts";
import { type Concern, type Evidence, evidenceOf, unplaced } from "./reach/evidence.ts";
import { looksLikeTest, type RunSetup, runFilesOf } from "./run-files.ts";
import { isCode, isOtherCode } from "./syntax/languages.ts";
import { newCallsIn } from "./unrun/new-calls.ts";

type Compared = Pick<Selection, "ref" | "base">;

/**
 * Prepares the route selection for `--since`. If no changed file can affect a route, the result's `selectRoutes` and
 * `newCalls` are undefined.
 */
export function routeSelector(since: Compared, changes: Changes, setup: RunSetup): Since {
  const folder = posix.join("/", setup.directory, "/");
  const code = new ProjectCode(changes, (file) => `/${file}`.startsWith(folder) && !looksLikeTest(file));
  const run = runFilesOf(setup, code);
  const files = changes.changed.filter((file) => !isInert(file, code, run));
  if (files.length === 0) return { ...since, selectRoutes: undefined, newCalls: undefined, newlyListed: [] };
  const imports = new ImportGraph(code);
  const evidenceFor = onceFor((recording: CoveredRecording) => evidenceOf(recording, { code, imports, run }));
  const selectRoutes: SelectRoutes = (recording) => {
    const byFile = files.map((file) => concernsOf(file, evidenceFor(recording)));
    return selectionOf(since, byFile, recording);
  };
  const newlyListed = run.answers.filter((file) => files.includes(file)).flatMap((one) => newlyListedIn(one, changes));
  return { ...since, selectRoutes, newCalls: newCallsIn(files, code, evidenceFor), newlyListed };
}

function concernsOf(file: string, evidence: Evidence): readonly Concern[] {
  const { code, run, runs, serviceFiles, testFiles } = evidence;
  if (run.answers.includes(file)) return [concernOfAnswers(file, code.changes, evidence)];
  if (onlyListsMigrations(file, code)) return [];
  if ((isMigration(file) || looksLikeMigration(file, evidence)) && !importsTestRunner(file, evidence))
    return [concernOfMigration(file, evidence)];
  const isOfService = isCode(file) && serviceFiles.has(file);
  const ofTest = testFiles.has(file) ? concernsOfTest(file, evidence) : [];
  if (testFiles.has(file) && !isOfService && isTestOnly(file, evidence)) return ofTest;
  const isSource = (isCode(file) || isOtherCode(file)) && !isOtherTest(file, evidence);
  const uncovered = isSource ? concernsOfUncovered(file, evidence) : [];
  if (isOfService && runs.loadedFiles.has(file))
    return [...concernsOfCode(file, evidence), ...concernsOfShared(file, evidence), ...uncovered];
  const use = runs.loadedFiles.has(file) ? "" : unseenUseOf(file, evidence);
  const unseen = use === undefined ? [] : [unplaced(file, use)];
  const all = [...(isOfService ? concernsOfCode(file, evidence) : []), ...ofTest, ...uncovered, ...unseen];
  return all.length > 0 || !isSource ? all : [{ change: file, requests: [] }];
}

/** Whether a file belongs only to the test. An import by the test is no proof: the service may load it unnoticed. */
function isTestOnly(file: string, evidence: Evidence): boolean {
  return evidence.run.testFiles.includes(file) || isOtherTest(file, evidence);
}

function selectionOf(
  since: Compared,
  byFile: readonly (readonly Concern[])[],
  { requests }: CoveredRecording,
): ReturnType<SelectRoutes> {
  const concerns = byFile.flat();
  const writing = new Set(requests.filter(({ writes }) => writes.length > 0).map(({ route }) => route));
  // Each route gets one reason. Prefer a change in code that the route has run, which has no `tie`.
  const reasons = new Map<string, string>();
  for (const { change, requests: own, tie } of concerns.toSorted((a, b) => Number(!!a.tie) - Number(!!b.tie)))
    for (const { route } of own) if (!reasons.has(route)) reasons.set(route, tie ? `${change}, ${tie}` : change);
  const changed = [...writing].flatMap((route) => {
    const reason = reasons.get(route);
    return reason === undefined ? [] : { route, reasons: [reason] };
  });
  const firstPass = byFile.flatMap((all) => all.find((one) => one.firstPass !== undefined) ?? []).map(firstPassText);
  const isReached = (one: Concern): boolean =>
    one.firstPass !== undefined || one.requests.some(({ route }) => writing.has(route));
  const unreached = byFile.flatMap((all) =>
    [...grouped(all, ({ change }) => change)].flatMap(([change, own]) => (own.some(isReached) ? [] : change)),
  );
  const unchanged = [...writing].filter((route) => !reasons.has(route));
  return { routes: new Set(reasons.keys()), selection: { ...since, changed, unchanged, unreached, firstPass } };
}

function firstPassText({ change, firstPass }: Concern): string {
  return firstPass ? `${change.replace(/ \(.*\)$/, "")} (${firstPass})` : change;
}
