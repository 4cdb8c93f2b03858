import { expect, test } from "vitest";
import { BOUND_SETTINGS } from "../../model/run/effect-bound.ts";
import { parseTarget } from "../target-file.ts";
import { withDottedKeys } from "./dotted-keys.ts";

function parsed(lines: object) {
  const operations = {
    order: { request: { method: "POST", path: "/orders", body: { a: "${operation}" } }, success: [201] },
  };
  const file = { name: "shop", urls: ["http://127.0.0.1:1"], operations, contract: "neutral", ...lines };
  return parseTarget(file, ".", (mistakes) => {
    throw new Error(mistakes.map(({ message }) => message).join("\n"));
  });
}

test("a line that a report prints can be pasted beside the nested form", () => {
  const { file, contract } = parsed({
    tables: { undecided: "inconclusive", count: ["fees"] },
    "tables.count": ["fees", "users.points"],
    "contract.scope.caller": ["shared"],
  });
  expect(file.tables).toEqual({ undecided: "inconclusive", count: ["fees", "users.points"] });
  expect([file.contract.extends, contract.scope.caller]).toEqual(["neutral", ["shared"]]);
});

test("the answer about a field that a group reads keeps the rest of the group", () => {
  const related = { plan: { inOrder: ["a", "b"], read: "GET /plan" } };
  expect(withDottedKeys({ related, "related.plan.read.ignore": ["/at"] })).toEqual({
    related: { plan: { inOrder: ["a", "b"], read: { path: "/plan", ignore: ["/at"] } } },
  });
});

test("a misspelt key in such a line is refused", () => {
  expect(() => parsed({ "tables.cuont": ["fees"] })).toThrow(/cuont/);
});

test.each(["routes", "differentRequest", ...Object.keys(BOUND_SETTINGS)])(
  "the answer %s for a route can be pasted",
  (setting) => {
    const route = "POST /v1.2/orders/:id/routes.json";
    expect(withDottedKeys({ [`journeys.smoke.${setting}.${route}`]: "x" })).toEqual({
      journeys: { smoke: { [setting]: { [route]: "x" } } },
    });
  },
);
