import pc from "picocolors";
import { expect, test } from "vitest";
import { reportOnRecord } from "../../dev/testing/reports-on-record.ts";
import type { ProofRow } from "../proof.ts";
import type { Report } from "../report.ts";
import { htmlReport } from "./html/report-page.tsx";
import { junitReport } from "./junit.ts";
import { markdownReport } from "./markdown/markdown.ts";
import { proofBlocks } from "./proof-table.ts";
import { briefProofLines, proofLines } from "./terminal/proof-terminal.ts";
import { terminalReport } from "./terminal/terminal.ts";
import { briefReport } from "./terminal/terminal-brief.ts";

const OPTIONS = { color: false, callerHeaders: {} };
const rowOf = (name: string, rest: Partial<ProofRow> = {}): ProofRow => ({
  operation: "pay",
  name,
  second: "fails",
  missing: "fails",
  ...rest,
});
const formatsOf = (report: Report): string[] => [
  briefReport(report, OPTIONS),
  terminalReport(report, OPTIONS),
  markdownReport(report),
  junitReport(report),
  htmlReport(report, []),
];
const briefOf = (rows: readonly ProofRow[]): readonly string[] =>
  briefProofLines(proofBlocks(rows), pc.createColors(false));

test("a pass shows what a second and a missing write would do", () => {
  const proof = [
    rowOf("payments", { amount: "1 row" }),
    rowOf("wallets.balance"),
    rowOf("audit_log", { amount: "1 row", second: "excused", missing: "excused", excuse: "ignored by the file" }),
  ];
  const table = `
writes of pay         a second one   a missing one
payments, 1 row       would fail     would fail
wallets.balance       would fail     would fail
audit_log, 1 row      ignored by the file
`;
  expect(terminalReport({ ...reportOnRecord("pass"), proof }, OPTIONS)).toContain(table);
});

test.each(["pass", "inconclusive"] as const)("every format of a run that ends as %s shows the proof", (verdict) => {
  const proof = [rowOf("mails", { second: "asks", missing: "passes" }), rowOf("stock", { missing: "untried" })];
  const [brief, ...whole] = formatsOf({ ...reportOnRecord(verdict), proof });
  expect(brief).toContain("a wrong write to mails, stock may go unnoticed");
  for (const text of whole)
    expect(text).toMatch(/writes of pay.*mails.*would ask.*\? would pass.*stock.*would fail.*\? not tried/s);
});

test("a long proof is folded, but never a row with a question mark", () => {
  const rows = ["pay", "refund", "ship", "cancel", "renew", "close"].flatMap((operation) =>
    Array.from({ length: 40 }, (_, index) => rowOf(`table_${index}`, { operation })),
  );
  const lines = briefOf([...rows, rowOf("rare", { operation: "close", missing: "passes" })]);
  expect(lines.length).toBeLessThan(20);
  expect(lines).toContain("38 more places        would fail     would fail");
  expect(lines).toContain("rare                  would fail     ? would pass");
  expect(lines.at(-1)).toBe("80 places             would fail     would fail  (--verbose names all)");
  const [, ...whole] = formatsOf({ ...reportOnRecord("pass"), proof: rows });
  for (const text of whole) expect(text.match(/table_39/g)).toHaveLength(6);
});

test("a group has a heading of its own", () => {
  const [heading] = proofLines(proofBlocks([rowOf("orders", { operation: "checkout" })], [{ name: "checkout" }]));
  expect(heading).toMatch(/^writes of the group checkout /);
});

test("a name cannot start a line, end a cell, or open an element", () => {
  const name = "a|b\n::error::<img src=x>]]>";
  const proof = [rowOf(name, { operation: name, missing: "excused", excuse: name })];
  const [brief, verbose, markdown, junit, html] = formatsOf({ ...reportOnRecord("pass"), proof });
  for (const text of [brief, verbose, markdown, junit]) expect(text).not.toMatch(/^::error/m);
  for (const text of [markdown, html]) expect(text).not.toContain("<img");
  expect(markdown).not.toContain("a|b");
  expect(junit).not.toContain("x>]]>");
});

test("the folded places of an action without a key keep their excuses", () => {
  const excused = ["a log", "a log", "ignored by the file"].map((excuse, index) =>
    rowOf(`log_${index}`, { second: "excused", missing: "excused", excuse }),
  );
  const rows = [...Array.from({ length: 6 }, (_, index) => rowOf(`table_${index}`)), ...excused];
  const lines = briefProofLines(proofBlocks(rows, [{ name: "pay", kind: "once" }]), pc.createColors(false));
  expect(lines.join("\n")).toMatch(/2 more places +a log\nlog_2 +ignored by the file/);
});
