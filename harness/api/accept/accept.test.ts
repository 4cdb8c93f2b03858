import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { messageOf } from "../../core/fail.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import type { Report } from "../../report/report.ts";
import { accept, type Decision } from "./accept.ts";

test("an answer is written although another setting has an equal line", async () => {
  const listOf = (name: string, call: string) => `  ${name}:\n    optional:\n      - ${call}\n`;
  const text = `name: shop\ndependencies:\n${listOf("mail", "POST /send")}${listOf("sms", "POST /check")}`;
  const path = join(await temporaryFiles({ "target.yaml": text }), "target.yaml");
  const report = { target: "shop", recipe: { source: { kind: "file", path } } } as Report;
  const decision = { answer: { line: 'dependencies.sms.optional: ["POST /send"]' } } as Decision;
  expect(await accept(report, "report.json", [decision])).toMatchObject([{ added: ["      - POST /send"] }]);
  expect(await readFile(path, "utf8")).toBe(`${text}      - POST /send\n`);
});

const TARGET = `name: shop
start: { command: node server.js, port: "\${env:UNSET}" }
dependencies: { my-bank: { respond: { "POST /*": { body: {} } } } }
journeys: { my test: { command: node test.js } }
`;

async function answered(lines: readonly string[], reason?: string) {
  const path = join(await temporaryFiles({ "target.yaml": TARGET }), "target.yaml");
  const report = { target: "shop", recipe: { source: { kind: "file", path } } } as Report;
  const decisions = lines.map((line) => ({ answer: { line }, reason }) as Decision);
  const error = await accept(report, "report.json", decisions).then(() => undefined, messageOf);
  return { error, added: (await readFile(path, "utf8")).slice(TARGET.length) };
}

test.each([
  "journeys.my test.secondUse.JOB node-cron in payouts.mjs: once",
  "journeys.my test.afterDecline: stored",
  "dependencies.my-bank.respond.GET /charges: {body: []}",
  "work.comesBackMs: 90000",
])("the target file takes the line %s", async (line) => {
  expect(await answered([line])).toEqual({ error: undefined, added: `${line}\n` });
});

test.each([
  [["work: { comesBackMs: 99999999 }"], "does not fit"],
  [["dependencies.removed.atMostOnce: true"], "does not fit"],
  [["journeys.my test.routes.POST /a: once", "journeys.my test.routes.POST /a: once per key"], "would replace"],
])("the answers %j change no file", async (lines, error) => {
  expect(await answered(lines)).toEqual({ error: expect.stringContaining(error), added: "" });
});

test("a reason stays on its line, and cannot turn the text around", async () => {
  const { added } = await answered(["tables.count: [a]"], 'a\nb: "c" # \u202ed\u0007');
  expect(added).toBe('tables.count: [a] # a b: "c" # d\n');
});
