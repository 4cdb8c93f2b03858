/** Tests inputs that are huge or slightly over a limit, each with 512 MB of heap. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "./command.ts";
import { inSmallHeap, SMALL_HEAP } from "./small-heap.ts";
import { temporaryFiles } from "./temporary-files.ts";

const READERS = [
  ["postgres", "(sql) => tested.postgresStatements(sql).map(({ statement }) => statement)"],
  ["mysql", "tested.mysqlStatements"],
];

test.each(READERS)("%s: a long text is read, and other huge SQL conflicts with everything", async (store, read) => {
  const found = await inSmallHeap(
    `service/stores/${store}/statements`,
    `const read = ${read};
    const insert = (values) => read("insert into documents values " + values)[0];
    const texts = ["x".repeat(12e6), "''".repeat(6e6)].map((text) => insert("('" + text + "')").writes);
    const huge = [insert("('secret" + "x".repeat(34e6) + "')"), insert("('a'),".repeat(1e6) + "(1)")];
    const units = ["/*", "a-", ", a (", "(", "select 1;", '"', "$a", "1+"];
    const odd = units.map((unit) => read("select " + unit.repeat(2e5 / unit.length)).length > 0);
    return { texts, huge, odd: odd.every(Boolean), after: read("select * from orders")[0].reads };`,
  );
  const unknown = { touchesAll: true, text: expect.stringMatching(/^insert into documents[^x]*too long to read/) };
  expect(found).toMatchObject({
    texts: [["documents"], ["documents"]],
    huge: [unknown, unknown],
    odd: true,
    after: ["orders"],
  });
});

test("a change with ten million quotes is read, and so is an array with a long element", async () => {
  const change = `return tested.decodedChange("table a.b: INSERT: c[text]:'" + "''".repeat(1e7) + "'").after[0].text.length`;
  expect(await inSmallHeap("service/stores/postgres/decoded-change", change)).toBe(1e7);
  const array = `return tested.plainValue('{"' + "a ".repeat(6e6) + '"}', { isArray: true, moneyScale: null }).length`;
  expect(await inSmallHeap("service/stores/postgres/plain-values", array)).toBe(12e6 + 4);
});

test("a reply of Redis may be deep and long", async () => {
  const body = String.raw`const bytes = Buffer.from("*1\r\n".repeat(1e5) + "*1000000\r\n" + ":1\r\n".repeat(1e6));
    const [reader, values] = [new tested.RespReader(), []];
    for (let at = 0; at < bytes.length; at += 1000) values.push(...reader.read(bytes.subarray(at, at + 1000)));
    return values.map((value) => value.equals(bytes));`;
  expect(await inSmallHeap("service/stores/redis/resp", body)).toEqual([true]);
});

test.each([
  ["too many rows", "echo operation; yes a | head -n 30000000"],
  ["too many bytes", "yes a"],
])("a command that prints %s is refused", async (_, command) => {
  const body = `return tested.readCommand("${command}", { directory: ".", names: {} }, new AbortController().signal, 90_000)
    .catch(({ message }) => message)`;
  expect(await inSmallHeap("operations/probes/command", body)).toContain(
    "found more than 200000 rows or 67108864 characters",
  );
});

test.each([
  ["30,000 unknown names", Array.from({ length: 30_000 }, (_, at) => `n${at}: 1\n`).join(""), "stopped looking"],
  ["a name of 1 MB", `{ "${"n".repeat(1e6)}": 1 }`, 'found the unknown name "nnn'],
  ["one byte too many", `#${"n".repeat(2 ** 20)}`, "at most"],
  ["one level too many", `name: ${"[".repeat(65)}${"]".repeat(65)}`, "nested more than 64 deep"],
])("a target file with %s is refused in a few lines", async (_, text, words) => {
  const path = join(await temporaryFiles({ "target.yaml": text }), "target.yaml");
  const { code, stderr } = await idemproof(["run", path], { env: SMALL_HEAP });
  expect(stderr).toContain(words);
  expect(stderr.length).toBeLessThan(50_000);
  expect(code).toBe(2);
});
