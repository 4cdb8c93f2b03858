/**
 * Decides where the CI workflow installs Idemproof from. It is not in the npm registry, and CI cannot reach a local
 * clone. So without a URL, the running version is added to the repository as a tarball.
 */

import { execFile } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { cp, mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { promisify } from "node:util";
import { packageRoot } from "../../api/package.ts";
import { Failure, messageOf } from "../../core/fail.ts";
import { orElse } from "../../core/or-else.ts";
import { replaceFiles } from "../../core/replace-files.ts";
import { PACK_LIMIT } from "../../service/machine/program.ts";
import { isWithin } from "../../service/sandbox/paths.ts";
import { valueIn } from "../../target-file/file-value.ts";
import { bundledFoldersIn } from "./bundled-packages.ts";
import type { CiProject } from "./ci-project.ts";
import { DEPENDENCY_LISTS, LOCK_ENTRY, publicUrlOf } from "./installed-clone.ts";

export type PackageSource =
  /** The project's package.json lists Idemproof. `isLocal` means that it does so by a path outside the repository. */
  | { readonly kind: "dependency"; readonly isLocal: boolean }
  | { readonly kind: "url"; readonly url: string }
  | { readonly kind: "tarball" };

/** Relative to the root of the repository. */
export const TARBALL = ".github/idemproof.tgz";

/** Folders that runs of the examples leave in an installed package. */
const LEFT_OUT = ["node_modules", ".venv", "__pycache__"];

const run = promisify(execFile);

/** `installed` is the folder of the running Idemproof package. */
export function packageSourceOf(project: CiProject, installed = packageRoot): PackageSource {
  const listed = listedSpecOf(project);
  if (listed !== undefined) return { kind: "dependency", isLocal: isOutside(listed, project) };
  const lock: unknown = orElse(
    () => JSON.parse(readFileSync(join(installed, "..", ".package-lock.json"), "utf8")),
    null,
  );
  const resolved = valueIn(lock, [...LOCK_ENTRY, "resolved"]);
  const url = typeof resolved === "string" && publicUrlOf(resolved);
  return url ? { kind: "url", url } : { kind: "tarball" };
}

/** The entry for Idemproof in the project's package.json. */
export function listedSpecOf(project: CiProject): string | undefined {
  const manifest: unknown = orElse(() => JSON.parse(project.read("package.json")), null);
  const listed = DEPENDENCY_LISTS.map((key) => valueIn(manifest, [key, "idemproof"])).find(Boolean);
  return typeof listed === "string" ? listed : undefined;
}

/**
 * Returns the option that npm 12 needs to install from Git or a URL. Its value is `all`, because `root` would make npm
 * 11 refuse packages that it otherwise installs.
 */
export function npmPermissionFor(spec: string): string {
  const isGit = /^(git(?!\+file:)[+:@]|github:|gitlab:|bitbucket:|\w[\w-]*\/[\w.-]+(#|$))|\.git(#|$)/.test(spec);
  return isGit ? " --allow-git=all" : /^https?:/.test(spec) ? " --allow-remote=all" : "";
}

function isOutside(spec: string, project: CiProject): boolean {
  if (spec.startsWith("git+file:")) return true;
  const path = /^(?:file:|link:|(?=[./~]))(.*)/.exec(spec)?.[1];
  const folder = join(project.root, dirname(project.find("package.json") ?? ""));
  return path !== undefined && (path.startsWith("~") || !isWithin(resolve(folder, path), [project.root]));
}

export async function packOwnPackage(file: string): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), "idemproof-pack-"));
  try {
    await packInto(folder);
    const packed = (await readdir(folder)).find((name) => name.endsWith(".tgz")) ?? "";
    replaceFiles([{ path: file, content: await readFile(join(folder, packed)) }]);
  } catch (error) {
    if (error instanceof Failure) throw error;
    const message = `Idemproof cannot be packed into ${file} (${messageOf(error)}): check that npm and tar are on PATH`;
    throw new Failure("usage", message, { cause: error });
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/**
 * Uses `npm pack` only in a clone. npm 10 runs `prepare` even with `--ignore-scripts`, and only a clone has the sources
 * for that.
 */
async function packInto(folder: string): Promise<unknown> {
  if (existsSync(join(packageRoot, "tsconfig.json")))
    return run("npm", ["pack", "--silent", "--ignore-scripts", "--pack-destination", folder], {
      cwd: packageRoot,
      ...PACK_LIMIT,
    });
  const copy = join(folder, "package");
  await cp(packageRoot, copy, { recursive: true, filter: (path) => !LEFT_OUT.includes(basename(path)) });
  for (const one of bundledFoldersIn(packageRoot))
    await cp(join(packageRoot, one), join(copy, one), { recursive: true });
  // `COPYFILE_DISABLE` keeps macOS metadata files out of the archive.
  const env = { ...process.env, COPYFILE_DISABLE: "1" };
  return run("tar", ["-czf", "idemproof.tgz", "package"], { cwd: folder, env, ...PACK_LIMIT });
}
