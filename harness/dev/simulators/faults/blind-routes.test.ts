import { expect, test } from "vitest";
import { blindGaps, blindObstacles, hasUncountedEffects } from "../../../journeys/trials/schedule/blind-routes.ts";
import { standInRoute } from "./stand-in-route.ts";

test.for<[string, string[], string[], string?]>([
  ["an unseen write among seen ones prevents a pass", ["other", "log", "b"], ["b"]],
  ["it does so for a route that may run again", ["a"], ["a"], "allowed"],
  ["an unseen write that is not compared prevents none", ["other", "log"], []],
  ["a route that is left out has no obstacle", ["a"], [], "untested"],
])("%s", ([, unseen, named, answer]) => {
  const { route } = standInRoute({
    changes: "insert a, update b, insert log",
    facts: { answer },
    target: { noise: { isIgnored: (place: string) => place === "log" } },
    learnt: { unseenWrites: unseen.map((place) => ({ place })) },
    comparison: { differences: (all: object[]) => all.map((change) => ({ change })) },
  });
  expect(blindObstacles(route.run).map((one) => one.split(" ")[0])).toEqual(named);
});

test("the kill of an unknown worker stays open", () => {
  const gaps = [true, false].map((hasUnknownWorker) =>
    blindGaps(standInRoute({ learnt: { hasUnknownWorker } }).route.run),
  );
  expect(gaps).toMatchObject([[{ situation: "crash", kind: "limit" }], []]);
});

test("a call without a mock may have an effect, unless a hook has seen that it reads", () => {
  const results = ["GET /rates", "PUT /plans/*", "port 4100"].map((route) =>
    hasUncountedEffects(standInRoute({ learnt: { unmockedCalls: [{ route }] } }).route.run),
  );
  expect(results).toEqual([false, true, true]);
});
