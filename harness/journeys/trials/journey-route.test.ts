import { expect, test } from "vitest";
import type { FixedRequest } from "../play/route-requests.ts";
import { RouteRequests } from "../play/route-requests.ts";
import { type JourneyRoute, join } from "./journey-route.ts";

test("a different request under a used name gets a name of its own, and an equal one does not", () => {
  const requests = new RouteRequests({ name: "main" } as FixedRequest);
  const route = { requests, all: [] } as unknown as JourneyRoute;
  const withKey = (key: string) => ({ name: "A", request: { headers: { key } } }) as unknown as FixedRequest;
  expect(["1", "2", "1", "2"].map((key) => join(route, withKey(key)))).toEqual(["A", "A (2)", "A", "A (2)"]);
  expect(requests.get("A (2)")).toEqual({ ...withKey("2"), name: "A (2)" });
});
