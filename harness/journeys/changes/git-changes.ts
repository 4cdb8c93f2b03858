/** Asks Git which files differ from the merge base. Uncommitted and untracked files count too. */
import { existsSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { Failure } from "../../core/fail.ts";
import { orElse } from "../../core/or-else.ts";
import { shellWord } from "../../core/shell-word.ts";
import { git } from "./git.ts";

/**
 * The repository's files, and which of them have changed. Paths are relative to the repository's root. `textOf` and
 * `oldTextOf` return undefined for a missing file or a submodule. `oldTextOf` knows only the changed files.
 */
export interface Changes {
  readonly files: readonly string[];
  readonly changed: readonly string[];
  readonly textOf: (file: string) => string | undefined;
  readonly oldTextOf: (file: string) => string | undefined;
}

export interface GitChanges extends Changes {
  readonly root: string;
  readonly base: string;
}

/** Files to ignore, because an installation or a run creates them. This matters in a project without `.gitignore`. */
const LEFTOVERS = [
  "node_modules/",
  ".venv/",
  "venv/",
  "__pycache__/",
  ".pytest_cache/",
  "*.egg-info/",
  "*.log",
  ".DS_Store",
];
/** No rule needs the text of a larger file, such as a dump or a video. */
const TEXT_BYTES_MAX = 2 * 1024 * 1024;
/** Replaces the text of a file that is too large. Binary files decode to this character too, so both count alike. */
export const UNREADABLE = "\uFFFD";
const DEEPEN = "Run `git fetch --unshallow`. In GitHub Actions, give actions/checkout `fetch-depth: 0`";

/**
 * Finds the files that differ from the merge base of `ref` and `HEAD`. Throws a `usage` failure if Git cannot find that
 * merge base. Its message names `flag`.
 */
export function changesSince(ref: string, directory: string, flag = "--since"): GitChanges {
  const root = rootOf(directory, flag);
  const base = mergeBaseOf(ref, root, flag);
  const list = (...words: readonly string[]): readonly string[] => {
    const { status, stdout, stderr } = git(root, words);
    if (status !== 0) throw usage(flag, `\`git ${words[0]}\` failed: ${stderr.trim()}`);
    return stdout.split("\0").filter(Boolean);
  };
  const untracked = list(
    "ls-files",
    "-z",
    "--others",
    "--exclude-standard",
    ...LEFTOVERS.map((one) => `--exclude=${one}`),
  );
  const options = ["-z", "--no-renames", "--ignore-submodules=untracked"];
  const committed = list("diff-tree", "-r", "--name-only", ...options, base, "HEAD", "--");
  const uncommitted = list("status", "--porcelain", "--untracked-files=no", ...options).map((one) => one.slice(3));
  const hidden = hiddenEditsIn(list("ls-files", "-z", "-v", "--stage"), root);
  const changed = [...new Set([...committed, ...uncommitted, ...hidden, ...untracked])].sort();
  // A partial clone fetches the files of a diff together. `cat-file` would fetch them one by one.
  git(root, ["diff-tree", "-r", "--shortstat", "--no-renames", base, "HEAD", "--"]);
  const oldTexts = textsIn(list("ls-tree", "-r", "-z", base), new Set(changed), root);
  const textAt = (path: string) => (statSync(path).size > TEXT_BYTES_MAX ? UNREADABLE : readFileSync(path, "utf8"));
  return {
    root,
    base,
    files: [...list("ls-files", "-z"), ...untracked],
    changed,
    textOf: (file) => plain(orElse(() => textAt(join(root, file)), undefined)),
    oldTextOf: (file) => plain(oldTexts.get(file)),
  };
}

/**
 * Finds the edits that `git status` skips, because their files are marked `--assume-unchanged` or `--skip-worktree`.
 * `index` has the lines of `git ls-files -v --stage`.
 */
function hiddenEditsIn(index: readonly string[], root: string): readonly string[] {
  const marked = index.flatMap((line) => {
    const [, mark, id, file] = /^([hsS]) 100\d+ (\w+) 0\t(.*)$/s.exec(line) ?? [];
    return file === undefined ? [] : { mark, id, file, isPresent: existsSync(join(root, file)) };
  });
  const present = marked.filter(({ isPresent }) => isPresent);
  const input = present.map(({ file }) => `"${file.replace(/["\\]/g, "\\$&").replaceAll("\n", "\\n")}"\n`).join("");
  const ids = input === "" ? [] : git(root, ["hash-object", "--stdin-paths"], { input }).stdout.split("\n");
  // A sparse checkout marks the files that it leaves out with `--skip-worktree`.
  const removed = marked.filter(({ mark, isPresent }) => mark === "h" && !isPresent);
  return [...present.filter(({ id }, at) => id !== ids[at]), ...removed].map(({ file }) => file);
}

/**
 * Reads the wanted files of a commit. `tree` has the lines of `git ls-tree`. They have no sizes, because a partial clone
 * would fetch each file for its size.
 */
function textsIn(tree: readonly string[], wanted: ReadonlySet<string>, root: string): ReadonlyMap<string, string> {
  const blobs = tree.flatMap((line) => {
    const [, id, file = ""] = /^\d+ blob (\w+)\t(.*)$/s.exec(line) ?? [];
    return wanted.has(file) ? { id, file } : [];
  });
  const idsOf = (some: typeof blobs): string => some.map(({ id }) => `${id}\n`).join("");
  const sizes = git(root, ["cat-file", "--batch-check=%(objectsize)"], { input: idsOf(blobs) }).stdout.split("\n");
  const texts = new Map(blobs.map(({ file }) => [file, UNREADABLE]));
  const small = blobs
    .map((blob, at) => ({ ...blob, size: Number(sizes[at] || Number.NaN) }))
    .filter(({ size }) => size <= TEXT_BYTES_MAX);
  // Latin-1 decodes each byte as one character, so Git's sizes in bytes work as string offsets.
  const { stdout } = git(root, ["cat-file", "--batch"], { input: idsOf(small), encoding: "latin1" });
  let end = 0;
  for (const { id, size, file } of small) {
    const header = `${id} blob ${size}\n`;
    const start = end + header.length;
    if (!stdout.startsWith(header, end) || stdout.length < start + size) break;
    texts.set(file, Buffer.from(stdout.slice(start, start + size), "latin1").toString());
    end = start + size + 1;
  }
  return texts;
}

function rootOf(directory: string, flag: string): string {
  const { status, stdout, stderr, error } = git(directory, ["rev-parse", "--show-toplevel"]);
  if (error)
    throw usage(flag, `Git does not start in ${directory} (${error.message}). Install Git, or leave out ${flag}`);
  if (status === 0) return stdout.trimEnd();
  throw usage(
    flag,
    `Git cannot read a repository in ${directory}. Run this in a clone, or leave out ${flag}. Git says: ${stderr.trim()}`,
  );
}

function mergeBaseOf(ref: string, root: string, flag: string): string {
  if (ref.trim() === "" || ref.startsWith("-"))
    throw usage(flag, `found ${JSON.stringify(ref)}, expected a branch or a commit, such as origin/main`);
  const commitOf = (name: string) => outputOf(root, "rev-parse", "--verify", "--quiet", `${name}^{commit}`)?.trim();
  const commit = commitOf(ref);
  const base = commit && outputOf(root, "merge-base", commit, "HEAD")?.trim();
  if (base) return base;
  if (commitOf("HEAD") === undefined) throw usage(flag, "the repository has no commit. Commit the project first");
  if (commit === undefined && commitOf(`origin/${ref}`))
    throw usage(flag, `found no local branch ${ref}. Use ${flag} ${shellWord(`origin/${ref}`)}`);
  const isShallow = outputOf(root, "rev-parse", "--is-shallow-repository")?.trim() === "true";
  if (commit !== undefined)
    throw usage(
      flag,
      isShallow
        ? `this shallow clone lacks the commit at which HEAD left ${ref}. ${DEEPEN}`
        : `${ref} and HEAD have no common commit. Name the branch from which this one started`,
    );
  const branch = ref.replace(/^origin\//, "");
  const fetch = `Check its name, or fetch it with \`git fetch origin ${shellWord(`${branch}:refs/remotes/origin/${branch}`)}\``;
  const advice = /[~^@]|^[\da-f]{7,}$/.test(ref) ? "Check it with `git log`" : fetch;
  throw usage(
    flag,
    `found no branch or commit ${ref}. ${advice}${isShallow ? `. This clone is shallow. ${DEEPEN}` : ""}`,
  );
}

function outputOf(root: string, ...words: readonly string[]): string | undefined {
  const { status, stdout } = git(root, words);
  return status === 0 ? stdout : undefined;
}

function plain(text: string | undefined): string | undefined {
  return text?.replace(/^\uFEFF/, "").replaceAll("\r\n", "\n");
}

function usage(flag: string, text: string): Failure {
  return new Failure("usage", `${flag}: ${text}`);
}
