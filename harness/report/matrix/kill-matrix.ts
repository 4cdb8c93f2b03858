/**
 * The kill matrix shows which invariants caught each broken target, and whether these are the ones that it declares.
 */
import type { Result } from "../../model/run/invariant.ts";

export interface ZooResult {
  readonly id: string;
  /** The invariants that the target must violate. */
  readonly declared: readonly string[];
  /** The other invariants that the target is allowed to violate. */
  readonly possible: readonly string[];
  readonly violated: readonly string[];
  /** The id of the repair that the report is expected to advise for this target. */
  readonly repair?: string | undefined;
  /** The ids of the repairs that the report advises, in its order. */
  readonly advised?: readonly string[];
  readonly verdict: Result;
  readonly reasons: readonly string[];
}

/** A target whose server or packages this machine lacks. */
export interface NotRun {
  readonly id: string;
  readonly reason: string;
}

export interface KillMatrix {
  /** The targets that could not run on this machine. Absent if all ran. */
  readonly notRun?: readonly NotRun[];
  readonly targets: readonly {
    readonly id: string;
    readonly verdict: Result;
    /** True if the target violated all its `declared` invariants, and no others except the `possible` ones. */
    readonly caught: boolean;
    readonly declared: readonly string[];
    readonly violated: readonly string[];
    readonly missed: readonly string[];
    readonly undeclared: readonly string[];
    /** Describes the wrong advice. Absent if the report advised the expected repair. */
    readonly wrongRepair?: string;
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
      const { id, verdict, declared, violated } = result;
      const { caught, missed, undeclared } = differenceOf(result);
      const wrongRepair = wrongRepairOf(result);
      return { id, verdict, caught, declared, violated, missed, undeclared, ...(wrongRepair && { wrongRepair }) };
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

/** Describes the wrong advice. Returns null if the declared repair was advised. */
export function wrongRepairOf({ repair, advised = [] }: ZooResult): string | null {
  return repair === undefined || advised.includes(repair)
    ? null
    : `expected the repair ${repair}, found ${advised.join(", ") || "none"}`;
}

/**
 * Whether Idemproof caught every broken target, advised the right repairs, and passed the correct reference service.
 */
export function zooVerdict({ targets, reference }: KillMatrix): boolean {
  return (
    targets.every(({ caught, wrongRepair }) => caught && wrongRepair === undefined) && reference.verdict === "pass"
  );
}
