/** Runs Git without changing the user's repository. */
import { type SpawnSyncOptions, type SpawnSyncReturns, spawnSync } from "node:child_process";
import { TOOL_LIMIT } from "../../service/machine/program.ts";

const OUTPUT_BYTES_MAX = 256 * 1024 * 1024;
/** Unsets the variables of a Git hook. With them, Git would use the wrong root, or the index of a pending commit. */
const OF_HOOKS = { GIT_DIR: undefined, GIT_WORK_TREE: undefined, GIT_INDEX_FILE: undefined };

/**
 * Runs Git in `cwd`, and returns its result even if it fails. Do not use `git diff` on the working tree: it rewrites the
 * index in spite of `GIT_OPTIONAL_LOCKS`.
 */
export function git(
  cwd: string,
  words: readonly string[],
  { env, ...options }: Pick<SpawnSyncOptions, "env" | "input" | "timeout"> & { encoding?: BufferEncoding } = {},
): SpawnSyncReturns<string> {
  return spawnSync("git", words, {
    cwd,
    encoding: "utf8",
    maxBuffer: OUTPUT_BYTES_MAX,
    env: { ...process.env, ...OF_HOOKS, GIT_OPTIONAL_LOCKS: "0", ...env },
    ...TOOL_LIMIT,
    ...options,
  });
}
