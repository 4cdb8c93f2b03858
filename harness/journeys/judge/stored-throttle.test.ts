import { expect, test } from "vitest";
import { group, KEYED, played, row } from "../../dev/testing/trial-sketch.ts";
import { RETRY_AFTER_429 } from "../../model/run/trial-identity.ts";
import { reviewTrial } from "./route-judge.ts";

test.each([
  ["B429 A201 B429", "failure"],
  ["B429 A429 B429", "right"],
  ["B429 A201 B201", "right"],
])("after the end of a rate limit, %s is judged as %s", (told, level) => {
  const changes = [row("orders")];
  const route = group({ A201: changes, "B429 A201": changes }, KEYED);
  const trial = played(told, changes, { kind: "repeat" }, { identity: RETRY_AFTER_429, expects: [["B", "A"]] });
  expect(reviewTrial(route, trial).level).toBe(level);
});
