/** The bytes of the ids that mocks make. They are random, unless a call must get the same ids after a restore. */
import { createHash, randomBytes } from "node:crypto";

const ID_BYTES = 16;

let seeded: { readonly seed: string; count: number } | null = null;

/** The ids that `work` makes before its first `await` follow from the seed. */
export function withSeededIds<Value>(seed: string, work: () => Value): { value: Value; hasIds: boolean } {
  seeded = { seed, count: 0 };
  try {
    return { value: work(), hasIds: seeded.count > 0 };
  } finally {
    seeded = null;
  }
}

/** Null outside of `withSeededIds`. */
export function seededBytes(): Buffer | null {
  if (seeded === null) return null;
  seeded.count += 1;
  return createHash("sha256").update(`${seeded.seed} ${seeded.count}`).digest().subarray(0, ID_BYTES);
}

export function idDigits(): string {
  return (seededBytes() ?? randomBytes(ID_BYTES)).toString("hex");
}
