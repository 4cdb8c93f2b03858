/**
 * The merge base runs in a copy of the user's project, which has a link in place of each package. We look through those
 * links, so that the copy and the project give equal digests for equal packages.
 */

import { lstatSync, readlinkSync, type Stats } from "node:fs";
import { copyBaseOf } from "../../core/user-paths.ts";
import { isWithin, withoutLinks } from "../sandbox/paths.ts";

/** Like `lstat`, but a link from a copy to its original counts as that original. */
export function factsThroughCopy(path: string): Stats {
  const facts = lstatSync(path);
  const base = facts.isSymbolicLink() ? copyBaseOf(path) : "";
  return base !== "" && base + readlinkSync(path) === path ? lstatSync(path.slice(base.length)) : facts;
}

/** Resolves the links in a path. If `copied` is a copy that only links to the result, names its place in that copy. */
export function resolvedIn(copied: readonly string[], path: string): string {
  const real = withoutLinks(path);
  const inCopy = copyBaseOf(copied[0] ?? "") + real;
  return inCopy !== real && isWithin(inCopy, copied) && withoutLinks(inCopy) === real ? inCopy : real;
}

/** Whether the path holds files of a copy, and does not lead out of it. */
export function isCopied(path: string): boolean {
  return copyBaseOf(path) !== "" && copyBaseOf(withoutLinks(path)) !== "";
}
