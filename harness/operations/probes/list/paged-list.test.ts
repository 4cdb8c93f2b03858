import { expect, test } from "vitest";
import { parseJsonWithIds, valueAt } from "../../../core/json.ts";
import { PAGINGS, type Reply } from "../../../dev/testing/pagings.ts";
import { PageReader } from "./page-reader.ts";
import { PagedList } from "./paged-list.ts";

const base = new URL("http://127.0.0.1:1");
const rowsNamed = (name: string, length: number) => Array.from({ length }, (_, at) => ({ id: `${name}-${at}` }));
const FOLLOWED = ["link", "next-url", "cursor", "starting-after", "page-from-1", "page-from-0", "offset"] as const;

/** Another client adds a row before each request. */
async function readAfterRun(paging: keyof typeof PAGINGS, old: number, isOldestFirst: boolean, linksTo = base) {
  const rows = rowsNamed("old", old);
  const paths: string[] = [];
  const get = async (path: string) => {
    rows.push({ id: `other-${paths.push(path)}` });
    const reply: Reply = PAGINGS[paging](isOldestFirst ? rows : rows.toReversed(), new URL(path, linksTo));
    const text = JSON.stringify(reply.body);
    return { kind: "responded", status: 200, headers: {}, ...reply, body: { text, bytes: text.length } } as const;
  };
  const list = new PagedList(new PageReader({ line: "GET /p", base, get }), "/p");
  await list.open(await list.reader.page("/p"));
  rows.push({ id: "own-first" });
  await list.locate((row) => valueAt(row, "/id") === "own-first", new AbortController().signal);
  rows.push(...rowsNamed("own", 120));
  const before = paths.length;
  const read = await list.read(true);
  const own = read.rows.filter((row) => String(valueAt(row, "/id")).startsWith("own"));
  return { own: own.length, partial: read.partial, paths, pages: paths.length - before };
}

test.concurrent.each(FOLLOWED.flatMap((paging) => [true, false].map((order) => [paging, order] as const)))(
  "a list with %s gives each new row once, without its old pages (oldest first: %s)",
  async (paging, isOldestFirst) => {
    const { own, partial, pages } = await readAfterRun(paging, 1_000, isOldestFirst);
    expect({ own, partial }).toEqual({ own: 121, partial: undefined });
    expect(pages).toBeLessThan(40);
  },
);

test("the end of a long numbered list is found by bisection", async () => {
  expect((await readAfterRun("offset", 50_000, true)).paths.length).toBeLessThan(80);
});

test.each(["dead-end", "cut-off"] as const)("a list that is a %s is only partly read", async (paging) => {
  expect((await readAfterRun(paging, 0, false)).partial).toContain("ask for a larger page");
});

test.each([
  [30, 201, false],
  [120, 50, true],
])("a list of the newest 50 rows that is read every %i rows shows %i of them", async (every, count, isPartial) => {
  const rows = [{ id: "own-first" }];
  const get = async () => {
    const text = JSON.stringify(rows.slice(-50).toReversed());
    return { kind: "responded", status: 200, headers: {}, body: { text, bytes: text.length } } as const;
  };
  const list = new PagedList(new PageReader({ line: "GET /p", base, get }), "/p");
  await list.locate((row) => valueAt(row, "/id") === "own-first", new AbortController().signal);
  for (const row of rowsNamed("own", 200)) if (rows.push(row) % every === 0) await list.keepUp();
  const read = await list.read();
  expect([read.rows.length, read.partial !== undefined]).toEqual([count, isPartial]);
});

test("only the query of a link to another host is used", async () => {
  const { own, paths } = await readAfterRun("link", 100, false, new URL("http://127.0.0.1:2"));
  expect(own).toBe(121);
  expect(paths.filter((path) => !/^\/p(\?|$)/.test(path))).toEqual([]);
});

test("an id of 64 bits keeps its digits", () => {
  expect(parseJsonWithIds('{"id": 9007199254740993,"a":"\\":9007199254740993","b":true}')).toEqual({
    id: "9007199254740993",
    a: '":9007199254740993',
    b: true,
  });
});
