import { expect, test } from "vitest";
import { row } from "../../../../dev/testing/trial-sketch.ts";
import { tableOf } from "../../../../model/run/table-state.ts";
import type { Explorer, Transition } from "./explorer.ts";
import { newWorkOf } from "./new-work.ts";

const run = {
  facts: { evidence: { repeatLogs: { deliveries: true } } },
  record: () => ({ rules: { count: [], ignore: [] } }),
};
const explorer = { sender: { route: { run } } } as unknown as Explorer;
const step = { action: { request: { changes: [row("seats"), row("events"), row("deliveries")] } } };

test.each([
  ["refused", "runs", "seats", 1],
  ["ignored", "runs", "seats", 1],
  ["ignored", "runs", "outbox", 1],
  ["ignored", "runs", "denials", 0],
  ["ignored", "runs", "events", 1],
  ["ignored", "runs", "deliveries", 0],
  ["ignored", "refused", "seats", 0],
  ["refused", "ignored", "/mails to ann@example.com", 1],
  ["refused", "ignored", "/metrics", 0],
] as const)("from %s to %s, a write of %s is new work %i times", (was, outcome, place, count) => {
  const isCall = place.startsWith("/");
  const changes = [{ ...row(place), ...(isCall && { kind: "call" }) }];
  const table = { ...tableOf([{ text: place }], []), ...(isCall && { dependency: "mail" }) };
  const sent = { changes, before: { states: [] }, settled: { states: [{ tables: new Map([[place, table]]) }] } };
  expect(newWorkOf(explorer, { outcome, changes, sent, step } as unknown as Transition, was)).toHaveLength(count);
});
