/**
 * Hashes a migration's inputs for a cache that is shared between machines, as in CI. It uses only contents and relative
 * paths, because a fresh checkout or install changes all file times and maybe the project's path.
 */
import { createHash } from "node:crypto";
import { lstatSync, readFileSync, readlinkSync } from "node:fs";
import { isWithin } from "../sandbox/paths.ts";
import { filesIn } from "./outside-code.ts";

/** This variable's value replaces the shell variables in the cache key, because those differ in each CI run. */
const SCOPE_VARIABLE = "IDEMPROOF_CACHE_SCOPE";
/** The placeholder for the project's root. No real path can contain it. */
const ROOT_MARK = "\0root";
/** Files up to this size are searched for the project's path, which installers write into scripts and settings. */
const SEARCHED_BYTES_MAX = 65_536;
/** This file is skipped, because pip lists the hashes of scripts that contain the project's path in it. */
const PIP_RECORD = /\.dist-info\/RECORD$/;

/** Returns undefined if the cache is used only on this machine. */
export function cacheScope(): string | undefined {
  return process.env[SCOPE_VARIABLE] || undefined;
}

export function withoutRoot(path: string, root: string): string {
  return isWithin(path, [root]) ? ROOT_MARK + path.slice(root.length) : path;
}

export function withRoot(path: string, root: string): string {
  return path.startsWith(ROOT_MARK) ? root + path.slice(ROOT_MARK.length) : path;
}

/**
 * Hashes the relative paths and contents of all files in `tree`, so a missing file changes the hash. Throws if there
 * are too many files.
 */
export function digestOfTree(tree: string, root: string): string {
  const hash = createHash("sha256");
  for (const { path } of filesIn(tree)) {
    if (PIP_RECORD.test(path)) continue;
    const content = contentOf(path, root);
    hash.update(JSON.stringify([withoutRoot(path, root), content.length])).update(content);
  }
  return hash.digest("hex");
}

function contentOf(path: string, root: string): Buffer {
  const facts = lstatSync(path);
  if (facts.isSymbolicLink()) return Buffer.from(withoutRoot(readlinkSync(path), root));
  const bytes = facts.isFile() ? readFileSync(path) : Buffer.alloc(0);
  if (bytes.length > SEARCHED_BYTES_MAX || !bytes.includes(root)) return bytes;
  // Replace the project's path in Latin-1, because that encoding leaves all other bytes unchanged.
  return Buffer.from(bytes.toString("latin1").replaceAll(Buffer.from(root).toString("latin1"), ROOT_MARK), "latin1");
}
