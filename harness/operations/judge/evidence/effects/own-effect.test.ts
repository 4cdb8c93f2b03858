import { expect, test } from "vitest";
import { answer, effect, HistorySketch } from "../../../../dev/testing/history-builder.ts";
import { distinctKeysStayDistinct } from "../../invariants/distinct-keys-stay-distinct.ts";
import { scopesAreIsolated } from "../../invariants/scopes-are-isolated.ts";

const alice = { operation: "of-alice" };
const bob = { operation: "of-bob", caller: "bob" };
const other = { operation: "other", key: "other" };
const both = [effect("of-alice"), effect("of-bob")];
const duplicate = answer(201, { duplicate: true });

const constant = () =>
  new HistorySketch()
    .attempt(other, 0, 5, answer(201, { job: 1 }))
    .attempt(alice, 10, 30, answer(201, { job: 2 }))
    .attempt(alice, 11, 20, duplicate)
    .attempt(bob, 40, 50, answer(201, { job: 3 }))
    .attempt(bob, 60, 70, duplicate);

test("a constant body for duplicates is not another caller's response where each has an effect", () => {
  expect(scopesAreIsolated.check(constant().books(both).build()).result).toBe("pass");
  expect(
    scopesAreIsolated.check(
      constant()
        .books([effect("of-alice")])
        .build(),
    ).result,
  ).toBe("fail");
});

test("without ground truth, a body that another key gets too proves nothing", () => {
  expect(
    scopesAreIsolated.check(constant().attempt(other, 80, 90, duplicate).withoutGroundTruth().build()).result,
  ).toBe("pass");
});

test.each([
  [scopesAreIsolated, bob],
  [distinctKeysStayDistinct, { operation: "of-bob", key: "second" }],
])("$id accepts a cart that lists earlier items, but not the other operation's whole response", (invariant, second) => {
  const resultOf = (body: object, effects = both) =>
    invariant.check(
      new HistorySketch()
        .attempt(alice, 0, 10, answer(201, { count: 1, items: ["of-alice"] }))
        .attempt(second, 20, 30, answer(201, body))
        .books(effects)
        .build(),
    ).result;
  expect(resultOf({ count: 2, items: ["of-alice", "of-bob"] })).toBe("pass");
  expect(resultOf({ count: 2, items: ["of-alice"] })).toBe("pass");
  expect(resultOf({ count: 2, items: ["of-alice"] }, [effect("of-alice")])).toBe("fail");
  expect(resultOf({ count: 1, items: ["of-alice"] })).toBe("fail");
});
