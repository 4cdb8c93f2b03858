import { expect, test } from "vitest";
import type { Side } from "../model/run/order.ts";
import { type Choice, OrderSearch } from "./order-search.ts";

const placeOf = (made: Record<Side, number>): string => `${made[0]} ${made[1]}`;

/** Plays an order of two programs whose steps all depend on each other. */
function play(prefix: readonly Side[], lengths: readonly [number, number]): readonly Choice[] {
  const made: Record<Side, number> = { 0: 0, 1: 0 };
  const choices: Choice[] = [];
  let history = "";
  let last = null as Side | null;
  while (made[0] < lengths[0] || made[1] < lengths[1]) {
    const enabled = ([0, 1] as const).filter((side) => made[side] < lengths[side]);
    const [only] = enabled;
    const stays: Side | null = last !== null && enabled.includes(last) ? last : null;
    let side: Side = stays ?? only ?? 0;
    if (enabled.length === 2) {
      side = prefix[choices.length] ?? side;
      choices.push({ chosen: side, last: stays, state: history, place: placeOf(made) });
    }
    made[side] += 1;
    history += side;
    last = side;
  }
  return choices;
}

function explore(isSymmetric: boolean, lengths: readonly [number, number], switchesMax = Infinity) {
  const search = new OrderSearch(isSymmetric);
  const switches: number[] = [];
  const seen = new Set<string>();
  for (let order = search.next(switchesMax); order !== null; order = search.next(switchesMax)) {
    const choices = play(order.prefix, lengths);
    seen.add(choices.map(({ chosen }) => chosen).join(""));
    switches.push(order.switches);
    search.learn(order, choices);
  }
  return { search, switches, seen };
}

test("every order of steps that depend on each other is played once", () => {
  const { search, seen } = explore(false, [3, 3]);
  expect(seen.size).toBe(20);
  expect(search.played).toBe(20);
  expect(search.left).toBe(0);
});

test("of two equal requests the first one begins", () => {
  const { seen } = explore(true, [3, 3]);
  expect(seen.size).toBe(10);
  expect([...seen].every((order) => order.startsWith("0"))).toBe(true);
});

test("orders with fewer switches come first, and a limit leaves the others", () => {
  const { switches } = explore(false, [3, 3]);
  expect(switches).toEqual([...switches].sort((one, other) => one - other));
  const limited = explore(false, [3, 3], 1);
  expect(limited.search.switchesLeft).toBe(2);
  expect(Math.max(...limited.switches)).toBe(1);
});

test("a statement that a request repeats does not keep the first look at the others waiting", () => {
  const search = new OrderSearch(true);
  const first = search.next();
  const places = ["look", ...Array.from({ length: 200 }, () => "insert a line"), "store the answer"];
  const choices = places.map((place, index): Choice => ({ chosen: 0, last: 0, state: `${index}`, place }));
  if (first !== null) search.learn(first, choices);
  const branches = [search.next(), search.next(), search.next()].map(
    (order) => places[(order?.prefix.length ?? 0) - 1],
  );
  expect(branches).toEqual(["look", "insert a line", "store the answer"]);
});
