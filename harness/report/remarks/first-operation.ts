/**
 * Reports the scenarios that used only the first operation of a target file, because a pass then proves less about the
 * others.
 */
import type { History, RunHistory } from "../../model/run/history.ts";
import { keyLayerOf } from "../../operations/advice/key-layers.ts";
import type { Report } from "../report.ts";
import { counted } from "../reporters/counted.ts";
import { fewNames } from "../reporters/few-names.ts";

type Watched = NonNullable<Report["watched"]>;

export function firstOperationOnly({ run, scenarios }: RunHistory): Pick<Watched, "firstOperationOnly"> {
  const endpoints = Object.entries(run?.endpoints ?? {});
  const [operation, ...others] = endpoints.flatMap(([name, { isBaseline }]) => (isBaseline ? [] : name));
  if (operation === undefined || others.length === 0) return {};
  const ids = scenarios.filter((history) => usesOnly(history, operation)).map(({ scenario }) => scenario.id);
  const apart = others.filter(
    (name) =>
      run?.endpoints[name]?.writes?.some(({ hasKey }) => hasKey) &&
      keyLayerOf(run, name) !== keyLayerOf(run, operation),
  );
  return ids.length === 0
    ? {}
    : { firstOperationOnly: { operation, scenarios: ids, ...(apart.length > 0 && { apart }) } };
}

function usesOnly(history: History, operation: string): boolean {
  if (history.attemptCount === 0) return false;
  const isOnly = history.attempts.every(({ attempt }) => attempt.endpoint === operation);
  history.putAway();
  return isOnly;
}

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
