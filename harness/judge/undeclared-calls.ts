/** An operation whose writing call was refused did not run as it does in production, and a repeat of it has no effect. */
import type { RunHistory } from "../model/run/history.ts";
import { routeLine, siteOf, unmodelledText } from "../model/run/outbound.ts";

export function undeclaredCallReasons({ scenarios }: RunHistory): readonly string[] {
  const environments = new Set(scenarios.map(({ outbound }) => outbound));
  const refused = [...environments]
    .flatMap((outbound) => outbound?.calls ?? [])
    .filter(
      ({ result, noun, tie, parameter }) =>
        result === "undeclared" && (parameter !== undefined || (noun !== "read" && tie !== undefined)),
    );
  const reasons = refused.map((call) =>
    call.parameter !== undefined
      ? `${unmodelledText(call, call.parameter)}. If the parameter does not matter here, add \`${routeLine(call)}\``
      : `operations call the undeclared route ${siteOf(call)}, so its effects were not judged: add \`${routeLine(call)}\``,
  );
  return [...new Set(reasons)];
}
