/** The folders in which tools keep what they can download or build again. The sandbox leaves those writable. */

import { homedir } from "node:os";
import { isAbsolute, resolve } from "node:path";
import { withoutLinks } from "./paths.ts";

/** Package stores, installed toolchains, and the state of update checks, below the home folder. */
// biome-ignore format: a list
const OF_TOOLS = [
  ".npm", ".node-gyp", ".pnpm-store", ".yarn", ".bun", ".deno", ".nvm", ".volta", ".local/share/pnpm",
  ".local/state/pnpm", ".local/share/fnm", ".config/configstore", ".config/nextjs-nodejs", ".config/prisma-nodejs",
  ".config/turborepo", ".config/medusa", ".pyenv", ".conda", ".virtualenvs", ".local/share/uv",
  ".local/share/virtualenvs", ".local/share/virtualenv", "go/pkg", ".config/go/telemetry", ".cargo", ".rustup",
  ".m2/repository", ".m2/wrapper", ".gradle", ".ivy2", ".sbt", ".sdkman", ".kotlin", ".nuget", ".dotnet",
  ".local/share/NuGet", ".gem", ".bundle", ".rbenv", ".local/share/gem", ".composer", ".hex", ".mix", ".asdf",
  ".local/share/mise", ".local/state/mise",
];
/** The variables that move such a folder. */
// biome-ignore format: a list
const MOVED_BY = [
  "npm_config_cache", "NPM_CONFIG_CACHE", "npm_config_store_dir", "PNPM_HOME", "COREPACK_HOME", "YARN_CACHE_FOLDER",
  "BUN_INSTALL", "DENO_DIR", "NVM_DIR", "NODE_COMPILE_CACHE", "PYENV_ROOT", "PIP_CACHE_DIR", "UV_CACHE_DIR",
  "POETRY_CACHE_DIR", "PYTHONPYCACHEPREFIX", "GOCACHE", "GOMODCACHE", "CARGO_HOME", "CARGO_TARGET_DIR", "RUSTUP_HOME",
  "GRADLE_USER_HOME", "NUGET_PACKAGES", "GEM_HOME", "COMPOSER_HOME",
];
/** Where a package manager puts packages and their programs, if not into the project. */
const OF_INSTALLATIONS = [
  ...["bin", "include", "lib", "share"].map((name) => `/usr/local/${name}`),
  ".local/bin",
  ".local/lib",
  "go/bin",
];
const INSTALLS_INTO = ["VIRTUAL_ENV", "CONDA_PREFIX", "GOBIN", "RUNNER_TOOL_CACHE"];

export type Variables = Readonly<Record<string, string | undefined>>;

/** The folders that only tools use. Even a database in them is theirs. */
export function toolFolders(env: Variables): readonly string[] {
  const modules = (env["GOPATH"] ?? "").split(":").flatMap((folder) => (isAbsolute(folder) ? `${folder}/pkg` : []));
  return foldersOf([...OF_TOOLS, ...modules], MOVED_BY, env);
}

/** The caches that any program may use. */
export function cacheFolders(env: Variables): readonly string[] {
  return foldersOf([".cache", "Library/Caches", "/var/cache"], ["XDG_CACHE_HOME"], env);
}

/** The folders that only a build may change. */
export function installationFolders(env: Variables): readonly string[] {
  return foldersOf(OF_INSTALLATIONS, INSTALLS_INTO, env);
}

function foldersOf(paths: readonly string[], variables: readonly string[], env: Variables): readonly string[] {
  const moved = variables.map((name) => env[name] ?? "").filter(isAbsolute);
  return [...paths, ...moved].map((path) => withoutLinks(resolve(homedir(), path)));
}
