/**
 * Generates the bytes for ids in mock responses. They are random, or seeded if a call must get the same ids after a
 * checkpoint is restored.
 */
import { createHash, randomBytes } from "node:crypto";

const ID_BYTES = 16;

let seeded: { readonly seed: string; count: number } | null = null;

/** Runs `work`. The ids that it generates before its first `await` are derived from `seed`. */
export function withSeededIds<Value>(seed: string, work: () => Value): { value: Value; hasIds: boolean } {
  seeded = { seed, count: 0 };
  try {
    return { value: work(), hasIds: seeded.count > 0 };
  } finally {
    seeded = null;
  }
}

/** Returns the bytes of the next seeded id, or null if called outside `withSeededIds`. */
export function seededBytes(): Buffer | null {
  if (seeded === null) return null;
  seeded.count += 1;
  return createHash("sha256").update(`${seeded.seed} ${seeded.count}`).digest().subarray(0, ID_BYTES);
}

export function idDigits(): string {
  return (seededBytes() ?? randomBytes(ID_BYTES)).toString("hex");
}
