import { expect, test } from "vitest";
import { randomOf } from "../../core/random.ts";
import { richTarget } from "../../dev/testing/plan-contexts.ts";
import type { Endpoint } from "../../model/run/scenario.ts";
import { atStatements, placesFor } from "./at-statements.ts";

/** Returns, for each statement, whether its fault must fire. `owned` says which statements name the request. */
function mustFire(owned: readonly boolean[]): readonly boolean[] {
  const endpoint: Endpoint = {
    ...(richTarget.endpoints[0] as Endpoint),
    statements: owned.map((isOwn, transaction) => ({ database: "postgres", faults: ["deadlock"], transaction, isOwn })),
  };
  const context = { ...richTarget, random: randomOf(1) };
  const trials = { clientsOf: <Attempt>(attempt: Attempt) => [attempt] };
  const injections = atStatements(context, endpoint, "deadlock", placesFor(endpoint, "deadlock"), trials);
  return injections.map(({ mayMiss }) => !mayMiss);
}

test("a fault may miss a statement that a background job sent before those of the request", () => {
  expect(mustFire([false, true, false, true])).toEqual([false, true, false, true]);
});

test("the first fault must fire if no statement names the request", () => {
  expect(mustFire([false, false])).toEqual([true, false]);
});
