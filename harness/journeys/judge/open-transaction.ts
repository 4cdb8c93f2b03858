/** Judges a transaction that the service has left open. It needs no baseline. */
import type { RouteTrial } from "../../model/run/route-group.ts";
import type { WrongResponse } from "./wrong-responses.ts";

export function openTransactionIn({ end: { openTransaction } }: RouteTrial): WrongResponse | undefined {
  if (openTransaction === undefined) return undefined;
  return {
    kind: "open-transaction",
    level: "failure",
    rule: "open-transaction",
    told: "refusal-after-failure",
    work: "lacking",
    isHeadline: true,
    actual: `the service left a transaction open in ${openTransaction.store}, whose locks block other connections`,
    expected: "a commit or a rollback",
  };
}
