/**
 * Recognises the files and folders that Idemproof wrote into a project. It checks contents, because a user's file may
 * have the same name.
 */
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { orElse } from "../core/or-else.ts";
import { RUN_MARKS } from "../core/run-marks.ts";
import { fileText, realOf } from "./machine/files.ts";

const CLAIM_LINE = /^\d+ \S+ \d{4}-\S+Z [\da-f-]{36}$/m;
const OF_RUNS = /\/\.idemproof\/(runs|failures|keep|again)$/;
const IN_A_REPORT = /^((history|progress)\.ndjson|report\.\w+|junit\.xml|logs|writing)$/;
const OUTPUT_NAME = /\.(txt|out|err)$|\/(std)?(out|err)[^/]*$/;
const OUTPUT_LINE = /^(idemproof: |idemproof \S+ +\(seed \d|wrote \S+\.ya?ml with )/m;
const STREAMS = ["/dev/stdout", "/dev/stderr"].map(realOf);

/** Whether the folder is the report directory of a run, even an unfinished run. */
export function isRunFolder(folder: string): boolean {
  const has = (...names: readonly string[]): boolean => existsSync(join(folder, ...names));
  if (OF_RUNS.test(folder) || has(RUN_MARKS.history) || has("logs", RUN_MARKS.logs)) return true;
  return has(RUN_MARKS.claim) && CLAIM_LINE.test(fileText(join(folder, RUN_MARKS.claim)));
}

/** Whether a folder, such as `reports`, contains only run directories and no files of the user. */
export function holdsOnlyRuns(folder: string): boolean {
  const isOfRuns = (name: string): boolean => holdsOnlyRuns(join(folder, name));
  return isRunFolder(folder) || orElse(() => readdirSync(folder).every(isOfRuns), false);
}

/**
 * Whether this is a report directory with nothing else in it. The user may have chosen the project's own folder for
 * reports.
 */
export function isBareRunFolder(folder: string): boolean {
  return isRunFolder(folder) && orElse(() => readdirSync(folder).every((name) => IN_A_REPORT.test(name)), false);
}

/** Whether the user redirected the output of this run, or of an earlier one, to this file. */
export function isSavedOutput(path: string): boolean {
  if (STREAMS.includes(path)) return true;
  return OUTPUT_NAME.test(path) && !/\/(node_modules|site-packages)\//.test(path) && OUTPUT_LINE.test(fileText(path));
}

export function isTargetFile(path: string): boolean {
  const text = /\.ya?ml$/.test(path) ? fileText(path) : "";
  return (
    /(^|")(start|urls)"?:/m.test(text) &&
    /(^|")(journeys|operations|deliveries|related)"?:|`idemproof init`/m.test(text)
  );
}
