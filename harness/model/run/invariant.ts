/**
 * An invariant is a requirement that every history must satisfy, with a pure function that checks it. This file also
 * combines verdicts, so that a run cannot pass without checking anything.
 */

import type { LEVELS } from "../target/contract.ts";
import type { Harm } from "../target/harm.ts";
import type { GroundTruth, History, Recorded } from "./history.ts";
import type { Route } from "./outbound.ts";
import type { Remedy } from "./repeat.ts";
import type { SkipKind } from "./skip-kind.ts";
import type { ViolationKind } from "./violation-kind.ts";

export type Level = (typeof LEVELS)[number];

/** The id of every invariant, in the order of the report. Each has a file of that name in `invariants/`. */
export const INVARIANT_IDS = [
  "consumed-once",
  "acknowledged-message-has-its-effect",
  "poison-does-not-block",
  "same-fact-counts-once",
  "any-order-same-state",
  "equal-times-same-state",
  "once-per-object",
  "each-item-once",
  "race-ends-as-sequence",
  "ends-as-clean-sequence",
  "at-most-one-effect",
  "totals-count-once",
  "acknowledged-effect-exists",
  "no-effect-without-acceptance",
  "refusal-is-true",
  "effect-matches-answer",
  "one-downstream-operation",
  "no-blind-reexecution",
  "failure-is-refunded",
  "atomic-record-and-effect",
  "replay-is-identical",
  "replay-is-marked",
  "no-replay-across-mismatch",
  "equal-requests-replay",
  "every-outcome-field-is-fingerprinted",
  "scopes-are-isolated",
  "distinct-keys-stay-distinct",
  "missing-key-is-rejected",
  "malformed-key-is-rejected",
  "internal-markers-are-inert",
  "conflict-only-while-in-flight",
  "conflict-invites-retry",
  "duplicates-get-a-promised-answer",
  "original-survives-rejection",
  "error-policy-is-kept",
  "once-completed-always-completed",
  "every-key-resolves",
  "single-takeover",
  "zombie-is-fenced",
  "service-recovers",
  "duplicates-cause-no-server-error",
  "unrelated-keys-are-unaffected",
  "retention-is-kept",
  "owner-rules-hold",
] as const;

export type InvariantId = (typeof INVARIANT_IDS)[number];

/** The rule for a recorded request: repeats, races, and faults must not change the final result. */
export const JOURNEY_INVARIANT = {
  id: "ends-as-clean-sequence",
  level: "must",
  statement: "The state, the calls, and the responses are those of a clean sequence of the same requests",
} as const;

export interface Invariant<Evidence = History> {
  readonly id: string;
  readonly level: Level;
  /** The requirement as one sentence. The report prints it with each failure. */
  readonly statement: string;
  /** Must not use the clock, randomness, or I/O, so that the same history always gets the same verdict. */
  check(history: Evidence): Verdict;
}

export interface Violation {
  /** The kind of violation. Code must branch on this and the other structured fields, never on message text. */
  readonly kind: ViolationKind;
  /** One sentence that states the evidence and names the attempts. */
  readonly message: string;
  readonly expected: string;
  readonly actual: string;
  readonly key: string | null;
  /** The ids of the fewest attempts that prove the violation. */
  readonly attempts: readonly string[];
  /** The harm to the client. Absent for a contract violation that causes no harm by itself. */
  readonly harm?: Harm;
  /** For a wrong count: the actual (`found`) and expected (`due`) number of `noun`, such as `effect` or `charge`. */
  readonly count?: { readonly noun: string; readonly found: number; readonly due: number };
  /** For a wrong total or state: `what` describes the measured value, and `site` is its table or column, if any. */
  readonly measure?:
    | {
        readonly what: string;
        readonly site?: string | undefined;
        readonly found?: string | undefined;
        readonly due?: string | undefined;
      }
    | undefined;
  /** The markers of the harmed operations. Default: the marker of the last attempt. */
  readonly markers?: readonly string[];
  /** The name of the header, if the violation is about one. */
  readonly header?: string;
  /** The user-defined rule that was violated. The violating rows may also come from `otherScenarios`. */
  readonly rule?: { readonly name: string; readonly otherScenarios?: string[] };
  /** For a violation about time: how long the client waited, or how long the lock was held. */
  readonly durationMs?: number;
  /** The line of the target file that permits this behaviour, if it is intended. */
  readonly permit?: string;
  /**
   * The violation is a wrong state, such as a status. It is more informative than a wrong number with the same cause.
   */
  readonly isOfState?: true;
  /** The dependency route that the violation is about. */
  readonly call?: Route;
  /** In a test of a client: advice on how to fix the client program. */
  readonly repair?: string;
}

export type Verdict =
  | { readonly result: "pass"; readonly checked: number }
  | {
      readonly result: "fail";
      readonly checked: number;
      readonly violations: readonly [Violation, ...Violation[]];
    }
  | { readonly result: "inconclusive"; readonly reason: string; readonly remedy?: Remedy }
  /**
   * `excused` is true if the user's configuration leaves nothing to check: it has no source of effects, or its contract
   * lacks the promise.
   */
  | {
      readonly result: "skip";
      readonly reason: string;
      readonly excused: boolean;
      /** Repeating the scenario would give the same responses. */
      readonly isLasting?: true;
      readonly kind?: SkipKind;
    };

export type Result = Verdict["result"];

/** Combines results by priority: fail > inconclusive > pass > skip. An empty list gives a skip. */
export function combine(results: readonly Result[]): Result {
  for (const result of ["fail", "inconclusive", "pass"] as const) if (results.includes(result)) return result;
  return "skip";
}

const WORST_FIRST = ["fail", "inconclusive", "skip", "pass"] as const;

/** Combines the results of several runs. The result is a pass only if every run passed. */
export function worstOf(results: readonly Result[]): Result {
  return WORST_FIRST.find((result) => results.includes(result)) ?? "inconclusive";
}

/** Builds the verdict after `checked` cases were examined. Without any case, it is a skip with the reason `nothing`. */
export function verdictOf(checked: number, violations: readonly Violation[], nothing: string): Verdict {
  const [first, ...others] = violations;
  if (first) return { result: "fail", checked, violations: [first, ...others] };
  return checked > 0 ? { result: "pass", checked } : { result: "skip", reason: nothing, excused: false };
}

/** Builds the skip verdict for a check that the user's configuration leaves nothing to do. */
export function excusedSkip(reason: string, kind?: SkipKind): Verdict {
  return { result: "skip", ...(kind && { kind }), reason, excused: true };
}

/** Builds the skip verdict for a promise that the contract does not document. */
export function undocumented(promise: string): Verdict {
  return excusedSkip(`the contract leaves ${promise} undocumented`, "not-promised");
}

/** Builds the skip verdict for a `thing` that the contract or the target file does not define. */
export function unnamed(thing: string): Verdict {
  const kind = thing === "deliveries" ? "no-deliveries" : "not-promised";
  const source = thing === "deliveries" ? "the target file" : "the contract";
  return excusedSkip(`${source} names no ${thing}`, kind);
}

/**
 * Builds the verdict for a check whose evidence is unknown: a skip if the target file configures no source, and
 * inconclusive if the source was not read.
 */
export function withoutGroundTruth(truth: Extract<GroundTruth<unknown>, { known: false }>): Verdict {
  return truth.absent
    ? { result: "skip", reason: truth.reason, excused: true, ...(truth.kind && { kind: truth.kind }) }
    : { result: "inconclusive", reason: truth.reason };
}

/**
 * Runs the check. An exception proves nothing about the service, so it gives an inconclusive verdict with the error
 * message.
 */
export function checkSafely<Evidence>(invariant: Invariant<Evidence>, history: Evidence): Verdict {
  try {
    return invariant.check(history);
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    return { result: "inconclusive", reason: `the check itself failed: ${message}` };
  }
}

/** The description of a violation, without the attempts that prove it. */
export type Proof = Omit<Violation, "key" | "attempts" | "call" | "repair">;

/** Builds a violation from the attempts that prove it. */
export function violation(witnesses: readonly Recorded[], proof: Proof): Violation {
  return {
    ...proof,
    key: witnesses[0]?.attempt.key ?? null,
    attempts: [...new Set(witnesses.map(({ attempt }) => attempt.id))],
  };
}
