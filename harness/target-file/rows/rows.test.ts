import { mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { renderBody } from "../../model/target/payload.ts";
import { withRow } from "../../model/target/rows.ts";
import { redacted, secretsOf } from "../../model/target/secrets.ts";
import { parseTarget } from "../target-file.ts";

const directory = mkdtempSync(join(tmpdir(), "idemproof-rows-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const BODY = { name: "${row.name}", amount: "${row.amount}" };

function targetWith(content: string | Buffer, request: object = { body: BODY }, others: object = {}) {
  writeFileSync(join(directory, "rows.txt"), content);
  const operations = { order: { request: { method: "POST", path: "/orders", ...request } } };
  const file = { name: "shop", urls: ["http://localhost:1"], data: "rows.txt", operations, ...others };
  return parseTarget(file, directory, (mistakes) => {
    throw new Error(mistakes.map(({ message }) => message).join("\n"));
  });
}

/** Returns the operation once for each data row, with that row's values filled in. */
function operationsOf(...given: Parameters<typeof targetWith>) {
  const { file, rows } = targetWith(...given);
  if (rows === undefined) return expect.fail("the service has no rows");
  return Array.from({ length: rows.count }, (_, row) => withRow(file, rows, row).operations["order"] ?? expect.fail());
}

function bodiesOf(...given: Parameters<typeof targetWith>): readonly unknown[] {
  return operationsOf(...given).map((one) => JSON.parse(renderBody(one, { kind: "original" }, "marker")));
}

describe("a data file", () => {
  const commas = 'name,amount\n"Zoë, €",19.90\nBob,1250\n';
  const semicolons = "name;amount\r\nZoë, €;19,90\r\nBob;1.250\r\n";
  test.each([
    ["commas", commas],
    ["semicolons and decimal commas", semicolons],
    ["a byte order mark and sep=", `\uFEFFsep=;\r\n${semicolons}`],
    ["UTF-16 with tabs", Buffer.from(`\uFEFF${semicolons.replaceAll(";", "\t")}`, "utf16le")],
    ["UTF-16 in the other byte order", Buffer.from(`\uFEFF${commas}`, "utf16le").swap16()],
    ["Windows-1252", Buffer.from(semicolons.replace("€", "\x80"), "latin1")],
    ["only carriage returns", commas.replaceAll("\n", "\r")],
    ["a title, and empty rows and columns", "Orders;;;\n;;;\n;Name;;Amount\n;Zoë, €;;19,90\n\n;;;\n;Bob;;1250;\n"],
    ["spaces, currencies, and a total", ' name , amount \n "Zoë, €" , $19.90\nBob , "$1,250.00"\nTotal,1269.90\n,\n'],
    ["a sum without a label", `${semicolons};1.269,90\r\n`],
    ["a total in a column that is not used", "name;amount;tax\nZoë, €;19,90;1\nBob;1250;2\nTotal;;3"],
    ["JSON Lines", '{"name":"Zoë, €","amount":19.9}\r\n\r\n{"amount":1250,"name":"Bob","more":1}'],
    ["a JSON array", '[{"name":"Zoë, €","amount":19.9},\n{"name":"Bob","amount":1250}]'],
  ])("with %s gives the same rows", (_, content) => {
    expect(bodiesOf(content)).toEqual([
      { name: "Zoë, €", amount: 19.9 },
      { name: "Bob", amount: 1250 },
    ]);
  });

  test.each([
    ["-5\n(7.50)\n1.5E+03", [-5, -7.5, 1500]],
    ["19,99\n1 234,5", [19.99, 1234.5]],
    ["R$ 19,99\n19,99 kr\n-CHF 5\n7,50 EUR\n1 200 zł", [19.99, 19.99, -5, 7.5, 1200]],
    ["SKU 100\nUSD100", ["SKU 100", "USD100"]],
    ["612 345 678\n699 000 111", ["612 345 678", "699 000 111"]],
    ["612 345 678\n1 200\n5", [612_345_678, 1200, 5]],
    ["TRUE\nfalsch", [true, false]],
    ["10115\n01067", ["10115", "01067"]],
    ["4111111111111111\n5", ["4111111111111111", "5"]],
    ["+4930123\n2030-01-31", ["+4930123", "2030-01-31"]],
  ])("gives the column %j one type", (cells, values) => {
    expect(bodiesOf(`a\n${cells}`, { body: { a: "${row.a}" } })).toEqual(values.map((a) => ({ a })));
  });

  test.each([
    ["name;amount\nAnn;5\nBob;1.250", "line 3: found 1.250 in amount, which is ambiguous"],
    ['name,amount\nAnn,"1,250"', "line 2: found 1,250 in amount, which is ambiguous"],
    ["name;amount\nAnn;5,5\nBob;7.25", 'line 3: found "7.25" in amount, expected a number with the decimal mark ","'],
    ['name,amount\n"A\nnn",5\n\nBob,n/a', 'line 5: found "n/a" in amount'],
    ["name,amount\nAnn,5\nBob,", "line 3: found an empty cell in amount"],
    ["name,amount\nAnn,5\nBob,19,99", "line 3: found 3 cells, expected 2"],
    ['name,amount\nAnn,5\n"Bob,5\nEve,6', "line 3: found a quote that does not end its cell"],
    ["name,amount\n4.11111E+15,5", "line 2: found a number that the spreadsheet has shortened"],
    ["name,price\nAnn,5", "line 1: found no column amount"],
    ["name,amount,Amount\nAnn,5,6", "line 1: found two columns amount"],
    ["name,amount\n", "found no row"],
    ["PK\x03\x04", "found a workbook"],
    ['{"name":"Ann","amount":5}\n{"name":"Bob"}', "line 2: found no amount"],
    ['{"name":"Ann","amount":5}\n{"name":', "line 2: found text that is not JSON"],
    ['{"name":"Ann","amount":12345678901234567890}', "line 1: found a number that would lose digits"],
  ])("%j is refused with its cause", (content, message) => {
    expect(() => targetWith(content)).toThrow(message);
  });

  test("keeps a last row that does not add up, whatever its name is", () => {
    expect(bodiesOf("name,amount\nAnn,5\nBob,6\nTotal,7").at(-1)).toEqual({ name: "Total", amount: 7 });
    expect(bodiesOf("name,amount\nAnn,5\nBob,6\n,7").at(-1)).toEqual({ name: "", amount: 7 });
    expect(bodiesOf("name,amount\nAnn,5\nBob,6\nEve,11")).toHaveLength(3);
  });

  test("takes the decimal mark and the text columns from the target file", () => {
    const data = { file: "rows.txt", text: ["name"], decimal: "," };
    expect(bodiesOf("name;amount\n12;1.250", undefined, { data })).toEqual([{ name: "12", amount: 1250 }]);
  });

  test("is refused beyond its limit", () => {
    writeFileSync(join(directory, "large.csv"), "");
    truncateSync(join(directory, "large.csv"), 2 ** 24 + 1);
    expect(() => targetWith("", undefined, { data: "large.csv" })).toThrow("found 16777217 bytes, expected at most");
  });
});

describe("a row", () => {
  const awkward = 'Full Name\n"a/b?&<""é\n${operation}"\n';
  const name = "${row.full_name}";

  test("is escaped for each place, and never read as a name", () => {
    const request = { path: `/to/${name}`, headers: { "x-name": name }, body: { name, text: `to ${name}` } };
    const text = 'a/b?&<"é\n${operation}';
    expect(bodiesOf(awkward, request)).toEqual([{ name: text, text: `to ${text}` }]);
    expect(targetWith(awkward, request).file.operations["order"]?.request).toMatchObject({
      path: "/to/a%2Fb%3F%26%3C%22%C3%A9%0A%24%7Boperation%7D",
      headers: { "x-name": 'a/b?&<"%C3%A9%0A$${operation}' },
    });
  });

  test.each([
    [`<a>${name}</a>`, "<a>a/b?&amp;&lt;&quot;é\n${operation}</a>"],
    [`{"a":"${name}"}`, '{"a":"a/b?&<\\"é\\n${operation}"}'],
    [`a=${name}`, "a=a%2Fb%3F%26%3C%22%C3%A9%0A%24%7Boperation%7D"],
  ])("is escaped in the body %s", (body, sent) => {
    const bodies = operationsOf(awkward, { body }).map((one) => renderBody(one, { kind: "original" }, "marker"));
    expect(bodies).toEqual([sent]);
  });

  test("keeps its decimals in a form", () => {
    expect(bodiesOf("name;amount\nAnn;19,90", { form: BODY })).toEqual([{ name: "Ann", amount: "19.90" }]);
  });

  test("keeps its password out of a run", () => {
    const { file } = targetWith("pin\nhunter-two", { body: { password: "${row.pin}" } });
    expect(redacted("got hunter-two", secretsOf(file))).toBe("got [redacted]");
  });

  test("names its caller, who must exist", () => {
    const callers = { alice: {}, bob: {} };
    expect(targetWith("Caller\nBob\nalice", {}, { callers }).rows?.callers).toEqual(["bob", "alice"]);
    expect(() => targetWith("caller\nbob\neve", {}, { callers })).toThrow("line 3: found another name in caller");
  });

  test("cannot fill the headers of several callers, who would be the same in a run", () => {
    const callers = { alice: { headers: { authorization: "${row.name}" } }, bob: {} };
    expect(() => targetWith("name\nAnn", {}, { callers })).toThrow("found ${row.name} in one of several callers");
  });
});
