import { expect, test } from "vitest";
import { reportOf } from "../../../api/reports/run-report.ts";
import { answer, effect, HistorySketch } from "../../../dev/testing/history-builder.ts";
import { historyOf } from "../../../history/history-builder.ts";
import { invariants } from "../../../operations/judge/invariants/list.ts";
import { judge } from "../../../operations/judge/judge.ts";
import { excerptsOf } from "../../../operations/report/failures/make-excerpt.ts";
import { htmlReport } from "./report-page.tsx";

/** The headline and the sentences below it. */
function head(sketch: HistorySketch): { readonly headline: string; readonly lead: string } {
  const judgement = judge(historyOf(sketch.events()), invariants);
  const report = reportOf(judgement);
  const page = htmlReport(report, excerptsOf(judgement, report));
  const [, headline = "", lead = ""] = /<h1[^>]*>(?:POST \S+: )?(.*?)<\/h1><p>(.*?)<\/p>/s.exec(page) ?? [];
  return { headline, lead: lead.replace(/<[^>]+>/g, "") };
}

test("a message that was processed twice, or lost, is named in words and not by its marker", () => {
  const delivered = (): HistorySketch => new HistorySketch().receiver().attempt({}, 0, 20, answer(201));
  const twice = delivered().attempt({}, 1, 21, answer(201));
  const { headline, lead } = head(twice.books([effect("op", { id: "1" }), effect("op", { id: "2" })]));
  expect(headline).toBe("One message took effect twice");
  expect(lead).toContain("there are 2 effects in the stored data");
  expect(head(delivered().books([])).headline).toBe("A confirmed message lacks its effect");
});

test("a key that two different requests used is not described as one request that was repeated", () => {
  const sketch = new HistorySketch()
    .attempt({ body: '{"amount":1}' }, 0, 20, answer(201, { id: "1" }))
    .attempt({ body: '{"amount":2}', payload: { kind: "changed", field: "/amount" } }, 30, 50, answer(201, { id: "2" }))
    .books([effect("op", { id: "1" }), effect("op", { id: "2" })]);
  const { headline, lead } = head(sketch);
  expect(headline).toBe("One key was accepted for two different orders");
  expect(lead).toContain("but the amount 2 instead of 1");
});

test("a changed field that was overlooked is named with both values", () => {
  const sketch = new HistorySketch()
    .attempt({ body: '{"amount":9007199254740993}' }, 0, 20, answer(201, { id: "1" }))
    .attempt(
      { body: '{"amount":9007199254740992}', payload: { kind: "changed", field: "/amount" } },
      30,
      50,
      answer(201, { id: "1" }, { "idempotency-replayed": "true" }),
    )
    .books([effect("op", { id: "1" })]);
  const { headline, lead } = head(sketch);
  expect(headline).toBe("Another amount was treated as a retry");
  expect(lead).toContain("the amount 9007199254740992 instead of 9007199254740993");
});

test("a header that a retry lacks is in the headline", () => {
  const sketch = new HistorySketch()
    .attempt({}, 0, 20, answer(201, { id: "1" }, { location: "/orders/1" }))
    .attempt({}, 30, 50, answer(201, { id: "1" }))
    .contract({ replay: { body: "verbatim", statuses: [], headers: ["location"], marker: null } })
    .books([effect("op", { id: "1" })]);
  expect(head(sketch).headline).toBe("A retry got no location header");
});
