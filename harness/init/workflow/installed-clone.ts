/**
 * Handles an Idemproof that npm has installed from a clone on this machine, which CI cannot reach. The lock file names
 * the commit, and lists all that it depends on. So only the address must change, and nothing is installed again.
 */

import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { applyEdits, modify } from "jsonc-parser";
import { parseJson } from "../../core/json.ts";
import { orElse } from "../../core/or-else.ts";
import { replaceFiles } from "../../core/replace-files.ts";
import { TOOL_LIMIT } from "../../service/machine/program.ts";
import { valueIn } from "../../target-file/file-value.ts";
import type { CiProject } from "./ci-project.ts";

export const LOCK_ENTRY = ["packages", "node_modules/idemproof"];
export const DEPENDENCY_LISTS = ["devDependencies", "dependencies"];

/** Matches only URLs without a user, a password, or a query, which may be secrets. */
const PUBLIC_URL = /^(git\+)?https:\/\/(?!localhost|127\.)[^@?\s]+$/;
const OF_CLONE = /^git\+(file:.+)#([0-9a-f]{40,})$/;

/** `archive` is an absolute path. */
export type Address = { readonly url: string } | { readonly archive: string };

/** The URL from which CI can install what a lock file calls `resolved`. For a clone, it is a remote with the commit. */
export function publicUrlOf(resolved: string): string | undefined {
  const [, clone, commit] = OF_CLONE.exec(resolved) ?? [];
  if (clone === undefined || commit === undefined) return PUBLIC_URL.test(resolved) ? resolved : undefined;
  const git = (...words: readonly string[]): string =>
    orElse(
      () =>
        spawnSync("git", ["-C", fileURLToPath(clone), ...words], TOOL_LIMIT)
          .stdout.toString()
          .trim(),
      "",
    );
  return git("remote")
    .split("\n")
    .filter((remote) => git("for-each-ref", "--contains", commit, `refs/remotes/${remote}`) !== "")
    .map((remote) => `git+${git("config", `remote.${remote}.url`)}#${commit}`)
    .find((url) => PUBLIC_URL.test(url));
}

/** The clone and the commit in the project's package-lock.json. Undefined after any other kind of install. */
export function installedCloneOf(project: CiProject): string | undefined {
  const resolved = valueIn(parseJson(project.read("package-lock.json")), [...LOCK_ENTRY, "resolved"]);
  return typeof resolved === "string" && OF_CLONE.test(resolved) ? resolved : undefined;
}

/** Writes the address into package.json and package-lock.json, and keeps their layout. */
export function replaceClone(project: CiProject, address: Address): void {
  const pathOf = (name: string): string => join(project.root, project.find(name) ?? name);
  const [manifest, lock] = [pathOf("package.json"), pathOf("package-lock.json")];
  const specIn = (file: string): string =>
    "url" in address ? address.url : `file:${relative(dirname(file), address.archive)}`;
  const integrity =
    "url" in address
      ? undefined
      : `sha512-${createHash("sha512").update(readFileSync(address.archive)).digest("base64")}`;
  const listed = DEPENDENCY_LISTS.map((list) => [list, "idemproof"]).filter((path) =>
    valueIn(parseJson(project.read("package.json")), path),
  );
  // In a workspace, the lock file lies above the package.
  const ofPackage = ["packages", relative(dirname(lock), dirname(manifest))];
  replaceFiles([
    edited(
      manifest,
      listed.map((path) => [path, specIn(manifest)]),
    ),
    edited(lock, [
      ...listed.map((path): Edit => [[...ofPackage, ...path], specIn(manifest)]),
      [[...LOCK_ENTRY, "resolved"], specIn(lock)],
      [[...LOCK_ENTRY, "integrity"], integrity],
    ]),
  ]);
}

/** An undefined value removes its key. */
type Edit = readonly [path: string[], value: string | undefined];

function edited(path: string, edits: readonly Edit[]) {
  const before = readFileSync(path, "utf8");
  const [indent = "  "] = /^[ \t]+/m.exec(before) ?? [];
  const formattingOptions = { insertSpaces: indent !== "\t", tabSize: indent.length };
  const content = edits.reduce(
    (text, [key, value]) => applyEdits(text, modify(text, key, value, { formattingOptions })),
    before,
  );
  return { path, content };
}
