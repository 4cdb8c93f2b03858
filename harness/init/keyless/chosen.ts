/** Chooses which operations without a key go into the target file, and explains why the others are left out. */

import type { Candidate } from "../../http/samples/sample.ts";
import { NoKeySeen } from "../proposal/left-out.ts";
import { isOn, type KeylessOperation, type LeftOut } from "../proposal/proposal.ts";

interface Chosen {
  readonly keyless: readonly KeylessOperation[];
  /** The operations that are left out of the target file, each with its reason. */
  readonly problems: readonly LeftOut[];
  /** The problems that the user must fix if no operation remains. */
  readonly obstacles: readonly LeftOut[];
}

const NO_OBJECT = "it was not seen to count once for an object";

/** `keyed` lists the routes of the operations that have a key. */
export function chosenKeyless(
  found: readonly KeylessOperation[],
  candidates: readonly Candidate[],
  keyed: readonly string[],
  problems: readonly LeftOut[],
): Chosen {
  const isAbout = (problem: LeftOut) => (one: { readonly line: string }) => problem.line === one.line;
  // Whether the request comes from an additional curl line, which proves that it has no key.
  const isFurther = (line: string): boolean => candidates.some((one) => one.line === line && one.isFurther);
  // If other operations have keys, drop one whose repeat took effect again. It more likely lacks its key than counts
  // once per object.
  const keyless = found.filter(
    ({ line, question }) => !keyed.includes(line) && (keyed.length === 0 || question === undefined || isFurther(line)),
  );
  const others = problems.filter((problem) => !keyless.some(isAbout(problem)));
  if (keyed.length > 0) return { keyless, problems: others, obstacles: [] };
  // If an operation that should have a key failed, keep none. The others could pass and hide the broken key.
  const withKey = candidates.filter((one) => one.keyless === undefined);
  if (keyless.length === 0 || others.some((problem) => withKey.some(isAbout(problem))))
    return { keyless: [], problems, obstacles: problems };
  // This service uses no keys, so do not report a missing key as the problem.
  const reworded = others.map((one) => (lacksOnlyKey(one) ? { line: one.line, why: NO_OBJECT } : one));
  const obstacles = keyless.some(isOn) ? [] : others.filter((one) => !lacksOnlyKey(one));
  return { keyless, problems: reworded, obstacles };
}

/** A redirect also counts as a working request, because forms redirect after success. */
function lacksOnlyKey({ cause }: LeftOut): boolean {
  return cause instanceof NoKeySeen || (cause?.refusal?.of === "first" && [302, 303].includes(cause.refusal.status));
}
