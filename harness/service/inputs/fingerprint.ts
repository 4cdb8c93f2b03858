/** The code, data, and variables on which a result depends. A later run keeps the result only if they are the same. */

import { existsSync } from "node:fs";
import { relative } from "node:path";
import { copyBaseOf } from "../../core/user-paths.ts";
import type { Target } from "../../model/target/target.ts";
import { migrationOf } from "../../model/target/target-start.ts";
import { type Extent, extentOf } from "../sandbox/copy-extent.ts";
import { isWithin } from "../sandbox/paths.ts";
import { isCopied } from "./copy-links.ts";
import { isFile } from "./named-paths.ts";
import { outsideInputsOf } from "./outside-inputs.ts";
import { linkedTreesOf, type ProjectHashes, projectHashesOf, withBuiltFiles } from "./project-hashes.ts";
import { changedVariable, shortVariableDigests } from "./shell-variables.ts";
import { digestOfIdemproof, digestsOfTree, type PartDigest, stampOf } from "./tree-digests.ts";

type Hashes = Readonly<Record<string, string>>;

const RUNS_AN_IMAGE = /\b(docker|podman|nerdctl)([ -]compose\b.*)? (run|up|start)\b/;

export interface Fingerprint {
  /** A hash of Idemproof's own code. */
  readonly idemproof: string;
  /** A hash for each source, by its path from the target file. */
  readonly files: Hashes;
  /** A hash for each installed package, program, and outside file or folder. */
  readonly packages: Hashes;
  /** A short hash of each environment variable. It shows a change, and is too short to identify a secret. */
  readonly variables: Hashes;
}

export interface TakenFingerprint {
  readonly fingerprint: Fingerprint;
  /** The package or outside folder that was written last. */
  readonly newest: PartDigest | undefined;
  /** Names what differs from an earlier fingerprint with the same salt. */
  changesSince(earlier: Fingerprint): readonly string[];
  /** Whether a package or an outside file has been written since. A copy of the project may change its own. */
  isOutdated(): boolean;
}

interface Reading {
  readonly salt: string;
  /** The paths that are not hashed, such as the target file and the report folder. */
  readonly ownPaths?: readonly string[];
  /** The commands whose result is kept. Default: all commands of the target file. */
  readonly commands?: readonly string[];
}

/**
 * Hashes the project's sources. Call this before a run copies them, so that a later edit counts as a change. The
 * returned function hashes all else: call it after `start.install`, with the `Date.now()` at which that has ended. Both
 * throw if they cannot tell what is used.
 */
export function beginFingerprint(target: Target, reading: Reading): (installedMs?: number) => TakenFingerprint {
  const { salt, ownPaths = [], commands = commandsOf(target) } = reading;
  const extent = extentOf(target);
  const sources = projectHashesOf(target, extent, salt, ownPaths);
  return (installedMs) => {
    const built =
      installedMs === undefined
        ? sources
        : withBuiltFiles(sources, projectHashesOf(target, extent, salt, ownPaths), extent, installedMs);
    return finish(target, extent, built, { salt, commands });
  };
}

export function changedKeys(was: Hashes, now: Hashes): readonly string[] {
  return Object.keys({ ...was, ...now }).filter((key) => was[key] !== now[key]);
}

function finish(
  target: Target,
  extent: Extent,
  { files, texts }: ProjectHashes,
  { salt, commands }: Required<Omit<Reading, "ownPaths">>,
): TakenFingerprint {
  const { start } = target.file;
  const use = { ...extent, ...linkedTreesOf(target, extent), commands, start, sources: texts, comparesSources: true };
  const { trees: found, scripts } = outsideInputsOf(use);
  // The merge base is a copy, and proves that it loads its own files in place of those in the user's checkout.
  const trees = found.filter(({ root }) => !isReplacedIn(extent, root));
  const [image] = (start?.sandbox === false && RUNS_AN_IMAGE.exec(scripts)) || [];
  if (image) throw new Error(`Idemproof cannot tell which image \`${image}\` uses`);
  const nameOf = (path: string) => (isWithin(path, extent.copied) ? relative(extent.targetDirectory, path) : path);
  const digests = trees.flatMap((tree) => digestsOfTree(tree, extent.root));
  const packages = Object.fromEntries(digests.map(({ path, digest }) => [nameOf(path), digest]));
  const now = { idemproof: digestOfIdemproof(), files, packages, variables: shortVariableDigests(salt) };
  const ownPrograms = trees.filter(({ root }) => isWithin(root, extent.copied) && isFile(root));
  const code = {
    settings: [JSON.stringify(start), scripts].join("\n"),
    files: [...texts, ...ownPrograms.map(({ root }) => root)],
    project: texts,
    trees: trees.filter((tree) => !ownPrograms.includes(tree)),
  };
  const changesSince = (was: Fingerprint): readonly string[] => {
    if (was.idemproof !== now.idemproof) return ["Idemproof"];
    const changed = [...changedKeys(was.files, files), ...changedKeys(was.packages, packages)];
    // The service inherits our variables. Count only those that it may read, because each terminal has some of its own.
    const variable = changed.length === 0 && changedVariable(was.variables, now.variables, code);
    return variable ? [`the variable ${variable}`] : changed;
  };
  const [newest] = digests.filter(({ path }) => !isFile(path)).sort((one, other) => other.changedMs - one.changedMs);
  const parts = trees.flatMap((tree) => tree.parts);
  const isOutdated = (): boolean =>
    parts.some((part, at) => !isCopied(part.path) && stampOf(part).stamp !== digests[at]?.stamp);
  return { fingerprint: now, newest, changesSince, isOutdated };
}

function isReplacedIn({ root, copied }: Extent, path: string): boolean {
  const inCopy = copyBaseOf(root) + path;
  return inCopy !== path && isWithin(inCopy, copied) && existsSync(inCopy) && isCopied(inCopy);
}

function commandsOf({ file }: Target): readonly string[] {
  const { start, journeys = {}, effects, totals, records } = file;
  const ofStart = start ? [start.install, migrationOf(start)?.command, start.prepare, start.seed, start.command] : [];
  return [
    ...ofStart,
    ...Object.values(start?.beside ?? {}),
    ...Object.values(journeys).flatMap((one) => [one.suite ?? one.command, ...(one.jobs ?? [])]),
    ...[effects, totals, records].map((one) => (one && "command" in one ? one.command : undefined)),
  ].filter((one) => one !== undefined);
}
