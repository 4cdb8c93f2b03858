/** Builds the facts and trials of one route, called `A`, for tests of the judge. */

import { type StoredFacts, upgradedRoute } from "../../history/upgrade/route.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import type { StateChange } from "../../model/run/state-changes.ts";
import { groupOf } from "./group-sketch.ts";

export const row = (place: string, cells = {}): StateChange => ({ place, kind: "insert", cells });
export const set = (column: string, was: string, now: string, place = "wallets"): StateChange => ({
  place,
  kind: "update",
  row: "1",
  cells: { [column]: now },
  was: { [column]: was },
});
export const FAULT = { kind: "fault", fault: { id: "write-refused", member: "A", place: "orders" } } as const;
export const KEYED = { onceBy: { A: "header" }, repeat: { effect: "same-response", status: 201 } } as const;
export const REFUSES = { repeat: { effect: "refused", status: 409 } } as const;

/** `told` lists the responses, each as a request's letter and its status, such as `A500 A201`. */
export function played(
  told: string,
  changes: readonly StateChange[],
  more: Partial<RouteTrial> = {},
  end = {},
): RouteTrial {
  const responses = (told.match(/\w+/g) ?? []).map((one) => {
    const status = Number(one.slice(1));
    return {
      member: one.charAt(0),
      status,
      reading: status < 400 ? "success" : status < 500 ? "refusal" : "unknown",
    } as const;
  });
  const sent = responses.map(({ member }) => member);
  return {
    reference: told,
    kind: "interleaving",
    words: told,
    sent,
    refused: {},
    isUnfinished: false,
    values: {},
    end: { responses, changes, ...end },
    ...more,
  };
}

/** The upgrade of format 1 fills in what a test leaves out. So without `evidence`, only names show the roles of tables. */
export function group(
  clean: Record<string, readonly StateChange[]>,
  facts: Partial<StoredFacts> = {},
  trials: RouteTrial[] = [],
): RouteGroup {
  return upgradedRoute({
    ...groupOf({ name: "A", kind: "journey", measures: {}, members: ["A"] }, []),
    facts: {
      journey: "smoke",
      route: "A",
      onceBy: {},
      repeat: { effect: "runs-again", status: 201 },
      varying: {},
      unread: [],
      faultMay: {},
      ...facts,
    },
    trials: [
      ...Object.entries({ "": [], ...clean }).map(([told, changes]) => played(told, changes, { kind: "clean" })),
      ...trials,
    ],
  });
}
