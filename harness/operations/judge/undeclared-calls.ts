/**
 * Prevents a pass if a mock refused an undeclared writing call. The operation then did not run as in production, and a
 * duplicate call would have no effect.
 */
import type { History, RunHistory } from "../../model/run/history.ts";
import type { Verdict } from "../../model/run/invariant.ts";
import { type OutboundCall, routeLine, siteOf, unmodelledText } from "../../model/run/outbound.ts";

export function undeclaredCallReasons({ scenarios }: RunHistory): readonly string[] {
  const environments = new Set(scenarios.map(({ outbound }) => outbound));
  const calls = [...environments].flatMap((outbound) => outbound?.calls ?? []);
  return [...new Set(calls.flatMap((call) => reasonOf(call) ?? []))];
}

/**
 * Makes a failure inconclusive if a mock refused a parameter that the real dependency accepts. Even a refused read
 * could cause any violation.
 */
export function unlessUnmodelled({ outbound }: History, verdict: Verdict): Verdict {
  const call = verdict.result === "fail" ? outbound?.calls.find(({ parameter }) => parameter !== undefined) : undefined;
  if (call === undefined) return verdict;
  const reason = `the mock ${call.result === "undeclared" ? "refused" : "does not know"} the parameter ${call.parameter}, which may have caused what looks like a violation`;
  return { result: "inconclusive", reason };
}

function reasonOf(call: OutboundCall): string | null {
  if (call.result !== "undeclared") return null;
  const add = `add \`${routeLine(call)}\``;
  if (call.parameter !== undefined)
    return `${unmodelledText(call, call.parameter)}. If the parameter does not matter here, ${add}`;
  if (call.noun === "read" || call.tie === undefined) return null;
  return `operations call the undeclared route ${siteOf(call)}, so its effects were not judged: ${add}`;
}
