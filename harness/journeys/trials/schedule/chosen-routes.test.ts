import { expect, test } from "vitest";
import type { JourneyRequest } from "../../record/journey-requests.ts";
import { ChosenRoutes } from "./chosen-routes.ts";

test("--route takes each of the earlier names of one route", () => {
  const route = "PUT /cart/items/:id";
  const chosen = new ChosenRoutes({ routes: ["PUT /cart/items/tee"] });
  for (const word of ["tee", "mug"]) chosen.wants({ route, alias: `PUT /cart/items/${word}` } as JourneyRequest);
  expect(() => chosen.check([route])).not.toThrow();
});

test("a --route that matches nothing is refused as soon as the last journey is recorded", () => {
  const requestsTo = (route: string) => [{ route, alias: route } as JourneyRequest];
  const chosen = new ChosenRoutes({ routes: ["/orders", "/refunds", "/wallet"] });
  chosen.noteRecording(requestsTo("POST /orders"), false);
  expect(() => chosen.noteRecording(requestsTo("POST /refunds"), true)).toThrow('matches "/wallet"');
});
