/** Compares what an operation added to the totals with what one plain request adds. */
import type { PlainTotals } from "../../model/run/event.ts";
import type { History } from "../../model/run/history.ts";
import { requestWithoutNames } from "../../model/target/operation.ts";
import { faultReach } from "./fault-reach.ts";
import { promisesEffect } from "./jobs.ts";
import type { ReferenceUse } from "./reference-use.ts";
import { isRejected, isSuccess } from "./responses.ts";

export interface ComparedTotal {
  readonly column: string;
  readonly expected: string;
  readonly found: string;
  readonly state: "once" | "missing" | "other";
}

export interface WrongTotal extends ComparedTotal {
  /** Null: no retry and no fault can have caused it, so the query of the target file is wrong. */
  readonly harm: "lost" | "twice" | null;
  /** The line of the target file that says that this is no effect. */
  readonly permit?: string;
}

/** By the query and by the footprint. Null: there are no totals, or the operation was not sent as the plain request was. */
export function totalsOf(history: History, use: ReferenceUse): readonly ComparedTotal[] | null {
  const [queried, written] = [queriedTotalsOf(history, use), history.footprints?.compared.get(use.reference)];
  return written === undefined ? queried : [...(queried ?? []), ...written];
}

function queriedTotalsOf(history: History, use: ReferenceUse): readonly ComparedTotal[] | null {
  if (!history.totals.known) return null;
  const plain = plainTotalsOf(history, use);
  if (plain === null) return null;
  const columns = history.totals.value.get(use.reference)?.columns ?? {};
  // Where even a plain request has no total, it may have come too late to be read.
  return Object.entries(plain)
    .filter(([, expected]) => !isNothing(expected))
    .map(([column, expected]) => {
      const found = columns[column] ?? "";
      return {
        column,
        expected,
        found: found || "none",
        state: isSame(found, expected) ? "once" : isNothing(found) ? "missing" : "other",
      };
    });
}

/** The first total that contradicts what the client was told. */
export function wrongTotalOf(history: History, use: ReferenceUse): WrongTotal | null {
  const { attempts } = use;
  const isAcknowledged = (): boolean => attempts.some((one) => isSuccess(history, one) && promisesEffect(history, one));
  const wrong = queriedTotalsOf(history, use)?.find(
    ({ state }) => state === "other" || (state === "missing" && isAcknowledged()),
  );
  if (wrong === undefined) {
    const written = history.footprints?.compared.get(use.reference)?.find(({ harm }) => harm !== undefined);
    return written?.harm === undefined ? null : { ...written, harm: written.harm };
  }
  const harm = wrong.state === "missing" ? "lost" : "twice";
  const isLostInFault = harm === "lost" && attempts.some((one) => faultReach(history).lastTouching(one) !== null);
  return { ...wrong, harm: attempts.length > 1 || isLostInFault ? harm : null };
}

/** A refused invalid request must add nothing, so it does not change what is expected of its corrected retry. */
function plainTotalsOf(history: History, { operations, attempts }: ReferenceUse): PlainTotals["columns"] | null {
  const valid = attempts.filter((one) => one.attempt.payload.kind !== "invalid" || !isRejected(history, one));
  const [first] = valid;
  if (first === undefined || operations.length > 1) return null;
  const { totals, hasSetup } = history.run.endpoints[first.attempt.endpoint] ?? {};
  const isPlain = valid.every(
    ({ attempt }) =>
      attempt.payload.kind === "spelling" ||
      (attempt.payload.kind === "original" && (hasSetup || requestWithoutNames(attempt) === totals?.request)),
  );
  return totals !== undefined && isPlain ? totals.columns : null;
}

function isNothing(value: string): boolean {
  return value === "" || Number(value) === 0;
}

/** Databases write one number in several ways, and may add floating-point numbers in another order. */
function isSame(one: string, other: string): boolean {
  if (one === other) return true;
  const [first, second] = [Number(one), Number(other)];
  return one !== "" && other !== "" && Math.abs(first - second) <= Math.abs(first) * 1e-9;
}
