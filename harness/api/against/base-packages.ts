/** Decides which installed packages the merge base can reuse, and how it gets the others. */
import { readdirSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { orElse } from "../../core/or-else.ts";
import { shellWord } from "../../core/shell-word.ts";
import type { GitChanges } from "../../journeys/changes/git-changes.ts";
import type { Target } from "../../model/target/target.ts";
import { serviceDirectory } from "../../service/sandbox/copy-extent.ts";
import { isWithin } from "../../service/sandbox/paths.ts";
import { isPackageFolder } from "./base-folder.ts";

/** Each lock file, with the command that installs its packages. Without a command, `start.install` must do that. */
const LOCK_FILES: readonly (readonly [RegExp, string?])[] = [
  [/^(package-lock|npm-shrinkwrap)\.json$/, "npm ci --no-audit --no-fund"],
  [/^pnpm-lock\.yaml$/, "pnpm install --frozen-lockfile"],
  [/^yarn\.lock$/, "yarn install"],
  [/^uv\.lock$/, "uv sync --frozen"],
  [/\.lockb?$|^requirements.*\.txt$/],
];
/** The files that list the packages if a project has no lock file. */
const MANIFESTS: typeof LOCK_FILES = [[/^package\.json$/, "npm install --no-audit --no-fund"], [/^pyproject\.toml$/]];
/** One step of a shell command that only installs packages. */
const INSTALL_STEP =
  /(?<=^|[;&|({]) *((npx --yes )?(npm|pnpm|yarn|bun)(@\S+)? (ci|i|install)( -[^\s;&|)]+)*|\S*pip3? install [^;&|)}]+|(uv sync|(poetry|pipenv) install)[^;&|)}]*) *(?=$|[;&|)}])/g;

export interface ChangedLock {
  /** Relative to the repository's root. */
  readonly file: string;
  readonly command: string | undefined;
}

/** Lists the changed lock files of the service. Those of another project in the repository do not count. */
export function changedLocks(target: Target, { root, files, changed }: GitChanges): readonly ChangedLock[] {
  const [directory, start] = [serviceDirectory(target), JSON.stringify(target.file.start)];
  const isOfService = (folder: string): boolean =>
    isWithin(directory, [folder]) || start.includes(relative(directory, folder));
  const among = (some: readonly string[], kinds: typeof LOCK_FILES): readonly ChangedLock[] =>
    some.flatMap((file) => {
      const [name, command] = kinds.find(([pattern]) => pattern.test(file.replace(/.*\//, ""))) ?? [];
      return name && isOfService(join(root, dirname(file))) ? { file, command } : [];
    });
  return among(changed, among([...files, ...changed], LOCK_FILES).length > 0 ? LOCK_FILES : MANIFESTS);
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
