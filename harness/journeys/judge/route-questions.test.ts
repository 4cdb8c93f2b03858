import { expect, test } from "vitest";
import { group, KEYED, played, row } from "../../dev/testing/trial-sketch.ts";
import { askedSubjectsOf } from "./route-questions.ts";

const orders = (length: number) => Array.from({ length }, () => row("orders", { total: "30" }));
const subjectsAfter = (count: number) => {
  const trial = played("A201 A201", orders(count), {}, { isSecondPlay: true });

  return askedSubjectsOf(group({ A201: orders(1) }, KEYED, [trial]), true);
};

test("a right trial on the base makes no question about its route old", () => {
  expect(subjectsAfter(1)).toEqual([]);
});

test("a failed trial on the base makes a question about its table or its route old", () => {
  expect(subjectsAfter(2).map(({ name }) => name)).toEqual(["orders", "A"]);
});
