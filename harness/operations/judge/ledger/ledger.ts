/**
 * The ledger has one entry per operation marker in a scenario. An entry holds what the client was told, the effects
 * that each source counted, and the resulting harm.
 */

import { type Account, harmsOf } from "../../../model/judging/harm.ts";
import type { History, Recorded } from "../../../model/run/history.ts";
import { hasBaselines } from "../../../model/run/run-kind.ts";
import type { Tally } from "../../../model/run/tally.ts";
import type { Harm } from "../../../model/target/harm.ts";
import { acceptanceByReference } from "../evidence/effects/acceptance.ts";
import { acknowledgementsByReference } from "../evidence/effects/acknowledgement.ts";
import { type ReferenceUse, referenceUses, rememberedReferences } from "../evidence/effects/reference-use.ts";
import type { WorkDoubt } from "../evidence/effects/work-doubt.ts";
import { oncePerHistory } from "../evidence/once.ts";
import { validOperations } from "../evidence/responses/final-refusal.ts";
import { fromCalls } from "./from-calls.ts";
import { fromPauses } from "./from-pauses.ts";
import { fromQuery } from "./from-query.ts";
import { fromResponses } from "./from-responses.ts";
import { fromTotals } from "./from-totals.ts";
import { withLateWork } from "./late-work.ts";
import { relatedEntriesOf } from "./related-entries.ts";
import { finalRefusalOf, type Refusal } from "./told.ts";

export interface Entry extends Account {
  readonly use: ReferenceUse;
  /** The first successful attempt of each execution. */
  readonly witnesses: readonly Recorded[];
  /** Also true if the target may have treated the request as a duplicate of another with its key. */
  readonly isAcknowledged: boolean;
  /**
   * The final rejection of each rejected operation with this marker. `allowed` is the maximum number of executions of
   * the others.
   */
  readonly rejections: readonly Recorded[];
  readonly allowed: number;
  /** Set if a valid request got a final refusal. */
  readonly refusal: Refusal | null;
  readonly harms: readonly Harm[];
  /** Why missing background work is not reported as lost. */
  readonly awaited: WorkDoubt | undefined;
}

const NONE: readonly never[] = [];

export const ledgerOf = oncePerHistory((history): readonly Entry[] => {
  if (hasBaselines(history.run)) {
    const told = {
      witnesses: NONE,
      isAcknowledged: true,
      rejections: NONE,
      allowed: 1,
      refusal: null,
    };
    return relatedEntriesOf(history).map((entry) => ({ ...entry, ...told }));
  }
  const remembered = new Set(rememberedReferences(history));
  const valid = new Set(validOperations(history));
  const acknowledged = new Set(
    [...acknowledgementsByReference(history).values()].flatMap((one) => [...one.references]),
  );
  const counted = new Map(
    referenceUses(history).map((use) => [use.reference, talliesOf(history, use, remembered.has(use))]),
  );
  for (const [reference, tally] of [...fromPauses(history), ...fromResponses(history, counted)])
    counted.set(reference, [...(counted.get(reference) ?? NONE), tally]);
  const all = referenceUses(history).map((use) => {
    const { witnesses = NONE, references } = acknowledgementsByReference(history).get(use.reference) ?? {};
    const own = counted.get(use.reference) ?? NONE;
    const tallies = references === undefined || references.size === 1 ? own : shared(history, own, references, counted);
    return { use, witnesses, must: witnesses.length, tallies };
  });
  return all.map((one) => {
    const { use, witnesses } = one;
    const { rejections = NONE, allowed = 0 } = acceptanceByReference(history).get(use.reference) ?? {};
    const refusal = valid.has(use) ? finalRefusalOf(history, use) : null;
    const { tallies, awaited } = withLateWork(history, one, all);
    const account = {
      told: refusal?.told ?? (rejections.length > 0 ? "rejection" : witnesses.length > 0 ? "success" : "open"),
      must: witnesses.length,
      // After the retention of its key, a retry may execute again.
      may: remembered.has(use) ? use.requests : Infinity,
      accepted: refusal === null ? allowed : 0,
      tallies,
    } as const;
    const isAcknowledged = acknowledged.has(use.reference);
    // Avoids a spread, with which V8 gives each entry its own hidden class and slows down all readers.
    return Object.assign(account, {
      use,
      witnesses,
      isAcknowledged,
      rejections,
      allowed,
      refusal,
      awaited,
      harms: harmsOf(account),
    });
  });
});

function talliesOf(history: History, use: ReferenceUse, isRemembered: boolean): readonly Tally[] {
  return [
    ...fromQuery(history, use),
    ...(history.footprints?.tallies.get(use.reference) ?? NONE),
    ...fromCalls(history, use, isRemembered),
    ...(isRemembered ? fromTotals(history, use) : NONE),
  ];
}

/**
 * Sums the maximum counts over requests that the target may treat as one. Their effect can have any of their markers.
 */
function shared(
  { outbound }: History,
  own: readonly Tally[],
  references: ReadonlySet<string>,
  counted: ReadonlyMap<string, readonly Tally[]>,
): readonly Tally[] {
  return own.map((tally) => {
    // The processor knows the marker of every charge, so a marker without a count has no charge.
    const otherwise = tally.source === "call" && outbound === null ? 0 : Infinity;
    const mostOf = (reference: string): number =>
      counted.get(reference)?.find(({ source, site }) => source === tally.source && site === tally.site)?.most ??
      otherwise;
    return { ...tally, most: [...references].reduce((sum, reference) => sum + mostOf(reference), 0) };
  });
}

export function entryOf(history: History, reference: string): Entry | undefined {
  return entriesByMarker(history).get(reference);
}

const entriesByMarker = oncePerHistory((history) => new Map(ledgerOf(history).map((one) => [one.use.reference, one])));

/** The reliable count of the operation's main effect in the database. */
export function effectOf({ tallies }: Account): Tally | undefined {
  return tallies.find(({ isMain, isProof, source }) => isMain && isProof && source !== "call");
}
