/** A Python hook is a package `idemproof_*` beside the code that uses it. `sitecustomize.py` loads it. */
import { mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";

/**
 * Installs the package at `source` for each Python process that has `directory` in `PYTHONPATH`. A directory holds one
 * hook. The package is copied, so that Python writes no `__pycache__` into the installed Idemproof.
 */
export async function copyPythonHook(source: string, directory: string): Promise<void> {
  const copy = join(directory, basename(source));
  await mkdir(copy, { recursive: true });
  await copyText(join(import.meta.dirname, "sitecustomize.py"), directory);
  for (const name of await readdir(source)) if (name.endsWith(".py")) await copyText(join(source, name), copy);
}

/** Copies only a file's contents, so that the copy is writable even if Idemproof's installation is read-only. */
async function copyText(file: string, folder: string): Promise<void> {
  await writeFile(join(folder, basename(file)), await readFile(file));
}
