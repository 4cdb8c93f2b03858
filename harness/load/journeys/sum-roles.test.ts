import { expect, test } from "vitest";
import { group, row } from "../../dev/testing/trial-sketch.ts";
import { NO_EVIDENCE } from "../../model/run/role-evidence.ts";
import type { RouteFacts } from "../../model/run/route-facts.ts";
import type { StateChange } from "../../model/run/state-changes.ts";
import type { JourneyStep } from "./journey.ts";
import { SumRoles } from "./sum-roles.ts";
import { summedColumns } from "./summed-columns.ts";
import { addTable, type Site } from "./sums.ts";

const ORDER = row("orders", { price: "40", status: "paid", receipt: "sent" });

/** Returns how a load judges an extra `usual` row, on a keyed route that writes an order and one such row. */
function resultOf(usual: StateChange, more: Partial<RouteFacts> = {}, cells = {}, isDisturbed = false) {
  const route = "POST /orders";
  const { facts } = group({}, { route, onceBy: { [route]: "header" }, evidence: NO_EVIDENCE });
  const extra = { ...usual, cells: { ...usual.cells, ...cells } };
  const evidence = {
    facts: { ...facts, repeat: undefined, ...more },
    changes: [...new Set([ORDER, usual])],
    ofRepeat: [extra],
    moved: [],
  };
  const step = { route, evidence, isOnce: true, unit: new Map(), response: { status: 201 } } as unknown as JourneyStep;
  const journeys = [{ name: "smoke", steps: [step], unit: new Map() }];
  const sites: Site[] = [];
  addTable(usual.place, [{ cells: extra.cells, count: 1 }], summedColumns(journeys), (site) => sites.push(site));
  const roles = new SumRoles(journeys, new Map(), { ignore: [], count: [], queried: [], records: [] });
  const site = sites.find(({ kind }) => kind === "rows");
  return site && (roles.whyNotCounted(site) ?? roles.weightOf(site, { isDisturbed }).level);
}

test("the name of a table excuses no row on a route with a key", () => {
  expect(resultOf(row("audit_log", { action: "buy" }))).toBe("question");
  expect(resultOf(row("therapy_sessions", { amount: "40" }))).toBe("failure");
  expect(resultOf(row("idempotency_keys", { topic: "a" }))).toBe("question");
});

test("an experiment or the snapshot gives a role under any name", () => {
  const spur = row("spur", { topic: "a" });
  const snapshot = { name: "smoke.routes.yaml", logs: ["spur"] };
  expect(resultOf(spur)).toBe("failure");
  expect(resultOf(spur, { ofEachRequest: ["spur"] })).toBe("request logs");
  expect(resultOf(spur, { evidence: { ...NO_EVIDENCE, keyRecords: ["spur"] } })).toBe("records of keys");
  expect(resultOf(spur, { snapshot, onceBy: {} })).toBe("logs");
  expect(resultOf(spur, { snapshot })).toBe("failure");
});

test("a word excuses a row with an amount only as its status after a fault", () => {
  expect(resultOf(ORDER, {}, { receipt: "skipped" })).toBe("failure");
  expect(resultOf(ORDER, {}, { status: "skipped" })).toBe("question");
  expect(resultOf(ORDER, {}, { status: "failed" }, true)).toBe("note");
  expect(resultOf(row("spur", { topic: "new" }), {}, { topic: "duplicate" })).toBe("note");
});
