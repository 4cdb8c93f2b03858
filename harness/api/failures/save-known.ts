/** `idemproof known --save`: writes the failures of a run beside its target file, and names them in that file. */

import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { counted } from "../../core/counted.ts";
import { Failure } from "../../core/fail.ts";
import { type NewContent, replaceFiles } from "../../core/replace-files.ts";
import { acceptableReasons, comparedWith } from "../../report/known.ts";
import { type KnownFailure, type KnownFile, knownFileText } from "../../report/known-file.ts";
import type { Report } from "../../report/report.ts";
import { failedTrialText } from "../../report/reported-route.ts";
import { otherRoutesOf } from "../../report/reporters/failures/advice-lines.ts";
import { type ToldCause, toldCauses } from "../../report/reporters/failures/told-causes.ts";
import { isUnchanged } from "../../report/reporters/selection-lines.ts";
import { updatedKnown } from "../../report/updated-known.ts";
import { withSetting } from "../../target-file/edit-setting.ts";
import { ownCommand } from "../own-command.ts";
import { shownPath } from "../reports/shown-path.ts";
import { type FoundTarget, targetOfReport } from "../target/target-of-report.ts";
import { knownFiles, knownPathsOf } from "./known-reports.ts";

export const KNOWN_FILE = "known.json";
export const KNOWN_KEY_COMMENT = "accepted failures; only new ones fail a run";

/** Resolves to lines that say what changed. If `known` lists several files, writes the first. */
export async function saveKnown(reports: readonly Report[]): Promise<readonly string[]> {
  if (reports.every(isUnchanged)) return ["--since selected no route in that run, so nothing was saved"];
  const target = await targetOf(reports);
  const [path = shownPath(join(target.directory, KNOWN_FILE)), ...further] = knownPathsOf(target);
  const [old] = (existsSync(path) && (await knownFiles([path]))) || [];
  const others = (await knownFiles(further)) ?? [];
  const { file, fixed, untested } = updatedKnown(old, reports, others);
  const isNeeded = old !== undefined || target.file.known !== undefined || file.failures.length > 0;
  if (!isNeeded) return ["the run has no open failure, so nothing was saved"];
  const withKey = target.file.known === undefined ? [await withKnownKey(target)] : [];
  replaceFiles([{ path, content: knownFileText(file) }, ...withKey]);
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

async function targetOf(reports: readonly Report[]): Promise<FoundTarget> {
  const found = await Promise.all(reports.map(targetOfReport));
  const [first] = found;
  if (first && found.every((one) => one?.directory === first.directory)) return first;
  const other = `Or use \`${ownCommand("known")} <report.json> > ${KNOWN_FILE}\`, and then \`--known ${KNOWN_FILE}\``;
  const names = [...new Set(reports.map(({ target }) => target))].join(", ");
  throw new Failure(
    "usage",
    `--save: found no target file for ${names}, expected the reports of one such file. Save in the folder in which the run was started. ${other}`,
  );
}

async function withKnownKey({ path }: FoundTarget): Promise<NewContent> {
  const content = withSetting(await readFile(path), `known: ${KNOWN_FILE}`, KNOWN_KEY_COMMENT);
  if (content !== undefined) return { path, content };
  throw new Failure(
    "usage",
    `${path}: cannot edit this file safely, so nothing was saved. Add \`known: ${KNOWN_FILE}\` to it, and save again`,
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
