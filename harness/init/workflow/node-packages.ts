/** The steps that set up the package manager of a Node.js project, and install its packages. Runners have only npm and Yarn 1. */
import { basename, dirname } from "node:path";
import { parseJson } from "../../core/json.ts";
import { valueIn } from "../../target-file/file-value.ts";
import type { CiProject } from "./ci-project.ts";
import { listedSpecOf, npmPermissionFor } from "./own-package.ts";
import { type Step, verbatim } from "./step.ts";

interface Manager {
  readonly name: string;
  /** The version from the `packageManager` field of package.json. */
  readonly version?: string | undefined;
}

const LOCKS: Readonly<Record<string, string>> = {
  "pnpm-lock.yaml": "pnpm",
  "yarn.lock": "yarn",
  "bun.lock": "bun",
  "bun.lockb": "bun",
  "package-lock.json": "npm",
};
const DECLARED = /"packageManager"\s*:\s*"(npm|pnpm|yarn|bun)@(\d[\w.-]*)/;
/** Maps an old lock file version to the newest major version of pnpm that can read it. */
const PNPM_OF_LOCK: Readonly<Record<string, string>> = { 5: "7", 6: "8" };

/**
 * Sets up the project's package manager, and any other package manager that the target file or a package script runs.
 */
export function managerSteps(project: CiProject): readonly Step[] {
  const own = managerOf(project);
  const scripts = JSON.stringify(valueIn(parseJson(project.read("package.json")), ["scripts"]) ?? "");
  const isRun = (name: string) => new RegExp(`(?<!--yes |[./-])\\b${name}x? `).test(project.values + scripts);
  const others = ["pnpm", "bun"].filter((name) => name !== own.name && isRun(name));
  return [own, ...others.map((name) => ({ name }))].flatMap((one) => setupOf(one, project));
}

export function nodePackageSteps(project: CiProject): readonly Step[] {
  const manifest = project.find("package.json");
  if (manifest === undefined) return [];
  const manager = managerOf(project);
  const lock = project.find(...Object.keys(LOCKS).filter((file) => LOCKS[file] === manager.name));
  const folder = dirname(lock ?? manifest);
  const place = folder === (project.folder || ".") ? {} : { "working-directory": verbatim(folder) };
  const browsers = { run: `${packageRunner(project)} playwright install --with-deps`, ...place };
  return [
    { name: "Install the packages of Node.js", run: installCommand(manager, lock !== undefined, project), ...place },
    ...(/\bplaywright test\b/.test(project.values) ? [browsers] : []),
  ];
}

/**
 * The command prefix that runs an installed package's executable without a download. Yarn 2 and newer may have no
 * node_modules, so npx would fail.
 */
export function packageRunner(project: CiProject): string {
  return isModernYarn(managerOf(project), project) ? "yarn run" : "npx --no-install";
}

export function usesNpm(project: CiProject): boolean {
  return managerOf(project).name === "npm";
}

/**
 * Detects the package manager. Also reads parent folders, because in a workspace only the root's package.json names it.
 */
function managerOf(project: CiProject): Manager {
  const [, name, version] = DECLARED.exec(project.readAll("package.json").join()) ?? [];
  return { name: name ?? LOCKS[basename(project.find(...Object.keys(LOCKS)) ?? "")] ?? "npm", version };
}

function isModernYarn({ name, version }: Manager, project: CiProject): boolean {
  return name === "yarn" && (version ? !version.startsWith("1.") : /^__metadata:/m.test(project.read("yarn.lock")));
}

function setupOf(manager: Manager, project: CiProject): readonly Step[] {
  const { name, version } = manager;
  if (name === "bun") return [{ uses: "oven-sh/setup-bun@v2", ...(version && { with: { "bun-version": version } }) }];
  // Install Yarn from its npm package, because Node.js 25 has no Corepack. `--force` lets it replace Yarn 1.
  if (isModernYarn(manager, project))
    return [{ run: `npm install --global --force @yarnpkg/cli-dist@${version ?? 4}` }];
  if (name !== "pnpm") return [];
  const format = project.firstMatch([["pnpm-lock.yaml", /^lockfileVersion: \D?(\d+)/m]]) ?? "";
  return [{ run: `npm install --global pnpm@${version ?? PNPM_OF_LOCK[format] ?? 10}` }];
}

function installCommand(manager: Manager, hasLock: boolean, project: CiProject): string {
  if (manager.name === "npm")
    return `npm ${hasLock ? "ci" : "install"}${npmPermissionFor(listedSpecOf(project) ?? "")}`;
  if (isModernYarn(manager, project)) return `yarn install ${hasLock ? "--immutable" : "--no-immutable"}`;
  return `${manager.name} install${hasLock ? " --frozen-lockfile" : ""}`;
}
