import { expect, test } from "vitest";
import { sketchedRequests } from "../../../dev/testing/recording-sketch.ts";
import type { CellGap } from "../../../model/run/scorecard.ts";
import { CandidateLog } from "../../play/candidate-log.ts";
import { invalidRequests, longRequests } from "./key-experiments.ts";
import type { KeyedRoute } from "./key-play.ts";

/** A route whose response repeats each of its `count` texts. */
function routeWith(count: number) {
  const body = Object.fromEntries(Array.from({ length: count }, (_, at) => [`note${at}`, "a plain text"]));
  const [request] = sketchedRequests([{ path: "/pay", key: "first", body, reply: body }]);
  const gaps: CellGap[] = [];
  const route = { request, key: "first", run: { candidates: new CandidateLog(gaps, String) } } as KeyedRoute;
  return { route, open: () => gaps.map(({ situation, kind, candidate }) => `${situation} ${kind}: ${candidate}`) };
}

test.each([
  ["invalid", 6, invalidRequests, 6, []],
  ["long", 6, longRequests, 12, []],
  ["invalid", 41, invalidRequests, 40, ["payload limit: a request after an invalid note40"]],
  [
    "long",
    21,
    longRequests,
    40,
    ["retry limit: a repeat with a long note19", "retry limit: a repeat with a long note20"],
  ],
])("each %s payload of %i fields is tried, or stays open", (_, fields, requestsOf, tried, expected) => {
  const { route, open } = routeWith(fields);
  expect([...requestsOf(route)]).toHaveLength(tried);
  expect(open()).toEqual(expected);
});

test.each([invalidRequests, longRequests])(
  "a search that ends at its first hit leaves nothing open: %#",
  (requestsOf) => {
    const { route, open } = routeWith(41);
    const [hit] = requestsOf(route);
    expect([hit?.path, open()]).toEqual(["/pay", []]);
  },
);
