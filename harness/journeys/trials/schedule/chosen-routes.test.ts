import { expect, test } from "vitest";
import type { JourneyRequest } from "../../record/journey-requests.ts";
import { ChosenRoutes } from "./chosen-routes.ts";

test("--route takes each of the earlier names of one route", () => {
  const route = "PUT /cart/items/:id";
  const chosen = new ChosenRoutes({ routes: ["PUT /cart/items/tee"] });
  for (const word of ["tee", "mug"]) chosen.wants({ route, alias: `PUT /cart/items/${word}` } as JourneyRequest);
  expect(() => chosen.check([route])).not.toThrow();
});

test("a --route that matches only a read is refused before the trials, unless its baseline writes", () => {
  const chosen = new ChosenRoutes({ routes: ["/refunds", "/wallet"] });
  const requestTo = (route: string) => ({ route, alias: route, request: { method: route.split(" ")[0] }, changes: [] });
  chosen.noteRecording(["POST /refunds", "GET /wallet"].map(requestTo) as unknown as JourneyRequest[]);
  expect(() => chosen.checkEarly([])).toThrow('matches "/wallet"');
  expect(() => chosen.checkEarly(["GET /wallet"])).not.toThrow();
});
