import { expect, test } from "vitest";
import { group } from "../../dev/testing/trial-sketch.ts";
import { groupFromStored, routeEvent } from "./stored-route.ts";

test("a route is stored under the released keys, and is read back unchanged", () => {
  const route = group({ A201: [] });
  const line = JSON.parse(JSON.stringify(routeEvent(route, "journey", 1)));
  expect(line).toMatchObject({ type: "related", group: { restored: route.facts } });
  expect(line.group).not.toHaveProperty("facts");
  expect(groupFromStored(line.group)).toEqual(route);
});
