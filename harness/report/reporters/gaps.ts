/** What a run did not check. It separates what does not apply to the service from what could not be checked. */

import { grouped } from "../../core/grouped.ts";
import type { Report } from "../report.ts";
import { counted } from "./counted.ts";
import { fewNames } from "./few-names.ts";
import { GAP_TOPICS, type SkipKind } from "./gap-topics.ts";
import { receiverEntry } from "./receiver-entries.ts";

export interface Gaps {
  /** Checks that ran, or should have run, and prove nothing. Each reason appears once. */
  readonly inconclusive: readonly string[];
  /** The most important one first, each with the line that adds it. */
  readonly unchecked: readonly string[];
  /** Short names, such as `signatures`. */
  readonly inapplicable: readonly string[];
}

type Judged = Pick<Report["scenarios"][number], "id" | "verdict" | "reasons" | "skipKind">;
type Checks = Record<"scenarios" | "invariants", readonly Judged[]> & Pick<Report, "watched">;

/** A time, or a count with its noun. A status such as the one in "got 401" is neither. */
const MEASURES = /\b[\d.]+ (?:s|ms|µs)\b|\b\d+ of \d+\b|\b\d+ (attempt|burst|fault|key)s?\b/g;

export function gapsOf({ scenarios, invariants, watched }: Checks): Gaps {
  // A scenario that passed has a reason only if it skipped its main check.
  const skipped = withoutImplied(
    scenarios.filter(({ verdict, reasons }) => verdict === "skip" || (verdict === "pass" && reasons.length > 0)),
  );
  const idle = invariants.filter(({ verdict }) => verdict === "skip");
  const found = new Set<string | undefined>([...skipped, ...idle].map(({ skipKind }) => skipKind));
  // Watched tables show effects and sums without a query.
  if (watched?.tables.length) for (const kind of ["no-effects", "no-totals"]) found.delete(kind);
  const topics = Object.entries(GAP_TOPICS)
    .flatMap(([kind, topic]) => (found.has(kind) ? topic : []))
    .map(({ topic, fix }) => ({
      topic,
      fix: fix !== undefined && watched?.isReceiver ? receiverEntry(fix) : fix,
    }));
  const isOther = ({ skipKind = "other" }: Judged): boolean => GAP_TOPICS[skipKind] === undefined;
  const unexercised = idle.filter(isOther);
  const open = [scenarios, invariants].map((all) => all.filter(({ verdict }) => verdict === "inconclusive"));
  return {
    // The scenarios repeat the reasons of their invariants.
    inconclusive: byReason(open.find((some) => some.length > 0) ?? []),
    unchecked: [
      ...topics.flatMap(({ topic, fix }) => (fix ? `${topic} → ${fix}` : [])),
      ...byReason(skipped.filter(isOther)),
      ...(unexercised.length > 0
        ? [
            `${counted(unexercised.length, "invariant")} had nothing to check: ${fewNames(unexercised.map(({ id }) => id))}`,
          ]
        : []),
    ],
    inapplicable: [
      ...topics.flatMap(({ topic, fix }) => (fix === undefined ? topic : [])),
      ...(topics.some(({ fix }) => fix === null) ? ["checks of client requests"] : []),
    ],
  };
}

/** Without `start`, the stores of a service are unknown. Without Redis, a skipped Redis failover is not a gap. */
function withoutImplied(skipped: readonly Judged[]): readonly Judged[] {
  const has = (kind: SkipKind): boolean => skipped.some(({ skipKind }) => skipKind === kind);
  const without = (...kinds: readonly SkipKind[]): readonly Judged[] =>
    skipped.filter(({ skipKind = "other" }) => !kinds.includes(skipKind));
  if (has("not-started")) return without("no-postgres", "no-redis", "no-store", "no-failover", "no-proxied-store");
  return has("no-redis") || has("no-store") ? without("no-failover") : skipped;
}

/** Reasons that differ only in what was measured are one reason. */
function byReason(judged: readonly Judged[]): readonly string[] {
  return [...grouped(judged, (one) => reasonOf(one).replace(MEASURES, "#$1")).values()]
    .sort((one, other) => other.length - one.length)
    .flatMap(([first, ...others]) => {
      const also = others.length === 0 ? "" : ` (likewise ${fewNames(others.map(({ id }) => id))})`;
      return first === undefined ? [] : `${first.id}: ${reasonOf(first)}${also}`;
    });
}

function reasonOf({ reasons }: Judged): string {
  return reasons[0] ?? "it did not run";
}
