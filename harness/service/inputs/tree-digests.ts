/**
 * Hashes the contents of installed packages and other large trees, so that a fresh install of the same packages gives
 * the same digests. Like Git's index, a cache spares the reading while the size, times, and inode of each file stay.
 */

import { createHash, type Hash } from "node:crypto";
import { readFileSync, readlinkSync, type Stats } from "node:fs";
import { orElse } from "../../core/or-else.ts";
import { copyBaseOf, withUserPaths } from "../../core/user-paths.ts";
import { isWithin } from "../sandbox/paths.ts";
import { factsThroughCopy } from "./copy-links.ts";
import { OWN_CODE, partsOfTree, type TreePart } from "./file-tree.ts";
import { keepInCache, keptInCache } from "./kept-notes.ts";

/** Two writes within this time may leave a file with the same times, so the digest of a newer file is not cached. */
const FILE_CLOCK_MS = 2_000;
/** A larger file counts with its size and times, because reading it would take seconds. */
const READ_BYTES_MAX = 256 * 2 ** 20;
/** Files up to this size are searched for the project's path, which installers write into scripts and settings. */
const SEARCHED_BYTES_MAX = 65_536;

export interface Tree {
  readonly root: string;
  readonly parts: readonly TreePart[];
}

export interface PartDigest {
  readonly path: string;
  readonly digest: string;
  readonly stamp: string;
  /** When a file of the part was last written. */
  readonly changedMs: number;
}

type Known = Readonly<Record<string, readonly [stamp: string, digest: string]>>;

let ofIdemproof: string | undefined;

/** The digests do not depend on where the folder `project` lies, so machines can share them. */
export function digestsOfTree({ root, parts }: Tree, project: string): readonly PartDigest[] {
  const own = isWithin(root, [project]) ? `${root}\0${project}` : root;
  // A copy of the project reads the digests of its original, and keeps none of its own.
  const subject = withUserPaths(own);
  const known = (keptInCache("digests", subject) ?? {}) as Known;
  const settledMs = Date.now() - FILE_CLOCK_MS;
  const found = parts.map((part) => {
    const { stamp, changedMs } = stampOf(part);
    const [knownStamp, knownDigest] = known[withUserPaths(part.path)] ?? [];
    const isKnown = knownStamp === stamp;
    const digest = (isKnown && knownDigest) || digestOfFiles([...part.files, ...part.links], root, project);
    return { path: part.path, digest, changedMs, stamp, isKnown };
  });
  const settled = found.filter(({ changedMs }) => changedMs < settledMs);
  if (subject === own && settled.some(({ isKnown }) => !isKnown))
    keepInCache(
      "digests",
      subject,
      Object.fromEntries(settled.map(({ path, stamp, digest }) => [path, [stamp, digest]])),
    );
  return found;
}

/** Changes with each build of Idemproof, even if its version stays. */
export function digestOfIdemproof(): string {
  ofIdemproof ??= digestsOfTree({ root: OWN_CODE, parts: partsOfTree(OWN_CODE) }, OWN_CODE)[0]?.digest ?? "";
  return ofIdemproof;
}

/** Hashes the contents of these files, and their paths below `root`. A missing file changes the digest too. */
export function digestOfFiles(paths: readonly string[], root: string, project: string): string {
  const sum = createHash("sha256");
  const ownPath = isWithin(root, [project]) ? withUserPaths(project) : undefined;
  for (const path of paths) {
    sum.update(`\0${path.startsWith(root) ? path.slice(root.length) : path}\0`);
    orElse(() => addContent(sum, path, factsThroughCopy(path), ownPath), undefined);
  }
  return sum.digest("base64url").slice(0, 16);
}

function addContent(sum: Hash, path: string, facts: Stats, ownPath: string | undefined): void {
  const bytes = facts.isSymbolicLink()
    ? Buffer.from(readlinkSync(path))
    : facts.size > READ_BYTES_MAX
      ? Buffer.from(`${facts.size} ${facts.mtimeMs} ${facts.ctimeMs}`)
      : readFileSync(path);
  if (ownPath === undefined || bytes.length > SEARCHED_BYTES_MAX || !bytes.includes(ownPath))
    return void sum.update("=").update(bytes);
  // Replace the project's path in Latin-1, because that encoding leaves all other bytes unchanged.
  const text = withUserPaths(bytes.toString("latin1"));
  sum.update(`=${text.replaceAll(Buffer.from(ownPath).toString("latin1"), "\0")}`, "latin1");
}

/** The stamp changes whenever a file of the part is written. */
export function stampOf({ path, files, links }: TreePart): { readonly stamp: string; readonly changedMs: number } {
  const paths = [...files, ...links];
  const numbers = new Float64Array(4 * paths.length);
  let changedMs = 0;
  for (const [index, one] of paths.entries()) {
    const { size = 0, mtimeMs = 0, ctimeMs = 0, ino = 0 } = orElse(() => factsThroughCopy(one), undefined) ?? {};
    numbers.set([size, mtimeMs, ctimeMs, ino], 4 * index);
    changedMs = Math.max(changedMs, ctimeMs);
  }
  const base = copyBaseOf(path);
  const names = paths.map((one) => one.slice(base.length)).join("\0");
  return { stamp: createHash("sha256").update(names).update(numbers).digest("base64url"), changedMs };
}
