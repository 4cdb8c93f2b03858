/** Code that a migration may run, and that the copy of the project does not hold. Its sizes and times stand for it. */
import { createHash, type Hash } from "node:crypto";
import { existsSync, lstatSync, readdirSync } from "node:fs";
import { basename, delimiter, dirname, join } from "node:path";
import { orElse } from "../../core/or-else.ts";
import { templatesOf } from "../../model/target/target-start.ts";
import { foldersAround, isCommonFolder, isWithin, pathFrom, withoutLinks } from "../sandbox/paths.ts";
import type { TargetStart } from "../start/target-command.ts";

/** A longer walk would delay each run by seconds. */
const TREE_ENTRIES_MAX = 150_000;
const ABSOLUTE_PATH = /(?<![\w}./-])~?(?:\/[\w.@+-]+)+/g;
const SEARCH_PATHS = ["PYTHONPATH", "NODE_PATH", "CLASSPATH"];
const SYSTEM_FOLDERS = ["/usr", "/bin", "/sbin", "/lib", "/etc"];
const VIRTUAL_FOLDERS = ["/dev", "/proc", "/sys"];
/** An installation gives a package new times, whatever its version is. */
const PACKAGE = /\/(node_modules|site-packages|vendor)(\/|$)/;
const BYPRODUCT =
  /\/(\.git|\.github|\.idemproof|__pycache__|reports\/latest)(\/|$)|\/(reports|\.gitignore|target[\w.-]*\.ya?ml|[^/]+\.(routes\.yaml|log|md))$/;

/** Idemproof, an editor, or a tool writes it between two runs. It counts only if the migration reads it. */
export function isByproduct(path: string): boolean {
  return BYPRODUCT.test(path);
}

/** The existing paths that this command, the variables, and the config files spell out. */
export function pathsNamedBy(command: string, start: TargetStart): readonly string[] {
  const texts = [
    command,
    ...Object.values(start.env),
    ...Object.values(templatesOf(start)),
    ...SEARCH_PATHS.map((name) => process.env[name]),
  ];
  return (texts.join("\n").match(ABSOLUTE_PATH) ?? [])
    .filter((path) => !isWithin(path, VIRTUAL_FOLDERS) && existsSync(pathFrom("/", path)))
    .map((path) => join(pathFrom("/", dirname(path)), basename(path)))
    .filter((path) => !isCommonFolder(path));
}

/** What a named path may load: its repository, or its installation. */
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

/** Throws if the tree is too large. */
export function stampOfTree(root: string): string {
  const hash = createHash("sha256");
  add(hash, root, { root, left: TREE_ENTRIES_MAX });
  return hash.digest("hex");
}

function add(hash: Hash, path: string, walk: { readonly root: string; left: number }): void {
  const facts = orElse(() => lstatSync(path), null);
  walk.left -= 1;
  if (walk.left < 0) throw new Error(`it may use ${walk.root}, which has too many files to compare`);
  if (facts === null) return;
  if (!facts.isDirectory()) hash.update(`${path} ${facts.size} ${PACKAGE.test(path) ? "" : facts.mtimeMs}\n`);
  else
    for (const name of orElse(() => readdirSync(path), []).sort())
      if (!isByproduct(join(path, name))) add(hash, join(path, name), walk);
}
