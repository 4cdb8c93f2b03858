/**
 * Indexes the final reading of an environment's ground truth by marker and by key, or records why it is unavailable.
 */

import { grouped } from "../core/grouped.ts";
import type { Effect, GroundTruthReading, KeyRecord, RunFacts } from "../model/run/event.ts";
import type { GroundTruth, History } from "../model/run/history.ts";
import type { Outbound } from "../model/run/outbound.ts";
import type { Micros } from "../model/target/operation.ts";
import { callsByMarker } from "./calls-by-marker.ts";

export interface LastReading {
  readonly at: Micros;
  readonly books: GroundTruthReading;
}

export type Truths = Pick<
  History,
  "effects" | "totals" | "records" | "endlessKeys" | "calls" | "outbound" | "lastReadAt"
>;

export function truthsIn(run: RunFacts, last: LastReading | null, outbound: Outbound | null): Truths {
  const { books } = run;
  const final = last?.books ?? null;
  const account = groundTruth(books.downstream ?? false, final, "the processor's account", final?.account);
  return {
    lastReadAt: last?.at ?? null,
    effects: groundTruth(books.effects, final, "effects", final?.effects && effectsByReference(final.effects)),
    totals: groundTruth(
      books.totals ?? false,
      final,
      "totals",
      final?.totals && new Map(final.totals.map((total) => [total.operation, total])),
    ),
    records: groundTruth(books.records, final, "key records", final?.records && statesByKey(final.records)),
    endlessKeys: new Set(
      final?.records?.flatMap(({ key, state, isEndless }) =>
        isEndless && !run.completedStates.includes(state) ? [key] : [],
      ),
    ),
    calls: callsByMarker(run, account, outbound),
    outbound,
  };
}

/** The list of `--effects` need not show what `--other-request` does, so only responses judge its scenario. */
export function truthsOfScenario(truths: Truths, { recipe }: RunFacts, id: string): Truths {
  if (recipe?.source.kind !== "direct" || !id.startsWith("same-key-other-resource")) return truths;
  const reason = "no list shows the effects of --other-request";
  return { ...truths, effects: { known: false, absent: true, kind: "other", reason } };
}

/** Maps each source of ground truth to the skip kind that checks get if the target file lacks that source. */
const KINDS = {
  effects: "no-effects",
  totals: "no-totals",
  "key records": "no-records",
  "the processor's account": "other",
} as const;

function groundTruth<Value>(
  hasGroundTruth: boolean,
  final: GroundTruthReading | null,
  what: keyof typeof KINDS,
  value: Value | null | undefined,
): GroundTruth<Value> {
  if (!hasGroundTruth) return { known: false, absent: true, kind: KINDS[what], reason: absenceOf(what) };
  if (final === null)
    return { known: false, absent: false, reason: "the run ended before it read the effects for the last time" };
  if (final.failure !== null) {
    return { known: false, absent: false, reason: `the effects could not be read: ${final.failure}` };
  }
  if (!final.quiet)
    return { known: false, absent: false, reason: "the database was still changing at the end of the run" };
  if (value === null || value === undefined) {
    return { known: false, absent: false, reason: `the last reading has no result for \`${what}\`` };
  }
  if (what === "effects" && final.partial !== undefined)
    return { known: false, absent: false, reason: final.partial, atLeast: effectsByReference(final.effects ?? []) };
  return { known: true, value };
}

function statesByKey(records: readonly KeyRecord[]): ReadonlyMap<string, readonly string[]> {
  const byKey = new Map<string, readonly string[]>();
  // Saves memory by sharing one array per state, because almost every key has a single record.
  const shared = new Map<string, readonly string[]>();
  for (const { key, state } of records) {
    const known = byKey.get(key);
    const own = shared.get(state) ?? [state];
    shared.set(state, own);
    byKey.set(key, known === undefined ? own : [...known, state]);
  }
  return byKey;
}

export function effectsByReference(effects: readonly Effect[]): ReadonlyMap<string, readonly Effect[]> {
  return grouped(effects, ({ operation }) => operation);
}

function absenceOf(what: keyof typeof KINDS): string {
  if (what === "the processor's account") return "the target file does not use `${processor}`";
  return `the target file has no \`${what === "key records" ? "records" : what}\` query`;
}
