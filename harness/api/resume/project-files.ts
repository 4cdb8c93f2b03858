/**
 * Hashes the files that the service and its test can read, so that `--resume` can detect a change. It does not use Git,
 * and it also hashes files that Git ignores.
 */

import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { basename, delimiter, dirname, join, relative, resolve } from "node:path";
import { orElse } from "../../core/or-else.ts";
import { RUN_MARKS } from "../../core/run-marks.ts";
import { RUN_FILES } from "../../history/report-directory.ts";
import { snapshotNameOf } from "../../model/target/journeys.ts";
import type { Target } from "../../model/target/target.ts";
import { filesIn, isByproduct } from "../../service/migration/outside-code.ts";
import { isRunFolder } from "../../service/own-files.ts";
import { extentOf, serviceDirectory } from "../../service/sandbox/copy-extent.ts";
import { planOf } from "../../service/sandbox/copy-plan.ts";
import { foldersAround, isWithin, pathFrom, withoutLinks } from "../../service/sandbox/paths.ts";

/**
 * Limits the bytes to read from one file and from all files, because reading more is too slow. Beyond a limit, we hash
 * a file's size and modification time instead of its content.
 */
const READ_BYTES_MAX = { file: 4 * 2 ** 20, all: 256 * 2 ** 20 };
const OF_TOOLS = /\/(\.DS_Store|\.idea|\.vscode|\.\w+_cache|\.coverage)(\/|$)|(\.sw[op]|~)$/;
const OF_PACKAGES = /\/(node_modules|site-packages)\//;
const ENV_FILE = /(?<![\w./~-])(~|\.\.)?(\/[\w.@+-]{1,99}){0,20}\/[\w-]{0,99}\.env\b[\w.-]*/g;
const OF_RUNS: readonly string[] = [...RUN_FILES, ...Object.values(RUN_MARKS), "shard.json"];

export interface ProjectFiles {
  /** A hash for each file. The paths are relative to the target file. */
  readonly files: Readonly<Record<string, string>>;
  /**
   * A hash for each installed package. These hashes are kept apart from `files`, because the `start.install` command
   * may add packages later, and an added package does not count as a change.
   */
  readonly packages: Readonly<Record<string, string>>;
}

interface Reading {
  readonly salt: string;
  /** The paths that are not hashed, such as the target file and the report folder. */
  readonly ownPaths: readonly string[];
}

interface Found extends ProjectFiles {
  /** The absolute paths of the project's text files. */
  readonly texts: readonly string[];
  /** The folders of the packages that the start command names, such as `gunicorn`. */
  readonly programs: readonly string[];
}

/** Hashes the project's files and its installed packages. Throws if the project has too many files. */
export function projectFilesOf(target: Target, { salt, ownPaths }: Reading): Found {
  const base = withoutLinks(resolve(target.directory));
  const found = { files: new Map<string, string>(), packages: new Map<string, string>() };
  let bytesLeft = READ_BYTES_MAX.all;
  const texts: string[] = [];
  const directory = serviceDirectory(target);
  const settings = [JSON.stringify(target.file.start ?? {}), ...Object.values(process.env)].join("\n");
  const environments = pythonEnvironmentsOf(target, directory);
  const paths = new Map([...pathsOf(target, ownPaths), ...environments.flatMap(packagesIn)]);
  const addEnvFiles = (text: string): void => {
    for (const path of envFilesIn(text, directory)) if (!paths.has(path)) paths.set(path, false);
  };
  // Libraries also search the folders above the service for `.env`.
  addEnvFiles([settings, ...foldersAround(directory).map((folder) => `${folder}/.env`)].join("\n"));
  for (const [path, isListed] of paths) {
    const isPackage = isListed || isWithin(path, environments);
    const facts = orElse(() => statSync(path), undefined);
    if (!facts?.isFile() && !(isPackage && facts)) continue;
    const isRead = facts.isFile() && facts.size <= Math.min(READ_BYTES_MAX.file, bytesLeft);
    if (isRead) bytesLeft -= facts.size;
    const bytes = isRead ? orElse(() => readFileSync(path), undefined) : undefined;
    if (bytes && !isPackage && !bytes.includes(0)) {
      texts.push(path);
      if (bytes.includes(".env")) addEnvFiles(String(bytes));
    }
    // For the folder of an installed package, hash an empty string. We still notice an upgrade: a Python package has
    // its version in its folder's name, and npm lists the versions of all packages in one file that we hash.
    const content = bytes ?? (facts.isFile() ? `${facts.size} ${facts.mtimeMs}` : "");
    const digest = createHash("sha256").update(salt).update(content).digest("base64url").slice(0, 12);
    found[isPackage ? "packages" : "files"].set(relative(base, path), digest);
  }
  const homes = [...environments.flatMap(sitePackagesOf), join(directory, "node_modules")];
  const words = target.file.start?.command?.match(/\w[\w-]*/g) ?? [];
  const programs = homes
    .flatMap((home) => words.map((word) => join(home, word)))
    .filter(existsSync)
    .map(withoutLinks);
  return { files: Object.fromEntries(found.files), packages: Object.fromEntries(found.packages), texts, programs };
}

/** The paths of env files in a text, such as `../shop.env` or `~/.env.test`. */
function envFilesIn(text: string, directory: string): readonly string[] {
  const paths = text.replaceAll(/\$\{?HOME\}?/g, "~").match(ENV_FILE) ?? [];
  return paths.map((path) => pathFrom(directory, path));
}

/** The virtual environments that the start command may use. They may lie outside the project. */
function pythonEnvironmentsOf({ file: { start } }: Target, directory: string): readonly string[] {
  const command = [start?.command, ...Object.values(start?.env ?? {})].join(" ");
  const folders = [...(command.match(/[\w./~@+-]+\/bin\b/g) ?? []), ...(process.env["PATH"] ?? "").split(delimiter)];
  const roots = [...folders.map(dirname), ".venv", process.env["VIRTUAL_ENV"] ?? "."].map((one) =>
    pathFrom(directory, one),
  );
  return [...new Set(roots)].filter((root) => existsSync(join(root, "pyvenv.cfg")));
}

function sitePackagesOf(environment: string): readonly string[] {
  return namesIn(join(environment, "lib")).map((python) => join(python, "site-packages"));
}

function packagesIn(environment: string): readonly (readonly [string, boolean])[] {
  const versions = sitePackagesOf(environment)
    .flatMap(namesIn)
    .filter((path) => path.endsWith(".dist-info"));
  return versions.map((path) => [path, true]);
}

function namesIn(folder: string): readonly string[] {
  return orElse(() => readdirSync(folder), []).map((name) => join(folder, name));
}

/**
 * Lists the paths that are copied or linked into the sandbox in which the service runs. The value for each path is true
 * if the path belongs to an installed package.
 */
function pathsOf(target: Target, ownPaths: readonly string[]): ReadonlyMap<string, boolean> {
  const extent = extentOf(target);
  const { entries, exits } = planOf(extent);
  const inside = entries.filter(({ path }) => isWithin(path, extent.copied));
  const journeys = Object.entries(target.file.journeys ?? {});
  const snapshots = journeys.map(([name, one]) => resolve(target.directory, snapshotNameOf(name, one)));
  const reports = inside.flatMap(({ kind, path }) => (kind === "folder" && isRunFolder(path) ? path : []));
  const own = [...ownPaths, ...snapshots, ...reports].map(withoutLinks);
  // The report folder is normally not hashed. But if it contains the project, that would skip all project files. In
  // that case, skip only the files that a run writes.
  const leftOut = own.flatMap((path) =>
    isWithin(extent.directory, [path]) ? OF_RUNS.map((name) => resolve(path, name)) : path,
  );
  const { sandbox } = target.file.start ?? {};
  const linked = extent.linked.slice(0, typeof sandbox === "object" ? (sandbox.link?.length ?? 0) : 0);
  const trees = [...linked, ...exits.flatMap(({ link, to }) => (basename(link) === "node_modules" ? [] : to))];
  const all = [
    ...inside.flatMap(({ kind, path }) => (kind === "folder" ? [] : { path, isPackage: kind === "script" })),
    ...[...trees, ...namedIn(target, extent.directory)].flatMap((root) => [...filesIn(root)]),
  ];
  const inputs = all.filter(({ path }) => !isByproduct(path) && !OF_TOOLS.test(path) && !isWithin(path, leftOut));
  return new Map(inputs.map((one) => [one.path, ("isPackage" in one && one.isPackage) || OF_PACKAGES.test(one.path)]));
}

/** Lists the recording files, and the paths in the start and test commands. They may lie outside the project. */
function namedIn({ file: { start, journeys = {} }, directory: base }: Target, directory: string): readonly string[] {
  const tests = Object.values(journeys);
  const commands = [start?.command, ...tests.map(({ command, suite }) => suite ?? command)].join(" ");
  const paths = (commands.match(/(?<![\w./$-])(\.\.)?\/[\w./@+-]+/g) ?? []).map((one) => resolve(directory, one));
  const isScript = (path: string): boolean => existsSync(path) && statSync(path).isFile();
  const isBeside = (path: string): boolean => dirname(path) === dirname(directory);
  return [
    ...paths.filter((path) => isScript(path) || isBeside(path)),
    ...tests.flatMap(({ file = [] }) => [file].flat().map((path) => resolve(base, path))),
  ];
}
