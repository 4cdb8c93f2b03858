import { expect, test } from "vitest";
import { listsIn } from "./item-lists.ts";

const doubled = (body: string, type?: string) =>
  listsIn(body, type).map(({ items: [first = ""], bodyWith }) => bodyWith([first, first]));

test("lists are found at any depth, and their numbers keep their spelling", () => {
  expect(doubled("[9007199254740993, 2]")).toEqual(["[9007199254740993,9007199254740993]"]);
  expect(doubled('{"é": 1.0, "a": [{"b": ["x"]}], "c": []}')).toEqual([
    '{"é": 1.0, "a": [{"b": ["x"]},{"b": ["x"]}], "c": []}',
    '{"é": 1.0, "a": [{"b": ["x","x"]}], "c": []}',
  ]);
});

test("NDJSON keeps its line ends, and a single line needs its content type", () => {
  expect(doubled('{"a":1}\r\n{"a":2}\r\n')).toEqual(['{"a":1}\r\n{"a":1}\r\n']);
  expect(doubled('{"a":1}', "application/x-ndjson")).toEqual(['{"a":1}\n{"a":1}']);
});

test.each(["", "a=1&b=[2]", '{"a":1}', '{"a":[1', "id,cents\n1,2"])("%j has no list", (body) => {
  expect(listsIn(body)).toEqual([]);
});
