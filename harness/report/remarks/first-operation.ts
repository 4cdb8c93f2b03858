/**
 * Reports the scenarios that used only the first operation of a target file, because a pass then proves less about the
 * others.
 */
import type { Report } from "../report.ts";
import { counted } from "../reporters/counted.ts";
import { fewNames } from "../reporters/few-names.ts";

export function firstOperationRemarks({
  watched,
  scenarios,
  fuzz,
}: Report): readonly { kind: "coverage" | "detail"; text: string; fixes: readonly string[] }[] {
  // Skips the remark for `fuzz`, which chooses operations at random.
  if (watched?.firstOperationOnly === undefined || fuzz !== undefined) return [];
  const { operation, scenarios: ids, apart } = watched.firstOperationOnly;
  const all = scenarios.filter(({ attempts }) => attempts > 0).length;
  const [kind, key] = watched.isReceiver ? ["delivery", "deliveries"] : ["operation", "operations"];
  return [
    {
      // These scenarios test the idempotency code, so there is a gap only if another operation uses different code.
      kind: apart === undefined ? "detail" : "coverage",
      text: `${ids.length} of ${counted(all, "scenario")} that ran used only the first ${kind}, ${operation}${apart ? `, but the keys of ${fewNames(apart)} are stored in another way` : ""}`,
      fixes: [`to test another one, put it first under ${key}`],
    },
  ];
}
