/** Says what the interleavings of a run could not cover. */
import { VARYING_STATEMENTS } from "../../model/run/interleaving.ts";

interface Explored {
  readonly gaps?: readonly string[] | undefined;
}

/** The most coverage gaps to list in the remark. report.json has them all. */
const GAPS_LISTED_MAX = 4;

export function interleavingRemarks({
  orders = [],
}: {
  readonly orders?: readonly Explored[] | undefined;
}): readonly { readonly kind: "partial" | "detail"; readonly text: string }[] {
  const gaps = [...new Set(orders.flatMap(({ gaps = [] }) => gaps))];
  if (gaps.length === 0) return [];
  const more = gaps.length > GAPS_LISTED_MAX ? [`and ${gaps.length - GAPS_LISTED_MAX} more in report.json`] : [];
  const listed = [...gaps.slice(0, GAPS_LISTED_MAX), ...more].join("; ");
  // Varying statements are shown only with `--verbose`, because the user cannot close that gap.
  const kind = gaps.every((gap) => gap === VARYING_STATEMENTS) ? "detail" : "partial";
  return [{ kind, text: `not all interleavings ran: ${listed}` }];
}
