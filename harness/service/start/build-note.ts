/** Notes what a build has used besides the project's sources, whose times say nothing about a package or a variable. */

import { hash } from "node:crypto";
import { statSync } from "node:fs";
import { basename } from "node:path";
import { messageOf } from "../../core/fail.ts";
import { orElse } from "../../core/or-else.ts";
import type { Target } from "../../model/target/target.ts";
import { beginFingerprint, type Fingerprint } from "../inputs/fingerprint.ts";
import { keepInCache, keptInCache } from "../inputs/kept-notes.ts";

interface BuildNote extends Pick<Fingerprint, "packages" | "variables"> {
  /** The note is of the program with these sizes and times. */
  readonly stamp: string;
  /** A hash of the command and its variables. */
  readonly settings: string;
}

/** Call this after a build. Without a note, the next run compares only times. */
export function noteBuild(target: Target, programs: readonly string[]): void {
  const taken = orElse(() => fingerprintOf(target), undefined);
  if (taken === undefined) return;
  const { packages, variables } = taken.fingerprint;
  const note: BuildNote = { stamp: stampOf(programs), settings: settingsOf(target), packages, variables };
  keepInCache("builds", programs.join(), note);
}

/** The reason to build these programs again although their sources are older, or null. */
export function whyBuildAgain(target: Target, programs: readonly string[], builtMs: number): string | null {
  try {
    const { fingerprint, changesSince, newest } = fingerprintOf(target);
    const note = keptInCache("builds", programs.join()) as BuildNote | undefined;
    // The user has built this program, so only the times can tell.
    if (note?.stamp !== stampOf(programs))
      return newest && newest.changedMs > builtMs ? `${basename(newest.path)} is newer than the program` : null;
    const [changed] =
      note.settings === settingsOf(target) ? changesSince({ ...fingerprint, ...note }) : ["its command"];
    return changed === undefined ? null : `${changed} changed since the last build`;
  } catch (error) {
    return messageOf(error);
  }
}

function fingerprintOf(target: Target) {
  return beginFingerprint(target, { salt: "", commands: [target.file.start?.install ?? ""] })();
}

function settingsOf({ file: { start } }: Target): string {
  // A build gets no variable that has a placeholder.
  const variables = Object.entries(start?.env ?? {}).filter(([, text]) => !text.includes("${"));
  return hash("sha256", JSON.stringify([start?.install, variables.sort()]));
}

function stampOf(programs: readonly string[]): string {
  return programs.map((path) => `${statSync(path).size} ${statSync(path).mtimeMs}`).join();
}
