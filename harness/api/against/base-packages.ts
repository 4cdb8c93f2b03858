/** Decides which installed packages the merge base can reuse, and how it gets the others. */
import { readdirSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { orElse } from "../../core/or-else.ts";
import { shellWord } from "../../core/shell-word.ts";
import { git } from "../../journeys/changes/git.ts";
import type { GitChanges } from "../../journeys/changes/git-changes.ts";
import type { Target } from "../../model/target/target.ts";
import { serviceDirectory } from "../../service/sandbox/copy-extent.ts";
import { isWithin } from "../../service/sandbox/paths.ts";
import { isPackageFolder } from "./base-folder.ts";

interface Manager {
  readonly lock: RegExp;
  /** The file that lists the packages if a project has no lock file. */
  readonly manifest?: string;
  /** Installs the packages of the lock file. Without a command, `start.install` must do that. */
  readonly locked?: string;
  /** Installs the packages of the manifest. */
  readonly unlocked?: string;
}

const NPM_INSTALL = "npm install --no-audit --no-fund";
// biome-ignore format: a table
const MANAGERS: readonly Manager[] = [
  { lock: /^(package-lock|npm-shrinkwrap)\.json$/, manifest: "package.json", locked: "npm ci --no-audit --no-fund", unlocked: NPM_INSTALL },
  { lock: /^pnpm-lock\.yaml$/, manifest: "package.json", locked: "pnpm install --frozen-lockfile", unlocked: "pnpm install --no-frozen-lockfile" },
  { lock: /^yarn\.lock$/, manifest: "package.json", locked: "yarn install", unlocked: "yarn install" },
  { lock: /^bun\.lockb?$/, manifest: "package.json" },
  { lock: /^uv\.lock$/, manifest: "pyproject.toml", locked: "uv sync --frozen", unlocked: "uv sync" },
  { lock: /^(poetry|pdm|Pipfile)\.lock$|^requirements.*\.txt$/, manifest: "pyproject.toml" },
  { lock: /\.lock$/ },
];
/** One step of a shell command that only installs packages. */
const INSTALL_STEP =
  /(?<=^|[;&|({]) *((npx --yes )?(npm|pnpm|yarn|bun)(@\S+)? (ci|i|install)( -[^\s;&|)]+)*|\S*pip3? install [^;&|)}]+|(uv sync|(poetry|pipenv) install)[^;&|)}]*) *(?=$|[;&|)}])/g;

export interface ChangedLock {
  /** Relative to the repository's root. */
  readonly file: string;
  readonly command: string | undefined;
}

/**
 * Lists the service's changed lock files, and its changed manifests that no lock file of the base covers. Those of
 * another project in the repository do not count.
 */
export function changedLocks(target: Target, changes: GitChanges): readonly ChangedLock[] {
  const { root, files, changed, oldTextOf } = changes;
  const [directory, start] = [serviceDirectory(target), JSON.stringify(target.file.start)];
  const isOfService = (file: string): boolean =>
    isWithin(directory, [join(root, dirname(file))]) || start.includes(relative(directory, join(root, dirname(file))));
  const locks = [...new Set([...files, ...changed])].flatMap((file) => {
    const manager = MANAGERS.find(({ lock }) => lock.test(basename(file)));
    const isOfBase = manager && (!changed.includes(file) || oldTextOf(file) !== undefined);
    return manager && isOfService(file) ? { file, manager, isOfBase } : [];
  });
  // An installation writes a lock file in a project that commits none. That file changes no package.
  const isTracked = (file: string): boolean => git(root, ["ls-files", "--", `:(literal)${file}`]).stdout !== "";
  const ofLocks = locks
    .filter(({ file, isOfBase }) => changed.includes(file) && (isOfBase || isTracked(file)))
    .map(({ file, manager, isOfBase }) => ({ file, command: isOfBase ? manager.locked : manager.unlocked }));
  const ofManifests = changed.flatMap((file) => {
    const name = basename(file);
    if (!MANAGERS.some(({ manifest }) => manifest === name) || !isOfService(file)) return [];
    const own = locks.filter(({ manager }) => manager.manifest === name);
    if (own.some((lock) => lock.isOfBase || ofLocks.some((one) => one.file === lock.file))) return [];
    return { file, command: own[0]?.manager.unlocked ?? (name === "package.json" ? NPM_INSTALL : undefined) };
  });
  return [...ofLocks, ...ofManifests];
}

/** Lists what `changedLocks` would if each file of npm, pnpm, or Yarn had changed. */
export function allNodeLocks(target: Target, changes: GitChanges): readonly ChangedLock[] {
  const { files, changed, textOf, oldTextOf } = changes;
  const isOfNode = (name: string): boolean =>
    name === "package.json" || MANAGERS.find(({ lock }) => lock.test(name))?.manifest === "package.json";
  return changedLocks(target, {
    ...changes,
    changed: [...new Set([...changed, ...files.filter((file) => isOfNode(basename(file)))])],
    oldTextOf: (file) => (changed.includes(file) ? oldTextOf(file) : textOf(file)),
  });
}

/** Lists the folders with installed packages in and below `folder`, down to the packages of a workspace. */
export function packageFoldersIn(folder: string, depth = 3): readonly string[] {
  const entries = orElse(() => readdirSync(folder, { withFileTypes: true }), []);
  return entries.flatMap((entry) => {
    const path = join(folder, entry.name);
    // Skip these two package folders, because they may be committed to Git.
    if (entry.name === "vendor" || entry.name === ".yarn") return [];
    if (isPackageFolder(path)) return path;
    return entry.isDirectory() && entry.name !== ".git" && depth > 1 ? packageFoldersIn(path, depth - 1) : [];
  });
}

/** Returns `start.install` without the steps that install packages. It still builds the service. */
export function withoutPackageSteps(install: string | undefined): string | undefined {
  return install?.replace(INSTALL_STEP, " true ");
}

/** Returns a command that installs the packages of these lock files, and then runs `start.install`. */
export function freshInstall(locks: readonly ChangedLock[], root: string, install: string | undefined): string {
  // Run `start.install` even if one of these steps fails, because it may call the package manager in another way.
  const steps = locks.flatMap(({ file, command }) =>
    command ? `(cd ${shellWord(join(root, dirname(file)))} && ${command})` : [],
  );
  return install === undefined ? steps.join(" && ") : [...steps, install].join("; ");
}
