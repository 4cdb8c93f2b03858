import { createHash } from "node:crypto";
import { h } from "preact";
import { renderToString } from "preact-render-to-string";
import { expect, test } from "vitest";
import { reportOf } from "../../../api/reports/run-report.ts";
import { answer, effect, HistorySketch } from "../../../dev/testing/history-builder.ts";
import { historyOf } from "../../../history/history-builder.ts";
import { invariants } from "../../../operations/judge/invariants/list.ts";
import { judge } from "../../../operations/judge/judge.ts";
import { excerptsOf } from "../../../operations/report/failures/make-excerpt.ts";
import { documentOf } from "./document.tsx";
import { Repair } from "./failures/repair.tsx";
import { RunFooter } from "./footer.tsx";
import { htmlReport } from "./report-page.tsx";

function pageOf(sketch: HistorySketch): string {
  const judgement = judge(historyOf(sketch.events()), invariants);
  const report = reportOf(judgement);
  return htmlReport(report, excerptsOf(judgement, report));
}

const twice = (body = "{}"): HistorySketch =>
  new HistorySketch()
    .attempt({ body }, 0, 20, answer(201, { id: "1" }))
    .attempt({ body }, 1, 21, answer(201, { id: "2" }))
    .books([effect("op", { id: "1" }), effect("op", { id: "2" })]);

test("a page names the harm, the requests that raced, the repair, and the command that repeats it", () => {
  const page = pageOf(twice());
  expect(page).toContain("One order was created twice</h1>");
  expect(page).toMatch(/>A1<.*>A2<.*>A1<.*marked.*>A2<.*it names order 2, and step 3 names order 1/s);
  expect(page).toContain("Repair: let only one of several concurrent duplicates do the work");
  expect(page).toContain("idemproof run --seed 1 --only tested");
  expect(page).toContain('id="at-most-one-effect.1"');
});

test("the page of `explore` does not offer `run` as its repeat", () => {
  const report = reportOf(judge(historyOf(twice().events()), invariants));
  const footerOf = (one: typeof report): string => renderToString(h(RunFooter, { report: one }));
  expect(footerOf(report)).toContain("idemproof run --seed 1");
  expect(footerOf({ ...report, explores: true })).not.toContain("idemproof run");
});

test("a repair without facts has no empty line for its evidence", () => {
  const [violation] = reportOf(judge(historyOf(twice().events()), invariants)).invariants.flatMap(
    (one) => one.violations,
  );
  const pageWith = (facts: string[]): string => {
    const advice = { id: "a", title: "b", text: "c", code: "", facts };
    return violation ? renderToString(h(Repair, { violation: { ...violation, advice }, Heading: "h2" })) : "";
  };
  expect(pageWith(["Both read first."])).toContain("Evidence:");
  expect(pageWith([])).not.toContain("Evidence:");
});

test("a refused key is shown beside the key that it was confused with, and its response is marked", () => {
  const page = pageOf(
    new HistorySketch()
      .attempt({ key: "order-abc", operation: "one" }, 0, 20, answer(201, { reference: "one" }))
      .attempt({ key: "order-ABC", operation: "two" }, 30, 50, answer(422, { code: "key-reused" }))
      .books([effect("one", { id: "1" })]),
  );
  expect(page).toMatch(/key &quot;order-abc.*key &quot;order-ABC.*response-row marked.*← 422/s);
});

test("effects that no response names are drawn at no request", () => {
  const page = pageOf(
    new HistorySketch()
      .attempt({}, 0, 20, answer(201))
      .attempt({}, 1, 21, answer(201))
      .books([effect("op", { id: "1" }), effect("op", { id: "2" })]),
  );
  expect(page).toContain("<strong>2 orders</strong>");
  expect(page).not.toMatch(/-row marked|names order/);
});

test("the calls of the processor are drawn in their order", () => {
  const page = pageOf(
    new HistorySketch()
      .attempt({ endpoint: "charge" }, 0, 20, answer(402))
      .attempt({ endpoint: "charge" }, 30, 50, answer(201, { id: "1" }))
      .account([
        { result: "declined", key: "one" },
        { result: "charged", key: "two" },
      ])
      .books([effect("op", { id: "1" })]),
  );
  expect(page).toMatch(/call to processor.*→ declined<.*call-row marked.*→ takes effect/s);
  expect(page).toContain("A declined order was tried again</h1>");
});

test("what was found is shown in words beside the headline, without the response's JSON", () => {
  const page = pageOf(
    new HistorySketch()
      .attempt({}, 0, 20, answer(500, { title: "oops" }))
      .attempt({}, 1, 21, answer(500))
      .books([]),
  );
  expect(page).toMatch(/Found<.*?<strong>2 server errors<\/strong>/s);
});

test("names in backticks become code, and a body keeps its backticks", () => {
  const page = documentOf("`title`", h("main", null, h("p", null, "set `a<b`"), h("pre", null, "`raw`")));
  expect(page).toContain("<p>set <code>a&lt;b</code></p><pre>`raw`</pre>");
});

test("a page allows no script and no style but its own", () => {
  const page = pageOf(twice());
  for (const name of ["style", "script"]) {
    const text = new RegExp(`<${name}>(.*?)</${name}>`, "s").exec(page)?.[1] ?? "";
    const hash = createHash("sha256").update(text).digest("base64");
    expect(page).toContain(`${name}-src 'sha256-${hash}'`);
  }
  expect(page).toContain("default-src 'none'");
  expect(page).not.toMatch(/<[^>]+ (style|on\w+)=/);
});

const HOSTILE = "</script><img src=x onerror=alert(1)><!--<script>\u202egnp\u0000";

test("text from a target stays text, and characters that hide or reverse text are named", () => {
  const page = pageOf(
    new HistorySketch()
      .attempt({ body: HOSTILE, key: HOSTILE }, 0, 20, answer(201, { id: HOSTILE }, { "x-any": HOSTILE }))
      .attempt({ body: HOSTILE, key: HOSTILE }, 1, 21, answer(201, { id: "2" }))
      .books([effect("op", { id: HOSTILE }), effect("op", { id: "2" })]),
  );
  expect(page).toContain("‹U+202E›gnp‹U+0000›");
  for (const text of ["<img", "<!--", "\u202e", "\u0000"]) expect(page).not.toContain(text);
  expect(page.match(/<script/g)).toHaveLength(1);
});

test("a line of 10 MB is cut, and the page says how much is missing and where it is", () => {
  const page = pageOf(twice("x".repeat(10_000_000)));
  expect(Buffer.byteLength(page)).toBeLessThan(300_000);
  expect(page).toContain("9996000 more characters, see report.json or history.ndjson");
});

test("backticks in a response stay in the trace", () => {
  const page = pageOf(
    new HistorySketch()
      .attempt({}, 0, 20, answer(201, { id: "1", note: "a `b` c" }))
      .attempt({}, 1, 21, answer(201, { id: "2", note: "a `d` c" }))
      .books([effect("op", { id: "1" }), effect("op", { id: "2" })]),
  );
  expect(/<ol class="trace">.*?<\/figure>/s.exec(page)?.[0].replace(/<[^>]*>/g, "")).toContain("a `b` c");
});
