/**
 * Lists the calls in edited code, so that our instrumentation in the service can report which of them run. Later, it
 * finds the calls that would write but never ran.
 */
import type { CoveredRecording, NewCalls } from "../../../model/target/selection.ts";
import type { ProjectCode } from "../project-code.ts";
import type { Evidence } from "../reach/evidence.ts";
import { isCode } from "../syntax/languages.ts";
import { AddedCalls } from "./added-calls.ts";
import { newWritesOf } from "./new-writes.ts";
import { watchedFilesAmong } from "./watched-files.ts";

export function newCallsIn(
  changed: readonly string[],
  code: ProjectCode,
  evidenceOf: (recording: CoveredRecording) => Evidence,
): NewCalls {
  // Watch the calls in all changed files. Which files the service loads is known only after the test has run.
  const added = new AddedCalls(code, changed.filter(isCode));
  return {
    all: added.watched,
    writesAfter(recording, runs) {
      const evidence = evidenceOf(recording);
      return newWritesOf(added, evidence, watchedFilesAmong(changed, evidence), runs);
    },
  };
}
