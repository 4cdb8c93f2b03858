import { symlink } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { excerptAt } from "./source-excerpts.ts";

const LATER = Number.POSITIVE_INFINITY;

async function linesOf(text: string, secrets: readonly string[] = []) {
  const root = await temporaryFiles({ "app.js": text });
  return excerptAt({ file: "app.js", line: 1 }, { root, secrets, startedAt: LATER })?.lines;
}

test("an excerpt has the line and its neighbours", async () => {
  const root = await temporaryFiles({ "app.js": "one\r\ntwo\r\n\tthree\r\nfour\r\nfive" });
  const at = (line: number) => excerptAt({ file: "app.js", line }, { root, secrets: [], startedAt: LATER });
  expect(at(3)).toEqual({ file: "app.js", line: 3, first: 2, lines: ["two", "  three", "four"] });
  expect(at(6)).toBeUndefined();
});

test.each([
  'pay("of-the-run")',
  'const apiKey = "madeup-value";',
  "const password: string = `madeup-value`;",
  'token = os.environ.get("API_TOKEN", "madeup-value")',
  'const secret = process.env.SECRET ?? "madeup-value";',
  "if (headers['x-api-key'] !== 'madeup-value') return;",
  'secret := "madeup value"',
  "pay({ password:\n'madeup-value' })",
  'new Stripe("sk_test_madeup12345")',
  'connect("postgres://app:madeup@db/app")',
  'fetch(url, { headers: { authorization: "Bearer madeup" } })',
  'sign(body, "madeup4f9c1d7e2b8a6053c4d1")',
])("the secret in %j is redacted", async (text) => {
  const shown = (await linesOf(text, ["of-the-run"]))?.join();
  expect(shown).toContain("[redacted]");
  expect(shown).not.toMatch(/madeup|of-the-run/);
});

test.each([
  'await db.query("select * from idempotency_keys where key = $1", [headers["idempotency-key"]]);',
  'rental.status = "confirmed"',
  "await tx.insert(subscription_invoice_line_items_v2).values({ token, amount });",
])("%j stays as it is", async (text) => {
  expect(await linesOf(text)).toEqual([text]);
});

test("a long line is cut after its secrets are gone, and a minified one gives no excerpt", async () => {
  const [line] = (await linesOf(`${"a ".repeat(97)}of-the-run ${"b ".repeat(99)}`, ["of-the-run"])) ?? [];
  expect(line).toMatch(/a \[redac…$/);
  expect(await linesOf("a();".repeat(100_000))).toBeUndefined();
});

test("no file is read that lies outside the project, or that has changed since the start of the run", async () => {
  const folder = await temporaryFiles({ "project/app.js": "own", "project-2/other.js": "foreign" });
  const [root, other] = [join(folder, "project"), join(folder, "project-2/other.js")];
  await symlink(other, join(root, "link.js"));
  const read = (file: string, startedAt = LATER) => excerptAt({ file, line: 1 }, { root, secrets: [], startedAt });
  expect(read("app.js")?.lines).toEqual(["own"]);
  for (const file of ["../project-2/other.js", other, "link.js", "missing.js", "."]) expect(read(file)).toBeUndefined();
  expect(read("app.js", 0)).toBeUndefined();
});
