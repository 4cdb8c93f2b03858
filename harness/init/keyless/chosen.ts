/** Which operations without a key a file gets, beside those with one, and what is said about the others. */

import type { Candidate } from "../../detect/sample.ts";
import { NoKeySeen } from "../proposal/left-out.ts";
import { isOn, type KeylessOperation, type LeftOut } from "../proposal/proposal.ts";

interface Chosen {
  readonly keyless: readonly KeylessOperation[];
  /** Why other operations are left out. */
  readonly problems: readonly LeftOut[];
  /** Those of the problems that the user has to fix if no operation is left. */
  readonly obstacles: readonly LeftOut[];
}

const NO_OBJECT = "it was not seen to count once for an object";

/** `keyed`: the lines of the operations with a key. */
export function chosenKeyless(
  found: readonly KeylessOperation[],
  candidates: readonly Candidate[],
  keyed: readonly string[],
  problems: readonly LeftOut[],
): Chosen {
  const isAbout = (problem: LeftOut) => (one: { readonly line: string }) => problem.line === one.line;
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
  const reworded = others.map((one) => (lacksOnlyKey(one) ? { line: one.line, why: NO_OBJECT } : one));
  const obstacles = keyless.some(isOn) ? [] : others.filter((one) => !lacksOnlyKey(one));
  return { keyless, problems: reworded, obstacles };
}

/** A form redirects when it has done its work. */
function lacksOnlyKey({ cause }: LeftOut): boolean {
  return cause instanceof NoKeySeen || (cause?.refusal?.of === "first" && [302, 303].includes(cause.refusal.status));
}
