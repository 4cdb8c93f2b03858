/** Finds the packages that ship inside Idemproof. npm does not download them, so a tarball must have them. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

interface Manifest {
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly bundleDependencies?: readonly string[];
}

/** The folders of the bundled packages and of their dependencies, relative to the `root` of an installed package. */
export function bundledFoldersIn(root: string): readonly string[] {
  const manifestIn = (folder: string): Manifest => JSON.parse(readFileSync(join(root, folder, "package.json"), "utf8"));
  const foldersOf = (names: readonly string[] = []): readonly string[] =>
    names.map((name) => join("node_modules", name)).filter((folder) => existsSync(join(root, folder)));
  const folders = new Set(foldersOf(manifestIn(".").bundleDependencies));
  // The loop also visits the folders that it adds.
  for (const folder of folders)
    for (const more of foldersOf(Object.keys(manifestIn(folder).dependencies ?? {}))) folders.add(more);
  return [...folders];
}
