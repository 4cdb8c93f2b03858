/**
 * Hashes the files in `start.migrate.inputs`. It uses names and contents, because a Git checkout changes file times.
 */
import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { readdir, realpath, stat } from "node:fs/promises";
import { join, resolve } from "node:path";
import { Failure, messageOf } from "../../core/fail.ts";
import type { Digests } from "./changed-inputs.ts";

/** These are ignored, because tools change them while the sources stay the same. */
const IGNORED = ["__pycache__", ".git", ".DS_Store"];

/** A digest for each file, by its path from `directory`. */
export async function digestsOfInputs(directory: string, inputs: readonly string[]): Promise<Digests> {
  const digests = new Map<string, string>();
  for (const input of inputs) {
    await add(digests, directory, input, []).catch((error: unknown) => {
      throw new Failure(
        "usage",
        `start.migrate.inputs: cannot read ${input} (${messageOf(error)}), expected a file or a folder in ${directory}, without wildcards`,
        { cause: error },
      );
    });
  }
  return Object.fromEntries(digests);
}

/**
 * Adds a file or folder to the digests, following symbolic links. `parents` holds the enclosing folders, to detect link
 * cycles.
 */
async function add(
  digests: Map<string, string>,
  directory: string,
  name: string,
  parents: readonly string[],
): Promise<void> {
  const path = await realpath(resolve(directory, name));
  const found = await stat(path);
  if (found.isFile()) {
    const hash = createHash("sha256");
    for await (const chunk of createReadStream(path)) hash.update(chunk);
    digests.set(name, hash.digest("base64url"));
  }
  if (!found.isDirectory() || parents.includes(path)) return;
  for (const child of (await readdir(path)).sort()) {
    if (!IGNORED.includes(child)) await add(digests, directory, join(name, child), [...parents, path]);
  }
}
