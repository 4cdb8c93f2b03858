/** Finds the scenarios that used only the first operation of a target file. */
import type { History, RunHistory } from "../../../model/run/history.ts";
import { keyLayerOf } from "../advice/key-layers.ts";
import type { Watched } from "./leads.ts";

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
