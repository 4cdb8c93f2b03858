/**
 * Gives the base its own version of what an installation has copied from the branch into `node_modules`: a `file:`
 * package of pnpm or Yarn 1, and a patch of patch-package.
 */
import { cpSync, existsSync, mkdirSync, readlinkSync, rmSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { orElse } from "../../core/or-else.ts";
import { git } from "../../journeys/changes/git.ts";
import { entriesOf } from "../../service/machine/files.ts";
import { isWithin, withoutLinks } from "../../service/sandbox/paths.ts";
import { packageFoldersIn } from "./base-packages.ts";
import { Unproved } from "./base-proof.ts";
import { areEqual, type CodeVersions, packageNameIn } from "./code-versions.ts";

const LOCAL_VERSION = /^(file:|link:|portal:|workspace:|\.\.?\/)/;
const PATCHED_PACKAGE = /^(---|\+\+\+) [ab]\/node_modules\//m;

interface PackageCopy {
  /** The package's folder in the repository, and that of its copy. Both are relative to the root. */
  readonly source: string;
  readonly copy: string;
}

export class PackageCopies {
  readonly #versions: CodeVersions;
  readonly #copies: readonly PackageCopy[];

  constructor(versions: CodeVersions) {
    this.#versions = versions;
    this.#copies = copiesOf(versions);
  }

  /** Call this before the build, which may read a copy, and after it, because a copy holds the results of the build. */
  update(): void {
    const { baseRoot } = this.#versions;
    for (const { source, copy } of this.#copies) {
      const [from, to] = [join(baseRoot, source), join(baseRoot, copy)];
      this.#unshare(copy.replace(/(?<=(^|\/)node_modules)\/.*/, ""));
      if (!existsSync(to) || !isWithin(withoutLinks(to), [baseRoot]) || withoutLinks(to) === from) continue;
      const isOwn = ({ name }: { name: string }): boolean => name !== "node_modules" && name !== ".git";
      for (const { name } of entriesOf(to).filter(isOwn)) rmSync(join(to, name), { recursive: true });
      for (const { name } of entriesOf(from).filter(isOwn)) copyTree(join(from, name), join(to, name));
    }
  }

  /** Takes back each changed patch of the branch, and applies that of the base. */
  repatch(): void {
    const { baseRoot, changes } = this.#versions;
    const patchesOf = (textOf: (file: string) => string | undefined) =>
      changes.changed.filter((file) => /\.(patch|diff)$/.test(file) && PATCHED_PACKAGE.test(textOf(file) ?? ""));
    const apply = (file: string, root: string, ...flags: readonly string[]): boolean => {
      const folders = packageFoldersIn(baseRoot).filter((one) => basename(one) === "node_modules");
      const around = folders.map((one) => dirname(one)).filter((one) => isWithin(join(baseRoot, file), [one]));
      const folder = around.sort().at(-1);
      if (folder === undefined) return true;
      this.#unshare(relative(baseRoot, join(folder, "node_modules")));
      // Without a repository, Git reads the paths of a patch from its working directory.
      const words = ["apply", "--ignore-whitespace", ...flags, join(root, file)];
      return git(folder, words, { env: { GIT_DIR: "/dev/null" } }).status === 0;
    };
    const failed = [
      ...patchesOf(changes.textOf)
        .reverse()
        .filter((file) => !apply(file, changes.root, "--reverse") && !apply(file, changes.root, "--check")),
      ...patchesOf(changes.oldTextOf).filter(
        (file) => !apply(file, baseRoot) && !apply(file, baseRoot, "--reverse", "--check"),
      ),
    ];
    if (failed.length > 0)
      throw new Unproved(`${failed[0]} has changed, and does not fit node_modules. Install the packages again`, true);
  }

  /**
   * Replaces the links to the user's packages by copies. A link would not do even for an unchanged package, because that
   * finds its dependencies in the user's folder.
   */
  #unshare(folder: string): void {
    const { baseRoot, changes } = this.#versions;
    const linkOf = (path: string) => orElse(() => readlinkSync(join(baseRoot, path)), undefined);
    if (linkOf(folder) !== undefined || !isWithin(withoutLinks(join(baseRoot, folder)), [baseRoot])) return;
    for (const entry of entriesOf(join(baseRoot, folder))) {
      const path = join(folder, entry.name);
      if (entry.isDirectory() && /^(@|\.pnpm$)/.test(entry.name)) this.#unshare(path);
      if (linkOf(path) !== join(changes.root, path)) continue;
      rmSync(join(baseRoot, path));
      copyTree(join(changes.root, path), join(baseRoot, path));
    }
  }
}

export function copyTree(from: string, to: string): void {
  mkdirSync(dirname(to), { recursive: true });
  cpSync(from, to, { recursive: true, verbatimSymlinks: true, preserveTimestamps: true });
}

/** A registry may have a release of the same name. So a copy must be declared as local, or have a changed file. */
function copiesOf(versions: CodeVersions): readonly PackageCopy[] {
  const { root } = versions.changes;
  const packages = versions.changedPackages();
  const declared = localDependenciesOf(versions);
  const folders = packageFoldersIn(root).filter((one) => basename(one) === "node_modules");
  const holders = folders.flatMap((folder) => [
    folder,
    ...[folder, join(folder, ".pnpm")].flatMap((one) =>
      entriesOf(one).map(({ name }) => join(one, name, "node_modules")),
    ),
  ]);
  const isWanted = (name: string): boolean => packages.has(name) || declared.has(name);
  const paths = holders.flatMap((one) =>
    namesIn(one)
      .filter(isWanted)
      .map((name) => ({ name, path: join(one, name) })),
  );
  const copies = paths.flatMap(({ name, path }) => {
    const source = packages.get(packageNameIn(path) ?? "");
    const copy = source === undefined ? "" : relative(root, withoutLinks(path));
    if (source === undefined || copy.startsWith("..") || !copy.includes("node_modules/")) return [];
    const isCopied = (file: string): boolean => areEqual(join(path, relative(source, file)), join(root, file));
    return declared.has(name) || versions.changedIn(source).some(isCopied) ? [[copy, source] as const] : [];
  });
  return [...new Map(copies)].map(([copy, source]) => ({ source, copy }));
}

function namesIn(packages: string): readonly string[] {
  if (!existsSync(packages)) return [];
  return entriesOf(packages).flatMap(({ name }) =>
    name.startsWith("@") ? entriesOf(join(packages, name)).map((inner) => `${name}/${inner.name}`) : name,
  );
}

function localDependenciesOf({ changes: { files, textOf } }: CodeVersions): ReadonlySet<string> {
  const manifests = files.filter((file) => basename(file) === "package.json");
  const names = manifests.flatMap((file) => {
    const { dependencies, devDependencies, optionalDependencies } = orElse(
      () => JSON.parse(textOf(file) ?? "") ?? {},
      {},
    );
    const all = Object.entries({ ...dependencies, ...devDependencies, ...optionalDependencies });
    return all.flatMap(([name, version]) => (LOCAL_VERSION.test(String(version)) ? name : []));
  });
  return new Set(names);
}
