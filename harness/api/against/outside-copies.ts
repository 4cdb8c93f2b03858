/** Gives the base its own version of a folder outside the repository, into which the branch's files were copied. */
import { existsSync, rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { isFile } from "../../service/inputs/named-paths.ts";
import { foldersAround, isCommonFolder, isWithin, withoutLinks } from "../../service/sandbox/paths.ts";
import { type CodeVersions, endsOf } from "./code-versions.ts";
import { copyTree } from "./package-copies.ts";

export interface OutsideCopy {
  readonly folder: string;
  /** The folder of the repository from which it was copied, with a final slash. Empty for the root. */
  readonly source: string;
}

const ABSOLUTE_PATH = /(?<![\w./:-])(?:\/[\p{L}\w.@+-]+)+/gu;

/** Finds the copies in or around the paths that `text` names. */
export function outsideCopiesIn(text: string, versions: CodeVersions): readonly OutsideCopy[] {
  const { root, changed } = versions.changes;
  const named = (text.match(ABSOLUTE_PATH) ?? []).filter((path) => existsSync(path));
  const isApart = (folder: string): boolean =>
    !isCommonFolder(folder) && !isWithin(withoutLinks(folder), [root]) && !isWithin(root, [withoutLinks(folder)]);
  const folders = new Set(named.flatMap((path) => foldersAround(isFile(path) ? dirname(path) : path)).filter(isApart));
  const copies = [...folders].flatMap((folder) => {
    const sources = changed.flatMap((file) =>
      endsOf(file).flatMap((end) =>
        versions.branchFileAt(join(folder, end)) === file ? file.slice(0, -end.length) : [],
      ),
    );
    return sources.slice(0, 1).map((source) => ({ folder, source }));
  });
  return copies.filter((one) => !copies.some((other) => other !== one && isWithin(one.folder, [other.folder])));
}

/** Copies the folder into `parent`, with the base's version of each changed file. Returns the path of the result. */
export function copyForBase({ folder, source }: OutsideCopy, parent: string, versions: CodeVersions): string {
  const own = join(parent, basename(folder));
  copyTree(withoutLinks(folder), own);
  for (const file of versions.changes.changed.filter((one) => one.startsWith(source))) {
    const [path, ofBase] = [join(own, file.slice(source.length)), join(versions.baseRoot, file)];
    // Never write through a link, which may lead to the user's files.
    if (!isWithin(withoutLinks(dirname(path)), [own])) continue;
    const isRemovedByBranch = !existsSync(join(versions.changes.root, file));
    if (!isRemovedByBranch && versions.branchFileAt(path) === undefined) continue;
    rmSync(path, { force: true });
    if (existsSync(ofBase)) copyTree(ofBase, path);
  }
  return own;
}
