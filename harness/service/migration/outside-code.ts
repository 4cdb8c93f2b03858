/** Finds code outside the project's copy that a migration may run. File sizes and times serve as its fingerprint. */

import { createHash } from "node:crypto";
import { existsSync, lstatSync, readdirSync, statSync } from "node:fs";
import { basename, delimiter, dirname, join } from "node:path";
import { orElse } from "../../core/or-else.ts";
import { templatesOf } from "../../model/target/target-start.ts";
import { fileText } from "../machine/files.ts";
import { holdsOnlyRuns, isSavedOutput, isTargetFile } from "../own-files.ts";
import { foldersAround, isCommonFolder, isWithin, pathFrom, withoutLinks } from "../sandbox/paths.ts";
import type { TargetStart } from "../start/target-command.ts";

/** The most entries to scan in a directory tree. More would delay each run by seconds. */
const TREE_ENTRIES_MAX = 150_000;
const ABSOLUTE_PATH = /(?<![\w}./-])~?(?:\/[\w.@+-]+)+/g;
const SEARCH_PATHS = ["PYTHONPATH", "NODE_PATH", "CLASSPATH"];
const SYSTEM_FOLDERS = ["/usr", "/bin", "/sbin", "/lib", "/etc"];
const VIRTUAL_FOLDERS = ["/dev", "/proc", "/sys"];
/** Files that may point to code elsewhere, as after `pip install -e`. */
const NAMING_FILE = /\/(__editable__[^/]*\.py|[^/]+\.(pth|egg-link|sh)|\.env[\w.]*)$/;
const BYPRODUCT =
  /\/(\.git|\.github|\.idemproof|__pycache__|reports\/latest)(\/|$)|\/(\.gitignore|[^/]+\.(routes\.yaml|log|md))$/;

/**
 * Whether Idemproof, an editor, or a tool writes this file between runs. Such a file is an input only if the migration
 * reads it.
 */
export function isByproduct(path: string): boolean {
  if (BYPRODUCT.test(path) || isSavedOutput(path) || (/\/target[\w.-]*$/.test(path) && isTargetFile(path))) return true;
  const [reports] = /^.*?\/reports(\/[^/]+|$)/.exec(path) ?? [];
  return reports !== undefined && holdsOnlyRuns(reports);
}

/** The existing absolute paths that appear in the command, the environment variables, and the config files. */
export function pathsNamedBy(command: string, start: TargetStart): readonly string[] {
  const texts = [
    command,
    ...Object.values(start.env),
    ...Object.values(templatesOf(start)),
    ...SEARCH_PATHS.map((name) => process.env[name]),
  ];
  return pathsIn(texts.join("\n"));
}

/** The existing paths that are mentioned in files matching `NAMING_FILE`. */
export function pathsNamedIn(files: readonly string[]): readonly string[] {
  const naming = files.filter((path) => NAMING_FILE.test(path));
  return naming.flatMap((path) => pathsIn(fileText(path)));
}

function pathsIn(text: string): readonly string[] {
  return (text.match(ABSOLUTE_PATH) ?? [])
    .filter((path) => !isWithin(path, VIRTUAL_FOLDERS) && existsSync(pathFrom("/", path)))
    .map((path) => join(pathFrom("/", dirname(path)), basename(path)))
    .filter((path) => !isCommonFolder(path) && !(isWithin(path, SYSTEM_FOLDERS) && statSync(path).isDirectory()));
}

/** The folder from which a path may load more code: its repository, or its installation. */
export function treeAround(path: string): string {
  if (isWithin(path, SYSTEM_FOLDERS) || isCommonFolder(dirname(path))) return withoutLinks(path);
  const folder = lstatSync(path).isDirectory() ? path : dirname(path);
  const repository = foldersAround(folder).find((one) => existsSync(join(one, ".git")));
  return repository ?? (basename(folder) === "bin" && !isCommonFolder(dirname(folder)) ? dirname(folder) : folder);
}

/** The programs on `PATH` that the command may run. `go install` and `pip install` put the user's own code there. */
export function programsIn(command: string): readonly string[] {
  const folders = (process.env["PATH"] ?? "").split(delimiter);
  return [...new Set(command.match(/(?<![\w./-])[a-z][\w.-]*/gi))].flatMap((word) => {
    const found = folders.map((folder) => join(folder, word)).find(existsSync);
    return found === undefined ? [] : withoutLinks(found);
  });
}

/** Hashes the path, size, and change time of each file below `root`. Throws if there are too many files. */
export function stampOfTree(root: string): string {
  const hash = createHash("sha256");
  for (const { path, size, ctimeMs } of filesIn(root)) hash.update(`${path} ${size} ${ctimeMs}\n`);
  return hash.digest("hex");
}

export function* filesIn(root: string) {
  const paths = [root];
  for (const path of paths) {
    if (paths.length > TREE_ENTRIES_MAX) throw new Error(`it may use ${root}, which has too many files to compare`);
    const facts = orElse(() => lstatSync(path), null);
    if (facts?.isDirectory()) {
      const names = orElse(() => readdirSync(path), []).sort();
      for (const name of names) if (!isByproduct(join(path, name))) paths.push(join(path, name));
    } else if (facts) yield { path, size: facts.size, ctimeMs: facts.ctimeMs };
  }
}
