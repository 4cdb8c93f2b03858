/** What a run did not check, each reason once. The reasons name the key of the target file that would add it. */
import type { Report } from "../../report.ts";
import { counted } from "../counted.ts";

export interface Gap {
  readonly reason: string;
  /** What has this reason: `4 scenarios` or `2 invariants`. */
  readonly extent: string;
  /** It was played, or was to be, and proves nothing. */
  readonly isOpen: boolean;
}

type Judged = Pick<Report["scenarios"][number], "verdict" | "reasons">;

/** What cannot be told comes first, then what would add most. */
export function gapsOf({
  scenarios,
  invariants,
}: Record<"scenarios" | "invariants", readonly Judged[]>): readonly Gap[] {
  const found = [...gapsIn(scenarios, "scenario"), ...gapsIn(invariants, "invariant")];
  const seen = new Set<string>();
  const gaps = found.filter((gap) => !seen.has(kindOf(gap)) && seen.add(kindOf(gap)));
  return gaps.sort((one, other) => Number(other.isOpen) - Number(one.isOpen));
}

function gapsIn(judged: readonly Judged[], noun: string): readonly Gap[] {
  const open = judged.filter(({ verdict }) => verdict === "inconclusive" || verdict === "skip");
  const kinds = new Map<string, { reason: string; isOpen: boolean; count: number; varies: boolean }>();
  for (const { verdict, reasons } of open) {
    const gap = { reason: reasons[0] ?? "it was not played", isOpen: verdict === "inconclusive" };
    const first = kinds.get(kindOf(gap)) ?? { ...gap, count: 0, varies: false };
    kinds.set(kindOf(gap), {
      reason: first.reason,
      isOpen: first.isOpen || gap.isOpen,
      count: first.count + 1,
      varies: first.varies || gap.reason !== first.reason,
    });
  }
  return [...kinds.values()]
    .sort((one, other) => other.count - one.count)
    .map(({ reason, count, isOpen, varies }) => {
      return { reason, extent: counted(count, noun) + (varies ? "; the numbers are those of the first" : ""), isOpen };
    });
}

/** A time, or a count with its noun. A status such as the one in "got 401" is neither. */
const MEASURES = /\b[\d.]+ (?:s|ms|µs)\b|\b\d+ of \d+\b|\b\d+ (attempt|burst|fault|key)s?\b/g;

/** Reasons that differ only in what was measured are one reason. */
function kindOf({ reason }: Pick<Gap, "reason">): string {
  return reason.replace(MEASURES, "#$1");
}
