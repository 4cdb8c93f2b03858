/**
 * Follows a known failure into a transaction. A commit is named after one of its tables, so joining two writes in a
 * transaction renames the trials of the other one. Their entry still decides which harm is accepted.
 */
import type { KnownFile } from "./known-file.ts";

const COMMIT = /a commit of [^\s,]+/;

/** `played` and `failed` are names of today's trials. Returns the given list itself if no trial has moved. */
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
