import { expect, test } from "vitest";
import { follow } from "./follow.ts";

type Arguments = Parameters<typeof follow>;
type Route = Parameters<Awaited<ReturnType<typeof follow>>>[0];

test("a further environment takes the facts of a route without its pairs, whose trials may still be discarded", async () => {
  const request = { name: "POST /orders", shape: "POST /orders" };
  const routeWith = (facts: object) => ({ request, run: { facts } }) as unknown as Route;
  const repeat = { effect: "refused", status: 409 };
  const pairs = [{ id: "A with B", result: "raced" }];
  const theirs = routeWith({ repeat, answer: "once", pairs });
  // A mock of the user cannot be cloned, so the environment plays its own baselines.
  const service = { running: {}, target: { file: { dependencies: { bank: { forward: "${port}" } } } } };
  const first = { service, target: {} } as unknown as Arguments[1];
  const own = {
    target: { polls: { adopt() {} }, state: { checkpoint: async () => ({}), restore: async () => {} } },
    record: async () => [],
    playRoutes: async () => [routeWith({ repeat })],
  } as unknown as Arguments[0];

  const take = await follow(own, first, []);

  expect((await take(theirs))?.run.facts).toEqual({ repeat, answer: "once" });
  expect(theirs.run.facts.pairs).toEqual(pairs);
});
