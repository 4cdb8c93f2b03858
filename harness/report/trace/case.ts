/** All that is known about the failure whose trace is being made. */

import { isLost, isTwice } from "../../judge/ledger/harm.ts";
import { entryOf } from "../../judge/ledger/ledger.ts";
import type { History } from "../../model/run/history.ts";
import type { Tally } from "../../model/run/tally.ts";
import { measureOf } from "../older-report.ts";
import type { ReportedViolation } from "../report.ts";
import type { Cast } from "./labels.ts";
import type { Deed } from "./timeline.ts";

export interface Case extends Cast {
  readonly history: History;
  readonly violation: ReportedViolation;
  /** The history is that of a recipe, so all that it has belongs to the failure. */
  readonly isTrial: boolean;
  /** In their order in time. */
  readonly deeds: readonly Deed[];
  /** Those that the record ties to the operation that suffered. */
  readonly own: readonly Deed[];
  /** Does the statement use a table of keys? */
  readonly isOfKey: (deed: Deed) => boolean;
  /** The steps of a clean request. Null: there is none to compare with. */
  readonly clean: readonly Deed[] | null;
}

/** What the ledger has where the victims suffer the harm of the violation. The one that it measures comes first. */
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
