/**
 * Keeps a known failure matched after the service merges two writes into one transaction. A trial names a commit after
 * one of its tables, so the merge renames the other table's trials. The known entry still decides which harm is
 * accepted.
 */
import type { KnownFile } from "./known-file.ts";

const COMMIT = /a commit of [^\s,]+/;

/**
 * Updates the trial names in known failures. `played` and `failed` are trial names of the current run. Returns `files`
 * itself if no name changed.
 */
export function withJoinedCommits(
  files: readonly KnownFile[],
  route: string,
  played: readonly string[],
  failed: readonly string[],
): readonly KnownFile[] {
  const commits = played.map((name) => COMMIT.exec(name)?.[0]);
  const successorOf = (name: string): string => {
    const [commit] = COMMIT.exec(name) ?? [];
    if (commit === undefined || commits.includes(commit)) return name;
    return failed.find((one) => played.includes(one) && one.replace(COMMIT, "") === name.replace(COMMIT, "")) ?? name;
  };
  const hasMoved = ({ operation, trials = [] }: KnownFile["failures"][number]): boolean =>
    operation === route && trials.some((name) => !trials.includes(successorOf(name)));
  if (!files.some(({ failures }) => failures.some(hasMoved))) return files;
  return files.map((file) => ({
    ...file,
    failures: file.failures.map((one) => (hasMoved(one) ? { ...one, trials: one.trials?.map(successorOf) } : one)),
  }));
}
