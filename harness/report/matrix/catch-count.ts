/** Counts, over several seeds, how often Idemproof caught each broken target and how often the reference passed. */
import { differenceOf, type NotRun, wrongRepairOf, type ZooResult } from "./kill-matrix.ts";

export interface SeededResult extends ZooResult {
  readonly seed: number;
}

export interface CatchCount {
  readonly seeds: readonly number[];
  readonly targets: readonly TargetCount[];
  /** The targets that could not run on this machine. Absent if all ran. */
  readonly notRun?: readonly NotRun[];
  /** The results of the correct reference service, or null if it did not run. */
  readonly reference: ReferenceCount | null;
}

export interface TargetCount {
  readonly id: string;
  /**
   * The number of seeds with which the target violated all its `declared` invariants, and no others except the
   * `possible` ones.
   */
  readonly caught: number;
  readonly runs: number;
  readonly declared: readonly string[];
  readonly missed: readonly InvariantCount[];
  readonly undeclared: readonly InvariantCount[];
  /** Describes each wrong repair with its seed. Absent if every run advised the declared repair. */
  readonly wrongRepairs?: readonly string[];
}

export interface ReferenceCount {
  readonly passed: number;
  readonly runs: number;
  readonly violated: readonly InvariantCount[];
  /** Runs that neither passed nor violated an invariant. */
  readonly undecided: readonly { readonly seed: number; readonly reasons: readonly string[] }[];
}

/** An invariant, and the seeds with which it was missed or violated. */
export interface InvariantCount {
  readonly invariant: string;
  readonly seeds: readonly number[];
}

/** Counts how often one broken target was caught. `results` has one entry per seed. */
export function targetCount(
  { id, declared }: Pick<ZooResult, "id" | "declared">,
  results: readonly SeededResult[],
): TargetCount {
  const differences = results.map((result) => ({ seed: result.seed, ...differenceOf(result) }));
  const wrongRepairs = results.filter(wrongRepairOf).map((one) => `${wrongRepairOf(one)} (seed ${one.seed})`);
  return {
    id,
    caught: differences.filter(({ caught }) => caught).length,
    runs: results.length,
    declared,
    missed: byInvariant(differences.map(({ seed, missed }) => ({ seed, invariants: missed }))),
    undeclared: byInvariant(differences.map(({ seed, undeclared }) => ({ seed, invariants: undeclared }))),
    ...(wrongRepairs.length > 0 && { wrongRepairs }),
  };
}

export function referenceCount(results: readonly SeededResult[]): ReferenceCount {
  return {
    passed: results.filter(({ verdict }) => verdict === "pass").length,
    runs: results.length,
    violated: byInvariant(results.map(({ seed, violated }) => ({ seed, invariants: violated }))),
    undecided: results
      .filter(({ verdict, violated }) => verdict !== "pass" && violated.length === 0)
      .map(({ seed, reasons }) => ({ seed, reasons })),
  };
}

/** Whether, with every seed, each broken target was caught with the right repair and the reference service passed. */
export function isAlwaysRight({ targets, reference }: Pick<CatchCount, "targets" | "reference">): boolean {
  return (
    targets.every(({ caught, runs, wrongRepairs }) => caught === runs && wrongRepairs === undefined) &&
    reference?.passed === reference?.runs
  );
}

function byInvariant(
  runs: readonly { readonly seed: number; readonly invariants: readonly string[] }[],
): readonly InvariantCount[] {
  return [...new Set(runs.flatMap(({ invariants }) => invariants))].map((invariant) => ({
    invariant,
    seeds: runs.filter(({ invariants }) => invariants.includes(invariant)).map(({ seed }) => seed),
  }));
}
