import { expect, test } from "vitest";
import { acceptCommandOf, answerCommands, numberedFindings } from "./numbered.ts";
import type { Report } from "./report.ts";

const asking = (name: string, ...lines: string[]) => ({
  name,
  harms: ["twice"],
  message: name,
  choices: lines.map((line, at) => ({ when: `if ${at}`, line })),
});
const reportWith = (fields: object) => ({ invariants: [], ...fields }) as unknown as Report;

test.each([
  ["count ignore", "tables.count: [a]", 'tables.ignore: ["b: [c]"]'],
  ["once once-per-key", "journeys.a.routes.POST /b: once", '"journeys.a.routes.POST /b:c": once per key'],
  ["once once-per-user-code", "journeys.a.routes.POST /b: once", "journeys.a.routes.POST /b: once per user, code"],
  ["atMostOnce no-atMostOnce", "dependencies.a.atMostOnce: true", "dependencies: { a: { atMostOnce: false } }"],
  ["comesBackMs=60000 comesBackMs=0", "work: { comesBackMs: 60000 }", "work: { comesBackMs: 0 }"],
  ["safe no-safe", 'dependencies.a.safe: ["POST /b"]', "dependencies.a.safe: []"],
  ["once-per-:id a", "journeys.a.routes.POST /b/:id: once per :id", "journeys.a.routes.POST /b: once per items[0]"],
  ["userHeaders no-userHeaders", "journeys.a.userHeaders.x-shop: true", "journeys.a.userHeaders.x-shop: false"],
  [
    "deliveryFields no-deliveryFields",
    'journeys.a.deliveryFields.POST /b: ["c"]',
    "journeys.a.deliveryFields.POST /b: []",
  ],
  ["key ignoresKeys", "dependencies.a.key: { header: Idempotency-Key }", "dependencies.a.ignoresKeys: true"],
  ["respond", "dependencies.a.respond.GET /b: { body: [] }"],
  ["never leaseMs=30s", "contract.leaseMs: never", "contract.leaseMs: 30s"],
])("a question takes the answers %s", (words, ...lines) => {
  const [finding] = numberedFindings(reportWith({ weakEvidence: [asking("a", ...lines)] }));
  expect(finding?.answers.map(({ word }) => word).join(" ")).toBe(words);
});

test("a question about several tables has one number, and a line for each table", () => {
  const joins = [asking("a", "tables.ignore: [a]"), asking("b", "tables.ignore: [b]")];
  const warning = { message: "not a question", choices: [] };
  const all = numberedFindings(reportWith({ weakEvidence: [warning, { ...joins[0], joins }] }));
  expect(all).toMatchObject([
    { number: 1, answers: [{ word: "ignore" }], allAnswers: [{ subject: "a" }, { subject: "b" }] },
  ]);
  const recipe = { source: { kind: "file" }, command: "idemproof again reports/latest/report.json" };
  const commands = all.flatMap((one) => answerCommands(reportWith({ recipe }), one).map(({ line }) => line));
  expect(commands).toEqual(["idemproof accept 1 ignore", "idemproof accept 1 ignore --only a"]);
});

test.each([
  ["reports/latest/report.json", "npx idemproof accept 2 once"],
  ["'my reports/report.json'", "npx idemproof accept 2 once --report 'my reports/report.json'"],
])("the command finds the report %s", (path, command) => {
  const recipe = { source: { kind: "file" }, command: `npx idemproof again ${path}` };
  expect(acceptCommandOf(reportWith({ recipe }), 2, "once")).toBe(command);
});
