/** Many scenarios use only the first operation of a target file. A pass says less about the other operations. */
import type { History, RunHistory } from "../model/run/history.ts";
import type { Report } from "./report.ts";
import { counted } from "./reporters/counted.ts";

type Watched = NonNullable<Report["watched"]>;

export function firstOperationOnly({ run, scenarios }: RunHistory): Pick<Watched, "firstOperationOnly"> {
  const endpoints = Object.entries(run?.endpoints ?? {});
  const [operation, ...others] = endpoints.flatMap(([name, { isBaseline }]) => (isBaseline ? [] : name));
  if (operation === undefined || others.length === 0) return {};
  const ids = scenarios.filter((history) => usesOnly(history, operation)).map(({ scenario }) => scenario.id);
  return ids.length === 0 ? {} : { firstOperationOnly: { operation, scenarios: ids } };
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
}: Report): readonly { kind: "coverage"; text: string; fixes: readonly string[] }[] {
  // `fuzz` draws its operations at random, so their order does not matter.
  if (watched?.firstOperationOnly === undefined || fuzz !== undefined) return [];
  const { operation, scenarios: ids } = watched.firstOperationOnly;
  const all = scenarios.filter(({ attempts }) => attempts > 0).length;
  const [kind, key] = watched.isReceiver ? ["delivery", "deliveries"] : ["operation", "operations"];
  return [
    {
      kind: "coverage",
      text: `${ids.length} of ${counted(all, "scenario")} that ran used only the first ${kind}, ${operation}`,
      fixes: [`put the most important one first under ${key}`],
    },
  ];
}
