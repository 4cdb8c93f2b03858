import { expect, test } from "vitest";
import { linesOf, sketchedHandler } from "../../../../dev/testing/handler-sketch.ts";
import { toPlay } from "../../../plans/planned-trial.ts";
import { heldTrials } from "../../../plans/route-plans.ts";
import { likeliestHolds } from "./likeliest-holds.ts";

const TOUCH = "select users, update users";
const CANCEL = `${TOUCH}, select orders, update orders, select stock, update stock`;

test.for([
  ["a repeat leaves out the rest", CANCEL, `${TOUCH}, select orders`, ["orders", "users"]],
  ["a repeat runs again", CANCEL, CANCEL, ["stock", "users"]],
  ["each write has its own check", CANCEL, "select users, select orders, select stock", ["stock", "users"]],
  ["two of them have", CANCEL, `${TOUCH}, select orders, select stock`, ["stock", "orders", "users"]],
  ["the first write is the only one", "select orders, update orders", "select orders", ["orders"]],
  ["nothing is checked", "insert orders, insert mails", "insert orders, insert mails", ["orders"]],
] as const)("the first duplicate pauses at the most contested write if %s", ([, first, repeat, tables]) => {
  const handler = sketchedHandler(first);
  const holds = likeliestHolds(toPlay(heldTrials(handler, handler, true)), {
    handler,
    twice: sketchedHandler(`${first}, ${repeat}`).points,
    changes: [{ place: "public.stock", kind: "update", cells: { count: "7" }, was: { count: "5" } }],
    records: [],
  });
  expect(linesOf(holds).map((line) => /write to (\w+)$/.exec(line)?.[1] ?? line)).toEqual(tables);
});
