/** Which operations without a key a file gets, beside those with one, and what is said about the others. */

import type { Candidate } from "../../detect/sample.ts";
import { isOn, type KeylessOperation } from "../proposal/proposal.ts";
import { NO_KEY_SEEN } from "../proposal/try-operation.ts";

interface Chosen {
  readonly keyless: readonly KeylessOperation[];
  /** Why other operations are left out. */
  readonly problems: readonly string[];
  /** Those of the problems that the user has to fix if no operation is left. */
  readonly obstacles: readonly string[];
}

const REDIRECTED = /it got 30[23]\b.*/s;
const NO_OBJECT = "it was not seen to count once for an object";

/** `keyed`: the lines of the operations with a key. Each of the `problems` begins with the line of its candidate. */
export function chosenKeyless(
  found: readonly KeylessOperation[],
  candidates: readonly Candidate[],
  keyed: readonly string[],
  problems: readonly string[],
): Chosen {
  const isAbout = (problem: string) => (one: { readonly line: string }) => problem.startsWith(`${one.line}: `);
  // A curl line shows that its request has no key.
  const isFurther = (line: string): boolean => candidates.some((one) => one.line === line && one.isFurther);
  // Beside operations with a key, one that may repeat is more likely to lack its key than to count once.
  const keyless = found.filter(
    ({ line, question }) => !keyed.includes(line) && (keyed.length === 0 || question === undefined || isFurther(line)),
  );
  const others = problems.filter((problem) => !keyless.some(isAbout(problem)));
  if (keyed.length > 0) return { keyless, problems: others, obstacles: [] };
  // The other operations could pass, and would hide that a key does not work.
  const withKey = candidates.filter((one) => one.keyless === undefined);
  if (keyless.length === 0 || others.some((problem) => withKey.some(isAbout(problem))))
    return { keyless: [], problems, obstacles: problems };
  // A service without keys does not lack one.
  const reworded = others.map((one) => one.replace(NO_KEY_SEEN, NO_OBJECT).replace(REDIRECTED, NO_OBJECT));
  const obstacles = keyless.some(isOn) ? [] : reworded.filter((one) => !one.endsWith(NO_OBJECT));
  return { keyless, problems: reworded, obstacles };
}
