import { expect, test } from "vitest";
import { answer, HistorySketch } from "../../../dev/testing/history-builder.ts";
import { neutral } from "../../../model/contracts/neutral.ts";
import { OTHER_RESOURCE, type Outcome, SHARED_TEXT } from "../../../model/target/operation.ts";
import { scopesAreIsolated } from "../invariants/scopes-are-isolated.ts";

const memo = "ip01234567-0123456789abcdef";

/** Judges a plain operation, and then one key and body on two resources. Only the plain operation's marker is found. */
function resultOf(plain: object, first: object, second: Outcome): string {
  const shared = { payload: SHARED_TEXT, body: JSON.stringify({ memo }) };
  const history = new HistorySketch()
    .contract(neutral)
    .attempt({ operation: "plain", key: "other" }, 0, 10, answer(201, { ...plain, memo: "plain" }))
    .attempt({ ...shared, operation: "first" }, 20, 30, answer(201, { ...first, memo }))
    .attempt({ ...shared, operation: "second", query: OTHER_RESOURCE }, 40, 50, second)
    .books([{ operation: "plain", columns: {} }]);
  return scopesAreIsolated.check(history.build()).result;
}

test("an equal body on another resource must not get the first response", () => {
  expect(resultOf({ id: 1 }, { id: 2 }, answer(201, { id: 2, memo }))).toBe("fail");
  expect(resultOf({ id: 1 }, { id: 2 }, answer(201, { id: 3, memo }))).toBe("pass");
  expect(resultOf({ id: 1 }, { id: 2 }, answer(422))).toBe("pass");
});

test("responses that only repeat the request prove nothing", () => {
  expect(resultOf({}, {}, answer(201, { memo }))).toBe("pass");
});
