/**
 * Writes and removes files in a folder that the run owns. It never follows symbolic links, because they may point to
 * the user's files.
 */
import { chmodSync, mkdirSync, readdirSync, realpathSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { statOf } from "./folder-watch.ts";

const OWNER_WRITES = 0o200;

/** Whether the path exists and contains no symbolic link. */
export function isDirect(path: string): boolean {
  return statOf(path)?.isSymbolicLink() === false && realpathSync.native(path) === path;
}

/** Writes in place if possible, because the service may keep the file open. */
export function writeOwnFile(path: string, bytes: Buffer, mode: number): void {
  makeOwnFolder(dirname(path));
  const found = statOf(path);
  if (found && (!found.isFile() || found.nlink > 1 || (found.mode & OWNER_WRITES) === 0))
    rmSync(path, { recursive: true });
  writeFileSync(path, bytes);
  chmodSync(path, mode);
}

export function makeOwnFolder(path: string): void {
  if (isDirect(path) && statOf(path)?.isDirectory()) return;
  makeOwnFolder(dirname(path));
  rmSync(path, { force: true });
  mkdirSync(path);
}

export function removeOwnFile(path: string): void {
  if (isDirect(path)) rmSync(path);
}

/** Removes a folder only if it is empty. It may hold files that checkpoints ignore, such as a log. */
export function removeOwnFolder(path: string): void {
  if (isDirect(path) && readdirSync(path).length === 0) rmdirSync(path);
}
