import { expect, test } from "vitest";
import { reportOf } from "../../api/reports/run-report.ts";
import { Failure } from "../../core/fail.ts";
import { answer, effect, HistorySketch } from "../../dev/testing/history-builder.ts";
import { historyOf } from "../../history/history-builder.ts";
import { invariants } from "../../operations/judge/invariants/list.ts";
import { judge } from "../../operations/judge/judge.ts";
import { parseTarget } from "../../target-file/target-file.ts";
import { briefReport } from "../reporters/terminal/terminal-brief.ts";

test("a pass names the untested routes, and keeps its verdict and its ticks", () => {
  const events = new HistorySketch()
    .attempt({}, 0, 20, answer(201, { id: 1 }))
    .books([effect("op")])
    .events();
  const untested = ["POST /webhooks/mollie", "POST /refunds"];
  const named = events.map((event) => (event.type === "run" ? { ...event, run: { ...event.run, untested } } : event));
  const plain = reportOf(judge(historyOf(events), invariants));
  const report = reportOf(judge(historyOf(named), invariants));
  expect(briefReport(report, { color: false, callerHeaders: {} })).toContain(
    "\n  the target file leaves POST /webhooks/mollie, POST /refunds untested\n",
  );
  expect(briefReport(plain, { color: false, callerHeaders: {} })).not.toContain("untested");
  expect([report.verdict, report.summary]).toEqual(["pass", plain.summary]);
});

test("a route that any part of the file tests is not named, and a similar one is", () => {
  const open = ["POST /refunds", "PATCH /orders", "POST /carts/bulk"];
  const { file } = parseTarget(
    {
      name: "shop",
      urls: ["http://localhost:3000"],
      operations: {
        order: { request: { path: "/api/orders?draft=1", body: { note: "${operation}" } } },
        refund: { request: { path: "/orders/${operation}/refunds" } },
        cart: { request: { path: "/carts/${operation}" } },
      },
      deliveries: { paid: { webhook: "POST /hooks", id: "/id", body: { id: "${message}" } } },
      untested: ["POST /orders", "POST /orders/{id}/refunds", "POST /carts/{id}", "POST /hooks", ...open],
    },
    ".",
    (mistakes) => new Failure("usage", JSON.stringify(mistakes)),
  );
  expect(file.untested).toEqual(open);
});
