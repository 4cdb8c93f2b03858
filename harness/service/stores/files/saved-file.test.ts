import { expect, test } from "vitest";
import type { Row } from "../../../model/run/store-state.ts";
import { editedBytes, partsOf } from "./saved-file.ts";

test.for<[string, string, Row, string]>([
  [
    "p/7.json",
    '{"name": "Tüte", "price": 10.0, "stock": 10}',
    { stock: "2" },
    '{"name": "Tüte", "price": 10.0, "stock": 2}',
  ],
  ["p/7.json", '{"stock":"10"}', { stock: "2" }, '{"stock":"2"}'],
  ["p/7.json", '{"orders":[]}', { orders: '["a"]' }, '{"orders":["a"]}'],
  ["db.json", '{"p":[{"id":1,"n":5},{"id":2,"n":5}]}', { n: "1" }, '{"p":[{"id":1,"n":5},{"id":2,"n":1}]}'],
  ["db.json", '{"stock":{"17":5,"18":5}}', { value: "1" }, '{"stock":{"17":5,"18":1}}'],
  ["left.txt", "10", { value: "1" }, "1"],
  ["p/7.json", '{"at":"2031-01-05T09:00:00Z"}', { at: "2031-01-04T09:00:00Z" }, '{"at":"2031-01-04T09:00:00Z"}'],
])("an edit of the last row of %s changes only that value in %s", ([name, text, cells, expected]) => {
  const bytes = Buffer.from(text);
  const parts = partsOf(name, bytes);
  const row = parts.at(-1)?.rows.at(-1) ?? {};
  expect(String(editedBytes({ bytes, mode: 0, parts }, new Map([[row, { ...row, ...cells }]])))).toBe(expected);
});
