/** Lists the changed files that the merge base takes from the branch, so that both get the same requests. */
import { posix, relative } from "node:path";
import type { GitChanges } from "../../journeys/changes/git-changes.ts";
import { ImportGraph } from "../../journeys/changes/import-graph.ts";
import { ProjectCode } from "../../journeys/changes/project-code.ts";
import { looksLikeTest, runFilesOf } from "../../journeys/changes/run-files.ts";
import type { Target } from "../../model/target/target.ts";
import { serviceDirectory } from "../../service/sandbox/copy-extent.ts";

export interface BranchFiles {
  /** The tests, and the new files and other tests that they import. Excludes code shared with the service. */
  readonly tests: readonly string[];
  /** The new files that the target file names, apart from the code that `start` runs as the service. */
  readonly others: readonly string[];
}

export function branchFilesOf(target: Target, changes: GitChanges): BranchFiles {
  const { start, journeys = {}, ...settings } = target.file;
  const code = new ProjectCode(changes);
  const isNew = (file: string): boolean => changes.changed.includes(file) && changes.oldTextOf(file) === undefined;
  const { testFiles } = runFilesOf(
    {
      directory: relative(changes.root, serviceDirectory(target)),
      start: [],
      tests: Object.values(journeys).flatMap((one) => one.file ?? one.suite ?? one.command),
      answers: [],
      outputs: [],
      accepted: [],
    },
    code,
  );
  const graph = new ImportGraph(code);
  const tests = graph.withImports(testFiles, (file) => isNew(file) || looksLikeTest(file));
  // The base must not run the branch's version of a file that its service imports, whatever that file's name is.
  const oldTests = changes.changed.filter((file) => tests.has(file) && !isNew(file));
  const ofService = oldTests.length > 0 ? code.files.filter((file) => !tests.has(file) && !looksLikeTest(file)) : [];
  const shared = graph.withImports(ofService);
  const [ofStart, ofRest] = [JSON.stringify(start), JSON.stringify([settings, start?.seed, start?.prepare])];
  const isNamed = (file: string): boolean =>
    (file.endsWith(".sh") ? ofStart + ofRest : ofRest).split(/[^\w.-]+/).includes(posix.basename(file));
  return {
    tests: changes.changed.filter((file) => tests.has(file) && (isNew(file) || !shared.has(file))),
    others: changes.changed.filter((file) => isNamed(file) && isNew(file)),
  };
}
