import { expect, test } from "vitest";
import { spansRun } from "./list-end.ts";
import { PageReader } from "./page-reader.ts";
import { PagedList } from "./paged-list.ts";

async function read(documentAt: (query: URLSearchParams) => unknown) {
  const base = new URL("http://127.0.0.1:1");
  const get = async (path: string) => {
    const text = JSON.stringify(documentAt(new URL(path, base).searchParams));
    return { kind: "responded", status: 200, headers: {}, body: { text, bytes: text.length } } as const;
  };
  const list = new PagedList(new PageReader({ line: "GET /p", base, get }), "/p");
  return [(await list.readWhole()).rows.length, list.end];
}

let clock = 0;
const ticking = (from: number, name = "OrderId") =>
  Array.from({ length: 7 }, (_, at) => ({ [name]: `o${from + at}`, ReadAt: clock++ }));

test("rows that show the time of the reading are followed by NextMarker to their end", async () => {
  const page = (from: number) => ({ Orders: ticking(from), ...(from < 14 && { NextMarker: `${from + 7}` }) });
  expect(await read((query) => page(Number(query.get("Marker"))))).toEqual([21, "proven"]);
});

test.each([
  [{}, "OrderId", "silent"],
  [{}, "Name", "silent"],
  [{ total: 9 }, "OrderId", "open"],
  [{ ResumeToken: "a" }, "OrderId", "open"],
  [{ has_more: false }, "OrderId", "proven"],
])("a list with %j and %s that ignores all parameters has one page, and its end is %s", async (facts, name, end) => {
  expect(await read(() => ({ rows: ticking(0, name), ...facts }))).toEqual([7, end]);
});

test("a silent list shows a loss only in the order of time, and with the newest object", () => {
  const spans = (listed: string): boolean => spansRun([...listed], [..."abcdefghi"]);
  expect(["abcefghi", "ihgfecba", "abcdefgh", "iacgfehb"].map(spans)).toEqual([true, true, false, false]);
});

test("a list that is nested too deeply names the limit", async () => {
  await expect(read(() => JSON.parse("[".repeat(1100) + "]".repeat(1100)))).rejects.toThrow("more than 1000 levels");
});
