import { expect, test } from "vitest";
import type { RouteFacts } from "../../../model/run/route-facts.ts";
import type { JourneyFile } from "../../../model/target/journeys.ts";
import { parseSnapshot } from "../../../target-file/route-snapshot.ts";
import type { JourneyRoute } from "../journey-route.ts";
import { compareWithSnapshot } from "./saved-repeats.ts";

const REPLAY = { effect: "same-response", status: 201, firstStatus: 201 } as const;
const OTHER_STATUS = { ...REPLAY, status: 200 };
const SUCCESS = { ...REPLAY, effect: "changes-nothing" } as const;
const AGAIN = { ...REPLAY, effect: "runs-again" } as const;
const REFUSAL = { ...REPLAY, effect: "refused", status: 409 } as const;

function routeWith(facts: Partial<RouteFacts>, request: object = { key: "k" }): JourneyRoute {
  return { request: { route: "POST /pay", snapshotLine: "POST /pay", ...request }, run: { facts } } as JourneyRoute;
}

function marksOf(line: string, ...routes: JourneyRoute[]): readonly string[] {
  compareWithSnapshot(routes, parseSnapshot(line) as unknown as JourneyFile);
  return routes.map(({ run: { facts } }) =>
    facts.wasSafe ? "fails" : (facts.acceptingLine ?? (facts.isUnsaved ? "is listed" : "passes")),
  );
}

test.for([
  ["same response and status", REPLAY, "passes"],
  ["same response and status", OTHER_STATUS, "POST /pay: same response"],
  ["same response and status", AGAIN, "fails"],
  ["same response", REPLAY, "passes"],
  ["same response", OTHER_STATUS, "passes"],
  ["same response", SUCCESS, "POST /pay: changes nothing"],
  ["refused", SUCCESS, "POST /pay: changes nothing"],
  ["changes nothing", REFUSAL, "passes"],
  ["runs again", REPLAY, "is listed"],
] as const)("the line `%s` with %j: %s", ([saved, repeat, mark]) => {
  expect(marksOf(`POST /pay: ${saved}`, routeWith({ repeat }))).toEqual([mark]);
});

test("the offered line ends the question, and accepts no failure of the route", () => {
  const routes = [SUCCESS, AGAIN, AGAIN].map((repeat) => routeWith({ repeat }));
  const line = "POST /pay: [changes nothing, refused, accepted]";
  expect(marksOf("POST /pay: [refused, refused, accepted]", ...routes)).toEqual([line, "fails", "passes"]);
  expect(marksOf(line, ...routes)).toEqual(["passes", "fails", "passes"]);
});

test("a lost replay is asked under the answer once, but not under allowed or without a key", () => {
  const [line, repeat] = ["POST /pay: same response", SUCCESS];
  expect(marksOf(line, routeWith({ repeat, answer: "once" }))).toEqual(["POST /pay: changes nothing"]);
  expect(marksOf(line, routeWith({ repeat, answer: "allowed" }))).toEqual(["passes"]);
  expect(marksOf(line, routeWith({ repeat }, {}))).toEqual(["passes"]);
});
