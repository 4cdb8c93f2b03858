import { expect, test } from "vitest";
import { tryFlows } from "../../../journeys/trials/columns/races/flow-trials.ts";
import { idIn, script } from "./scripted-service.ts";
import { extentOf, standIn } from "./stand-in-route.ts";

test("a second flow runs before the last request of a flow, and also after its first", async () => {
  const cart = `carts/${idIn("carts")}`;
  const route = standIn(
    [
      script("start", "select seats, insert carts, commit carts"),
      script(`${cart}/fill`, "update carts filled, commit carts"),
      script(`${cart}/book`, "need carts filled, insert seats, commit seats"),
    ],
    -1,
  );
  await tryFlows(route, extentOf(true), route.routes);
  expect(route.played.map(({ words }) => words)).toEqual([
    "start, then fill, then a whole second flow, then book",
    "start, then a whole second flow, then fill, then book",
  ]);
});
