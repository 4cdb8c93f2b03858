/** `--known` and the key `known`: compares a run with the failures that a team accepts, and fails it only for others. */

import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { Failure } from "../../core/fail.ts";
import type { TargetFile } from "../../model/target/target.ts";
import { withSmallerRepeats } from "../../report/incomplete-question.ts";
import { comparedWith, knownFileOf } from "../../report/known.ts";
import type { KnownFile } from "../../report/known-file.ts";
import type { Report } from "../../report/report.ts";
import { isUnchanged } from "../../report/reporters/selection-lines.ts";
import { withoutWithheld } from "../../report/without-withheld.ts";
import { ownCommand } from "../own-command.ts";
import { readKnown } from "../reports/report-file.ts";
import { shownPath } from "../reports/shown-path.ts";

/** The parts of a target that locate its known failures. */
export interface KnowingTarget {
  readonly directory: string;
  readonly file: Pick<TargetFile, "known">;
}

/**
 * Reads the known failures of the target and then of `--known`, in the short form that a shard stores for `merge`. Call
 * this before the run begins, so that a wrong path fails at once.
 */
export async function knownFiles(
  paths: readonly string[] | undefined,
  target?: KnowingTarget,
): Promise<KnownFile[] | undefined> {
  const ofTarget = target ? knownPathsOf(target) : [];
  const missing = ofTarget.find((path) => !existsSync(path));
  if (missing !== undefined)
    throw new Failure(
      "usage",
      `${missing}: found no such file, expected the failures that \`known\` in the target file names. Restore the file. Or remove that key, run again, and save the failures with \`${ownCommand("accept")} all\``,
    );
  const earlier = await Promise.all([...ofTarget, ...(paths ?? [])].map(readKnown));
  return earlier.length === 0 ? undefined : earlier.map((one) => ("verdict" in one ? knownFileOf([one]) : one));
}

export function knownPathsOf({ directory, file }: KnowingTarget): readonly string[] {
  return [file.known ?? []].flat().map((path) => shownPath(resolve(directory, path)));
}

/** For a command whose findings no known failure can match. */
export function unusedKnownNotes({ file }: Pick<KnowingTarget, "file">, command: string): readonly string[] {
  return file.known === undefined ? [] : [`\`${command}\` ignores your known failures, so it may report them again`];
}

export function withKnown(report: Report, earlier: readonly KnownFile[] | undefined): Report {
  if ((earlier === undefined && report.against === undefined) || isUnchanged(report)) return report;
  return withoutWithheld({ ...withSmallerRepeats(report), known: comparedWith(report, earlier ?? []) });
}
