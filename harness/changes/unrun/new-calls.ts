/** Decides which changed files are code of the service, and prepares the watch of their calls. */
import type { CoveredRecording, NewCalls } from "../../model/target/selection.ts";
import { isMigration } from "../files/migrations.ts";
import { isInstalledCopy, isOfOtherProject } from "../files/other-projects.ts";
import type { ProjectCode } from "../project-code.ts";
import type { Evidence } from "../reach/evidence.ts";
import { isReadByTool, looksLikeTest, type RunFiles } from "../run-files.ts";
import { isCode } from "../syntax/languages.ts";
import { AddedCalls } from "./added-calls.ts";
import { newWritesOf } from "./new-writes.ts";

/** The hooks cannot watch these languages. */
const OTHER_CODE = /\.(go|java|kt|scala|cs|fs|rb|php|rs|exs?|swift|clj)$/;

export function newCallsIn(
  changed: readonly string[],
  code: ProjectCode,
  run: RunFiles,
  evidenceOf: (recording: CoveredRecording) => Evidence,
): NewCalls {
  const isBeside = (file: string): boolean => isMigration(file) || isReadByTool(file) || looksLikeTest(file);
  const files = changed.filter((file) => !isBeside(file));
  const added = new AddedCalls(code, files.filter(isCode));
  const isNewlyUntested = (route: string): boolean => {
    const hasLine = (text = ""): boolean => text.replace(/["']|[ \t]+(?=:?[ \t])/g, "").includes(`${route}: untested`);
    return run.answers.some((file) => hasLine(code.changes.textOf(file)) && !hasLine(code.changes.oldTextOf(file)));
  };
  return {
    all: added.watched,
    writesAfter(recording, runs) {
      const evidence = evidenceOf(recording);
      const present = files.filter((file) => code.changes.textOf(file) !== undefined);
      const own = present.filter((file) => !isOfOtherProject(file, run.startText, evidence));
      const unwatched = own.filter((file) => OTHER_CODE.test(file) || (isCode(file) && isHidden(file, evidence, run)));
      const watched = new Set(
        own.filter((file) => isCode(file) && !unwatched.includes(file) && isOfService(file, evidence, run)),
      );
      return newWritesOf(added, evidence, { files: watched, unwatched, accepted: run.accepted, isNewlyUntested }, runs);
    },
  };
}

/** Whether the service may run the file, although no hook can see that. */
function isHidden(file: string, evidence: Evidence, run: RunFiles): boolean {
  const { runs, coverage, code } = evidence;
  if (runs.loadedFiles.has(file)) return !code.isUnderstood(file);
  const isBlind = coverage?.silentProcesses.length !== 0 || runs.outputOf(file) !== undefined;
  return !isOfRun(file, evidence, run) && (isBlind || isInstalledCopy(file, evidence));
}

/** A file that was not loaded counts if the service can import it, or if it imports the service, as a nightly script does. */
function isOfService(file: string, evidence: Evidence, run: RunFiles): boolean {
  const { runs, references, code } = evidence;
  if (runs.loadedFiles.has(file)) return true;
  if (isOfRun(file, evidence, run)) return false;
  return (
    references.usersOfFile(file).length > 0 || [...code.withImports([file])].some((one) => runs.loadedFiles.has(one))
  );
}

/** The test, and the scripts that run before the start, get no hook. */
function isOfRun(file: string, { startScripts, code }: Evidence, { testFiles }: RunFiles): boolean {
  return startScripts.has(file) || code.withImports(testFiles, looksLikeTest).has(file);
}
