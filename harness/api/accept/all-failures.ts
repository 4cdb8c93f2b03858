/** `idemproof accept all`: saves all failures of a run as known, and drops the entries of those that are fixed. */

import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { counted } from "../../core/counted.ts";
import { Failure } from "../../core/fail.ts";
import { unicodeText } from "../../core/file-encodings.ts";
import { withCommentsOf } from "../../core/json-comments.ts";
import { type NewContent, replaceFiles } from "../../core/replace-files.ts";
import { acceptableReasons, comparedWith, knownFileOf } from "../../report/known.ts";
import { type KnownFailure, type KnownFile, knownFileText } from "../../report/known-file.ts";
import type { Report } from "../../report/report.ts";
import { failedTrialText } from "../../report/reported-route.ts";
import { otherRoutesOf } from "../../report/reporters/failures/advice-lines.ts";
import { type ToldCause, toldCauses } from "../../report/reporters/failures/told-causes.ts";
import { isUnchanged } from "../../report/reporters/selection-lines.ts";
import { updatedKnown } from "../../report/updated-known.ts";
import { withSetting } from "../../target-file/edit-setting.ts";
import { knownFiles, knownPathsOf } from "../failures/known-reports.ts";
import { knownIn } from "../reports/report-file.ts";
import { shownPath } from "../reports/shown-path.ts";
import { type FoundTarget, targetOfReport } from "../target/target-of-report.ts";
import { KNOWN_FILE, KNOWN_KEY_COMMENT } from "./known-failure.ts";
import { openReportsAt } from "./open-reports.ts";

export interface AcceptingAll {
  /** The file to update. Without it, the first file under `known` in the target file, which gets that key if needed. */
  readonly output?: string | undefined;
  readonly reason?: string | undefined;
}

/** Resolves to lines that say what changed. `paths` are the reports of one or more runs. */
export async function acceptAll(
  paths: readonly string[],
  { output, reason }: AcceptingAll,
): Promise<readonly string[]> {
  const reports = (await Promise.all(paths.map(openReportsAt))).flat();
  if (reports.every(isUnchanged)) return ["--since selected no route in that run, so nothing was saved"];
  const { path, further, keyless } = output === undefined ? await placeFor(reports) : { path: output, further: [] };
  const oldText = existsSync(path) ? unicodeText(await readFile(path)) : undefined;
  const saved = oldText === undefined ? undefined : knownIn(path, oldText);
  if (saved && "verdict" in saved && output !== undefined)
    throw new Failure("usage", `--output: found the report ${path}, expected a known.json`);
  const old = saved && "verdict" in saved ? knownFileOf([saved]) : saved;
  const others = (await knownFiles(further)) ?? [];
  const { file, fixed, untested } = updatedKnown(old, reports, others);
  if (keyless && old === undefined && file.failures.length === 0)
    return ["the run has no open failure, so nothing was saved"];
  const withKey = keyless ? [await withKnownKey(keyless)] : [];
  const text = knownFileText(withReason(file, old, reason));
  replaceFiles([{ path, content: withCommentsOf(oldText ?? "", text) }, ...withKey]);
  // Count as the reports do. One failure may need an entry for each of its routes and trials.
  const causes = reports.flatMap(toldCauses).filter(({ isAdvice }) => !isAdvice);
  return [
    ...causes.map(knownLineOf),
    ...new Set(untested.map((one) => `kept, because the run did not test it: ${nameOf(one)}`)),
    ...new Set(fixed.map((one) => `removed, because it is fixed: ${nameOf(one)}`)),
    `wrote ${counted(causes.length, "known failure")} to ${path}${untested.length > 0 ? ", beside the entries that were kept" : ""}`,
    ...withKey.map((one) => `added \`known: ${KNOWN_FILE}\` to ${one.path}. Commit both files`),
    ...undecidedLines(reports, [file, ...others]),
  ];
}

/** Names every route of the failure, because the user accepts all of them. */
function knownLineOf(cause: ToldCause): string {
  const { route, invariant, operation } = cause.lead;
  if (route === undefined) return `known: ${nameOf({ invariant, operation, scenarios: [...cause.scenarios] })}`;
  const others = otherRoutesOf(cause);
  return `known: ${failedTrialText(route)}${others.length === 0 ? "" : `; also in ${others.join(", ")}`}`;
}

interface Place {
  readonly path: string;
  /** The target's other files of known failures. */
  readonly further: readonly string[];
  /** The target, if its file does not have the key `known` yet. */
  readonly keyless?: FoundTarget | undefined;
}

async function placeFor(reports: readonly Report[]): Promise<Place> {
  const found = await Promise.all(reports.map(targetOfReport));
  const [target] = found;
  if (target === undefined || found.some((one) => one?.directory !== target.directory)) {
    const names = [...new Set(reports.map((one) => one.target))].join(", ");
    throw new Failure(
      "usage",
      `found no target file for ${names}, expected the reports of one such file. Run this command in the folder in which the run was started. Or add \`--output ${KNOWN_FILE}\`, and give later runs \`--known ${KNOWN_FILE}\``,
    );
  }
  const [path = shownPath(join(target.directory, KNOWN_FILE)), ...further] = knownPathsOf(target);
  return { path, further, keyless: target.file.known === undefined ? target : undefined };
}

/** Gives the reason to the entries of the failures that the old file lacks. An entry that has a note keeps it. */
function withReason(file: KnownFile, old: KnownFile | undefined, note: string | undefined): KnownFile {
  if (note === undefined) return file;
  const isOld = ({ finding }: KnownFailure) => old?.failures.some((one) => one.finding === finding);
  return { ...file, failures: file.failures.map((one) => (isOld(one) ? one : { note, ...one })) };
}

async function withKnownKey({ path }: FoundTarget): Promise<NewContent> {
  const content = withSetting(await readFile(path), `known: ${KNOWN_FILE}`, KNOWN_KEY_COMMENT);
  if (content !== undefined) return { path, content };
  throw new Failure(
    "usage",
    `${path}: cannot edit this file safely, so nothing was saved. Add \`known: ${KNOWN_FILE}\` to it, and accept again`,
  );
}

function undecidedLines(reports: readonly Report[], files: readonly KnownFile[]): readonly string[] {
  const isOpen = reports.some((report) => comparedWith(report, files).result === "inconclusive");
  return [
    ...new Set(reports.flatMap(acceptableReasons).map((reason) => `accepted as inconclusive: ${reason}`)),
    ...(isOpen
      ? ["the run left something untested, which is never accepted. If the next one does too, it exits with 3"]
      : []),
  ];
}

function nameOf({ invariant, operation, place, cause, trials, wrong = [], mayVary, scenarios }: KnownFailure): string {
  if (trials === undefined)
    return place === undefined
      ? `${invariant} in ${scenarios.join(", ")}${operation === undefined ? "" : `, ${operation}`}`
      : `${operation}, at ${place} (${cause ?? "any trial"})`;
  const more = trials.length > 1 ? ` and ${counted(trials.length - 1, "more trial")}` : "";
  return `${operation} with ${trials[0]}${more}${mayVary ? ", in a burst" : ""} (${wrong.join(", ")})`;
}
