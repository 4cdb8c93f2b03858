/** Compares any file on this machine with the two versions of the repository: the branch's and the merge base's. */
import { readFileSync, statSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { grouped } from "../../core/grouped.ts";
import { orElse } from "../../core/or-else.ts";
import { remembered } from "../../core/remembered.ts";
import type { GitChanges } from "../../journeys/changes/git-changes.ts";
import { projectText } from "../../service/machine/files.ts";
import { isWithin, withParents } from "../../service/sandbox/paths.ts";

export class CodeVersions {
  readonly changes: GitChanges;
  /** The root of the repository in the folder of the base. */
  readonly baseRoot: string;
  readonly #changed: ReadonlyMap<string, readonly string[]>;
  readonly #all: ReadonlyMap<string, readonly string[]>;
  /** The files of the base, by their name and size. */
  readonly #sizes = new Map<string, ReadonlyMap<number, readonly string[]>>();

  constructor(changes: GitChanges, baseRoot: string) {
    this.changes = changes;
    this.baseRoot = baseRoot;
    this.#changed = grouped(changes.changed, (file) => basename(file));
    this.#all = grouped([...new Set([...changes.files, ...changes.changed])], (file) => basename(file));
  }

  /** The changed file of which `path` has the branch's version. */
  branchFileAt(path: string): string | undefined {
    const file = this.#changed.get(basename(path))?.find((one) => areEqual(path, join(this.changes.root, one)));
    return file === undefined || this.isOfBase(path) ? undefined : file;
  }

  /** The changed file that the base's own folder has from the branch at `path`, as it has the branch's test. */
  borrowedFileAt(path: string): string | undefined {
    const { changed, root, oldTextOf, textOf } = this.changes;
    const file = relative(this.baseRoot, path);
    const isBorrowed = changed.includes(file) && areEqual(path, join(root, file)) && oldTextOf(file) !== textOf(file);
    return isBorrowed ? file : undefined;
  }

  /** Whether `path` has the name and the content of a file of the base. */
  isOfBase(path: string): boolean {
    const name = basename(path);
    // A service loads thousands of files, and many are called `index.js`.
    const bySize = remembered(this.#sizes, name, () =>
      grouped(
        (this.#all.get(name) ?? []).map((file) => join(this.baseRoot, file)),
        sizeOf,
      ),
    );
    return bySize.size > 0 && (bySize.get(sizeOf(path)) ?? []).some((one) => areEqual(path, one));
  }

  /** For each changed file, the nearest folder that has one of these manifests. Relative to the repository's root. */
  changedProjects(manifests: readonly string[]): readonly string[] {
    const { root, changed } = this.changes;
    const all = new Set(
      manifests.flatMap((name) => this.#all.get(name) ?? []).map((file) => join(root, dirname(file))),
    );
    const nearest = changed.flatMap((file) => withParents(dirname(join(root, file))).find((one) => all.has(one)) ?? []);
    return [...new Set(nearest)].map((folder) => relative(root, folder));
  }

  /** The npm packages of the repository that have a changed file: their folders by their names. */
  changedPackages(): ReadonlyMap<string, string> {
    return new Map(
      this.changedProjects(["package.json"]).flatMap((folder) => {
        const name = packageNameIn(join(this.changes.root, folder)) ?? packageNameIn(join(this.baseRoot, folder));
        return name === undefined ? [] : [[name, folder] as const];
      }),
    );
  }

  /** The changed files in and below a folder of the repository. */
  changedIn(folder: string): readonly string[] {
    return this.changes.changed.filter((file) => folder === "" || isWithin(file, [folder]));
  }
}

export function packageNameIn(folder: string): string | undefined {
  const name: unknown = orElse(() => JSON.parse(projectText(join(folder, "package.json"))).name, undefined);
  return typeof name === "string" ? name : undefined;
}

/** Empty files, such as most `__init__.py`, are never equal, because they say nothing about their origin. */
export function areEqual(one: string, other: string): boolean {
  const size = sizeOf(one);
  return size > 0 && size === sizeOf(other) && orElse(() => readFileSync(one).equals(readFileSync(other)), false);
}

/** Zero if the file is missing. */
export function sizeOf(path: string): number {
  return orElse(() => statSync(path, { throwIfNoEntry: false })?.size ?? 0, 0);
}

/** The ends of a path, longest first: `a/b/c`, `b/c`, and `c`. A copy of a folder has each file under one of them. */
export function endsOf(file: string): readonly string[] {
  return file.split("/").map((_, at, parts) => parts.slice(at).join("/"));
}
