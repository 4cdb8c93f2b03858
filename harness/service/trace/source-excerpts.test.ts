import { symlink } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { excerptAt } from "./source-excerpts.ts";

const LATER = Number.POSITIVE_INFINITY;

async function linesOf(text: string, secrets: readonly string[] = []) {
  const root = await temporaryFiles({ "app.js": text });
  return excerptAt({ file: "app.js", line: 1 }, { root, secrets, shown: "", startedAt: LATER })?.lines;
}

test("an excerpt has the line and its neighbours", async () => {
  const root = await temporaryFiles({ "app.js": "one\r\ntwo\r\n\tthree\r\nfour\r\nfive" });
  const at = (line: number) => excerptAt({ file: "app.js", line }, { root, secrets: [], shown: "", startedAt: LATER });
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

async function shownOf(file: string, text: string, shown = "") {
  const root = await temporaryFiles({ [file]: text });
  const line = text.split("\n").findIndex((one) => one.includes("save(")) + 1;
  return excerptAt({ file, line }, { root, secrets: [], shown, startedAt: LATER })?.lines.join("\n");
}

test.each([
  ["a.js", 'const bank = ["shop", "madeupword"];\nsave(order, "madeup-too");\nconst users = { "madeup-key": 1 };'],
  ["a.js", "// was madeup\nsave(order); /* madeup\n madeup */"],
  ["a.js", "const pem = `one\ntwo\nmadeup`;\nsave(order, `madeup${id + 'madeup'}madeup\nmadeup\nthree`);"],
  ["a.ts", "const quote = /[`'/]/;\nconst a = b / 2, c = `\nmadeup`;\nsave(order, /madeup/);"],
  ["a.js", "save(order, \"update a set b = crypt('madeup', $1) -- madeup\", 'select f(\\'madeup\\')');"],
  ["a.js", 'save(order, "https://me:madeup@bank.test/madeup?a=madeup", "/hook/madeup-7?madeup");'],
  ["a.js", "save(order, 77712345, 0x777abc12, [77, 7, 1, 2, 3, 4, 5, 6]);"],
  [
    "a.py",
    'def pay():\n  """Update the order, and set\n  madeup."""\n  save(order, b\'madeup\', f"madeup{d["id"]}madeup")  # madeup',
  ],
  ["a.go", 'var a = `\\`\nvar b = `one\nmadeup`\nsave(order, \'"\', "madeup")'],
  ["A.java", 'var a = """\n  one\n  madeup""";\nsave(order, "mad\\"madeup");'],
  ["A.kt", 'save(order, "${pick("madeup")}madeup")'],
  ["A.cs", 'var a = @"one ""\nmadeup";\nsave(order, @"", "madeup");'],
  ["a.rs", 'fn a<\'b>() { r#"one "\nmadeup"#;\nsave(order, "madeup") }'],
  ["a.rb", "a = %w[madeup one]\nsave(order, <<~TEXT)\n  madeup\nTEXT"],
  ["a.php", "# madeup\nsave(order, 'one\nmadeup');"],
  ["a.sql", "-- madeup\nselect save(order, 'madeup');"],
])("%s shows no literal or comment of %j", async (file, text) => {
  const shown = await shownOf(file, text);
  expect(shown).toContain("save(order");
  expect(shown).not.toMatch(/madeup|77/);
});

test.each([
  ["a.js", "save(`insert into orders (id, status)\n  values (${id}, 'pending') on conflict do nothing`);"],
  ["a.js", 'app.post("/orders/:id/pay", () =>\n  save(fetch(`${bank}/v1/charges`, { method: "POST" }), 100_000));'],
  ["a.py", 'key = request.headers.get("X-Request-Id")\nsave(f"UPDATE {table} SET paid = %s", os.environ["BANK_URL"])'],
  ["A.java", 'save("insert into orders (id, " +\n  "amount) values (?, ?)");'],
  ["a.go", 'save(db.Table("wallet_entries").Where("id = ?", id))'],
])("%s keeps the statement %j", async (file, text) => {
  expect(await shownOf(file, text, '{"table":"wallet_entries"}')).toBe(text);
});

test("a file of settings gives no excerpt, because its values have no quotes", async () => {
  expect(await shownOf("application.yml", "bank: madeup\nquery: save(order)")).toBeUndefined();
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
  const read = (file: string, startedAt = LATER) =>
    excerptAt({ file, line: 1 }, { root, secrets: [], shown: "", startedAt });
  expect(read("app.js")?.lines).toEqual(["own"]);
  for (const file of ["../project-2/other.js", other, "link.js", "missing.js", "."]) expect(read(file)).toBeUndefined();
  expect(read("app.js", 0)).toBeUndefined();
});
