import { expect, test } from "vitest";
import { reportOf } from "../../api/reports/run-report.ts";
import { judgementOfRoutes, type RouteSketch, type StatementSketch } from "../../dev/testing/route-sketch.ts";
import { set } from "../../dev/testing/trial-sketch.ts";
import { reportSchema } from "../../report/report.ts";
import { toldCauses } from "../../report/reporters/failures/told-causes.ts";
import { htmlReport } from "../../report/reporters/html/report-page.tsx";
import { junitReport } from "../../report/reporters/junit.ts";
import { markdownReport } from "../../report/reporters/markdown/markdown.ts";
import { briefReport } from "../../report/reporters/terminal/terminal-brief.ts";
import { type CauseOptions, causeLines } from "../../report/reporters/terminal/terminal-cause.ts";
import { colorsOf } from "../../report/reporters/terminal/terminal-style.ts";

const at = (line: number) => ({ source: [{ file: "src/wallets.js", line }] });
const of = (request: 0 | 1, ...steps: [string, number][]) =>
  steps.map(([text, line]): StatementSketch => [request, text, at(line)]);
const READS: [string, number][] = [
  ["select * from sessions where id = ?", 2],
  ["select * from wallets where id = ?", 10],
];
const WRITES: [string, number][] = [
  ["update wallets set balance = ?, updated_at = ?, updated_by = ?, last_payment_id = ? where id = ? and active", 11],
  ["insert into page_views values (?)", 12],
];
const end = (balance: string, sold: string) => [set("balance", "0", balance), set("quantity", "0", sold, "stock")];
const LOST_UPDATE: RouteSketch = {
  route: "POST /topups",
  trial: { kind: "interleaving" },
  onceBy: {},
  repeat: { effect: "runs-again", status: 201 },
  changes: { once: end("30", "2"), twice: end("60", "4"), actual: end("30", "2") },
  statements: [...of(0, ...READS), ...of(1, ...READS, ...WRITES), ...of(0, ...WRITES)],
};

function reportWith(lines: readonly string[]) {
  const code = [{ file: "src/wallets.js", line: 10, first: 9, lines }];
  return reportOf(judgementOfRoutes([LOST_UPDATE], [], false, [{ type: "code", at: 0, code }]));
}

function blockOf(options: Partial<CauseOptions>): readonly string[] {
  const [cause] = toldCauses(reportWith(["  try {", "    const wallet = await find(id);", ""]));
  return cause ? causeLines({ ...cause, number: 1 }, { callerHeaders: {}, ...options }, colorsOf(false)) : [];
}

test("a failure has its harms, its code, the steps that touch the wrong data, its repair, and one command", () => {
  expect(blockOf({ again: "idemproof again" }).join("\n")).toMatchInlineSnapshot(`
    "✗ POST /topups: two requests got a success, but one change of wallets.balance is lost in a race with its duplicate (30, not 60)  [1]
        actual    wallets.balance is 30
        expected  60, as when the requests run in turn
        also      stock.quantity is 2, not 4
        trigger   two requests
        code      src/wallets.js:10
           9 | try {
        > 10 |   const wallet = await find(id);

         1  A1 → POST /orders  (to replica 0)
         2  A2 → POST /orders  (to replica 1)
         4  A1     select * from wallets where id = ?  → 1 row  wallets.js:10
                     ^ this reads without a lock, before the write of step 7 is committed
         6  A2     select * from wallets where id = ?  → 1 row  wallets.js:10
         7  A2     update wallets set balance = ?, … where id = ? and active  → 1 row  wallets.js:11
      ✗  9  A1     update wallets set balance = ?, … where id = ? and active  → 1 row  wallets.js:11
                     ^ after this write, wallets.balance is wrong
        11  A1 ← 201 {}
        12  A2 ← 201 {}

        repair    Do not write back a value that may be stale. Read the row with \`for update\`, in the
                  transaction that writes. If the request only adds to the value,
                  \`set balance = balance + …\` works too.
        check     idemproof again
    "
  `);
});

test.each([80, 120])("only the headline is wider than a terminal with %i columns", (width) => {
  const [, ...lines] = blockOf({ width });
  expect(lines.filter(({ length }) => length > width)).toEqual([]);
  expect(lines.join("\n")).toMatch(/✗ +\d+ +A1 +update wallets set/);
});

test("the page folds the steps that do not touch the wrong data, and keeps them", () => {
  const page = htmlReport(reportWith([]), []);
  expect(page).toContain("page_views");
  expect(page.replace(/<details>.*?<\/details>/gs, "")).not.toMatch(/insert into page_views|from sessions/);
});

test("markup and control characters in the code stay harmless in each format", () => {
  const report = reportWith(["\u001b[2J\u202e ``` ]]>", "::error::</pre><script>alert(1)</script> ##[error]", "\0\r"]);
  expect(reportSchema.parse(report).code).toHaveLength(1);
  const [terminal, markdown] = [briefReport(report, { color: false, callerHeaders: {} }), markdownReport(report)];
  const [page, junit] = [htmlReport(report, []), junitReport(report)];
  for (const text of [terminal, markdown, page]) expect(text).toContain("alert(1)");
  for (const text of [terminal, markdown, page, junit]) expect(text).not.toMatch(/(?![\n\t])\p{Cc}|\u202e/u);
  for (const text of [page, junit]) expect(text).not.toContain("<script>alert");
  expect(terminal).not.toMatch(/^\s*::error|##\[error/m);
  expect(markdown).toMatch(/^ *````text\n.*\n.*alert\(1\).*\n.*\n *````$/m);
});
