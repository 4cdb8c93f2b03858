import { expect, test } from "vitest";
import { confirmedWrites, ownCalls } from "./blind-spots.ts";

const TRANSFERS = { store: "postgres", place: "transfers" };
const CLAIMS = { store: "postgres", place: "claims" };

test("an unseen write that one of two plays misses counts if a third play shows it", async () => {
  expect(await confirmedWrites([], [TRANSFERS], async () => [TRANSFERS])).toEqual([TRANSFERS]);
  expect(await confirmedWrites([TRANSFERS], [], async () => [TRANSFERS])).toEqual([TRANSFERS]);
});

test("an unseen write of only one play in three does not count", async () => {
  expect(await confirmedWrites([TRANSFERS], [], async () => [CLAIMS])).toEqual([]);
});

test("two plays with the same unseen writes need no third", async () => {
  const thirdPlay = () => Promise.reject(new Error("a third play was started"));
  expect(await confirmedWrites([CLAIMS], [CLAIMS], thirdPlay)).toEqual([CLAIMS]);
  expect(await confirmedWrites([], [], thirdPlay)).toEqual([]);
});

test.for<[string, string[], string[], string[]]>([
  ["a forwarded request is no call of the route", ["POST /pay"], ["GET /pay/no/such/route"], []],
  ["nor is one for the root path", ["POST /"], ["GET /no/such/route"], []],
  [
    "a stand-in behind a proxy may have the same path",
    ["POST /pay", "POST /pay"],
    ["GET /pay/no/such/route"],
    ["POST /pay"],
  ],
  ["a poll hides no other call", ["GET /events", "POST /charges"], ["GET /events", "GET /events"], ["POST /charges"]],
  ["the port of a worker hides no other port", ["port 1", "port 2"], ["port 1"], ["port 2"]],
  ["a sidecar that each request asks is left out", ["POST /decide"], ["POST /decide"], []],
])("%s", ([, played, others, expected]) => {
  const callsOf = (routes: string[]) => routes.map((route) => ({ route }));
  expect(ownCalls([{ calls: callsOf(played) }], callsOf(others), "POST")).toEqual(callsOf(expected));
});

test("a call without a mock counts only if each play has one", () => {
  expect(ownCalls([{ calls: [{ route: "POST /spans" }] }, { calls: [] }], [], "POST")).toEqual([]);
});
