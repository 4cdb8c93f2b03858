import { expect, test } from "vitest";
import type { RowChange } from "../../../service/stores/changes/change-log.ts";
import { unstoredIn } from "./unstored-ids.ts";

const table = { name: "seats", columns: { id: "number" }, primaryKey: ["id"], references: {} } as const;

/** Operation `a` got the ids 1 and 2 in its responses, and wrote row 2. `first` says who wrote row 1, and when. */
function unstored(first?: readonly [owner: string, atMs: number]) {
  const rows = [["2", "a", 19] as const, ...(first ? [["1", ...first] as const] : [])].map(([id, owner, atMs]) => {
    const change: RowChange = { table, kind: "insert", before: null, after: { id } };
    return { change, owner, commit: { position: 0n, fromMs: atMs, atMs, changes: [change] } };
  });
  const successes = [1, 2].map((id) => ({
    ...{ attempt: `a${id}`, operation: "a", reference: "a", endpoint: "book" },
    ...{ body: JSON.stringify({ id }), atMs: 10 * id },
  }));
  return unstoredIn(
    successes,
    [{ endpoint: "book", place: "body/id", tables: ["seats"] }],
    rows.map(({ commit }) => commit),
    new Map(rows.map(({ change, owner }) => [change, owner])),
  ).map(({ attempt }) => attempt);
}

test("a response is without its row if none has the id, or if another operation got the id later", () => {
  expect(unstored()).toEqual(["a1"]);
  expect(unstored(["b", 15])).toEqual(["a1"]);
});

test("a row that the operation commits after its response, or that existed before, is stored", () => {
  expect(unstored(["a", 15])).toEqual([]);
  expect(unstored(["b", 5])).toEqual([]);
});
