/** Guesses from its words whether a change repairs something. The guess decides only whether `--against` looks. */
import type { Changes } from "./git-changes.ts";
import { looksLikeTest } from "./run-files.ts";
import { isCode, isOtherCode } from "./syntax/languages.ts";

const GUARD =
  /transaction|atomic|\bbegin\b|(?<![bc])lock|for.?update|conflict|duplicate|unique|idempoten|upsert|or.ignore|or.?create|setnx/gi;

/** Counts over all files, so that moved code adds nothing. */
export function addsGuard({ changed, textOf, oldTextOf }: Changes): boolean {
  const files = changed.filter(
    (file) => (isCode(file) || isOtherCode(file) || /\.(sql|prisma)$/.test(file)) && !looksLikeTest(file),
  );
  const countOf = (read: Changes["textOf"]): number => files.flatMap((file) => read(file)?.match(GUARD) ?? []).length;
  return countOf(textOf) > countOf(oldTextOf);
}
