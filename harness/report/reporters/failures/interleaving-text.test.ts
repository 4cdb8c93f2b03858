import { expect, test } from "vitest";
import { scenariosRunText } from "./interleaving-text.ts";

test("interleavings that could not be controlled to their end are named beside the number of all", () => {
  const explored = {
    scenario: "orders",
    endpoint: "order",
    start: "fresh" as const,
    played: 9,
    left: 0,
    switches: null,
  };
  expect(scenariosRunText({ ...explored, reason: "in 2 of them the requests took too long" })).toBe(
    "order, a fresh key: 9 of 9 interleavings (in 2 of them the requests took too long)",
  );
});
