/** Asks Git which lines of a file the branch has added or changed. */
import type { SourceLine } from "../../core/source-line.ts";
import { git } from "./git.ts";
import type { GitChanges } from "./git-changes.ts";

type Span = readonly [first: number, count: number];

const HUNK = /^@@ -\S+ \+(\d+)(?:,(\d+))? @@/gm;

/** Another indentation is no change. Git runs once for each changed file that the caller asks about. */
export function changedLinesIn(changes: GitChanges): (line: SourceLine) => boolean {
  const spans = new Map<string, readonly Span[]>();
  return ({ file, line }) => {
    if (!changes.changed.includes(file)) return false;
    const own = spans.get(file) ?? spansOf(file, changes);
    spans.set(file, own);
    return own.some(([first, count]) => first <= line && line < first + count);
  };
}

function spansOf(file: string, { root, base, oldTextOf }: GitChanges): readonly Span[] {
  if (oldTextOf(file) === undefined) return [[1, Infinity]];
  const options = ["--unified=0", "--inter-hunk-context=0", "--ignore-all-space", "--no-color"];
  const { stdout } = git(root, ["--literal-pathspecs", "diff-index", ...options, base, "--", file]);
  return [...stdout.matchAll(HUNK)].map(([, first, count = 1]) => [Number(first), Number(count)]);
}
