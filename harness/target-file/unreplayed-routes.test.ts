import { expect, test } from "vitest";
import { parseSnapshot } from "./route-snapshot.ts";
import { withUnreplayed } from "./unreplayed-routes.ts";
import { updatedSnapshot } from "./updated-snapshot.ts";

const REFUND = { route: "POST /refunds/:id", reason: 'the service responded with 403 ({"error": "no # way"})' };

test.each([
  "# mine\n",
  "\ufeff# mine\r\nPOST /orders: refused\r\n",
  "# mine\nNot_Replayed:\n  - POST /old\n",
  "# mine\nnot replayed: { POST /old: why }\n",
  "# mine\nnot replayed:\n",
])("a snapshot gets the routes that do not replay, and keeps its comments: %j", (old) => {
  const text = updatedSnapshot(withUnreplayed(old, [REFUND], true), [{ route: "PUT /a", effects: ["refused"] }], false);
  expect(parseSnapshot(text)).toMatchObject({
    problems: [],
    notReplayed: [REFUND.route],
    saved: { "put /a": ["refused"] },
  });
  expect(text).toContain("# mine");
  expect(text.includes("\r")).toBe(old.includes("\r"));
});

test("a known route keeps its reason, and a partial run removes no route", () => {
  const text = "not replayed:\n  post /refunds/{id}: needs a bank\n  POST /old: why\n";
  expect(withUnreplayed(text, [REFUND], false)).toBe(text);
});

test("an entry that is no route is refused with its line", () => {
  expect(parseSnapshot("not replayed: all").problems).toEqual([expect.stringMatching(/^1: found "all" under/)]);
});
