/** Collects the calls to one route of a dependency, for the excerpt of a violation. */

import type { History, Recorded } from "../../../model/run/history.ts";
import type { Excerpt } from "../../../report/failures/excerpt.ts";
import type { ReportedViolation } from "../../../report/report.ts";
import { findingOf } from "../../judge/ledger/call-findings.ts";
import { EFFECTS_MAX, namedBy } from "./excerpt-effects.ts";

/** Returns null if the violation is not about a dependency call. */
export function callExcerptOf(
  history: History,
  { call, attempts }: ReportedViolation,
  requests: readonly Recorded[],
): Pick<Excerpt, "charges" | "calls" | "route"> | null {
  const finding = call && findingOf(history, { call, attempts });
  if (finding === undefined) return null;
  const { kind, calls, effects, allowed } = finding;
  const { dependency, route, noun } = calls[0];
  return {
    route: { finding: kind, dependency, route, noun, effects: effects.length, allowed },
    calls: calls.slice(0, EFFECTS_MAX).map(({ key, result }) => ({ kind: "charge", key, result })),
    charges: effects.slice(0, EFFECTS_MAX).map(({ id = null, key, amount, tie }, index) => ({
      name: `${noun} ${index + 1}`,
      request: namedBy(id, requests),
      columns: { route, id: id ?? "", key: key ?? "none", ...(amount && { amount }), "tied by": tie?.by ?? "" },
    })),
  };
}
