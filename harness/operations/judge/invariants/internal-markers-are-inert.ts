/** The internal headers of the idempotency layer must have no effect when a client sends them. */

import type { History, Recorded } from "../../../model/run/history.ts";
import { type Invariant, unnamed, type Violation, verdictOf, violation } from "../../../model/run/invariant.ts";
import { isMarkedReplay, isServerError, isSuccess, isTurnedAway, name } from "../../../model/run/responses.ts";
import type { Contract } from "../../../model/target/contract.ts";
import { describe } from "../../../model/target/operation.ts";
import { groupsWithOwnKey, loneFirst } from "../evidence/keys/key-group.ts";

export const internalMarkersAreInert = {
  id: "internal-markers-are-inert",
  level: "must",
  statement: "A first request is executed normally, even if it carries the service's internal idempotency headers",

  check(history: History) {
    const { contract } = history;
    if (contract.internalHeaders.length === 0) return unnamed("internal headers");
    const violations: Violation[] = [];
    let checked = 0;
    for (const group of groupsWithOwnKey(history)) {
      if (!group.kinds.some(({ forged }) => forged)) continue;
      const first = loneFirst(history, group);
      if (first === null || !first.attempt.forged || first.attempt.payload.kind === "invalid") continue;
      if (isServerError(first) || isTurnedAway(first)) continue;
      checked += 1;
      const fault = faultOf(history, first);
      if (fault === null) continue;
      violations.push(
        violation([first], {
          kind: "unpromised-response",
          message: `${name(first)} was the first attempt with its key, carried ${contract.internalHeaders.join(", ")}, and ${fault.what}`,
          expected: "a success that is not marked as a replay",
          actual: fault.actual,
        }),
      );
    }
    return verdictOf(checked, violations, "no first request with internal headers got a response");
  },
} as const satisfies Invariant;

function faultOf(history: History, first: Recorded): { readonly what: string; readonly actual: string } | null {
  if (!isSuccess(history, first)) return { what: "did not succeed", actual: describe(first.outcome) };
  if (isMarkedReplay(history.contract, first) !== true) return null;
  return { what: "its response is marked as a replay", actual: markerText(history.contract) };
}

function markerText({ replay: { marker } }: Contract): string {
  return marker === null ? "" : `${marker.header}: ${marker.value}`;
}
