/** Finds the PostgreSQL binaries for this platform, and the user that can run them. */
import { existsSync, readFileSync } from "node:fs";
import { access, chmod, chown, cp, readdir, readFile, rm, stat, symlink } from "node:fs/promises";
import { createRequire } from "node:module";
import { dirname, join, relative } from "node:path";
import { pathToFileURL } from "node:url";
import { Failure, messageOf } from "../../../core/fail.ts";
import { isOpenToAll } from "../../machine/open-to-all.ts";
import type { Owner } from "../../process/reaper-messages.ts";

/** Returns an existing user to run PostgreSQL as if this process is root, because PostgreSQL refuses to run as root. */
export function postgresOwner(): Owner | undefined {
  if (process.getuid?.() !== 0) return undefined;
  const owner = ownerIn(readFileSync("/etc/passwd", "utf8"));
  if (owner !== undefined) return owner;
  throw new Failure(
    "not-ready",
    "PostgreSQL does not run as root, and /etc/passwd has neither a user postgres nor a user nobody to run it as: add one, or run as another user",
  );
}

/** Finds the user `postgres` or `nobody` in the text of `/etc/passwd`, because `initdb` needs a named user. */
export function ownerIn(passwd: string): Owner | undefined {
  const users = passwd.split("\n").map((line) => line.split(":"));
  for (const name of ["postgres", "nobody"]) {
    const [, , uid, gid] = users.find(([user]) => user === name) ?? [];
    // Convert the ids to unsigned 32-bit numbers, because some systems list the user `nobody` as -2.
    if (uid !== undefined && gid !== undefined) return { uid: Number(uid) >>> 0, gid: Number(gid) >>> 0 };
  }
  return undefined;
}

export interface Binaries {
  /** The folder with `bin`, `lib`, and `share`. */
  readonly native: string;
  /** The version of the npm package with the binaries. */
  readonly version: string;
}

/**
 * Returns the installed binaries. Copies them to `directory` if their permissions and links cannot be fixed in place,
 * or if `owner` cannot access them.
 */
export async function postgresBinaries(directory: string, owner: Owner | undefined): Promise<Binaries> {
  const installed = await installedBinaries();
  const { native, version } = installed;
  const isWhole = await repair(native).catch(() => false);
  if (isWhole && (owner === undefined || (await isReachable(native)))) return installed;
  const copy = join(directory, "native");
  await cp(native, copy, { recursive: true, verbatimSymlinks: true });
  await repair(copy);
  if (owner) await handOver(copy, owner);
  return { native: copy, version };
}

/** Chooses the package for the platform as `embedded-postgres` does. */
async function installedBinaries(): Promise<Binaries> {
  const name = `@embedded-postgres/${process.platform === "win32" ? "windows" : process.platform}-${process.arch}`;
  try {
    const from = createRequire(import.meta.resolve("embedded-postgres"));
    const found = (await import(pathToFileURL(from.resolve(name)).href)) as { postgres: string };
    await access(found.postgres);
    const native = dirname(dirname(found.postgres));
    const { version } = JSON.parse(await readFile(join(native, "..", "package.json"), "utf8")) as { version: string };
    return { native, version };
  } catch (error) {
    throw new Failure(
      "not-ready",
      `the PostgreSQL binaries for ${process.platform}-${process.arch} are not installed: install again without --omit=optional, so that ${name} comes with it (${messageOf(error).split("\n")[0]})`,
      { cause: error },
    );
  }
}

/**
 * Makes the binaries executable, and creates the links between the libraries. An install script of the package does
 * both, but npm may not be allowed to run it.
 */
async function repair(native: string): Promise<true> {
  for (const file of ["initdb", "postgres"].map((one) => join(native, "bin", one))) {
    if (((await stat(file)).mode & 0o111) === 0) await chmod(file, 0o755);
  }
  const list = await readFile(join(native, "pg-symlinks.json"), "utf8").catch(() => "[]");
  for (const { source, target } of JSON.parse(list) as { source: string; target: string }[]) {
    await link(placeIn(native, source), placeIn(native, target));
  }
  return true;
}

/** Resolves a path from `pg-symlinks.json`, whose first segment stands for the `native` folder. */
function placeIn(native: string, path: string): string {
  return join(native, ...path.split("/").slice(1));
}

async function link(source: string, target: string): Promise<void> {
  if (existsSync(target)) return;
  // Remove any broken link with this name first.
  await rm(target, { force: true });
  try {
    await symlink(relative(dirname(target), source), target);
  } catch (error) {
    // Another environment may have created the link meanwhile.
    if (!existsSync(target)) throw error;
  }
}

/** Can other users reach the folder, and read and run the files in it? */
async function isReachable(native: string): Promise<boolean> {
  if (!isOpenToAll(native)) return false;
  const inside = ["bin", "lib", "share", join("bin", "postgres"), join("bin", "initdb")];
  const modes = await Promise.all(inside.map(async (name) => (await stat(join(native, name))).mode));
  return modes.every((mode) => (mode & 0o005) === 0o005);
}

/** Gives the copied files to `owner`, because they keep the installed permissions, which may exclude other users. */
async function handOver(folder: string, owner: Owner): Promise<void> {
  await chown(folder, owner.uid, owner.gid);
  for (const entry of await readdir(folder, { withFileTypes: true })) {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) await handOver(path, owner);
    else if (entry.isFile()) await chown(path, owner.uid, owner.gid);
  }
}
