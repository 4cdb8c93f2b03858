/** `start.built`: as `make` does, a run builds only if a source is newer than the program. */
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, statSync, utimesSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { orElse } from "../../core/or-else.ts";
import type { Target } from "../../model/target/target.ts";
import { holdsOnlyRuns, isSavedOutput, isTargetFile } from "../own-files.ts";
import { extentOf } from "../sandbox/copy-extent.ts";
import { isWithin, withParents } from "../sandbox/paths.ts";

/** A longer walk would delay each run by seconds. */
const ENTRIES_MAX = 100_000;
const MANIFESTS = ["package.json", "pom.xml", "build.gradle", "build.gradle.kts", "go.mod", "Cargo.toml"];
const OF_TOOLS =
  /^(node_modules|__pycache__|\.(git|github|gitignore|idemproof|idea|vscode|gradle|venv|DS_Store))$|\.(routes\.yaml|tsbuildinfo)$/;
/** Results of builds, notes, and saved output. Among the sources, a file with such a name may be a resource. */
const BESIDE_MANIFEST = /^(target|build|dist|out|known\.json)$|\.(md|log|txt|out|err|har)$/;

/** Null: the program is up to date. */
export function whyBuild(target: Target, built: string): string | null {
  const { directory, root, copied } = extentOf(target);
  const programs = programsAt(resolve(directory, built));
  if (programs.length === 0) return `${built} does not exist`;
  const hasPackages = withParents(directory).some(
    (one) => isWithin(one, [root]) && existsSync(join(one, "node_modules")),
  );
  if (target.file.start?.install?.includes("node_modules") && !hasPackages) return "node_modules does not exist";
  const builtMs = Math.min(...programs.map((path) => statSync(path).mtimeMs));
  const skipped = new Set([...programs, ...ignoredByGit(root), ...testsOf(target, directory)]);
  const paths = new Set(copied);
  for (const path of paths) {
    if (paths.size > ENTRIES_MAX) return "the project has too many files to compare";
    const facts = orElse(() => statSync(path), null);
    const names = facts?.isDirectory() ? orElse(() => readdirSync(path), []) : [];
    const isTop = path === root || path === directory || names.some((name) => MANIFESTS.includes(name));
    // The time of a folder shows that a source was removed. At the top of a project, each new output changes it too.
    if (facts !== null && !isTop && facts.mtimeMs >= builtMs && !programs.some((one) => dirname(one) === path)) {
      if (isTargetFile(path) || isSavedOutput(path) || (names.length > 0 && holdsOnlyRuns(path))) continue;
      return `${relative(directory, path)} is newer than ${built}`;
    }
    for (const name of names) {
      const isSkipped = OF_TOOLS.test(name) || (isTop && BESIDE_MANIFEST.test(name));
      if (!isSkipped && !skipped.has(join(path, name))) paths.add(join(path, name));
    }
  }
  return null;
}

/** Dates the program back, so that an edit during its build leads to another build. */
export function dateBack(path: string, toMs: number): void {
  for (const program of programsAt(path)) {
    const { atime, mtimeMs } = statSync(program);
    // A build in a container may leave a file of another user.
    if (mtimeMs > toMs) orElse(() => utimesSync(program, atime, new Date(toMs)), undefined);
  }
}

/** The name of the file may have a `*`, as for a version. */
function programsAt(path: string): readonly string[] {
  const pattern = new RegExp(`^${basename(path).replaceAll(/\W/g, (one) => (one === "*" ? ".*" : `\\${one}`))}$`);
  const names = orElse(() => readdirSync(dirname(path)), []).filter((name) => pattern.test(name));
  return names.map((name) => join(dirname(path), name)).filter(existsSync);
}

/** Folders that a build generates. An ignored file, such as local settings, may be a source. */
function ignoredByGit(root: string): readonly string[] {
  if (!existsSync(join(root, ".git"))) return [];
  const words = ["ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory"];
  const listed = spawnSync("git", words, { cwd: root, encoding: "utf8" }).stdout ?? "";
  return listed.split("\0").flatMap((name) => (name.endsWith("/") ? resolve(root, name) : []));
}

/** The scripts that the commands of the journeys name. */
function testsOf({ file }: Target, directory: string): readonly string[] {
  const names = Object.values(file.journeys ?? {}).flatMap(
    ({ command }) => command.match(/[\w./-]+\.([cm]?[jt]s|py|sh)\b/g) ?? [],
  );
  return names.map((name) => resolve(directory, name));
}
