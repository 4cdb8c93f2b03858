/**
 * Hashes the files in `start.migrate.inputs`. It uses names and contents, because a Git checkout changes file times.
 */
import { createHash, type Hash } from "node:crypto";
import { createReadStream } from "node:fs";
import { readdir, realpath, stat } from "node:fs/promises";
import { join, resolve } from "node:path";
import { Failure, messageOf } from "../../core/fail.ts";

/** These are ignored, because tools change them while the sources stay the same. */
const IGNORED = ["__pycache__", ".git", ".DS_Store"];

export async function digestOfInputs(directory: string, inputs: readonly string[]): Promise<string> {
  const hash = createHash("sha256");
  for (const input of inputs) {
    await add(hash, directory, input, []).catch((error: unknown) => {
      throw new Failure(
        "usage",
        `start.migrate.inputs: cannot read ${input} (${messageOf(error)}), expected a file or a folder in ${directory}, without wildcards`,
        { cause: error },
      );
    });
  }
  return hash.digest("hex");
}

/**
 * Adds a file or folder to the hash, following symbolic links. `parents` holds the enclosing folders, to detect link
 * cycles.
 */
async function add(hash: Hash, directory: string, name: string, parents: readonly string[]): Promise<void> {
  const path = await realpath(resolve(directory, name));
  const found = await stat(path);
  if (found.isFile()) {
    hash.update(JSON.stringify([name, found.size]));
    for await (const chunk of createReadStream(path)) hash.update(chunk);
  }
  if (!found.isDirectory() || parents.includes(path)) return;
  for (const child of (await readdir(path)).sort()) {
    if (!IGNORED.includes(child)) await add(hash, directory, join(name, child), [...parents, path]);
  }
}
