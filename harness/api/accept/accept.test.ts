import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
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
