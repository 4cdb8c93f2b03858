/**
 * The kill matrix shows which invariants caught each broken target, and whether these are the ones that it declares.
 */
import type { Result } from "../model/run/invariant.ts";

export interface ZooResult {
  readonly id: string;
  /** The invariants that the target must violate. */
  readonly declared: readonly string[];
  /** The only others that it may violate. */
  readonly possible: readonly string[];
  readonly violated: readonly string[];
  readonly verdict: Result;
  readonly reasons: readonly string[];
}

export interface KillMatrix {
  readonly targets: readonly {
    readonly id: string;
    /** Every declared invariant was violated, and no other than the possible ones. */
    readonly caught: boolean;
    readonly declared: readonly string[];
    readonly violated: readonly string[];
    readonly missed: readonly string[];
    readonly undeclared: readonly string[];
  }[];
  readonly reference: {
    readonly accused: boolean;
    readonly violated: readonly string[];
    readonly verdict: Result;
    readonly reasons: readonly string[];
  };
}

export function killMatrix(targets: readonly ZooResult[], reference: ZooResult): KillMatrix {
  return {
    targets: targets.map((result) => {
      const { id, declared, violated } = result;
      const { caught, missed, undeclared } = differenceOf(result);
      return { id, caught, declared, violated, missed, undeclared };
    }),
    reference: {
      accused: reference.violated.length > 0,
      violated: reference.violated,
      verdict: reference.verdict,
      reasons: reference.reasons,
    },
  };
}

/** What a target violated, compared with what it declares. */
export function differenceOf({ declared, possible, violated }: Pick<ZooResult, "declared" | "possible" | "violated">): {
  readonly caught: boolean;
  readonly missed: readonly string[];
  readonly undeclared: readonly string[];
} {
  const missed = declared.filter((invariant) => !violated.includes(invariant));
  const undeclared = violated.filter((invariant) => !declared.includes(invariant) && !possible.includes(invariant));
  return { caught: violated.length > 0 && missed.length === 0 && undeclared.length === 0, missed, undeclared };
}

/** The harness can be trusted if it caught every broken target and passed the reference. */
export function zooVerdict({ targets, reference }: KillMatrix): boolean {
  return targets.every(({ caught }) => caught) && reference.verdict === "pass";
}
