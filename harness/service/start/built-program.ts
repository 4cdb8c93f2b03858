/** Implements `start.built`. Like `make`, it builds the program only if a source file is newer, or another input has changed. */

import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, statSync, utimesSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { Failure } from "../../core/fail.ts";
import { orElse } from "../../core/or-else.ts";
import type { Target } from "../../model/target/target.ts";
import { TOOL_LIMIT } from "../machine/program.ts";
import { holdsOnlyRuns, isSavedOutput, isTargetFile } from "../own-files.ts";
import { extentOf } from "../sandbox/copy-extent.ts";
import { isWithin, withParents } from "../sandbox/paths.ts";
import { noteBuild, whyBuildAgain } from "./build-note.ts";
import { pathsMatching } from "./file-pattern.ts";

/** The most files and folders to scan. More would delay each run by seconds. */
const ENTRIES_MAX = 100_000;
const MANIFESTS = ["package.json", "pom.xml", "build.gradle", "build.gradle.kts", "go.mod", "Cargo.toml"];
const OF_TOOLS =
  /^(node_modules|__pycache__|\.(git|github|gitignore|idemproof|idea|vscode|gradle|venv|DS_Store))$|\.(routes\.yaml|tsbuildinfo)$/;
/**
 * Build results, notes, and saved output. They are skipped only next to a manifest; deeper down, such a file may be a
 * resource.
 */
const BESIDE_MANIFEST = /^(target|build|dist|out|known\.json)$|\.(md|log|txt|out|err|har)$/;

const NO_BUILD =
  /^((test|\[|cd|echo|true|export|mkdir|cp|ln|pip3?)( .*)?|(npx --yes )?(npm|pnpm|yarn|bun)( (ci|i|install))?( -\S+)*|npx prisma generate|go mod download|)$/;
const SCRIPT = /\.[cm]?[jt]sx?$/;
const COMPILED = /\.(go|rs|java|kt|scala|cs|c|cc|cpp|h)$/;
const TEST = /(^|\/)(tests?|__tests__|e2e)\/|[._](test|spec)\.\w+$/;
/** A checkout writes a committed program and its sources within this time, in any order. */
const CHECKOUT_MS = 2_000;

/** Whether the command does more than install packages. */
export function hasBuildStep(install = ""): boolean {
  return install.split(/[;&|(){}\n]+/).some((step) => !NO_BUILD.test(step.trim()));
}

/** Refuses a program that no step builds, if it is older than its code. Other files may change without a build. */
export function checkUnbuilt(target: Target, built: string): void {
  const { directory } = extentOf(target);
  const programs = programsAt(resolve(directory, built));
  const [program] = programs;
  if (program === undefined) return;
  const isScript = SCRIPT.test(program);
  // An incremental compiler rewrites only the files that have changed, and so may leave the entry file alone.
  const folder = isScript && /^(.*\/)?(dist|build|out|lib)\//.exec(built)?.[0];
  const scripts = folder ? ["*js", "*/*js", "*/*/*js", "*/*/*/*js"] : [];
  const outputs = [...programs, ...scripts.flatMap((one) => pathsMatching(directory, folder + one))];
  const isCommitted =
    spawnSync("git", ["ls-files", "--error-unmatch", program], { cwd: directory, ...TOOL_LIMIT }).status === 0;
  const builtMs = Math.max(...outputs.map((path) => statSync(path).mtimeMs)) + (isCommitted ? CHECKOUT_MS : 1);
  const isCode = (path: string): boolean => (isScript ? SCRIPT : COMPILED).test(path) && !TEST.test(path);
  const source = newerSource(target, outputs, builtMs, isCode);
  if (source)
    throw new Failure(
      "usage",
      `start.built: ${built} is older than its source ${source}, and start.install does not build it, so the run would test old code. Build it now, or add its build command to start.install`,
    );
}

/** The reason to build, or null if the program is up to date. */
export function whyBuild(target: Target, built: string): string | null {
  const { directory, root } = extentOf(target);
  const programs = programsAt(resolve(directory, built));
  if (programs.length === 0) return `${built} does not exist`;
  const hasPackages = withParents(directory).some(
    (one) => isWithin(one, [root]) && existsSync(join(one, "node_modules")),
  );
  if (target.file.start?.install?.includes("node_modules") && !hasPackages) return "node_modules does not exist";
  const builtMs = Math.min(...programs.map((path) => statSync(path).mtimeMs));
  const source = newerSource(target, programs, builtMs, () => true);
  if (source === undefined) return "the project has too many files to compare";
  return source ? `${source} is newer than ${built}` : whyBuildAgain(target, programs, builtMs);
}

/** Call this after a successful build that began at `beganMs`. */
export function markBuilt(target: Target, program: string, beganMs: number): void {
  dateBack(program, beganMs);
  noteBuild(target, programsAt(program));
}

/** Null: no source is newer. Undefined: the project has too many files to tell. */
function newerSource(
  target: Target,
  programs: readonly string[],
  builtMs: number,
  counts: (path: string) => boolean,
): string | null | undefined {
  const { directory, root, copied } = extentOf(target);
  const skipped = new Set([...programs, ...ignoredByGit(root), ...testsOf(target, directory)]);
  const paths = new Set(copied);
  for (const path of paths) {
    if (paths.size > ENTRIES_MAX) return undefined;
    const facts = orElse(() => statSync(path), null);
    const names = facts?.isDirectory() ? orElse(() => readdirSync(path), []) : [];
    const isTop = path === root || path === directory || names.some((name) => MANIFESTS.includes(name));
    // A folder's time counts too, because it shows a removed source. Top folders are exempt, because every new output
    // changes them.
    if (facts !== null && !isTop && facts.mtimeMs >= builtMs && !programs.some((one) => dirname(one) === path)) {
      if (isTargetFile(path) || isSavedOutput(path) || (names.length > 0 && holdsOnlyRuns(path))) continue;
      if (counts(relative(directory, path))) return relative(directory, path);
    }
    for (const name of names) {
      const isSkipped = OF_TOOLS.test(name) || (isTop && BESIDE_MANIFEST.test(name));
      if (!isSkipped && !skipped.has(join(path, name))) paths.add(join(path, name));
    }
  }
  return null;
}

/** Backdates the program, so that a source edited during the build triggers another build. */
export function dateBack(path: string, toMs: number): void {
  for (const program of programsAt(path)) {
    const { atime, mtimeMs } = statSync(program);
    // Ignore a failure, because a build in a container may leave a file that another user owns.
    if (mtimeMs > toMs) orElse(() => utimesSync(program, atime, new Date(toMs)), undefined);
  }
}

/** The built files that match `path`. Its file name may contain `*`, for example in place of a version. */
function programsAt(path: string): readonly string[] {
  return pathsMatching(dirname(path), basename(path));
}

/**
 * The folders that Git ignores, which count as build output. Ignored files are not listed, because one with local
 * settings may be a source.
 */
function ignoredByGit(root: string): readonly string[] {
  if (!existsSync(join(root, ".git"))) return [];
  const words = ["ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory"];
  const listed = spawnSync("git", words, { cwd: root, encoding: "utf8", ...TOOL_LIMIT }).stdout ?? "";
  return listed.split("\0").flatMap((name) => (name.endsWith("/") ? resolve(root, name) : []));
}

/** The paths of the test scripts that the journeys' commands run. */
function testsOf({ file }: Target, directory: string): readonly string[] {
  const names = Object.values(file.journeys ?? {}).flatMap(
    ({ command }) => command.match(/[\w./-]+\.([cm]?[jt]s|py|sh)\b/g) ?? [],
  );
  return names.map((name) => resolve(directory, name));
}
