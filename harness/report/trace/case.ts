/** The input for building the trace of one failure. */

import type { History } from "../../model/run/history.ts";
import type { Tally } from "../../model/run/tally.ts";
import { isLost, isTwice } from "../../operations/judge/ledger/harm.ts";
import { entryOf } from "../../operations/judge/ledger/ledger.ts";
import { measureOf } from "../older-report.ts";
import type { ReportedViolation } from "../report.ts";
import type { Cast } from "./labels.ts";
import type { Deed } from "./timeline.ts";

export interface Case extends Cast {
  readonly history: History;
  readonly violation: ReportedViolation;
  /** Whether the history is from a minimised failure (recipe), so that all its events are relevant. */
  readonly isTrial: boolean;
  /** The attributed steps, in time order. */
  readonly deeds: readonly Deed[];
  /** The steps that are attributed to the harmed operation. */
  readonly own: readonly Deed[];
  /** Whether the statement uses a table of idempotency keys. */
  readonly isOfKey: (deed: Deed) => boolean;
  /** The steps of a fault-free request, or null if none was recorded. */
  readonly clean: readonly Deed[] | null;
}

/**
 * The ledger counts that show the violation's harm to the affected requests. The count that the violation measures
 * comes first.
 */
export function wrongTallies({ history, victims, violation }: Case): readonly Tally[] {
  const { what } = measureOf(violation);
  const isWrong = violation.harm === "twice" ? isTwice : isLost;
  return [...new Set(victims.flatMap(({ attempt }) => entryOf(history, attempt.reference) ?? []))]
    .flatMap((entry) => entry.tallies.filter((one) => one.isProof && isWrong(one, entry)))
    .sort((one, other) => Number(other.amounts?.what === what) - Number(one.amounts?.what === what));
}

export function isInTable({ site }: Pick<Tally, "site">, table: string): boolean {
  return site.split(/[^\w$]+/).includes(table);
}
