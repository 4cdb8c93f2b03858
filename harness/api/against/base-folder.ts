/**
 * A folder of our own with the files of the merge base. It begins as a copy of the user's project, so it has the
 * installed packages. Git only reads the user's repository: the checkout uses an index in this folder.
 */
import { existsSync, lstatSync, mkdirSync, readFileSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { Failure } from "../../core/fail.ts";
import { orElse } from "../../core/or-else.ts";
import { git } from "../../journeys/changes/git.ts";
import type { GitChanges } from "../../journeys/changes/git-changes.ts";
import type { Target } from "../../model/target/target.ts";
import { entriesOf, projectText } from "../../service/machine/files.ts";
import type { Reaper } from "../../service/process/reaper.ts";
import { serviceDirectory } from "../../service/sandbox/copy-extent.ts";
import { factsOf, isWithin, pathFrom, withoutLinks, withParents } from "../../service/sandbox/paths.ts";
import { copyProject, type ProjectCopy } from "../../service/sandbox/project-copy.ts";
import type { ServerOptions } from "../../service/server-options.ts";
import { isSetting, settingsIn } from "./ignored-settings.ts";

const PACKAGE_FOLDERS = ["node_modules", ".yarn", "vendor"];
/**
 * Turns off the Git settings that would make the checkout write into the user's repository, skip files, or stop at an
 * object that LFS cannot download.
 */
const PLAIN_CHECKOUT = ["core.splitIndex", "core.fsmonitor", "core.sparseCheckout", "filter.lfs.required"].flatMap(
  (one) => ["-c", `${one}=false`],
);
const LFS_POINTER = "version https://git-lfs.github.com/spec/";

export class BaseFolder {
  readonly copy: ProjectCopy;
  /** The root of the repository in this folder. */
  readonly root: string;
  /** The changed files that hold a pointer of LFS in place of their content. */
  readonly pointers: string[] = [];
  readonly #changes: GitChanges;
  /** The folders that the run needs, even if the base has no file in them. */
  readonly #needed: readonly string[];

  private constructor(copy: ProjectCopy, changes: GitChanges) {
    this.#needed = [copy.directory, copy.targetDirectory, changes.root].map((path) => copy.base + path);
    this.copy = copy;
    this.root = copy.base + changes.root;
    this.#changes = changes;
  }

  /** `kept` lists the changed files that stay as the branch has them. The reaper removes the folder. */
  static async make(
    reaper: Reaper,
    target: Target,
    { changes, kept }: { readonly changes: GitChanges; readonly kept: readonly string[] },
    options: Pick<ServerOptions, "signal" | "onStep">,
  ): Promise<BaseFolder> {
    const { copied, links } = withWholeRepository(target, changes);
    const folder = new BaseFolder(await copyProject(reaper, copied, options), changes);
    folder.#removeBuildResults(links, JSON.stringify(target.file.journeys ?? {}).split(/[^\w.-]+/));
    // In a linked worktree, `.git` is a file that leads to the user's repository.
    if (lstatSync(join(folder.root, ".git"), { throwIfNoEntry: false })?.isFile()) folder.#empty(".git");
    folder.restore(changes.changed.filter((file) => !kept.includes(file)));
    return folder;
  }

  /** Gives these files the content of the merge base, and removes those that it lacks. */
  restore(files: readonly string[]): void {
    const { base, root } = this.#changes;
    // Latin-1 keeps the bytes of a name that is not UTF-8.
    const inIndex = (words: readonly string[], input = ""): string =>
      this.#git([...PLAIN_CHECKOUT, ...words], {
        env: { GIT_INDEX_FILE: `${this.copy.base}/idemproof-base.index` },
        input: Buffer.from(input, "latin1"),
        encoding: "latin1",
      });
    inIndex(["read-tree", base]);
    const wanted = new Set(files);
    const entries = inIndex(["ls-files", "-z", "--stage"])
      .split("\0")
      .flatMap((line) => {
        const bytes = line.slice(line.indexOf("\t") + 1);
        const file = Buffer.from(bytes, "latin1").toString();
        return wanted.has(file) ? { file, bytes, isSubmodule: line.startsWith("160000") } : [];
      });
    const submodule = entries.find(({ isSubmodule }) => isSubmodule);
    if (submodule) throw new Failure("unavailable", `the submodule ${submodule.file} has changed`);
    for (const file of files) this.remove(file);
    for (const file of files) this.#removeEmptyParents(file);
    const names = entries.map(({ bytes }) => bytes).join("\0");
    inIndex(["checkout-index", "-z", "--stdin", "--force", `--prefix=${this.root}/`], names);
    const present = entries.map(({ file }) => file);
    this.pointers.push(...present.filter((file) => projectText(join(this.root, file)).startsWith(LFS_POINTER)));
    for (const file of present.filter((one) => basename(one) === "package.json"))
      addScripts(join(this.root, file), join(root, file));
  }

  /** `path` is relative to the repository's root. Never removes anything through a link to the user's files. */
  remove(path: string): void {
    const own = join(this.root, path);
    if (isWithin(withoutLinks(dirname(own)), [this.copy.base])) rmSync(own, { recursive: true, force: true });
  }

  /** Git removes a folder with its last file. Some tools refuse an empty one, as Prisma does among its migrations. */
  #removeEmptyParents(file: string): void {
    for (const folder of withParents(dirname(join(this.root, file)))) {
      if (this.#needed.includes(folder) || withoutLinks(folder) !== folder || entriesOf(folder).length > 0) return;
      if (factsOf(folder)?.isDirectory()) rmdirSync(folder);
    }
  }

  /** Removes all that is in a folder, except for the files `kept`. */
  #empty(folder: string, kept: readonly string[] = []): void {
    if (kept.length > 0) {
      for (const entry of entriesOf(join(this.root, folder))) {
        const path = join(folder, entry.name);
        const inside = kept.filter((file) => isWithin(file, [path]));
        if (inside.length === 0) this.remove(path);
        else if (entry.isDirectory()) this.#empty(path, inside);
      }
      return;
    }
    this.remove(folder);
    mkdirSync(join(this.root, folder), { recursive: true });
  }

  /** Removes Git-ignored files. Keeps packages, settings, the linked paths `links`, and files named in `ofTests`. */
  #removeBuildResults(links: readonly string[], ofTests: readonly string[]): void {
    const ignored = this.#git(["ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory"]);
    const entries = ignored.split("\0").filter(Boolean);
    // Git lists a folder that has only ignored files, and then those files too, unless it ignores the folder itself.
    const isOpened = (entry: string, at: number): boolean =>
      entry.endsWith("/") && !!entries[at + 1]?.startsWith(entry);
    for (const entry of entries.filter((one, at) => !isOpened(one, at))) {
      const path = entry.replace(/\/$/, "");
      const original = join(this.#changes.root, path);
      if (isPackageFolder(original) || isWithin(original, links)) continue;
      const own = join(this.root, path);
      if (path !== entry)
        this.#empty(
          path,
          settingsIn(own, this.#changes).map((file) => relative(this.root, file)),
        );
      else if (!isSetting(own, this.#changes) && !ofTests.includes(basename(path))) this.remove(path);
    }
  }

  #git(words: readonly string[], options?: Parameters<typeof git>[2]): string {
    const { status, stdout, stderr } = git(this.#changes.root, words, options);
    if (status !== 0) throw new Failure("unavailable", `Git cannot check it out: ${stderr.trim()}`);
    return stdout;
  }
}

export function isPackageFolder(path: string): boolean {
  return (
    PACKAGE_FOLDERS.includes(basename(path)) || ["pyvenv.cfg", "conda-meta"].some((one) => existsSync(join(path, one)))
  );
}

/** Makes the copy include the whole repository. A linked folder stays a link only if none of its files has changed. */
function withWholeRepository(target: Target, { root, changed }: GitChanges) {
  const { start } = target.file;
  const { link = [], copy = [] } = typeof start?.sandbox === "object" ? start.sandbox : {};
  const links = link
    .map((path) => pathFrom(serviceDirectory(target), path))
    .filter((path) => !changed.some((file) => isWithin(join(root, file), [path])));
  const sandbox = { allow: [], link: links, copy: [...copy, root] };
  const copied: Target = { ...target, file: { ...target.file, ...(start && { start: { ...start, sandbox } }) } };
  return { copied, links };
}

/** Adds the scripts that only the branch has, because the branch's target file may call them. */
function addScripts(ofBase: string, ofBranch: string): void {
  const [old, now] = [ofBase, ofBranch].map((path) => orElse(() => JSON.parse(readFileSync(path, "utf8")), undefined));
  // Skip lifecycle scripts such as `postinstall`, because the package manager would run them automatically.
  const added = Object.entries(now?.scripts ?? {}).filter(([name]) => !/^(pre|post|install$)/.test(name));
  if (old === undefined || added.every(([name]) => name in (old.scripts ?? {}))) return;
  writeFileSync(ofBase, JSON.stringify({ ...old, scripts: { ...Object.fromEntries(added), ...old.scripts } }, null, 2));
}
