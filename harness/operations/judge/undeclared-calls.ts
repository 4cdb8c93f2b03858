/**
 * Prevents a pass if a mock refused an undeclared writing call. The operation then did not run as in production, and a
 * duplicate call would have no effect.
 */
import type { RunHistory } from "../../model/run/history.ts";
import { type OutboundCall, routeLine, siteOf, unmodelledText } from "../../model/run/outbound.ts";

export function undeclaredCallReasons({ scenarios }: RunHistory): readonly string[] {
  const environments = new Set(scenarios.map(({ outbound }) => outbound));
  const calls = [...environments].flatMap((outbound) => outbound?.calls ?? []);
  return [...new Set(calls.flatMap((call) => reasonOf(call) ?? []))];
}

function reasonOf(call: OutboundCall): string | null {
  if (call.result !== "undeclared") return null;
  const add = `add \`${routeLine(call)}\``;
  if (call.parameter !== undefined)
    return `${unmodelledText(call, call.parameter)}. If the parameter does not matter here, ${add}`;
  if (call.noun === "read" || call.tie === undefined) return null;
  return `operations call the undeclared route ${siteOf(call)}, so its effects were not judged: ${add}`;
}
